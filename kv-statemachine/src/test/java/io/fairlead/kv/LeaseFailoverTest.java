package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a lease lasts for its acknowledged TTL across leader changes, even if an earlier leader recorded less. The
 * cluster starts without the lease clock.
 */
class LeaseFailoverTest {
    private static final long LEASE = 7;
    private static final long TTL = 60;

    private FakeCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new FakeCluster(directory);
        cluster.elect(1);
        grantLease(LEASE, TTL);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void grantLease(long id, long seconds) {
        proposeAndAssertSuccess(
                KvCommand.Kind.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    private void proposeAndAssertSuccess(KvCommand.Kind kind, MessageLite request) {
        KvResult result =
                cluster.awaitResult(cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request)));
        assertThat(result.isError()).isFalse();
    }

    private long renewLease(int member) {
        return cluster.awaitResult(cluster.member(member).keeper.renew(LEASE));
    }

    /** Returns the remaining TTL in the store. A new leader would give the lease this time plus an election timeout. */
    private long storedRemainingSeconds() {
        return cluster.member(3).machine.store().lease(LEASE).orElseThrow().remainingSeconds();
    }

    private boolean leaseExists() {
        return cluster.member(3).machine.store().lease(LEASE).isPresent();
    }

    private void assertExpiresAfter(long seconds) {
        cluster.advanceTime(Duration.ofSeconds(seconds).minusMillis(100));
        assertThat(leaseExists()).as("exists after %d s", seconds).isTrue();
        cluster.advanceTime(Duration.ofSeconds(3));
        assertThat(leaseExists()).as("exists 3 s later").isFalse();
    }

    /** Half of the TTL remains, so the new leader does not write a lease checkpoint of its own. */
    @ParameterizedTest(name = "after a restart of all members: {0}")
    @ValueSource(booleans = {false, true})
    void renewal_clears_the_checkpoint_of_an_earlier_leader(boolean restart) {
        cluster.advanceTime(Duration.ofSeconds(31));
        assertThat(storedRemainingSeconds()).isEqualTo(30);
        if (restart) {
            cluster.members.forEach(FakeCluster.Member::restart);
        }
        cluster.elect(2);

        assertThat(renewLease(2)).isEqualTo(TTL);

        assertThat(storedRemainingSeconds()).isEqualTo(TTL);
        cluster.elect(3);
        assertExpiresAfter(TTL);
    }

    @Test
    void renewal_is_not_acknowledged_if_the_checkpoint_cannot_be_cleared() {
        cluster.advanceTime(Duration.ofSeconds(31));
        cluster.awaitResult(cluster.member(1).keeper.timeToLive(LEASE)); // A quorum has now confirmed the leader.
        cluster.member(1).isolate();

        CompletionStage<Long> renewal = cluster.member(1).keeper.renew(LEASE);
        cluster.advanceTime(FakeCluster.REQUEST_TIMEOUT.multipliedBy(2));

        assertThat(renewal).isCompletedExceptionally();
        assertThat(storedRemainingSeconds()).isEqualTo(30);
    }

    @Test
    void renewal_is_not_acknowledged_by_a_leader_whose_term_ends_before_it_clears_the_checkpoint() {
        cluster.advanceTime(Duration.ofSeconds(31));
        cluster.awaitResult(cluster.member(1).keeper.timeToLive(LEASE));
        CompletionStage<Long> renewal = cluster.member(1).keeper.renew(LEASE);
        cluster.advanceTime(Duration.ZERO);

        cluster.elect(2);

        assertThat(cluster.awaitResult(renewal)).isEqualTo(TTL);
        assertThat(storedRemainingSeconds()).isEqualTo(TTL);
    }

    @Test
    void only_the_first_renewal_after_a_checkpoint_writes_to_the_log() {
        cluster.advanceTime(Duration.ofSeconds(31));
        renewLease(2);
        int entries = cluster.log.size();

        cluster.advanceTime(Duration.ofSeconds(20));
        renewLease(2);

        assertThat(cluster.log).hasSize(entries);
    }

    @Test
    void lease_is_checkpointed_again_after_its_checkpoint_was_cleared() {
        cluster.advanceTime(Duration.ofSeconds(58));
        renewLease(2);

        cluster.advanceTime(Duration.ofSeconds(31));

        assertThat(storedRemainingSeconds()).isEqualTo(30);
    }

    @Test
    void lease_checkpoints_are_at_least_5_seconds_apart() {
        int entries = cluster.log.size();

        cluster.advanceTime(Duration.ofSeconds(TTL - 1));

        assertThat(cluster.log.size() - entries).isBetween(2, 5);
    }

    @Test
    void stopping_leader_checkpoints_leases_and_never_shortens_them() {
        cluster.advanceTime(Duration.ofMillis(25_500));
        grantLease(8, TTL);

        assertThat(cluster.awaitResult(cluster.member(2).keeper.prepareToLeave()))
                .isFalse();
        assertThat(storedRemainingSeconds()).isEqualTo(TTL);
        assertThat(cluster.awaitResult(cluster.member(1).keeper.prepareToLeave()))
                .isTrue();

        assertThat(storedRemainingSeconds()).isEqualTo(35);
        assertThat(cluster.member(3).machine.store().lease(8).orElseThrow().remainingSeconds())
                .isEqualTo(TTL);
        cluster.elect(2);
        assertExpiresAfter(35);
    }

    @Test
    void lease_that_is_granted_again_under_the_same_id_has_its_new_time_to_live() {
        cluster.advanceTime(Duration.ofSeconds(58));
        proposeAndAssertSuccess(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(LEASE).build());

        grantLease(LEASE, 20);

        assertExpiresAfter(20);
    }

    @Test
    void asking_for_the_time_to_live_does_not_renew_the_lease() {
        cluster.advanceTime(Duration.ofSeconds(20));

        cluster.awaitResult(cluster.member(2).keeper.timeToLive(LEASE));

        assertExpiresAfter(TTL - 20);
    }

    @Test
    void reelected_leader_discards_lease_timers_from_its_earlier_term() {
        cluster.elect(2);
        cluster.advanceTime(Duration.ofSeconds(25));
        renewLease(3);

        cluster.elect(1);

        assertExpiresAfter(TTL);
    }

    @Test
    void lease_expiry_is_retried_after_a_failed_proposal() {
        cluster.advanceTime(Duration.ofSeconds(TTL - 1));
        cluster.member(1).isolate();
        cluster.advanceTime(Duration.ofSeconds(3));
        assertThat(leaseExists()).isTrue();

        cluster.member(1).healPartition();
        cluster.advanceTime(FakeCluster.REQUEST_TIMEOUT.multipliedBy(2));

        assertThat(leaseExists()).isFalse();
    }

    /** The cluster gets the lease clock at some step. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    @Tag("extended")
    void acknowledged_renewals_are_kept_through_random_leader_changes(long seed) {
        Random random = new Random(seed);
        long[] promisedUntil = {0};
        int[] acknowledged = {0};
        int leader = 1;
        for (int step = 0; step < 400; step++) {
            if (step == 60 * seed) {
                cluster.enableLeaseClock();
            }
            int member = 1 + random.nextInt(3);
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    long sent = cluster.time.nanoTime();
                    var unused = cluster.member(member).keeper.renew(LEASE).thenAccept(seconds -> {
                        promisedUntil[0] = Math.max(promisedUntil[0], sent + seconds * 1_000_000_000);
                        acknowledged[0] += seconds > 0 ? 1 : 0;
                    });
                }
                case 2, 3 -> {
                    cluster.member(member).healPartition();
                    cluster.elect(member);
                    leader = member;
                }
                case 4 -> {
                    var unused = cluster.member(leader).keeper.prepareToLeave();
                }
                case 5 -> cluster.member(member == 3 ? 1 : member).isolate();
                default -> cluster.members.forEach(FakeCluster.Member::healPartition);
            }
            // A short delay lets the next step interrupt this one. A long delay brings the lease closer to expiry.
            long millis = random.nextBoolean() ? random.nextInt(4) : random.nextInt(25_000);
            cluster.advanceTime(Duration.ofMillis(millis));
            if (!leaseExists()) {
                assertThat(cluster.time.nanoTime()).as("step %d", step).isGreaterThanOrEqualTo(promisedUntil[0]);
                cluster.members.forEach(FakeCluster.Member::healPartition);
                grantLease(LEASE, TTL);
            }
        }

        assertThat(acknowledged[0]).isGreaterThan(20);
        cluster.members.forEach(FakeCluster.Member::healPartition);
        cluster.advanceTime(Duration.ofSeconds(TTL + 15));
        assertThat(leaseExists()).isFalse();
    }
}
