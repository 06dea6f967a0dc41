package io.fairlead.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.lease.LeaseKeeper;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.raft.spi.Command;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how late leases expire when the leader changes, and what keeping their time costs in log entries. */
class LeaseClockTest {
    private static final long LEASE = 7;
    private static final long HOUR = 3_600;

    /** The seconds that leader changes add once: the distance of the horizon, and the grace period. */
    private static final long ONCE = 3;

    private FakeCluster cluster;
    private int leader = 1;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new FakeCluster(directory);
        cluster.elect(leader);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void enableClock() {
        cluster.enableLeaseClock();
        advance(1);
    }

    private void advance(long seconds) {
        cluster.advanceTime(Duration.ofSeconds(seconds));
    }

    private LeaseKeeper keeper() {
        return cluster.member(leader).keeper;
    }

    private KvStore store() {
        return cluster.member(leader).machine.store();
    }

    private CompletionStage<KvResult> propose(Kind kind, MessageLite request) {
        return cluster.member(leader).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request));
    }

    private static LeaseGrantRequest grantOf(long id, long seconds) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    }

    private void grant(long id, long seconds) {
        assertThat(cluster.awaitResult(propose(Kind.LEASE_GRANT, grantOf(id, seconds)))
                        .isError())
                .isFalse();
    }

    /** Grants the leases 1 to {@code count} in one batch. */
    private void grantMany(int count, long seconds) {
        long term = cluster.member(leader).status().term();
        List<Command> grants = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            ByteBuffer command = KvCommand.encode(Kind.LEASE_GRANT, KvCommand.Origin.NONE, grantOf(id, seconds));
            grants.add(new Command(cluster.log.size() + id, term, command, false));
        }
        cluster.log.addAll(grants);
        cluster.members.forEach(member -> member.machine.applyAll(grants, (position, result) -> {}));
    }

    private void renew() {
        assertThat(cluster.awaitResult(keeper().renew(LEASE))).isPositive();
    }

    private long remainingSeconds(long id) {
        return cluster.awaitResult(keeper().timeToLive(id)).remainingSeconds();
    }

    private void changeLeader(boolean isOrderly) {
        if (isOrderly) {
            assertThat(cluster.awaitResult(keeper().prepareToLeave())).isTrue();
        }
        leader = 1 + leader % 3;
        cluster.elect(leader);
    }

    private void changeLeaderEvery4Seconds(int count, boolean isOrderly) {
        for (int i = 0; i < count; i++) {
            advance(4);
            changeLeader(isOrderly);
        }
    }

    @ParameterizedTest(name = "TTL {0} s")
    @ValueSource(longs = {300, 30 * 24 * HOUR})
    void orderly_leader_changes_do_not_extend_a_lease(long ttl) {
        enableClock();
        grant(LEASE, ttl);

        changeLeaderEvery4Seconds(50, true);

        assertThat(remainingSeconds(LEASE)).isBetween(ttl - 201, ttl - 200 + ONCE);
    }

    /** The first leader may have renewed a new lease, but not that of an expiring entry, which has a negative ID. */
    @ParameterizedTest(name = "lease {0}")
    @CsvSource({"7, 4", "-7, 0"})
    void each_crash_extends_a_lease_by_at_most_a_second(long id, long assumedRenewal) {
        enableClock();
        grant(id, HOUR);

        changeLeaderEvery4Seconds(20, false);

        assertThat(remainingSeconds(id)).isBetween(HOUR - 81, HOUR - 80 + assumedRenewal + 20 + ONCE);
        assertThat(store().leaseClock().epochEnds()).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    @Tag("extended")
    void lease_expires_although_all_members_restart_every_few_seconds() {
        enableClock();
        grant(LEASE, 18);
        for (int i = 0; i < 8; i++) {
            advance(4);
            assertThat(store().lease(LEASE).isPresent() || i >= 4).isTrue();
            cluster.members.forEach(FakeCluster.Member::restart);
            changeLeader(false);
        }

        assertThat(store().lease(LEASE)).isEmpty();
    }

    @ParameterizedTest(name = "every {1} s of {0}")
    @CsvSource({"30, 10", "90, 30", "30, 5", "30, 20", "31536000, 30"})
    void regular_heartbeats_write_nothing_and_a_crash_adds_one_interval_once(long ttl, long interval) {
        enableClock();
        grant(LEASE, ttl);
        for (int i = 0; i < 3; i++) {
            advance(interval);
            renew();
        }
        int entries = cluster.log.size();
        for (int i = 0; i < 10; i++) {
            advance(interval);
            renew();
        }
        assertThat(cluster.log).hasSize(entries);

        advance(interval);
        changeLeader(false);
        changeLeaderEvery4Seconds(3, false);

        assertThat(remainingSeconds(LEASE)).isBetween(ttl - 13, ttl - 12 + 3 + ONCE);
    }

    @ParameterizedTest(name = "after {1} s of {0}")
    @CsvSource({"30, 10", "90, 30", "30, 5"})
    void first_heartbeat_does_not_wait_for_the_log_and_survives_a_crash(long ttl, long interval) {
        enableClock();
        grant(LEASE, ttl);
        cluster.advanceTime(Duration.ofSeconds(interval).plusMillis(100));
        int entries = cluster.log.size();

        renew();

        assertThat(cluster.log).hasSize(entries);
        changeLeader(false);
        assertThat(remainingSeconds(LEASE)).isEqualTo(ttl);
    }

    @Test
    void abandoned_lease_is_not_extended_by_a_later_crash() {
        enableClock();
        grant(LEASE, HOUR);
        for (int i = 0; i < 10; i++) {
            advance(10);
            renew();
        }
        advance(15);

        changeLeader(false);

        assertThat(remainingSeconds(LEASE)).isBetween(HOUR - 16, HOUR - 15 + 1 + ONCE);
    }

    @Test
    void rare_renewal_is_kept_and_not_extended_by_a_crash() {
        enableClock();
        grant(LEASE, HOUR);
        advance(120);
        renew();
        advance(20);

        changeLeader(false);

        assertThat(remainingSeconds(LEASE)).isBetween(HOUR - 21, HOUR - 20 + 1 + ONCE);
    }

    @Test
    void renewal_after_the_leader_has_prepared_to_leave_is_kept() {
        enableClock();
        grant(LEASE, 60);
        renew();
        assertThat(cluster.awaitResult(keeper().prepareToLeave())).isTrue();
        for (int i = 0; i < 3; i++) {
            advance(4);
            renew();
        }

        changeLeader(false);

        assertThat(remainingSeconds(LEASE)).isEqualTo(60);
    }

    @ParameterizedTest(name = "{0} leases")
    @ValueSource(ints = {1, 20_000})
    @Tag("extended")
    void unrenewed_leases_cost_one_small_entry_per_second_however_many_there_are(int count) {
        enableClock();
        grantMany(count, HOUR);
        int entries = cluster.log.size();

        advance(10);
        changeLeader(false);
        advance(10);
        changeLeader(true);
        advance(40);

        int forLeaderChanges = 4;
        assertThat(cluster.log.subList(entries, cluster.log.size()))
                .hasSize(60 + forLeaderChanges)
                .allMatch(entry -> entry.payload().remaining() < 64);
    }

    @Test
    @Tag("extended")
    void orderly_stop_records_every_renewed_lease() {
        int count = 12_000;
        enableClock();
        grantMany(count, 60);
        advance(10);
        CompletionStage<Long> last = CompletableFuture.completedFuture(0L);
        for (int id = 1; id <= count; id++) {
            last = keeper().renew(id);
        }
        assertThat(cluster.awaitResult(last)).isEqualTo(60);
        advance(10);

        changeLeader(true);

        List<Long> remaining = new ArrayList<>();
        store().leases(Long.MIN_VALUE, lease -> remaining.add(lease.remainingSeconds()));
        assertThat(remaining).hasSize(count).allMatch(seconds -> seconds == 50 || seconds == 51);
    }

    @Test
    void cluster_without_leases_writes_nothing() {
        enableClock();
        grant(LEASE, 2);
        advance(5);
        int entries = cluster.log.size();

        changeLeaderEvery4Seconds(3, true);

        assertThat(cluster.log).hasSize(entries + 3);
    }

    @Test
    void lease_that_is_granted_after_an_idle_time_keeps_its_whole_ttl() {
        enableClock();
        grant(-1, 2);
        advance(100);
        grant(-2, 60);
        advance(5);

        changeLeader(false);

        assertThat(remainingSeconds(-2)).isBetween(55L, 56 + ONCE);
    }

    @Test
    void clock_runs_under_a_nospace_alarm_without_revisions_and_equally_on_all_members() {
        enableClock();
        grant(-1, HOUR);
        cluster.awaitResult(propose(
                Kind.ALARM,
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(1)
                        .build()));
        assertThat(store().alarms()).hasSize(1);
        long revision = store().currentRevision();
        long hash = store().hash();
        long dataHash = store().dataHash();

        advance(60);
        cluster.member(3).restart();

        assertThat(store().lease(-1).orElseThrow().remainingSeconds()).isBetween(HOUR - 60, HOUR - 58);
        assertThat(store().currentRevision()).isEqualTo(revision);
        assertThat(store().hash()).isNotEqualTo(hash);
        assertThat(store().dataHash()).isEqualTo(dataHash);
        assertThat(cluster.members).allMatch(member -> member.machine.store().hash() == store().hash());
    }

    @Test
    void leases_keep_their_remaining_time_when_the_cluster_gets_the_clock() {
        grant(LEASE, HOUR);
        grant(8, 150);
        advance(100);

        enableClock();
        changeLeaderEvery4Seconds(2, false);

        assertThat(remainingSeconds(LEASE)).isBetween(HOUR - 110, HOUR - 109 + 2 + ONCE);
        assertThat(remainingSeconds(8)).isBetween(40L, 41 + 2 + ONCE);
    }

    /** A restored backup has such leases too. */
    @Test
    void checkpoint_of_an_earlier_leader_counts_down_on_the_clock() {
        grant(LEASE, 200);
        advance(101);
        cluster.enableLeaseClock();
        changeLeader(false);

        changeLeaderEvery4Seconds(10, true);

        assertThat(remainingSeconds(LEASE)).isBetween(59L, 60 + ONCE);
    }

    @ParameterizedTest(name = "TTL {0} s")
    @ValueSource(longs = {2, 30})
    void suspended_lease_keeps_its_idle_time_and_is_due_at_once_under_a_new_leader(long ttl) {
        enableClock();
        cluster.suspendedLeases.add(LEASE);
        grant(LEASE, ttl);
        renew();
        advance(100);
        assertThat(millisUntilIdleFor(110)).isBetween(9_900L, 10_000L);

        changeLeader(false);
        advance(1);

        assertThat(millisUntilIdleFor(110)).isBetween(8_900L, 10_000 + ONCE * 1000);
        cluster.suspendedLeases.clear();
        advance(1);
        assertThat(store().lease(LEASE)).isEmpty();
    }

    private long millisUntilIdleFor(long seconds) {
        return cluster.awaitResult(keeper().ifIdle(LEASE, seconds * 1000, () -> {
            throw new AssertionError("the lease is not idle");
        }));
    }

    @Test
    void entry_about_a_revoked_lease_does_not_shorten_a_new_one_with_its_id() {
        enableClock();
        grant(LEASE, 10);
        advance(6);
        cluster.awaitResult(keeper().timeToLive(LEASE)); // The renewal then needs no read barrier.
        var unused = propose(
                Kind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(LEASE).build());
        unused = propose(Kind.LEASE_GRANT, grantOf(LEASE, 60));
        var unusedRenewal = keeper().renew(LEASE);
        advance(20);
        renew();

        changeLeader(false);

        assertThat(remainingSeconds(LEASE)).isEqualTo(60);
    }
}
