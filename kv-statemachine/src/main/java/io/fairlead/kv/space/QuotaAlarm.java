package io.fairlead.kv.space;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AlarmMember;
import io.fairlead.kv.proto.AlarmOrigin;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.AlarmRequest.AlarmAction;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.QuotaAlarmRequest;
import io.fairlead.raft.RaftGroup;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the NOSPACE alarm, and clears the alarms that any member's quota raised once the store has space. An alarm
 * that an operator raised is never cleared automatically.
 *
 * <p>The store records an alarm's origin from feature level 2 on. An alarm without an origin is attributed to a quota
 * if this process raised it, if the store was nearly full while it was active, or if it names a member and predates
 * this process.
 *
 * <p><b>Threads:</b> the quota's worker thread; any thread may call {@link #isReplaying}.
 */
final class QuotaAlarm {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaAlarm.class);
    /** The alarm is cleared when the store and the rejected write are below this share of the quota. */
    private static final double CLEARED_BELOW = 0.95;

    private static final double NEARLY_FULL = 0.8;

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final long quotaBytes;
    private final long indexAtStart;
    /** The inferred origins of the alarms that have no recorded origin, by member ID. */
    private final Map<Long, AlarmOrigin> inferredOrigins = new HashMap<>();

    private List<AlarmOrigin> quotaAlarms = List.of();
    private CompletableFuture<KvResult> pendingChange = CompletableFuture.completedFuture(null);
    private volatile boolean isReplaying = true;

    QuotaAlarm(RaftGroup<KvResult> group, KvStore store, long quotaBytes) {
        this.group = group;
        this.store = store;
        this.quotaBytes = quotaBytes;
        indexAtStart = group.status().lastIndex();
        refreshAlarms(0);
    }

    /** Returns whether log entries from before startup, which may raise an alarm, are still being applied. */
    boolean isReplayingLog() {
        return isReplaying;
    }

    /** Whether the last {@link #clearIfSpaceAvailable} found an alarm that a quota raised. */
    boolean isRaised() {
        return !quotaAlarms.isEmpty();
    }

    /** Clears an alarm if there is space. Returns how many bytes must be freed before all can be cleared. */
    long clearIfSpaceAvailable(long used) {
        refreshAlarms(used);
        long maxMissing = 0;
        for (AlarmOrigin origin : quotaAlarms) {
            // Another member's smaller quota applies for as long as that member belongs to the cluster.
            long quota = origin.getMember() != group.memberId() && isMember(origin.getMember())
                    ? Math.min(quotaBytes, origin.getQuotaBytes())
                    : quotaBytes;
            long missing = used + origin.getNeededBytes() - (long) (quota * CLEARED_BELOW);
            if (missing <= 0 && pendingChange.isDone()) {
                LOG.info(
                        "store size is below the quota again; clearing the NOSPACE alarm: bytes={} quota={}",
                        used,
                        quota);
                proposeAlarmChange(origin, true);
            }
            maxMissing = Math.max(maxMissing, missing);
        }
        return maxMissing;
    }

    private void refreshAlarms(long used) {
        boolean isChanging = !pendingChange.isDone();
        boolean isFromBeforeStart = isReplaying;
        boolean hasReplayed = !isFromBeforeStart || group.status().appliedIndex() >= indexAtStart;
        List<Long> raised = store.alarms().stream()
                .filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE)
                .map(AlarmMember::getMemberID)
                .toList();
        if (!isChanging) {
            inferredOrigins.keySet().retainAll(raised);
        }
        for (long member : raised) {
            if (member != 0 && (used >= quotaBytes * NEARLY_FULL || (isFromBeforeStart && isMember(member)))) {
                inferredOrigins.putIfAbsent(member, buildAlarmOrigin(member, 0));
            }
        }
        Map<Long, AlarmOrigin> origins = new HashMap<>(inferredOrigins);
        store.alarmOrigins().forEach(origin -> origins.put(origin.getMember(), origin));
        quotaAlarms = raised.stream()
                .map(member -> origins.getOrDefault(member, AlarmOrigin.getDefaultInstance()))
                .filter(origin -> origin.getQuotaBytes() != 0)
                .toList();
        isReplaying = !hasReplayed;
    }

    private boolean isMember(long member) {
        return member == group.memberId() || group.configuration().contains(member);
    }

    /** Raises the NOSPACE alarm unless it is already active. The stage completes with the outcome of the proposal. */
    CompletionStage<KvResult> raise(long used, long neededBytes) {
        refreshAlarms(0);
        AlarmMember own = AlarmMember.newBuilder()
                .setMemberID(group.memberId())
                .setAlarm(AlarmType.NOSPACE)
                .build();
        if (!isRaised() && pendingChange.isDone() && !store.alarms().contains(own)) {
            LOG.warn("store quota exceeded; raising the NOSPACE alarm: bytes={} quota={}", used, quotaBytes);
            // A write that could never fit must not keep the alarm raised for ever.
            AlarmOrigin origin = buildAlarmOrigin(group.memberId(), Math.min(neededBytes, quotaBytes / 2));
            inferredOrigins.put(group.memberId(), origin);
            proposeAlarmChange(origin, false);
        }
        return pendingChange;
    }

    private AlarmOrigin buildAlarmOrigin(long member, long neededBytes) {
        return AlarmOrigin.newBuilder()
                .setMember(member)
                .setQuotaBytes(quotaBytes)
                .setNeededBytes(neededBytes)
                .build();
    }

    private void proposeAlarmChange(AlarmOrigin origin, boolean clears) {
        ByteBuffer command = store.supports(Feature.ALARM_ORIGINS)
                ? KvCommand.encode(
                        KvCommand.Kind.QUOTA_ALARM,
                        KvCommand.Origin.NONE,
                        QuotaAlarmRequest.newBuilder()
                                .setOrigin(origin)
                                .setClears(clears)
                                .build())
                : KvCommand.encode(
                        KvCommand.Kind.ALARM,
                        KvCommand.Origin.NONE,
                        AlarmRequest.newBuilder()
                                .setAction(clears ? AlarmAction.DEACTIVATE : AlarmAction.ACTIVATE)
                                .setMemberID(origin.getMember())
                                .setAlarm(AlarmType.NOSPACE)
                                .build());
        pendingChange = group.propose(command).toCompletableFuture();
    }
}
