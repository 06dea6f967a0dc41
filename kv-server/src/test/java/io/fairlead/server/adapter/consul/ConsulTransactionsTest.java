package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.assertOkAndParse;
import static io.fairlead.server.adapter.consul.ConsulCalls.consulIndexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.decodeValue;
import static io.fairlead.server.adapter.consul.ConsulCalls.runConcurrently;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnOperationJson;
import static io.fairlead.server.adapter.consul.ConsulCalls.txnSetOperationJson;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consul's transactions, key calls and sessions are atomic, under contention and through members that lag. */
@KvCluster(
        members = 3,
        options = {"--election-timeout=1000", "--heartbeat-interval=100"})
class ConsulTransactionsTest {
    private static final String NO_DELAY = "{'LockDelay':'0s'}";

    private ConsulCalls leader;
    private ConsulCalls follower;
    private EmbeddedMember followerMember;

    @BeforeEach
    void connectToLeaderAndFollower(EmbeddedKv kv) {
        EmbeddedMember leading = AdapterSupport.awaitLeader(kv);
        followerMember = AdapterSupport.otherRunningMember(kv, leading);
        leader = ConsulCalls.forMember(leading);
        follower = ConsulCalls.forMember(followerMember);
        AdapterSupport.eventually(() -> assertThat(kv.members())
                .allMatch(member -> member.server().replica().featureLevel() == FeatureLevel.SUPPORTED));
    }

    private ConsulCalls pickLeaderOrFollowerClient(int number) {
        return number % 2 == 0 ? leader : follower;
    }

    @Test
    void exactly_one_of_two_mutually_exclusive_transactions_succeeds() {
        for (int round = 0; round < 20; round++) {
            String prefix = "skew/" + round + "/";
            List<Integer> statuses = runConcurrently(
                    2,
                    i -> leader.sendTxn(
                                    txnOperationJson("check-not-exists", prefix + i),
                                    txnSetOperationJson(prefix + (1 - i), "x"))
                            .status());
            assertThat(statuses).containsExactlyInAnyOrder(200, 409);
        }
    }

    @Test
    void contended_transactions_read_what_the_previous_one_wrote() {
        leader.putKey("chain/key", "start");

        List<JsonNode> results = runConcurrently(
                40,
                i -> assertOkAndParse(pickLeaderOrFollowerClient(i)
                                .sendTxn(
                                        txnOperationJson("get", "chain/key"),
                                        txnOperationJson("get-tree", "chain/"),
                                        txnSetOperationJson("chain/key", "v" + i)))
                        .get("Results"));

        List<JsonNode> inOrder = new ArrayList<>(results);
        inOrder.sort((a, b) -> Long.compare(
                a.at("/2/KV/ModifyIndex").asLong(), b.at("/2/KV/ModifyIndex").asLong()));
        String previous = "start";
        for (JsonNode result : inOrder) {
            assertThat(decodeValue(result.at("/0/KV"))).isEqualTo(previous);
            assertThat(result.get(1)).isEqualTo(result.get(0));
            previous = "v" + results.indexOf(result);
        }
        assertThat(follower.get("chain/key?raw").body()).isEqualTo(previous);
    }

    @Test
    @Tag("extended")
    void readers_see_transactions_atomically_and_the_same_index_always_has_the_same_content() {
        assertOkAndParse(leader.sendTxn(txnSetOperationJson("pair/a", "0"), txnSetOperationJson("pair/b", "0")));
        Map<Long, String> contents = new ConcurrentHashMap<>();

        runConcurrently(4, i -> {
            long index = 0;
            for (int round = 1; round <= 40; round++) {
                if (i < 2) {
                    assertOkAndParse(pickLeaderOrFollowerClient(i)
                            .sendTxn(
                                    txnSetOperationJson("pair/a", i + "." + round),
                                    txnSetOperationJson("pair/b", i + "." + round)));
                    continue;
                }
                JsonNode read = assertOkAndParse(pickLeaderOrFollowerClient(i)
                        .sendTxn(txnOperationJson("get", "pair/a"), txnOperationJson("get", "pair/b")));
                assertThat(read.at("/Results/0/KV/Value")).isEqualTo(read.at("/Results/1/KV/Value"));
                HttpResult tree = pickLeaderOrFollowerClient(i).get("pair/?recurse&wait=1ms&index=" + index);
                index = consulIndexOf(tree);
                assertThat(contents.computeIfAbsent(index, any -> tree.body())).isEqualTo(tree.body());
            }
            return i;
        });
    }

    @Test
    void partitioned_member_does_not_evaluate_transactions_on_stale_state(EmbeddedKv kv) {
        String old = leader.createSession(NO_DELAY);
        leader.putKey("fence/lock?acquire=" + old, "");
        leader.putKey("fence/a", "1");
        follower.getEntry("fence/a");
        kv.partition(followerMember);
        leader.destroySession(old);
        leader.putKey("fence/a", "2");
        AdapterSupport.eventually(
                () -> assertThat(followerMember.server().replica().raftStatus().hasLeader())
                        .isFalse());

        List<Integer> statuses = runConcurrently(3, i -> switch (i) {
            case 0 ->
                follower.sendTxn(
                                txnOperationJson("check-session", "fence/lock", old),
                                txnSetOperationJson("fence/data", "x"))
                        .status();
            case 1 ->
                follower.sendTxn(txnSetOperationJson("fence/a", "1"), txnSetOperationJson("fence/b", "3"))
                        .status();
            default -> {
                // The stale read gives the other calls time to arrive.
                assertThat(follower.get("fence/a?raw&stale").body()).isEqualTo("1");
                kv.heal();
                yield 0;
            }
        });

        assertThat(statuses).containsExactly(409, 200, 0);
        assertThat(leader.get("fence/data").status()).isEqualTo(404);
        assertThat(leader.get("fence/a?raw").body()).isEqualTo("1");
    }

    @Test
    @Tag("extended")
    void plain_writes_succeed_under_contention_and_keep_the_lock() {
        String session = leader.createSession(NO_DELAY);
        leader.putKey("hot?acquire=" + session, "");

        List<Boolean> written = runConcurrently(
                100,
                i -> IntStream.range(0, 4)
                        .map(round -> 100 * round + i)
                        .allMatch(number -> pickLeaderOrFollowerClient(i).putKey("hot?flags=" + number, "v" + number)));

        assertThat(written).containsOnly(true);
        JsonNode entry = leader.getEntry("hot");
        assertThat(decodeValue(entry)).isEqualTo("v" + entry.get("Flags"));
        assertThat(entry.path("Session").asText()).isEqualTo(session);
        assertThat(entry.path("LockIndex").asInt()).isEqualTo(1);
        runConcurrently(
                80,
                i -> assertThat(
                                i % 3 == 0
                                        ? pickLeaderOrFollowerClient(i).delete("hot")
                                        : pickLeaderOrFollowerClient(i).putKey("hot", "v" + i))
                        .isTrue());
    }

    @Test
    @Tag("extended")
    void lock_index_counts_every_acquisition_while_others_write_the_key() {
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger acquired = new AtomicInteger();

        runConcurrently(8, i -> {
            String session = pickLeaderOrFollowerClient(i).createSession("{'TTL':'600s','Behavior':'delete'}");
            for (int round = 0; round < 15; round++) {
                if (i >= 4) {
                    assertThat(pickLeaderOrFollowerClient(i).putKey("counted?flags=" + i, "v" + round))
                            .isTrue();
                } else if (pickLeaderOrFollowerClient(i).putKey("counted?flags=99&acquire=" + session, "")) {
                    acquired.incrementAndGet();
                    assertThat(holders.incrementAndGet()).isEqualTo(1);
                    assertThat(pickLeaderOrFollowerClient(i)
                                    .getEntry("counted")
                                    .path("Session")
                                    .asText())
                            .isEqualTo(session);
                    holders.decrementAndGet();
                    assertThat(pickLeaderOrFollowerClient(i).putKey("counted?release=" + session, ""))
                            .isTrue();
                }
            }
            pickLeaderOrFollowerClient(i).destroySession(session);
            return i;
        });

        assertThat(leader.getEntry("counted").path("LockIndex").asInt()).isEqualTo(acquired.get());
    }

    @Test
    void setting_the_same_value_keeps_the_index_also_in_a_transaction() {
        leader.putKey("same/a?flags=0", "1");
        long index = leader.getEntry("same/a").path("ModifyIndex").asLong();

        follower.putKey("same/a", "1");
        JsonNode results = assertOkAndParse(
                follower.sendTxn(txnSetOperationJson("same/a", "1"), txnSetOperationJson("same/b", "2")));

        assertThat(results.at("/Results/0/KV/ModifyIndex").asLong()).isEqualTo(index);
        assertThat(leader.getEntry("same/a").path("ModifyIndex").asLong()).isEqualTo(index);
    }

    @Test
    void checks_fail_on_a_missing_key() {
        HttpResult response = leader.sendTxn(
                txnOperationJson("check-index", "missing"), txnOperationJson("check-session", "missing"));

        assertThat(response.json().findValuesAsText("What"))
                .containsExactly(
                        "failed to check index, key \"missing\" doesn't exist",
                        "failed to check session, key \"missing\" doesn't exist");
    }

    @Test
    void delete_tree_removes_locks_but_keeps_later_sets_and_running_lock_delays() {
        String holder = leader.createSession("{'TTL':'600s'}");
        String ended = leader.createSession("{'LockDelay':'60s'}");
        String next = leader.createSession(NO_DELAY);
        leader.putKey("tree/held?flags=7&acquire=" + holder, "");
        leader.putKey("tree/kept?flags=7&acquire=" + holder, "");
        leader.putKey("tree/delayed?acquire=" + ended, "");
        leader.destroySession(ended);

        JsonNode results = assertOkAndParse(follower.sendTxn(
                        txnOperationJson("delete-tree", "tree/"),
                        txnSetOperationJson("tree/kept", "1"),
                        txnOperationJson("get-tree", "tree/")))
                .get("Results");

        assertThat(assertOkAndParse(leader.get("tree/?recurse"))).containsExactly(results.at("/1/KV"));
        assertThat(results.at("/1/KV").has("Session")).isFalse();
        assertThat(leader.putKey("tree/held?acquire=" + next, "")).isTrue();
        assertThat(leader.putKey("tree/kept?acquire=" + next, "")).isTrue();
        assertThat(leader.putKey("tree/delayed?acquire=" + next, "")).isFalse();
        assertThat(leader.http().send("DELETE", "/v1/kv/@sys/consul/?recurse").status())
                .isEqualTo(400);
    }

    @Test
    @Tag("extended")
    void destroying_a_session_does_not_release_a_lock_that_it_has_handed_over() {
        String second = leader.createSession("{'TTL':'600s'}");
        for (int round = 0; round < 25; round++) {
            String key = "handed/" + round;
            String first = leader.createSession("{'TTL':'600s','LockDelay':'0s'}");
            leader.putKey(key + "?acquire=" + first, "");

            List<HttpResult> responses = runConcurrently(
                    2,
                    i -> i == 0
                            ? follower.http().send("PUT", "/v1/session/destroy/" + first)
                            : leader.sendTxn(
                                    txnOperationJson("unlock", key, first), txnOperationJson("lock", key, second)));

            assertOkAndParse(responses.get(0));
            assertThat(leader.getEntry(key).path("Session").asText())
                    .isEqualTo(responses.get(1).status() == 200 ? second : "");
        }
    }

    @Test
    void session_that_keeps_acquiring_is_destroyed_with_all_its_locks() {
        for (int round = 0; round < 5; round++) {
            String prefix = "storm/" + round + "/";
            String session = leader.createSession(NO_DELAY);
            leader.putKey(prefix + "first?acquire=" + session, "");

            runConcurrently(5, i -> {
                if (i == 4) {
                    follower.destroySession(session);
                }
                int count = 0;
                while (leader.sendTxn(txnOperationJson("lock", prefix + i + "/" + count, session))
                                .status()
                        == 200) {
                    count++;
                }
                return count;
            });

            assertThat(assertOkAndParse(leader.get(prefix + "?recurse")).findValues("Session"))
                    .isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void session_with_thousands_of_locks_is_destroyed_and_leaves_nothing() {
        int leases = fetchLeaseCount();
        String session = leader.createSession("{'TTL':'600s','LockDelay':'0s','Behavior':'delete'}");
        for (int batch = 0; batch < 20; batch++) {
            String prefix = "many/" + "long".repeat(100) + batch + "/";
            assertOkAndParse(leader.sendTxn(IntStream.range(0, 100)
                    .mapToObj(i -> txnOperationJson("lock", prefix + i, session))
                    .toArray(String[]::new)));
        }

        follower.destroySession(session);

        assertThat(leader.get("many/?keys").status()).isEqualTo(404);
        for (String kind : List.of("held", "marks", "last-write", "resting")) {
            assertThat(leader.readStoredKeys("@sys/consul/" + kind + "/many/")).isEmpty();
        }
        assertThat(fetchLeaseCount()).isLessThanOrEqualTo(leases);
    }

    private int fetchLeaseCount() {
        return assertOkAndParse(leader.http().send("POST", "/v3/lease/leases", "{}"))
                .path("leases")
                .size();
    }

    /** Simulates the expiry of a session by revoking its lease, so that the test need not wait for the TTL. */
    private void expireSession(String session) {
        JsonNode record =
                leader.readStoredKeys("@sys/consul/sessions/" + session).get(0);
        assertThat(decodeValue(record))
                .as("older members reject unknown fields")
                .doesNotContainIgnoringCase("ending");
        assertOkAndParse(leader.http().send("POST", "/v3/lease/revoke", "{\"ID\":" + record.get("lease") + "}"));
    }

    @Test
    void end_of_a_session_moves_the_modify_index_and_starts_the_lock_delay() {
        String next = leader.createSession(NO_DELAY);
        for (boolean expires : List.of(true, false)) {
            String key = "ended/" + expires;
            String session = leader.createSession("{'TTL':'600s','LockDelay':'60s'}");
            leader.putKey(key + "?acquire=" + session, "a");
            leader.putKey(key, "b");
            long held = leader.getEntry(key).path("ModifyIndex").asLong();

            if (expires) {
                expireSession(session);
            } else {
                leader.destroySession(session);
            }

            long released = follower.getEntry(key).path("ModifyIndex").asLong();
            assertThat(released).isGreaterThan(held);
            assertThat(follower.putKey(key + "?cas=" + held, "c")).isFalse();
            assertThat(follower.putKey(key + "?acquire=" + next, "c")).isFalse();
            assertThat(follower.putKey(key + "?cas=" + released, "c")).isTrue();
            assertThat(follower.getEntry(key).path("ModifyIndex").asLong()).isGreaterThan(released);
        }
    }

    @Test
    void whole_lock_delay_follows_an_expiry_whatever_remains_of_the_lease_of_an_earlier_release() {
        String next = leader.createSession(NO_DELAY);
        String session = leader.createSession("{'TTL':'600s','LockDelay':'1s'}");
        leader.putKey("timed/new?acquire=" + session, "");
        leader.putKey("timed/old?acquire=" + session, "");
        Replica replica = followerMember.server().replica();
        long oldLease = StoreOps.grantLease(replica, Caller.SERVER, 600)
                .toCompletableFuture()
                .join();
        String oldRecord = KvLayout.LOCK_DELAY + "timed/old";
        StoreOps.transact(
                        replica,
                        Caller.SERVER,
                        TxnRequest.newBuilder().addSuccess(StoreOps.put(oldRecord, KvLayout.bytes(session), oldLease)))
                .toCompletableFuture()
                .join();
        expireSession(leader.createSession("{'TTL':'600s'}")); // Starts a sweep, as a new feature level does.
        AdapterSupport.eventually(() ->
                assertThat(leader.readStoredKeys(oldRecord).get(0).has("lease")).isFalse());
        assertOkAndParse(leader.http().send("POST", "/v3/lease/revoke", "{\"ID\":" + oldLease + "}"));

        long beforeRelease = System.nanoTime();
        expireSession(session);

        for (String key : List.of("timed/old", "timed/new")) {
            AdapterSupport.eventually(() ->
                    assertThat(follower.putKey(key + "?acquire=" + next, "")).isTrue());
            assertThat(System.nanoTime() - beforeRelease).isGreaterThanOrEqualTo(1_000_000_000L);
        }
    }

    @Test
    void session_expiry_with_delete_behavior_also_removes_flags_and_lock_index() {
        String session = leader.createSession("{'TTL':'600s','Behavior':'delete'}");
        leader.putKey("gone/held?flags=3&acquire=" + session, "a");
        leader.putKey("gone/held?flags=4", "b");
        leader.putKey("gone/released?acquire=" + session, "a");
        leader.putKey("gone/released?flags=5&release=" + session, "a");

        expireSession(session);

        assertThat(assertOkAndParse(leader.get("gone/?recurse")).findValuesAsText("Flags"))
                .containsExactly("5");
        assertThat(leader.readStoredKeys("@sys/consul/last-write/gone/")).isEmpty();
        leader.putKey("gone/held", "c");
        assertThat(leader.getEntry("gone/held").path("LockIndex").asInt()).isZero();
    }

    @Test
    void sessions_are_renewed_released_and_destroyed_while_the_store_is_full() {
        String session = leader.createSession("{'TTL':'600s'}");
        leader.putKey("full/a?acquire=" + session, "");
        leader.putKey("full/b?acquire=" + session, "");
        String alarm = "{\"action\":\"%s\",\"memberID\":1,\"alarm\":\"NOSPACE\"}";
        assertOkAndParse(leader.http().send("POST", "/v3/maintenance/alarm", alarm.formatted("ACTIVATE")));
        try {
            assertThat(follower.http().send("PUT", "/v1/kv/full/c", "x").status())
                    .isEqualTo(507);
            assertOkAndParse(follower.http().send("PUT", "/v1/session/renew/" + session));
            assertThat(follower.putKey("full/a?release=" + session, "x")).isTrue();
            follower.destroySession(session);
            assertThat(assertOkAndParse(leader.get("full/?recurse")).findValues("Session"))
                    .isEmpty();
            assertThat(follower.delete("full/?recurse")).isTrue();
        } finally {
            assertOkAndParse(leader.http().send("POST", "/v3/maintenance/alarm", alarm.formatted("DEACTIVATE")));
        }
    }
}
