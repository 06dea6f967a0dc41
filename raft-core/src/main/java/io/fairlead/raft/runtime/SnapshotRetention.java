package io.fairlead.raft.runtime;

import io.fairlead.raft.core.RaftServer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Frees the log entries and snapshots that neither this member nor a peer needs any longer. A timer runs only while
 * something waits to be freed, so an idle group costs nothing.
 *
 * <p><b>Threads:</b> the loop.
 */
final class SnapshotRetention {
    private static final long CHECK_NANOS = 1_000_000_000L;

    private final GroupContext<?> context;
    private final Inbox inbox;
    private final Snapshotter snapshots;
    private final SnapshotTransfers transfers;
    private final LogCompactor compactor;
    private final Consumer<ApplierTask> applier;
    private final Supplier<RaftServer> core;
    private final BooleanSupplier receiving;
    private long durableIndex;
    private boolean deletionDue;
    private boolean checkScheduled;
    private boolean querying;

    /** The applier still needs the entries after this index. During a repair, it rereads some that are already applied. */
    private long replayedIndex;

    /**
     * Creates the retention of a group.
     *
     * @param receiving tells whether a peer's snapshot is being downloaded or installed
     */
    SnapshotRetention(
            GroupContext<?> context,
            CallbackFailures failures,
            Recovery recovery,
            Inbox inbox,
            Snapshotter snapshots,
            SnapshotTransfers transfers,
            Consumer<ApplierTask> applier,
            Supplier<RaftServer> core,
            BooleanSupplier receiving) {
        this.context = context;
        this.inbox = inbox;
        this.snapshots = snapshots;
        this.transfers = transfers;
        this.applier = applier;
        this.core = core;
        this.receiving = receiving;
        this.replayedIndex = recovery.replayedFrom().index();
        this.durableIndex = context.stateMachine().durableIndex();
        this.deletionDue = recovery.snapshot().meta() != null;
        this.compactor = new LogCompactor(
                context.groupId(),
                failures,
                context.host().config(),
                context.log(),
                context.configurationFile(),
                context.historyFiles(),
                recovery.writtenConfigurationIndex(),
                context.workers().background(),
                first -> inbox.offer(now -> onCompacted(first, now)));
    }

    /** Returns the highest durable index that the state machine has reported for its current state. */
    long durableIndex() {
        return durableIndex;
    }

    void onReplayed(long index) {
        replayedIndex = index;
    }

    void onDurable(long index, long now) {
        durableIndex = Math.max(durableIndex, index);
        freeUnneeded(now);
    }

    void onSnapshotWritten(long now) {
        deletionDue = true;
        queryDurableIndex();
        freeUnneeded(now);
    }

    void onSnapshotInstalled() {
        durableIndex = 0; // The earlier reports were about the state that has been replaced.
        deletionDue = true;
        queryDurableIndex();
    }

    /** Repeats deletions that failed, or that a new download has canceled, at the next opportunity. */
    void repeatDeletions() {
        deletionDue = true;
    }

    void freeUnneeded(long now) {
        RaftServer server = core.get();
        deleteUnneededSnapshots(server);
        long recoverable =
                snapshots.isRedundant(durableIndex) ? durableIndex : Math.max(durableIndex, snapshots.availableIndex());
        compactor.maybeCompact(
                server, server.appliedIndex(), transfers.compactableUpTo(Math.min(recoverable, replayedIndex)), now);
        if (compactor.isBlockedByFollower() || !transfers.isEmpty() || needsApplier()) {
            scheduleCheck();
        }
    }

    private void deleteUnneededSnapshots(RaftServer server) {
        boolean release = snapshots.isRedundant(durableIndex) && !snapshots.isKeptOnRequest(server.firstIndex());
        if (!(release || deletionDue)
                || snapshots.isWriting()
                || receiving.getAsBoolean()
                || transfers.isSnapshotInUse()) {
            return;
        }
        if (release) {
            snapshots.releaseContents();
            server.onSnapshotUnavailable();
        }
        if (snapshots.available() == null) {
            compactor.saveConfigurationAtLogStart(server);
        }
        deletionDue = false;
        snapshots.deleteObsolete();
    }

    private boolean needsApplier() {
        return awaitsDurability() || context.stateSnapshots().hasLeftovers();
    }

    private boolean awaitsDurability() {
        return (durableIndex > 0 || context.stateSnapshots().isDeclaredPersistent())
                && snapshots.available() != null
                && !snapshots.isRedundant(durableIndex);
    }

    /** Makes sure that the transfers and the durable index are checked soon, even if the group is idle. */
    void scheduleCheck() {
        if (!checkScheduled) {
            checkScheduled = true;
            context.workers().loop().schedule(CHECK_NANOS, () -> inbox.offer(this::check));
        }
    }

    private void check(long now) {
        checkScheduled = false;
        RaftServer server = core.get();
        transfers.update(server, snapshots.isWriting() && !snapshots.hasLastAttemptFailed(), now);
        snapshots.onApplied(server.appliedIndex(), durableIndex);
        if (needsApplier() && !querying) {
            queryDurableIndex();
        }
        freeUnneeded(now);
    }

    /** Asks the state machine, because the applier does so only after many entries. */
    private void queryDurableIndex() {
        querying = true;
        applier.accept(new ApplierTask.QueryDurableIndex(index -> {
            context.stateSnapshots().deleteLeftovers(); // This runs on the applier, which owns the staging directory.
            inbox.offer(now -> {
                querying = false;
                onDurable(index, now);
            });
        }));
    }

    private void onCompacted(long firstIndex, long now) {
        compactor.onCompactionFinished();
        core.get().onCompacted(firstIndex);
        freeUnneeded(now); // A newer snapshot may have been written during the compaction.
    }
}
