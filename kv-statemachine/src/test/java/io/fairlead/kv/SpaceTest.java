package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.space.AutoCompaction;
import io.fairlead.kv.space.Quota;
import io.fairlead.kv.space.Retention;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the storage quota and auto-compaction on three members, in virtual time. */
class SpaceTest {
    /**
     * The quota is 23.5 times the value size, so that small size changes caused by a flush do not affect how many
     * values fit.
     */
    private static final long QUOTA_BYTES = (23 << 20) + (512 << 10);

    private static final int VALUE_BYTES = 1 << 20;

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

    private KvResult propose(KvCommand.Kind kind, MessageLite request) {
        return cluster.awaitResult(cluster.member(2).propose(KvCommand.encode(kind, KvCommand.Origin.NONE, request)));
    }

    private Quota newQuota() {
        return new Quota(cluster.member(2), cluster.member(2).machine.store(), cluster.member(2).process, QUOTA_BYTES);
    }

    private static PutRequest putRequest(String key, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private int fillToQuota(Quota quota) {
        for (int i = 0; i < 100; i++) {
            PutRequest put = putRequest("big/" + i, VALUE_BYTES);
            if (!quota.tryAdmit(KvCommand.Kind.PUT, put)) {
                return i;
            }
            assertThat(propose(KvCommand.Kind.PUT, put).isError()).isFalse();
        }
        throw new AssertionError("the quota admitted 100 MiB");
    }

    private void compact() {
        long revision = cluster.member(2).machine.store().currentRevision();
        CompactionRequest compaction =
                CompactionRequest.newBuilder().setRevision(revision).build();
        assertThat(propose(KvCommand.Kind.COMPACTION, compaction).isError()).isFalse();
        cluster.members.forEach(
                member -> member.machine.store().compacted(revision).join());
    }

    @Test
    void full_store_accepts_puts_again_after_deletion_and_compaction() {
        Quota quota = newQuota();
        assertThat(fillToQuota(quota)).isBetween(18, 24);

        assertThat(cluster.awaitResult(quota.raiseAlarmAndReject(putRequest("big/next", VALUE_BYTES)))
                        .error())
                .isEqualTo(KvError.NO_SPACE);
        // The alarm stays active while the rejected write would still exceed the quota.
        cluster.advanceTime(Duration.ofMinutes(1));
        assertThat(propose(KvCommand.Kind.PUT, putRequest("small", 1)).error()).isEqualTo(KvError.NO_SPACE);
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(bytes("big/"))
                .setRangeEnd(bytes("big0"))
                .build();
        assertThat(quota.tryAdmit(KvCommand.Kind.DELETE_RANGE, delete)).isTrue();
        assertThat(propose(KvCommand.Kind.DELETE_RANGE, delete).isError()).isFalse();
        compact();

        awaitAlarmCleared();
        assertThat(quota.tryAdmit(KvCommand.Kind.PUT, putRequest("small", 1))).isTrue();
        assertThat(propose(KvCommand.Kind.PUT, putRequest("small", 1)).isError())
                .isFalse();
    }

    @Test
    void alarm_raised_by_an_operator_is_not_cleared_automatically() {
        Quota quota = newQuota();
        AlarmRequest alarm = AlarmRequest.newBuilder()
                .setAction(AlarmAction.ACTIVATE)
                .setMemberID(2)
                .setAlarm(AlarmType.NOSPACE)
                .build();
        propose(KvCommand.Kind.ALARM, alarm);

        cluster.advanceTime(Duration.ofMinutes(1));

        assertThat(cluster.member(3).machine.store().alarms())
                .containsExactly(AlarmMember.newBuilder()
                        .setMemberID(2)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());
        quota.close();
    }

    private Quota newQuotaForMember(int id, long bytes) {
        FakeCluster.Member member = cluster.member(id);
        return new Quota(member, member.machine.store(), member.process, bytes);
    }

    private List<AlarmMember> alarms() {
        return cluster.member(3).machine.store().alarms();
    }

    /**
     * Advances virtual time until the alarm is cleared. The timeout uses the real clock, because RocksDB frees space on
     * its own threads.
     */
    private void awaitAlarmCleared() {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!alarms().isEmpty() && System.nanoTime() - deadline < 0) {
            cluster.advanceTime(Duration.ofMillis(10));
        }
        assertThat(alarms()).isEmpty();
    }

    private void raiseFeatureLevel() {
        propose(
                KvCommand.Kind.RAISE_FEATURE_LEVEL,
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(FeatureLevel.ATOMIC_WRITES)
                        .build());
    }

    private void deleteAndCompact() {
        propose(
                KvCommand.Kind.DELETE_RANGE,
                DeleteRangeRequest.newBuilder()
                        .setKey(bytes("big/"))
                        .setRangeEnd(bytes("big0"))
                        .build());
        compact();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void another_member_clears_the_alarm_of_a_member_that_is_down(boolean recordsOrigins) {
        if (recordsOrigins) {
            raiseFeatureLevel();
        }
        Quota raising = newQuota();
        fillToQuota(raising);
        cluster.awaitResult(raising.raiseAlarmAndReject(putRequest("big/next", VALUE_BYTES)));
        raising.close();
        assertThat(alarms()).hasSize(1);
        try (Quota other = newQuotaForMember(1, QUOTA_BYTES)) {
            deleteAndCompact();

            awaitAlarmCleared();
            assertThat(other.tryAdmit(KvCommand.Kind.PUT, putRequest("small", 1)))
                    .isTrue();
        }
        assertThat(cluster.member(3).machine.store().alarmOrigins()).isEmpty();
    }

    @Test
    @Tag("extended")
    void member_with_a_larger_quota_does_not_clear_the_alarm() {
        raiseFeatureLevel();
        Quota larger = newQuotaForMember(1, 10 * QUOTA_BYTES);
        Quota raising = newQuota();
        fillToQuota(raising);
        cluster.awaitResult(raising.raiseAlarmAndReject(putRequest("big/next", VALUE_BYTES)));

        cluster.advanceTime(Duration.ofMinutes(1));

        assertThat(alarms()).hasSize(1);
        larger.close();
    }

    @Test
    @Tag("extended")
    void alarm_that_an_operator_confirms_survives_free_space_and_a_restart() {
        raiseFeatureLevel();
        Quota raising = newQuota();
        fillToQuota(raising);
        cluster.awaitResult(raising.raiseAlarmAndReject(putRequest("big/next", VALUE_BYTES)));
        AlarmOrigin origin = cluster.member(3).machine.store().alarmOrigins().get(0);
        propose(
                KvCommand.Kind.ALARM,
                AlarmRequest.newBuilder()
                        .setAction(AlarmAction.ACTIVATE)
                        .setMemberID(2)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());
        deleteAndCompact();
        raising.close();
        Quota restarted = newQuota();

        propose(
                KvCommand.Kind.QUOTA_ALARM,
                QuotaAlarmRequest.newBuilder().setOrigin(origin).setClears(true).build());
        cluster.advanceTime(Duration.ofMinutes(1));

        assertThat(alarms()).hasSize(1);
        assertThat(cluster.member(1).machine.store().hash())
                .isEqualTo(cluster.member(3).machine.store().hash());
        restarted.close();
    }

    @Test
    void store_with_one_small_key_fits_into_a_tiny_quota() {
        propose(KvCommand.Kind.PUT, putRequest("a", 4096));
        try (Quota tiny = newQuotaForMember(2, 32 << 10)) {
            cluster.advanceTime(Duration.ofSeconds(2));

            assertThat(tiny.tryAdmit(KvCommand.Kind.PUT, putRequest("a", 4096))).isTrue();
        }
    }

    private void startAutoCompaction(Retention first, Retention second, Retention third) {
        Retention[] retentions = {first, second, third};
        for (int i = 0; i < 3; i++) {
            FakeCluster.Member member = cluster.members.get(i);
            var unused =
                    new AutoCompaction(member, member.machine.store(), member.process, cluster.time, retentions[i]);
        }
    }

    private void putEveryMinute(int minutes) {
        for (int i = 0; i < minutes; i++) {
            propose(KvCommand.Kind.PUT, putRequest("a", 1));
            cluster.advanceTime(Duration.ofMinutes(1));
        }
    }

    @Test
    void compaction_that_was_already_done_logs_no_warning() {
        Duration time = Duration.ofMinutes(2);
        for (int i = 0; i < 2; i++) {
            startAutoCompaction(Retention.ofTime(time), Retention.ofTime(time), Retention.ofTime(time));
        }
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream original = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            putEveryMinute(10);
        } finally {
            System.setErr(original);
        }

        assertThat(cluster.member(1).machine.store().compactedRevision()).isGreaterThan(1);
        assertThat(log.toString(StandardCharsets.UTF_8)).doesNotContain("auto-compaction failed");
    }

    @Test
    void periodic_compaction_keeps_two_hours_of_history_across_leader_changes() {
        Duration time = Duration.ofHours(2);
        startAutoCompaction(Retention.ofTime(time), Retention.ofTime(time), Retention.ofTime(time));

        putEveryMinute(119);
        assertThat(cluster.member(3).machine.store().compactedRevision()).isLessThanOrEqualTo(1);

        putEveryMinute(10);
        assertThat(cluster.member(3).machine.store().compactedRevision()).isBetween(1L, 12L);

        cluster.elect(3);
        putEveryMinute(60);
        assertThat(cluster.member(1).machine.store().compactedRevision()).isBetween(60L, 72L);
    }

    @Test
    void revision_based_compaction_keeps_the_configured_number_of_revisions() {
        startAutoCompaction(Retention.ofRevisions(100), Retention.ofRevisions(100), Retention.ofRevisions(100));

        putEveryMinute(200);

        assertThat(cluster.member(3).machine.store().compactedRevision()).isBetween(95L, 101L);
    }

    @Test
    void nothing_is_compacted_if_all_history_is_kept() {
        startAutoCompaction(Retention.KEEP_ALL, Retention.KEEP_ALL, Retention.KEEP_ALL);

        putEveryMinute(10);

        assertThat(cluster.member(3).machine.store().compactedRevision())
                .as("compacted revision")
                .isNegative();
    }
}
