package io.fairlead.server.replica;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Decides whether this member's store is fit for a backup. With a quorum, the store first catches up. Without one, a store
 * that has all that this member ever received is accepted, because a cluster is recovered from such a backup.
 *
 * <p><b>Threads:</b> any.
 */
record BackupCheck(RaftGroup<?> group, KvStore store, BooleanSupplier hasReplayedLog, BooleanSupplier isFenced) {
    private static final Duration RECENT_CONTACT = Duration.ofSeconds(1);

    /** Completes with the reason why a backup must not be made now; empty if there is none. */
    CompletionStage<Optional<String>> refusal() {
        CompletionStage<Boolean> isCurrent = group.status().leader() == 0
                ? CompletableFuture.completedFuture(false)
                : group.readBarrier(Consistency.LINEARIZABLE).handle((index, failure) -> failure == null);
        return isCurrent.thenApply(current -> corruption()
                .or(() -> current ? Optional.empty() : missingData())
                .map(cause -> "cannot take a backup: " + cause));
    }

    private Optional<String> corruption() {
        if (isFenced.getAsBoolean() || store.isCorrupt()) {
            return Optional.of("this member's store is corrupt; use another member");
        }
        return store.alarms().stream()
                        .anyMatch(alarm ->
                                alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == group.memberId())
                ? Optional.of("the CORRUPT alarm is active for this member; use another member, or disarm the alarm")
                : Optional.empty();
    }

    private Optional<String> missingData() {
        RaftStatus status = group.status();
        if (status.repairState().mayHaveLostEntries()) {
            return Optional.of("this member has lost data and is in repair; use another member");
        }
        if (!status.repairState().countsTowardQuorum() || status.lastIndex() == 0) {
            return Optional.of(
                    "this member started with an empty disk and has not joined its cluster yet; use another member");
        }
        boolean followsLeader = status.leader() != 0
                && status.leader() != group.memberId()
                && group.sinceLeaderContact().compareTo(RECENT_CONTACT) < 0;
        long applied =
                group.readBarrier(Consistency.LOCAL).toCompletableFuture().getNow(-1L);
        if (followsLeader || applied < status.commitIndex()) {
            return Optional.of("this member has not caught up with the cluster yet; retry later or use another member");
        }
        return hasReplayedLog.getAsBoolean()
                ? Optional.empty()
                : Optional.of(
                        "this member has not caught up since it crashed, and cannot apply the rest of its log without a quorum; use another member, or stop this one and copy its data directory");
    }
}
