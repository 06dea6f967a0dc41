package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.FakeCluster.Member;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.lease.TimeToLive;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.spi.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lease timers on three members in virtual time, with elections, partitions, process pauses and restarts. */
class LeaseKeeperTest {
    /** The maximum time from a lease's deadline to its removal: one timer tick plus the time to commit the expiry. */
    private static final Duration MAX_EXPIRY_DELAY = Duration.ofMillis(500);

    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    private FakeCluster cluster;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(directory);
        cluster.enableLeaseClock();
        cluster.elect(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void grantLease(long id, long seconds) {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
        assertThat(cluster.awaitResult(propose(KvCommand.Kind.LEASE_GRANT, grant))
                        .isError())
                .isFalse();
    }

    private CompletionStage<KvResult> propose(KvCommand.Kind kind, MessageLite request) {
        return cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request));
    }

    private boolean leaseExists(long lease) {
        return cluster.member(3).machine.store().lease(lease).isPresent();
    }

    private long renewLease(int member, long lease) {
        return cluster.awaitResult(cluster.member(member).keeper.renew(lease));
    }

    private long countEntriesOfKind(int kind) {
        return cluster.log.stream()
                .map(Command::payload)
                .filter(payload -> payload.remaining() > 1 && payload.get(1) == kind)
                .count();
    }

    @Test
    void unrenewed_lease_expires_and_its_keys_are_deleted() {
        grantLease(7, 10);
        PutRequest put = PutRequest.newBuilder().setKey(bytes("a")).setLease(7).build();
        cluster.awaitResult(propose(KvCommand.Kind.PUT, put));

        cluster.advanceTime(Duration.ofSeconds(9));
        assertThat(leaseExists(7)).isTrue();

        cluster.advanceTime(SECOND.plus(MAX_EXPIRY_DELAY));
        assertThat(leaseExists(7)).isFalse();
        assertThat(cluster.member(3).machine.store().currentRevision()).isEqualTo(3);
    }

    @Test
    void lease_can_be_renewed_through_any_member_without_log_entries() {
        grantLease(7, 30);
        renewLease(1, 7);
        cluster.advanceTime(SECOND.multipliedBy(2));
        int entries = cluster.log.size();

        for (int i = 0; i < 30; i++) {
            cluster.advanceTime(Duration.ofSeconds(10));
            assertThat(renewLease(1 + i % 3, 7)).isEqualTo(30);
        }

        assertThat(cluster.log).hasSize(entries);
    }

    @Test
    void lease_with_suspended_expiry_is_renewable_and_expires_when_the_suspension_ends() {
        cluster.suspendedLeases.add(7L);
        grantLease(7, 10);
        for (int i = 0; i < 20; i++) {
            // Each renewal falls at a different offset between timer ticks.
            cluster.advanceTime(Duration.ofMillis(10_130));
            assertThat(renewLease(2, 7)).isEqualTo(10);
        }

        cluster.advanceTime(Duration.ofMinutes(1));
        assertThat(leaseExists(7)).isTrue();
        cluster.suspendedLeases.clear();
        cluster.advanceTime(SECOND);
        assertThat(leaseExists(7)).isFalse();
    }

    /**
     * Expiry can be suspended between a renewal request and its response. The test tries every millisecond between two
     * timer ticks.
     */
    @Test
    void late_renewal_grants_the_full_ttl_when_it_races_with_expiry_suspension() {
        long tickNanos = Duration.ofMillis(250).toNanos();
        for (long lease = 1; lease <= 250; lease++) {
            cluster.advanceTime(Duration.ofNanos(tickNanos - Math.floorMod(cluster.time.nanoTime(), tickNanos)));
            cluster.suspendedLeases.add(lease);
            grantLease(lease, 2);
            cluster.advanceTime(Duration.ofMillis(2_000 + lease));
            assertThat(renewLease(1, lease)).isEqualTo(2);

            cluster.suspendedLeases.clear();
            cluster.advanceTime(Duration.ofMillis(1_500));

            assertThat(leaseExists(lease)).as("renewed %d ms late", lease).isTrue();
        }
    }

    @Test
    void idle_lease_write_runs_only_after_the_idle_timeout_without_a_renewal() {
        grantLease(7, 1000);
        List<String> writes = new ArrayList<>();
        Supplier<CompletionStage<?>> write = () -> CompletableFuture.completedFuture(writes.add("written"));
        cluster.advanceTime(Duration.ofSeconds(9));
        renewLease(2, 7);
        cluster.advanceTime(Duration.ofSeconds(9));
        assertThat(cluster.awaitResult(cluster.member(1).keeper.ifIdle(7, 10_000, write)))
                .isBetween(900L, 1000L);

        cluster.elect(2); // The new leader has not seen the renewal, so it measures idle time from its election.
        cluster.advanceTime(Duration.ofSeconds(9));
        assertThat(cluster.awaitResult(cluster.member(2).keeper.ifIdle(7, 10_000, write)))
                .isPositive();
        assertThat(writes).isEmpty();

        cluster.advanceTime(Duration.ofSeconds(3));
        assertThat(cluster.awaitResult(cluster.member(2).keeper.ifIdle(7, 10_000, write)))
                .isZero();
        assertThat(writes).hasSize(1);
    }

    @ParameterizedTest(name = "the write succeeds: {0}")
    @ValueSource(booleans = {true, false})
    void renewal_waits_for_the_outcome_of_a_write_for_an_idle_lease(boolean succeeds) {
        grantLease(7, 1000);
        renewLease(1, 7);
        cluster.advanceTime(Duration.ofSeconds(11));
        CompletableFuture<Boolean> write = new CompletableFuture<>();
        var unused = cluster.member(1).keeper.ifIdle(7, 10_000, () -> write);
        CompletableFuture<Long> renewal = cluster.member(2).keeper.renew(7).toCompletableFuture();
        cluster.advanceTime(SECOND);
        assertThat(renewal).isNotDone();

        int entries = cluster.log.size();
        assertThat(succeeds ? write.complete(true) : write.completeExceptionally(new IllegalStateException("timeout")))
                .isTrue();
        assertThat(cluster.awaitResult(renewal)).isEqualTo(1000);
        assertThat(cluster.log.size() - entries)
                .as("the entry that settles an unknown outcome")
                .isEqualTo(succeeds ? 0 : 1);
    }

    @Test
    void renewing_an_unknown_lease_returns_zero() {
        assertThat(renewLease(1, 7)).isZero();
        assertThat(renewLease(2, 7)).isZero();
    }

    @Test
    void revoked_lease_cannot_be_renewed() {
        grantLease(7, 30);
        cluster.awaitResult(propose(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(7).build()));

        assertThat(renewLease(2, 7)).isZero();
    }

    @Test
    void time_to_live_on_a_follower_returns_the_remaining_ttl_from_the_leader() {
        grantLease(7, 30);
        cluster.advanceTime(Duration.ofMillis(10_500));

        assertThat(cluster.awaitResult(cluster.member(3).keeper.timeToLive(7))).isEqualTo(new TimeToLive(19, 30));
        assertThat(cluster.awaitResult(cluster.member(3).keeper.timeToLive(8))).isEqualTo(new TimeToLive(-1, 0));
    }

    @Test
    void renewals_are_batched_while_a_request_is_in_flight() {
        grantLease(7, 30);
        Member follower = cluster.member(2);
        int before = follower.leaderRequests;
        List<CompletableFuture<Long>> renewals = new ArrayList<>();
        renewals.add(follower.keeper.renew(7).toCompletableFuture());
        cluster.advanceTime(Duration.ofNanos(1000));
        for (int i = 0; i < 100; i++) {
            renewals.add(follower.keeper.renew(7).toCompletableFuture());
        }

        cluster.advanceTime(SECOND);

        assertThat(renewals).allMatch(renewal -> renewal.join() == 30);
        assertThat(follower.leaderRequests - before).isEqualTo(2);
    }

    @Test
    void busy_follower_forwards_renewals_every_three_milliseconds() {
        grantLease(7, 30);
        Member follower = cluster.member(2);
        int before = follower.leaderRequests;
        List<CompletableFuture<Long>> renewals = new ArrayList<>();

        for (int i = 0; i < 2000; i++) {
            renewals.add(follower.keeper.renew(7).toCompletableFuture());
            cluster.advanceTime(Duration.ofNanos(500_000));
        }
        cluster.advanceTime(Duration.ofMillis(20));

        assertThat(renewals).allMatch(renewal -> renewal.getNow(0L) == 30);
        assertThat(follower.leaderRequests - before).isBetween(320, 345);
    }

    @Test
    void renewals_on_a_busy_leader_have_no_batching_delay() {
        grantLease(7, 30);
        LeaseKeeper leader = cluster.member(1).keeper;

        for (int i = 0; i < 300; i++) {
            List<CompletableFuture<Long>> renewals = List.of(
                    leader.renew(7).toCompletableFuture(), leader.renew(7).toCompletableFuture());
            cluster.advanceTime(Duration.ofMillis(2));
            assertThat(renewals).allMatch(renewal -> renewal.getNow(0L) == 30);
        }
    }

    @Test
    void leader_change_resets_a_lease_to_its_ttl_plus_an_election_timeout() {
        grantLease(7, 10);
        cluster.advanceTime(Duration.ofSeconds(4));
        cluster.elect(2);

        cluster.advanceTime(Duration.ofSeconds(10));
        assertThat(leaseExists(7)).isTrue();

        cluster.advanceTime(FakeCluster.ELECTION_TIMEOUT.plus(MAX_EXPIRY_DELAY));
        assertThat(leaseExists(7)).isFalse();
    }

    @Test
    void pending_renewal_is_retried_on_the_new_leader() {
        grantLease(7, 10);
        cluster.member(1).isolate();
        CompletableFuture<Long> renewal = cluster.member(3).keeper.renew(7).toCompletableFuture();
        cluster.advanceTime(Duration.ofSeconds(2));
        assertThat(renewal).isNotDone();

        cluster.elect(2);

        assertThat(cluster.awaitResult(renewal)).isEqualTo(10);
    }

    @Test
    void deposed_leader_does_not_acknowledge_renewals() {
        grantLease(7, 3);
        cluster.member(1).isolate();
        cluster.elect(2);
        cluster.advanceTime(Duration.ofSeconds(2));

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.advanceTime(Duration.ofSeconds(3));
        assertThat(leaseExists(7)).as("with the new leader").isFalse();
        assertThat(renewal).isNotDone();

        cluster.advanceTime(FakeCluster.REQUEST_TIMEOUT);
        assertThat(renewal).isCompletedExceptionally();
        assertThat(renewal.handle((seconds, failure) -> failure.getCause()).join())
                .isInstanceOf(RaftException.class);
    }

    @Test
    void consecutive_renewals_share_one_leadership_confirmation() {
        grantLease(7, 30);
        Member leader = cluster.member(1);
        int before = leader.barriers;

        for (int i = 0; i < 9; i++) {
            assertThat(renewLease(1 + i % 3, 7)).isEqualTo(30);
        }
        assertThat(leader.barriers - before)
                .as("read barriers while the periodic leadership confirmation is recent")
                .isZero();

        cluster.advanceTime(FakeCluster.ELECTION_TIMEOUT.dividedBy(8));
        assertThat(renewLease(1, 7)).isEqualTo(30);
        assertThat(leader.barriers - before).isOne();
    }

    @Test
    void new_leader_honors_a_renewal_acknowledged_by_the_just_deposed_leader() {
        grantLease(7, 10);
        renewLease(1, 7);
        cluster.member(1).isolate();
        cluster.elect(2);
        cluster.advanceTime(Duration.ofMillis(100));

        assertThat(renewLease(1, 7)).isEqualTo(10);

        // The election timeout is the margin for clock differences between members.
        cluster.advanceTime(Duration.ofSeconds(10).plus(FakeCluster.ELECTION_TIMEOUT));
        assertThat(leaseExists(7)).isTrue();
    }

    @Test
    void deposed_leader_does_not_report_a_newly_granted_lease_as_missing() {
        grantLease(7, 10);
        renewLease(1, 7);
        cluster.member(1).isolate();
        cluster.elect(2);
        grantLease(8, 10);

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(8).toCompletableFuture();
        cluster.advanceTime(SECOND);

        assertThat(renewal).isNotDone();
    }

    @Test
    void leader_reconfirms_leadership_before_renewing_after_a_process_pause() {
        grantLease(7, 3);
        renewLease(1, 7);
        cluster.member(1).process.pause();
        cluster.member(1).isolate();
        cluster.elect(2);
        cluster.advanceTime(Duration.ofSeconds(10));
        cluster.member(1).process.resume();

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.advanceTime(SECOND);

        assertThat(renewal).isNotDone();
    }

    @Test
    void lease_is_not_renewed_by_a_leader_that_has_yet_to_apply_its_revocation() {
        grantLease(7, 30);
        renewLease(1, 7);
        cluster.member(1).appliesLate = true;
        cluster.awaitResult(propose(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(7).build()));

        assertThat(renewLease(1, 7)).isZero();
    }

    @Test
    void expiry_by_a_deposed_leader_has_no_effect() {
        grantLease(7, 10);
        cluster.advanceTime(Duration.ofSeconds(8));
        cluster.member(1).isolate();
        cluster.elect(2);
        assertThat(renewLease(3, 7)).isEqualTo(10);
        cluster.advanceTime(Duration.ofSeconds(3)); // The lease reaches its deadline on the old leader.
        cluster.member(1).healPartition();

        cluster.advanceTime(Duration.ofSeconds(5));

        assertThat(leaseExists(7)).isTrue();
    }

    @Test
    void lease_does_not_expire_during_a_process_pause_of_the_leader() {
        grantLease(7, 10);
        cluster.advanceTime(Duration.ofSeconds(3));
        cluster.members.forEach(member -> member.process.pause());
        cluster.advanceTime(Duration.ofSeconds(60));
        cluster.members.forEach(member -> member.process.resume());

        assertThat(renewLease(2, 7)).isEqualTo(10);
    }

    @Test
    void renewing_an_expired_lease_waits_for_its_removal_and_returns_zero() {
        cluster.advanceTime(Duration.ofMillis(100)); // Make the lease expire between two timer ticks.
        grantLease(7, 3);
        cluster.advanceTime(Duration.ofMillis(2_999));
        CompletableFuture<TimeToLive> time =
                cluster.member(1).keeper.timeToLive(7).toCompletableFuture();
        cluster.advanceTime(Duration.ofMillis(5));
        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.advanceTime(Duration.ofMillis(10));
        assertThat(renewal).isNotDone();

        assertThat(cluster.awaitResult(renewal)).isZero();
        assertThat(leaseExists(7)).isFalse();
        assertThat(time.join().remainingSeconds()).isZero();
    }

    @Test
    void remaining_ttl_of_an_idle_lease_survives_leader_changes() {
        grantLease(7, 60);
        cluster.advanceTime(Duration.ofSeconds(50));
        for (int i = 0; i < 3; i++) {
            cluster.elect(1 + i % 3);
            cluster.advanceTime(Duration.ofSeconds(10));
        }

        assertThat(leaseExists(7)).isFalse();
    }

    @Test
    void remaining_ttl_of_an_idle_lease_survives_a_cluster_restart() {
        grantLease(7, 60);
        cluster.advanceTime(Duration.ofSeconds(50));
        cluster.members.forEach(Member::restart);
        cluster.elect(3);

        cluster.advanceTime(Duration.ofSeconds(20));

        assertThat(leaseExists(7)).isFalse();
    }

    @Test
    void renewal_replaces_a_fixed_deadline_before_it_is_acknowledged() {
        grantLease(7, 60);
        cluster.advanceTime(Duration.ofSeconds(50));
        assertThat(cluster.member(2).machine.store().lease(7).orElseThrow().remainingSeconds())
                .isLessThan(20);

        assertThat(renewLease(2, 7)).isEqualTo(60);
        cluster.elect(3);

        cluster.advanceTime(Duration.ofSeconds(59));
        assertThat(leaseExists(7)).isTrue();
    }

    @Test
    @Tag("extended")
    void simultaneous_lease_expiries_are_batched() {
        for (int i = 1; i <= 5_000; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(4).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.advanceTime(SECOND);
        assertThat(leaseExists(5_000)).isTrue();

        cluster.advanceTime(Duration.ofSeconds(5));

        assertThat(leaseExists(1) || leaseExists(5_000)).isFalse();
        assertThat(countEntriesOfKind(8)).isBetween(100L, 110L);
    }

    @Test
    @Tag("extended")
    void mass_lease_expiry_slows_down_while_clients_write() {
        int idleMillis = measureMassExpiryMillis(1_000, () -> {});
        PutRequest put = PutRequest.newBuilder().setKey(bytes("a")).build();
        int busyMillis = measureMassExpiryMillis(1_000, () -> propose(KvCommand.Kind.PUT, put));

        assertThat(busyMillis).isBetween(idleMillis * 3 / 2, idleMillis * 5 / 2);
    }

    /**
     * Grants the given number of leases, and returns the virtual milliseconds between the first and the last expiry.
     */
    private int measureMassExpiryMillis(int leases, Runnable eachMillisecond) {
        for (int i = 1; i <= leases; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(4).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.advanceTime(SECOND);
        long before = countEntriesOfKind(8);
        while (countEntriesOfKind(8) == before) {
            cluster.advanceTime(Duration.ofMillis(1));
        }
        int millis = 0;
        for (; countEntriesOfKind(8) < before + leases / 50 && millis < 10_000; millis++) {
            eachMillisecond.run();
            cluster.advanceTime(Duration.ofMillis(1));
        }
        return millis;
    }

    @Test
    void new_leader_renews_leases_that_it_has_not_loaded_yet() {
        for (int i = 1; i <= 3_000; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(40).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.advanceTime(SECOND);

        cluster.elect(2);

        assertThat(renewLease(2, 3_000)).isEqualTo(40);
    }
}
