package io.fairlead.server.adapter.consul;

import static io.fairlead.server.adapter.consul.ConsulCalls.concurrently;
import static io.fairlead.server.adapter.consul.ConsulCalls.decoded;
import static io.fairlead.server.adapter.consul.ConsulCalls.indexOf;
import static io.fairlead.server.adapter.consul.ConsulCalls.ok;
import static io.fairlead.server.adapter.consul.ConsulCalls.set;
import static io.fairlead.server.adapter.consul.ConsulCalls.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester.Answer;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.EmbeddedMember;
import io.fairlead.server.embedded.KvCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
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
    void connect(EmbeddedKv kv) {
        EmbeddedMember leading = AdapterSupport.leader(kv);
        followerMember = AdapterSupport.other(kv, leading);
        leader = ConsulCalls.at(leading);
        follower = ConsulCalls.at(followerMember);
        AdapterSupport.eventually(() -> assertThat(kv.members())
                .allMatch(member -> member.server().replica().featureLevel() == FeatureLevel.SUPPORTED));
    }

    private ConsulCalls any(int number) {
        return number % 2 == 0 ? leader : follower;
    }

    @Test
    void exactly_one_of_two_mutually_exclusive_transactions_succeeds() {
        for (int round = 0; round < 20; round++) {
            String prefix = "skew/" + round + "/";
            List<Integer> statuses = concurrently(
                    2,
                    i -> leader.txn(step("check-not-exists", prefix + i), set(prefix + (1 - i), "x"))
                            .status());
            assertThat(statuses).containsExactlyInAnyOrder(200, 409);
        }
    }

    @Test
    void contended_transactions_read_what_the_previous_one_wrote() {
        leader.put("chain/key", "start");

        List<JsonNode> results = concurrently(
                40,
                i -> ok(any(i).txn(step("get", "chain/key"), step("get-tree", "chain/"), set("chain/key", "v" + i)))
                        .get("Results"));

        List<JsonNode> inOrder = new ArrayList<>(results);
        inOrder.sort((a, b) -> Long.compare(
                a.at("/2/KV/ModifyIndex").asLong(), b.at("/2/KV/ModifyIndex").asLong()));
        String previous = "start";
        for (JsonNode result : inOrder) {
            assertThat(decoded(result.at("/0/KV"))).isEqualTo(previous);
            assertThat(result.get(1)).isEqualTo(result.get(0));
            previous = "v" + results.indexOf(result);
        }
        assertThat(follower.get("chain/key?raw").body()).isEqualTo(previous);
    }

    @Test
    void readers_see_all_of_a_transaction_and_one_content_per_index() {
        ok(leader.txn(set("pair/a", "0"), set("pair/b", "0")));
        Map<Long, String> contents = new ConcurrentHashMap<>();

        concurrently(4, i -> {
            long index = 0;
            for (int round = 1; round <= 40; round++) {
                if (i < 2) {
                    ok(any(i).txn(set("pair/a", i + "." + round), set("pair/b", i + "." + round)));
                    continue;
                }
                JsonNode read = ok(any(i).txn(step("get", "pair/a"), step("get", "pair/b")));
                assertThat(read.at("/Results/0/KV/Value")).isEqualTo(read.at("/Results/1/KV/Value"));
                Answer tree = any(i).get("pair/?recurse&wait=1ms&index=" + index);
                index = indexOf(tree);
                assertThat(contents.computeIfAbsent(index, any -> tree.body())).isEqualTo(tree.body());
            }
            return i;
        });
    }

    @Test
    void a_member_that_was_cut_off_does_not_decide_on_its_old_state(EmbeddedKv kv) {
        String old = leader.session(NO_DELAY);
        leader.put("fence/lock?acquire=" + old, "");
        leader.put("fence/a", "1");
        follower.entry("fence/a");
        kv.partition(followerMember);
        leader.destroy(old);
        leader.put("fence/a", "2");
        AdapterSupport.eventually(
                () -> assertThat(followerMember.server().replica().standing().hasLeader())
                        .isFalse());

        List<Integer> statuses = concurrently(3, i -> switch (i) {
            case 0 ->
                follower.txn(step("check-session", "fence/lock", old), set("fence/data", "x"))
                        .status();
            case 1 -> follower.txn(set("fence/a", "1"), set("fence/b", "3")).status();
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
    void plain_writes_succeed_under_contention_and_keep_the_lock() {
        String session = leader.session(NO_DELAY);
        leader.put("hot?acquire=" + session, "");

        List<Boolean> written = concurrently(
                100,
                i -> IntStream.range(0, 4)
                        .map(round -> 100 * round + i)
                        .allMatch(number -> any(i).put("hot?flags=" + number, "v" + number)));

        assertThat(written).containsOnly(true);
        JsonNode entry = leader.entry("hot");
        assertThat(decoded(entry)).isEqualTo("v" + entry.get("Flags"));
        assertThat(entry.path("Session").asText()).isEqualTo(session);
        assertThat(entry.path("LockIndex").asInt()).isEqualTo(1);
        concurrently(
                80,
                i -> assertThat(i % 3 == 0 ? any(i).delete("hot") : any(i).put("hot", "v" + i))
                        .isTrue());
    }

    @Test
    void lock_index_counts_every_acquisition_while_others_write_the_key() {
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger acquired = new AtomicInteger();

        concurrently(8, i -> {
            String session = any(i).session("{'TTL':'600s','Behavior':'delete'}");
            for (int round = 0; round < 15; round++) {
                if (i >= 4) {
                    assertThat(any(i).put("counted?flags=" + i, "v" + round)).isTrue();
                } else if (any(i).put("counted?flags=99&acquire=" + session, "")) {
                    acquired.incrementAndGet();
                    assertThat(holders.incrementAndGet()).isEqualTo(1);
                    assertThat(any(i).entry("counted").path("Session").asText()).isEqualTo(session);
                    holders.decrementAndGet();
                    assertThat(any(i).put("counted?release=" + session, "")).isTrue();
                }
            }
            any(i).destroy(session);
            return i;
        });

        assertThat(leader.entry("counted").path("LockIndex").asInt()).isEqualTo(acquired.get());
    }

    @Test
    void setting_the_same_value_keeps_the_index_also_in_a_transaction() {
        leader.put("same/a?flags=0", "1");
        long index = leader.entry("same/a").path("ModifyIndex").asLong();

        follower.put("same/a", "1");
        JsonNode results = ok(follower.txn(set("same/a", "1"), set("same/b", "2")));

        assertThat(results.at("/Results/0/KV/ModifyIndex").asLong()).isEqualTo(index);
        assertThat(leader.entry("same/a").path("ModifyIndex").asLong()).isEqualTo(index);
    }

    @Test
    void checks_fail_on_a_missing_key() {
        Answer answer = leader.txn(step("check-index", "missing"), step("check-session", "missing"));

        assertThat(answer.json().findValuesAsText("What"))
                .containsExactly(
                        "failed to check index, key \"missing\" doesn't exist",
                        "failed to check session, key \"missing\" doesn't exist");
    }

    @Test
    void delete_tree_removes_locks_but_keeps_later_sets_and_running_lock_delays() {
        String holder = leader.session("{'TTL':'600s'}");
        String ended = leader.session("{'LockDelay':'60s'}");
        String next = leader.session(NO_DELAY);
        leader.put("tree/held?flags=7&acquire=" + holder, "");
        leader.put("tree/kept?flags=7&acquire=" + holder, "");
        leader.put("tree/delayed?acquire=" + ended, "");
        leader.destroy(ended);

        JsonNode results = ok(follower.txn(
                        step("delete-tree", "tree/"), set("tree/kept", "1"), step("get-tree", "tree/")))
                .get("Results");

        assertThat(ok(leader.get("tree/?recurse"))).containsExactly(results.at("/1/KV"));
        assertThat(results.at("/1/KV").has("Session")).isFalse();
        assertThat(leader.put("tree/held?acquire=" + next, "")).isTrue();
        assertThat(leader.put("tree/kept?acquire=" + next, "")).isTrue();
        assertThat(leader.put("tree/delayed?acquire=" + next, "")).isFalse();
        assertThat(leader.http().send("DELETE", "/v1/kv/@sys/consul/?recurse").status())
                .isEqualTo(400);
    }

    @Test
    void destroying_a_session_does_not_release_a_lock_that_it_has_handed_over() {
        String second = leader.session("{'TTL':'600s'}");
        for (int round = 0; round < 25; round++) {
            String key = "handed/" + round;
            String first = leader.session("{'TTL':'600s','LockDelay':'0s'}");
            leader.put(key + "?acquire=" + first, "");

            List<Answer> answers = concurrently(
                    2,
                    i -> i == 0
                            ? follower.http().send("PUT", "/v1/session/destroy/" + first)
                            : leader.txn(step("unlock", key, first), step("lock", key, second)));

            ok(answers.get(0));
            assertThat(leader.entry(key).path("Session").asText())
                    .isEqualTo(answers.get(1).status() == 200 ? second : "");
        }
    }

    @Test
    void a_session_that_keeps_acquiring_is_destroyed_with_all_its_locks() {
        for (int round = 0; round < 5; round++) {
            String prefix = "storm/" + round + "/";
            String session = leader.session(NO_DELAY);
            leader.put(prefix + "first?acquire=" + session, "");

            concurrently(5, i -> {
                if (i == 4) {
                    follower.destroy(session);
                }
                int count = 0;
                while (leader.txn(step("lock", prefix + i + "/" + count, session))
                                .status()
                        == 200) {
                    count++;
                }
                return count;
            });

            assertThat(ok(leader.get(prefix + "?recurse")).findValues("Session"))
                    .isEmpty();
        }
    }

    @Test
    void a_session_with_thousands_of_locks_is_destroyed_and_leaves_nothing() {
        int leases = leaseCount();
        String session = leader.session("{'TTL':'600s','LockDelay':'0s','Behavior':'delete'}");
        for (int batch = 0; batch < 20; batch++) {
            String prefix = "many/" + "long".repeat(100) + batch + "/";
            ok(leader.txn(IntStream.range(0, 100)
                    .mapToObj(i -> step("lock", prefix + i, session))
                    .toArray(String[]::new)));
        }

        follower.destroy(session);

        assertThat(leader.get("many/?keys").status()).isEqualTo(404);
        for (String kind : List.of("held", "marks", "last-write", "resting")) {
            assertThat(leader.stored("@sys/consul/" + kind + "/many/")).isEmpty();
        }
        assertThat(leaseCount()).isLessThanOrEqualTo(leases);
    }

    private int leaseCount() {
        return ok(leader.http().send("POST", "/v3/lease/leases", "{}"))
                .path("leases")
                .size();
    }

    /** Simulates the expiry of a session by revoking its lease, so that the test need not wait for the TTL. */
    private void expire(String session) {
        JsonNode record = leader.stored("@sys/consul/sessions/" + session).get(0);
        assertThat(decoded(record)).as("older members reject unknown fields").doesNotContainIgnoringCase("ending");
        ok(leader.http().send("POST", "/v3/lease/revoke", "{\"ID\":" + record.get("lease") + "}"));
    }

    @Test
    void the_end_of_a_session_moves_the_modify_index_and_starts_the_lock_delay() {
        String next = leader.session(NO_DELAY);
        for (boolean expires : List.of(true, false)) {
            String key = "ended/" + expires;
            String session = leader.session("{'TTL':'600s','LockDelay':'60s'}");
            leader.put(key + "?acquire=" + session, "a");
            leader.put(key, "b");
            long held = leader.entry(key).path("ModifyIndex").asLong();

            if (expires) {
                expire(session);
            } else {
                leader.destroy(session);
            }

            long released = follower.entry(key).path("ModifyIndex").asLong();
            assertThat(released).isGreaterThan(held);
            assertThat(follower.put(key + "?cas=" + held, "c")).isFalse();
            assertThat(follower.put(key + "?acquire=" + next, "c")).isFalse();
            assertThat(follower.put(key + "?cas=" + released, "c")).isTrue();
            assertThat(follower.entry(key).path("ModifyIndex").asLong()).isGreaterThan(released);
        }
    }

    @Test
    void an_expired_session_with_behavior_delete_takes_flags_and_lock_index_along() {
        String session = leader.session("{'TTL':'600s','Behavior':'delete'}");
        leader.put("gone/held?flags=3&acquire=" + session, "a");
        leader.put("gone/held?flags=4", "b");
        leader.put("gone/released?acquire=" + session, "a");
        leader.put("gone/released?flags=5&release=" + session, "a");

        expire(session);

        assertThat(ok(leader.get("gone/?recurse")).findValuesAsText("Flags")).containsExactly("5");
        assertThat(leader.stored("@sys/consul/last-write/gone/")).isEmpty();
        leader.put("gone/held", "c");
        assertThat(leader.entry("gone/held").path("LockIndex").asInt()).isZero();
    }

    @Test
    void sessions_are_renewed_released_and_destroyed_while_the_store_is_full() {
        String session = leader.session("{'TTL':'600s'}");
        leader.put("full/a?acquire=" + session, "");
        leader.put("full/b?acquire=" + session, "");
        String alarm = "{\"action\":\"%s\",\"memberID\":1,\"alarm\":\"NOSPACE\"}";
        ok(leader.http().send("POST", "/v3/maintenance/alarm", alarm.formatted("ACTIVATE")));
        try {
            assertThat(follower.http().send("PUT", "/v1/kv/full/c", "x").status())
                    .isEqualTo(507);
            ok(follower.http().send("PUT", "/v1/session/renew/" + session));
            assertThat(follower.put("full/a?release=" + session, "x")).isTrue();
            follower.destroy(session);
            assertThat(ok(leader.get("full/?recurse")).findValues("Session")).isEmpty();
            assertThat(follower.delete("full/?recurse")).isTrue();
        } finally {
            ok(leader.http().send("POST", "/v3/maintenance/alarm", alarm.formatted("DEACTIVATE")));
        }
    }
}
