package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.proto.LeaseGrantRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that time without a quorum does not count toward a lease's TTL, which is 10 seconds in these tests. */
class LeaseOutageTest {
    private FakeCluster cluster;
    private FakeCluster.Member leader;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new FakeCluster(directory);
        leader = cluster.member(1);
        cluster.elect(1);
        cluster.get(leader.propose(KvCommand.encode(
                KvCommand.Kind.LEASE_GRANT,
                KvCommand.Origin.NONE,
                LeaseGrantRequest.newBuilder().setID(1).setTTL(10).build())));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void pass(long millis) {
        cluster.pass(Duration.ofMillis(millis));
    }

    private boolean exists() {
        return leader.machine.store().lease(1).isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {600, 900, 3_000, 60_000})
    void lease_keeps_its_remaining_time_if_the_leader_survives(long outageMillis) {
        pass(9_500);
        leader.cutOff();
        pass(outageMillis);
        leader.heal();

        pass(450);
        assertThat(exists()).isTrue();
        pass(2_500);
        assertThat(exists()).isFalse();
    }

    /** A later leader could commit an expiry or checkpoint that was proposed during the outage. */
    @ParameterizedTest
    @ValueSource(longs = {4_950, 9_950})
    void no_checkpoint_or_expiry_is_proposed_without_a_quorum(long startMillis) {
        pass(startMillis);
        int before = leader.proposals;
        leader.cutOff();
        pass(30_000);

        assertThat(leader.proposals).isEqualTo(before);
    }

    @Test
    void pause_that_is_shorter_than_the_election_timeout_does_not_count() {
        pass(9_500);
        leader.process.pause();
        pass(900);
        leader.process.resume();
        pass(400);

        assertThat(cluster.get(leader.keeper.renew(1))).isEqualTo(10);
    }

    @Test
    void renewal_that_the_outage_has_lost_is_repeated_in_time() {
        pass(9_000);
        leader.cutOff();
        var renewal = cluster.member(2).keeper.renew(1);
        pass(1_500);
        leader.heal();

        assertThat(cluster.get(renewal)).isEqualTo(10);
    }

    @Test
    void heartbeat_timeout_is_not_written_during_or_after_an_outage() {
        AtomicBoolean isWritten = new AtomicBoolean();
        pass(2_900);
        leader.cutOff();
        for (int i = 0; i < 100; i++) {
            if (i == 90) {
                leader.heal();
            }
            var unused =
                    leader.keeper.ifIdle(1, 3_000, () -> CompletableFuture.completedFuture(isWritten.getAndSet(true)));
            pass(100);
        }

        assertThat(isWritten).isFalse();
    }

    @Test
    void quorum_that_responds_but_commits_nothing_is_an_outage() {
        leader.uncommitted = 1;
        pass(30_000);

        assertThat(exists()).isTrue();
    }

    @Test
    void lease_expires_although_every_confirmation_is_slow() {
        leader.barrierNanos = 700_000_000;
        pass(12_000);

        assertThat(exists()).isFalse();
    }
}
