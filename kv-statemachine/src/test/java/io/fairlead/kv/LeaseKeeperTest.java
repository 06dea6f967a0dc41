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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lease timers on three members in virtual time, with elections, partitions, process pauses and restarts. */
class LeaseKeeperTest {
    /** The maximum time from a lease's deadline to its removal: one timer tick plus the time to commit the expiry. */
    private static final Duration BOUND = Duration.ofMillis(500);

    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    private FakeCluster cluster;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(directory);
        cluster.elect(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void grant(long id, long seconds) {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
        assertThat(cluster.get(propose(KvCommand.Kind.LEASE_GRANT, grant)).isError())
                .isFalse();
    }

    private CompletionStage<KvResult> propose(KvCommand.Kind kind, MessageLite request) {
        return cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request));
    }

    private boolean isThere(long lease) {
        return cluster.member(3).machine.store().lease(lease).isPresent();
    }

    private long renew(int member, long lease) {
        return cluster.get(cluster.member(member).keeper.renew(lease));
    }

    private long entriesOfKind(int kind) {
        return cluster.log.stream()
                .map(Command::payload)
                .filter(payload -> payload.remaining() > 1 && payload.get(1) == kind)
                .count();
    }

    @Test
    void a_lease_that_nobody_renews_expires_with_its_keys() {
        grant(7, 10);
        PutRequest put = PutRequest.newBuilder().setKey(bytes("a")).setLease(7).build();
        cluster.get(propose(KvCommand.Kind.PUT, put));

        cluster.pass(Duration.ofSeconds(9));
        assertThat(isThere(7)).isTrue();

        cluster.pass(SECOND.plus(BOUND));
        assertThat(isThere(7)).isFalse();
        assertThat(cluster.member(3).machine.store().currentRevision()).isEqualTo(3);
    }

    @Test
    void a_lease_that_is_renewed_through_any_member_lives_on_and_costs_no_entry() {
        grant(7, 30);
        int entries = cluster.log.size();

        for (int i = 0; i < 30; i++) {
            cluster.pass(Duration.ofSeconds(10));
            assertThat(renew(1 + i % 3, 7)).isEqualTo(30);
        }

        assertThat(cluster.log).hasSize(entries);
    }

    @Test
    void a_lease_that_the_brake_holds_can_be_renewed_at_any_time_and_ends_when_it_is_let_go() {
        cluster.held.add(7L);
        grant(7, 10);
        for (int i = 0; i < 20; i++) {
            cluster.pass(Duration.ofMillis(10_130)); // Each renewal falls at a different offset between timer ticks.
            assertThat(renew(2, 7)).isEqualTo(10);
        }

        cluster.pass(Duration.ofMinutes(1));
        assertThat(isThere(7)).isTrue();
        cluster.held.clear();
        cluster.pass(SECOND);
        assertThat(isThere(7)).isFalse();
    }

    /**
     * Expiry can be suspended between a renewal request and its response. The test tries every millisecond between two
     * timer ticks.
     */
    @Test
    void a_late_renewal_that_is_answered_gives_the_whole_time_whenever_the_brake_steps_in() {
        long look = Duration.ofMillis(250).toNanos();
        for (long lease = 1; lease <= 250; lease++) {
            cluster.pass(Duration.ofNanos(look - Math.floorMod(cluster.time.nanoTime(), look)));
            cluster.held.add(lease);
            grant(lease, 2);
            cluster.pass(Duration.ofMillis(2_000 + lease));
            assertThat(renew(1, lease)).isEqualTo(2);

            cluster.held.clear();
            cluster.pass(Duration.ofMillis(1_500));

            assertThat(isThere(lease)).as("renewed %d ms late", lease).isTrue();
        }
    }

    @Test
    void a_write_for_an_idle_lease_is_made_only_after_that_time_without_a_renewal() {
        grant(7, 1000);
        List<String> writes = new ArrayList<>();
        Supplier<CompletionStage<?>> write = () -> CompletableFuture.completedFuture(writes.add("written"));
        cluster.pass(Duration.ofSeconds(9));
        renew(2, 7);
        cluster.pass(Duration.ofSeconds(9));
        assertThat(cluster.get(cluster.member(1).keeper.ifIdle(7, 10_000, write)))
                .isBetween(900L, 1000L);

        cluster.elect(2); // The new leader has not seen the renewal, so it measures idle time from its election.
        cluster.pass(Duration.ofSeconds(9));
        assertThat(cluster.get(cluster.member(2).keeper.ifIdle(7, 10_000, write)))
                .isPositive();
        assertThat(writes).isEmpty();

        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.get(cluster.member(2).keeper.ifIdle(7, 10_000, write)))
                .isZero();
        assertThat(writes).hasSize(1);
    }

    @ParameterizedTest(name = "the write succeeds: {0}")
    @ValueSource(booleans = {true, false})
    void a_renewal_waits_for_the_outcome_of_a_write_for_an_idle_lease(boolean succeeds) {
        grant(7, 1000);
        cluster.pass(Duration.ofSeconds(11));
        CompletableFuture<Boolean> write = new CompletableFuture<>();
        var unused = cluster.member(1).keeper.ifIdle(7, 10_000, () -> write);
        CompletableFuture<Long> renewal = cluster.member(2).keeper.renew(7).toCompletableFuture();
        cluster.pass(SECOND);
        assertThat(renewal).isNotDone();

        long checkpoints = entriesOfKind(9);
        assertThat(succeeds ? write.complete(true) : write.completeExceptionally(new IllegalStateException("timeout")))
                .isTrue();
        assertThat(cluster.get(renewal)).isEqualTo(1000);
        assertThat(entriesOfKind(9) - checkpoints)
                .as("entries that settle an unknown outcome")
                .isEqualTo(succeeds ? 0 : 1);
    }

    @Test
    void renewing_a_lease_that_is_not_there_answers_0() {
        assertThat(renew(1, 7)).isZero();
        assertThat(renew(2, 7)).isZero();
    }

    @Test
    void a_revoked_lease_cannot_be_renewed() {
        grant(7, 30);
        cluster.get(propose(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(7).build()));

        assertThat(renew(2, 7)).isZero();
    }

    @Test
    void the_time_to_live_is_what_the_leader_knows() {
        grant(7, 30);
        cluster.pass(Duration.ofMillis(10_500));

        assertThat(cluster.get(cluster.member(3).keeper.timeToLive(7))).isEqualTo(new TimeToLive(19, 30));
        assertThat(cluster.get(cluster.member(3).keeper.timeToLive(8))).isEqualTo(new TimeToLive(-1, 0));
    }

    @Test
    void calls_that_come_while_a_question_is_under_way_share_the_next_one() {
        grant(7, 30);
        Member follower = cluster.member(2);
        int before = follower.questions;
        List<CompletableFuture<Long>> renewals = new ArrayList<>();
        renewals.add(follower.keeper.renew(7).toCompletableFuture());
        cluster.pass(Duration.ofNanos(1000));
        for (int i = 0; i < 100; i++) {
            renewals.add(follower.keeper.renew(7).toCompletableFuture());
        }

        cluster.pass(SECOND);

        assertThat(renewals).allMatch(renewal -> renewal.join() == 30);
        assertThat(follower.questions - before).isEqualTo(2);
    }

    @Test
    void a_busy_follower_asks_the_leader_every_three_milliseconds() {
        grant(7, 30);
        Member follower = cluster.member(2);
        int before = follower.questions;
        List<CompletableFuture<Long>> renewals = new ArrayList<>();

        for (int i = 0; i < 2000; i++) {
            renewals.add(follower.keeper.renew(7).toCompletableFuture());
            cluster.pass(Duration.ofNanos(500_000));
        }
        cluster.pass(Duration.ofMillis(20));

        assertThat(renewals).allMatch(renewal -> renewal.getNow(0L) == 30);
        assertThat(follower.questions - before).isBetween(320, 345);
    }

    @Test
    void a_busy_leader_lets_renewals_wait_for_nothing_but_a_quorum() {
        grant(7, 30);
        LeaseKeeper leader = cluster.member(1).keeper;

        for (int i = 0; i < 300; i++) {
            List<CompletableFuture<Long>> renewals = List.of(
                    leader.renew(7).toCompletableFuture(), leader.renew(7).toCompletableFuture());
            cluster.pass(Duration.ofMillis(2));
            assertThat(renewals).allMatch(renewal -> renewal.getNow(0L) == 30);
        }
    }

    @Test
    void a_change_of_leader_lengthens_a_lease_by_an_election_timeout_and_never_shortens_it() {
        grant(7, 10);
        cluster.pass(Duration.ofSeconds(4));
        cluster.elect(2);

        cluster.pass(Duration.ofSeconds(10));
        assertThat(isThere(7)).isTrue();

        cluster.pass(FakeCluster.ELECTION_TIMEOUT.plus(BOUND));
        assertThat(isThere(7)).isFalse();
    }

    @Test
    void a_renewal_follows_a_change_of_leader() {
        grant(7, 10);
        cluster.member(1).cutOff();
        CompletableFuture<Long> renewal = cluster.member(3).keeper.renew(7).toCompletableFuture();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(renewal).isNotDone();

        cluster.elect(2);

        assertThat(cluster.get(renewal)).isEqualTo(10);
    }

    @Test
    void a_leader_that_was_replaced_answers_no_renewal() {
        grant(7, 3);
        cluster.member(1).cutOff();
        cluster.elect(2);
        cluster.pass(Duration.ofSeconds(2));

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(isThere(7)).as("with the new leader").isFalse();
        assertThat(renewal).isNotDone();

        cluster.pass(FakeCluster.REQUEST_TIMEOUT);
        assertThat(renewal).isCompletedExceptionally();
        assertThat(renewal.handle((seconds, failure) -> failure.getCause()).join())
                .isInstanceOf(RaftException.class);
    }

    @Test
    void renewals_that_follow_each_other_share_one_confirmation_of_the_leader() {
        grant(7, 30);
        Member leader = cluster.member(1);
        int before = leader.barriers;

        for (int i = 0; i < 9; i++) {
            assertThat(renew(1 + i % 3, 7)).isEqualTo(30);
        }
        assertThat(leader.barriers - before)
                .as("read barriers while the periodic leadership confirmation is recent")
                .isZero();

        cluster.pass(FakeCluster.ELECTION_TIMEOUT.dividedBy(8));
        assertThat(renew(1, 7)).isEqualTo(30);
        assertThat(leader.barriers - before).isOne();
    }

    @Test
    void what_a_leader_promises_just_behind_its_replacement_is_kept_by_the_next() {
        grant(7, 10);
        renew(1, 7);
        cluster.member(1).cutOff();
        cluster.elect(2);
        cluster.pass(Duration.ofMillis(100));

        assertThat(renew(1, 7)).isEqualTo(10);

        // The election timeout is the margin for clock differences between members.
        cluster.pass(Duration.ofSeconds(10).plus(FakeCluster.ELECTION_TIMEOUT));
        assertThat(isThere(7)).isTrue();
    }

    @Test
    void a_leader_that_was_just_replaced_denies_no_lease_of_the_next() {
        grant(7, 10);
        renew(1, 7);
        cluster.member(1).cutOff();
        cluster.elect(2);
        grant(8, 10);

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(8).toCompletableFuture();
        cluster.pass(SECOND);

        assertThat(renewal).isNotDone();
    }

    @Test
    void a_leader_that_stood_still_does_not_rest_on_a_confirmation_from_before() {
        grant(7, 3);
        renew(1, 7);
        cluster.member(1).process.pause();
        cluster.member(1).cutOff();
        cluster.elect(2);
        cluster.pass(Duration.ofSeconds(10));
        cluster.member(1).process.resume();

        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.pass(SECOND);

        assertThat(renewal).isNotDone();
    }

    @Test
    void a_lease_is_not_renewed_by_a_leader_that_has_yet_to_apply_its_revocation() {
        grant(7, 30);
        renew(1, 7);
        cluster.member(1).appliesLate = true;
        cluster.get(propose(
                KvCommand.Kind.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(7).build()));

        assertThat(renew(1, 7)).isZero();
    }

    @Test
    void what_a_replaced_leader_decided_expires_nothing() {
        grant(7, 10);
        cluster.pass(Duration.ofSeconds(8));
        cluster.member(1).cutOff();
        cluster.elect(2);
        assertThat(renew(3, 7)).isEqualTo(10);
        cluster.pass(Duration.ofSeconds(3)); // The lease reaches its deadline on the old leader.
        cluster.member(1).heal();

        cluster.pass(Duration.ofSeconds(5));

        assertThat(isThere(7)).isTrue();
    }

    @Test
    void a_lease_does_not_expire_while_the_leader_stands_still() {
        grant(7, 10);
        cluster.pass(Duration.ofSeconds(3));
        cluster.members.forEach(member -> member.process.pause());
        cluster.pass(Duration.ofSeconds(60));
        cluster.members.forEach(member -> member.process.resume());

        assertThat(renew(2, 7)).isEqualTo(10);
    }

    @Test
    void a_renewal_of_an_expired_lease_waits_for_its_end_and_answers_0() {
        cluster.pass(Duration.ofMillis(100)); // Make the lease expire between two timer ticks.
        grant(7, 3);
        cluster.pass(Duration.ofMillis(2_999));
        CompletableFuture<TimeToLive> time =
                cluster.member(1).keeper.timeToLive(7).toCompletableFuture();
        cluster.pass(Duration.ofMillis(5));
        CompletableFuture<Long> renewal = cluster.member(1).keeper.renew(7).toCompletableFuture();
        cluster.pass(Duration.ofMillis(10));
        assertThat(renewal).isNotDone();

        assertThat(cluster.get(renewal)).isZero();
        assertThat(isThere(7)).isFalse();
        assertThat(time.join().remainingSeconds()).isZero();
    }

    @Test
    void what_is_left_of_an_idle_lease_survives_leaders_that_come_and_go() {
        grant(7, 60);
        cluster.pass(Duration.ofSeconds(50));
        for (int i = 0; i < 3; i++) {
            cluster.elect(1 + i % 3);
            cluster.pass(Duration.ofSeconds(10));
        }

        assertThat(isThere(7)).isFalse();
    }

    @Test
    void what_is_left_of_an_idle_lease_survives_a_restart_of_all() {
        grant(7, 60);
        cluster.pass(Duration.ofSeconds(50));
        cluster.members.forEach(Member::restart);
        cluster.elect(3);

        cluster.pass(Duration.ofSeconds(20));

        assertThat(isThere(7)).isFalse();
    }

    @Test
    void a_renewal_clears_the_note_of_what_was_left_before_it_is_answered() {
        grant(7, 60);
        cluster.pass(Duration.ofSeconds(50));
        assertThat(cluster.member(2).machine.store().lease(7).orElseThrow().remainingSeconds())
                .isLessThan(20);

        assertThat(renew(2, 7)).isEqualTo(60);
        cluster.elect(3);

        cluster.pass(Duration.ofSeconds(59));
        assertThat(isThere(7)).isTrue();
    }

    @Test
    void notes_are_at_least_5_seconds_apart() {
        grant(7, 60);
        cluster.pass(Duration.ofSeconds(61));

        assertThat(entriesOfKind(9)).isBetween(2L, 5L);
    }

    @Test
    void thousands_of_leases_that_expire_at_once_go_in_batches() {
        for (int i = 1; i <= 5_000; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(4).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.pass(SECOND);
        assertThat(isThere(5_000)).isTrue();

        cluster.pass(Duration.ofSeconds(5));

        assertThat(isThere(1) || isThere(5_000)).isFalse();
        assertThat(entriesOfKind(8)).isBetween(100L, 110L);
    }

    @Test
    void many_leases_expire_more_slowly_while_others_write() {
        int alone = millisToExpire(1_000, () -> {});
        PutRequest put = PutRequest.newBuilder().setKey(bytes("a")).build();
        int inCompany = millisToExpire(1_000, () -> propose(KvCommand.Kind.PUT, put));

        assertThat(inCompany).isBetween(alone * 3 / 2, alone * 5 / 2);
    }

    /**
     * Grants the given number of leases, and returns the virtual milliseconds between the first and the last expiry.
     */
    private int millisToExpire(int leases, Runnable eachMillisecond) {
        for (int i = 1; i <= leases; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(4).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.pass(SECOND);
        long before = entriesOfKind(8);
        while (entriesOfKind(8) == before) {
            cluster.pass(Duration.ofMillis(1));
        }
        int millis = 0;
        for (; entriesOfKind(8) < before + leases / 50 && millis < 10_000; millis++) {
            eachMillisecond.run();
            cluster.pass(Duration.ofMillis(1));
        }
        return millis;
    }

    @Test
    void a_new_leader_renews_leases_that_it_has_not_read_yet() {
        for (int i = 1; i <= 3_000; i++) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(i).setTTL(40).build();
            propose(KvCommand.Kind.LEASE_GRANT, grant);
        }
        cluster.pass(SECOND);

        cluster.elect(2);

        assertThat(renew(2, 3_000)).isEqualTo(40);
    }
}
