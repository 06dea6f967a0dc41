package io.fairlead.server.embedded;

import static io.fairlead.server.AdapterSupport.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.fairlead.server.TestFlags;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests an embedded cluster whose members are killed, paused or partitioned. */
@KvCluster(members = 3, options = TestFlags.STABLE_LEADER)
class KvClusterTest {
    private static final ByteSequence KEY = bytes("greeting");

    private Client client;

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @BeforeEach
    void connectClient(EmbeddedKv kv) {
        client = Client.builder().endpoints(kv.endpoints()).build();
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private void putWithRetries(String value) {
        eventually(() -> client.getKVClient().put(KEY, bytes(value)).get(60, TimeUnit.SECONDS));
    }

    private String readTestKey() throws Exception {
        return client.getKVClient()
                .get(KEY)
                .get(60, TimeUnit.SECONDS)
                .getKvs()
                .get(0)
                .getValue()
                .toString();
    }

    private static EmbeddedMember awaitLeader(EmbeddedKv kv, List<EmbeddedMember> candidates) {
        return Awaitility.await("a leader among " + candidates)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(kv::leader, leader -> leader.filter(candidates::contains).isPresent())
                .orElseThrow();
    }

    private static List<EmbeddedMember> otherMembers(EmbeddedKv kv, EmbeddedMember member) {
        return kv.members().stream().filter(other -> other != member).toList();
    }

    @Test
    void values_survive_killing_the_leader(EmbeddedKv kv) throws Exception {
        putWithRetries("hello");
        EmbeddedMember leader = awaitLeader(kv, kv.members());

        leader.kill();

        assertThat(readTestKey()).isEqualTo("hello");
        assertThat(leader.isRunning()).isFalse();
        awaitLeader(kv, otherMembers(kv, leader));
    }

    @Test
    void paused_leader_is_replaced_and_rejoins_when_resumed(EmbeddedKv kv) throws Exception {
        EmbeddedMember former = awaitLeader(kv, kv.members());

        former.pause();

        EmbeddedMember next = awaitLeader(kv, otherMembers(kv, former));
        former.resume();
        Awaitility.await("the resumed member knows the leader")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> former.leader() != 0 && former.leader() == next.leader());
    }

    @Test
    void partitioned_leader_is_replaced(EmbeddedKv kv) throws Exception {
        EmbeddedMember former = awaitLeader(kv, kv.members());

        kv.partition(former);

        EmbeddedMember next = awaitLeader(kv, otherMembers(kv, former));
        try (Client majorityClient = Client.builder().endpoints(next.endpoint()).build()) {
            eventually(() -> majorityClient
                    .getKVClient()
                    .put(KEY, bytes("from the majority"))
                    .get(60, TimeUnit.SECONDS));
        }
        kv.heal();
        assertThat(readTestKey()).isEqualTo("from the majority");
    }

    @Test
    void cluster_has_no_leader_without_a_quorum_and_recovers_with_its_data(EmbeddedKv kv) throws Exception {
        putWithRetries("before");
        kv.members().get(0).kill();
        kv.members().get(1).stop();
        Awaitility.await("there is no leader")
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> kv.leader().isEmpty());

        kv.heal();

        assertThat(readTestKey()).isEqualTo("before");
    }
}
