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
        cluster.enableLeaseClock();
        cluster.elect(1);
        cluster.awaitResult(leader.propose(KvCommand.encode(
                KvCommand.Kind.LEASE_GRANT,
                KvCommand.Origin.NONE,
                LeaseGrantRequest.newBuilder().setID(1).setTTL(10).build())));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void advanceMillis(long millis) {
        cluster.advanceTime(Duration.ofMillis(millis));
    }

    private boolean leaseExists() {
        return leader.machine.store().lease(1).isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {600, 900, 3_000, 60_000})
    void lease_keeps_its_remaining_time_if_the_leader_survives(long outageMillis) {
        advanceMillis(9_500);
        leader.isolate();
        advanceMillis(outageMillis);
        leader.healPartition();

        advanceMillis(450);
        assertThat(leaseExists()).isTrue();
        advanceMillis(2_500);
        assertThat(leaseExists()).isFalse();
    }

    /** A later leader could commit an expiry or clock entry that was proposed during the outage. */
    @ParameterizedTest
    @ValueSource(longs = {4_950, 9_950})
    void no_clock_entry_or_expiry_is_proposed_without_a_quorum(long startMillis) {
        advanceMillis(startMillis);
        int before = leader.proposals;
        leader.isolate();
        advanceMillis(30_000);

        assertThat(leader.proposals).isEqualTo(before);
    }

    @Test
    void short_process_pause_does_not_count_toward_the_ttl() {
        advanceMillis(9_500);
        leader.process.pause();
        advanceMillis(900);
        leader.process.resume();
        advanceMillis(400);

        assertThat(cluster.awaitResult(leader.keeper.renew(1))).isEqualTo(10);
    }

    @Test
    void renewal_lost_in_an_outage_is_retried_before_the_lease_expires() {
        advanceMillis(9_000);
        leader.isolate();
        var renewal = cluster.member(2).keeper.renew(1);
        advanceMillis(1_500);
        leader.healPartition();

        assertThat(cluster.awaitResult(renewal)).isEqualTo(10);
    }

    @Test
    void heartbeat_timeout_is_not_written_during_or_after_an_outage() {
        AtomicBoolean isWritten = new AtomicBoolean();
        advanceMillis(2_900);
        leader.isolate();
        for (int i = 0; i < 100; i++) {
            if (i == 90) {
                leader.healPartition();
            }
            var unused =
                    leader.keeper.ifIdle(1, 3_000, () -> CompletableFuture.completedFuture(isWritten.getAndSet(true)));
            advanceMillis(100);
        }

        assertThat(isWritten).isFalse();
    }

    @Test
    void lease_does_not_expire_while_the_quorum_responds_but_commits_nothing() {
        leader.uncommitted = 1;
        advanceMillis(30_000);

        assertThat(leaseExists()).isTrue();
    }

    @Test
    void lease_expires_even_if_leadership_confirmations_are_slow() {
        leader.barrierNanos = 700_000_000;
        advanceMillis(12_000);

        assertThat(leaseExists()).isFalse();
    }
}
