package io.fairlead.raft.runtime;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this member's snapshots, one at a time. The applier captures the state, and the snapshot worker writes it while
 * further commands are applied (dissertation §5.1.1).
 *
 * <p><b>Threads:</b> the loop, except for {@link #write}.
 *
 * <p><b>Failure:</b> an I/O error is reported, and the snapshot is retried later. Any other failure stops the group.
 */
final class Snapshotter {
    private static final Logger log = LoggerFactory.getLogger(Snapshotter.class);

    private final long groupId;
    private final CallbackFailures failures;
    private final SnapshotStore store;
    private final SnapshotSchedule schedule;
    private final SnapshotTransfers transfers;
    private final Runnable requestCapture;
    private final Worker writer;
    private final Worker notifier;
    private final Clock clock;
    private final Listener listener;
    private final List<Waiter> waiting = new ArrayList<>();
    private @Nullable SnapshotMeta latest;
    private Deletions deletions = new Deletions();
    private boolean inProgress;
    private boolean lastAttemptFailed;
    private boolean contentsReleased;
    private boolean keptOnRequest;
    private long neededIndex;

    /** A caller that waits for a snapshot of {@code index} or later. */
    private record Waiter(long index, CompletableFuture<Long> done) {}

    /** Receives the outcome of writing a snapshot. <b>Threads:</b> called on the snapshot worker. */
    interface Listener {
        /** Reports that the snapshot is written and durable. */
        void onSnapshotWritten(SnapshotMeta snapshot, long elapsedNanos);

        /** Reports that an I/O error prevented writing the snapshot. */
        void onSnapshotWriteFailed(IOException cause);

        /** Reports that an I/O error prevented deleting old snapshots. */
        void onDeletionFailed();

        /** Reports any other failure while the snapshot was written or closed. */
        void onStateMachineFailed(Throwable cause);
    }

    Snapshotter(
            long groupId,
            CallbackFailures failures,
            SnapshotStore store,
            RecoveredSnapshot recovered,
            SnapshotSchedule schedule,
            SnapshotTransfers transfers,
            Runnable requestCapture,
            Worker writer,
            Worker notifier,
            Clock clock,
            Listener listener) {
        this.groupId = groupId;
        this.failures = failures;
        this.store = store;
        this.schedule = schedule;
        this.transfers = transfers;
        this.requestCapture = requestCapture;
        this.writer = writer;
        this.notifier = notifier;
        this.clock = clock;
        this.listener = listener;
        this.latest = recovered.meta();
        this.contentsReleased = recovered.isRedundant();
        schedule.restartAt(latestIndex());
    }

    /** Returns the newest snapshot, or null if there is none or its contents were released. */
    @Nullable SnapshotMeta available() {
        return contentsReleased ? null : latest;
    }

    /** Returns the last included index of the {@link #available} snapshot, or 0. */
    long availableIndex() {
        return contentsReleased ? 0 : latestIndex();
    }

    /** Returns whether a snapshot is available whose commands the state machine has all made durable. */
    boolean isRedundant(long durableIndex) {
        SnapshotMeta snapshot = available();
        return snapshot != null && durableIndex > 0 && durableIndex >= SnapshotIds.lastCommandIndex(snapshot);
    }

    /** Returns whether the application asked for the newest snapshot, no peer has used it, and the log continues it. */
    boolean isKeptOnRequest(long firstLogIndex) {
        return keptOnRequest && firstLogIndex <= latestIndex() + 1;
    }

    void onOffered() {
        keptOnRequest = false;
    }

    /** Makes the newest snapshot unavailable, so that {@link #deleteObsolete} also deletes its contents. */
    void releaseContents() {
        contentsReleased = true;
        neededIndex = 0;
    }

    boolean isWriting() {
        return inProgress;
    }

    boolean hasLastAttemptFailed() {
        return lastAttemptFailed;
    }

    /** Returns the last included index of the newest snapshot, or 0 if there is none. */
    long latestIndex() {
        return latest == null ? 0 : latest.lastIncluded().index();
    }

    /** Takes a snapshot if a follower needs one, or if an automatic snapshot is due. */
    void onApplied(long index, long durableIndex) {
        // During a transfer, a new snapshot would free no log, and an interrupted download could not resume.
        boolean due = schedule.isDue(index, durableIndex, latest == null ? 0 : latest.sizeBytes())
                && !transfers.isSnapshotInUse();
        boolean needed = neededIndex > availableIndex() && index >= neededIndex && schedule.hasAdvanced(index);
        if ((due || needed) && !inProgress) {
            takeSnapshot(index);
        }
    }

    /** Completes {@code done} when a snapshot includes {@code appliedIndex}, and takes one if necessary. */
    void requestSnapshot(CompletableFuture<Long> done, long appliedIndex) {
        if (appliedIndex == latestIndex()) {
            notifier.execute(() -> done.complete(appliedIndex));
            return;
        }
        waiting.add(new Waiter(appliedIndex, done));
        if (!inProgress) {
            takeSnapshot(appliedIndex);
        }
    }

    /**
     * Records that a follower needs a snapshot at {@code minIndex} or later. It is taken once that index is applied.
     */
    void requestSnapshotForFollower(long minIndex, long appliedIndex) {
        neededIndex = Math.max(neededIndex, minIndex);
        takeSnapshotIfNeeded(appliedIndex);
    }

    /** Takes a snapshot if a peer still needs one. */
    void takeSnapshotIfNeeded(long appliedIndex) {
        if (!inProgress && neededIndex > availableIndex() && appliedIndex >= neededIndex) {
            takeSnapshot(appliedIndex);
        }
    }

    private void takeSnapshot(long appliedIndex) {
        inProgress = true;
        schedule.restartAt(appliedIndex);
        requestCapture.run();
    }

    /**
     * Writes the captured state on the snapshot worker. Called by the applier. The snapshot is reported only when it is
     * durable, because the report allows the log to be compacted (§7).
     */
    void write(SnapshotMeta draft, StateMachine.Snapshot state) {
        long startNanos = clock.nanoTime();
        writer.execute(() -> {
            try {
                Runnable report;
                try (state) {
                    report = tryWrite(draft, state, startNanos);
                }
                report.run(); // Only now, because the next checkpoint uses the directory that closing deletes.
            } catch (Throwable e) {
                listener.onStateMachineFailed(e);
            }
        });
    }

    /** Writes and publishes a snapshot, and returns the task that reports the outcome. */
    private Runnable tryWrite(SnapshotMeta draft, StateMachine.Snapshot state, long startNanos) {
        try (SnapshotStore.Draft file = store.create(draft)) {
            StateSnapshots.write(state, file);
            SnapshotMeta snapshot = file.publish();
            return () -> listener.onSnapshotWritten(snapshot, clock.nanoTime() - startNanos);
        } catch (IOException e) {
            return () -> listener.onSnapshotWriteFailed(e);
        }
    }

    /** Completes the requests that a newly written snapshot satisfies, and starts the next snapshot if one is due. */
    void onWritten(SnapshotMeta snapshot, long appliedIndex, long durableIndex) {
        inProgress = false;
        lastAttemptFailed = false;
        long index = snapshot.lastIncluded().index();
        if (index >= latestIndex()) { // A newer snapshot from a peer may have been installed in the meantime.
            latest = snapshot;
            contentsReleased = false;
            keptOnRequest = !waiting.isEmpty();
        }
        List<Waiter> served =
                waiting.stream().filter(each -> each.index() <= index).toList();
        waiting.removeIf(each -> each.index() <= index);
        notifier.execute(() -> served.forEach(each -> each.done().complete(index)));
        if (!waiting.isEmpty()) { // The remaining requests need a later state than this snapshot has.
            takeSnapshot(appliedIndex);
        }
        onApplied(appliedIndex, durableIndex);
    }

    /** Logs a failed snapshot, and fails the requests that were waiting for it. */
    void onWriteFailed(IOException cause) {
        inProgress = false;
        lastAttemptFailed = true;
        log.warn("could not write a snapshot; the log grows until a snapshot succeeds: group={}", groupId, cause);
        failPendingRequests(new NotAcceptedException(
                Refusal.DISK_STALLED, 0, "group " + groupId + " could not write the snapshot: " + cause));
    }

    /** Records a snapshot that was installed from a peer as the newest one. */
    void onInstalled(SnapshotMeta snapshot) {
        latest = snapshot;
        contentsReleased = false;
        keptOnRequest = false;
        schedule.restartAt(snapshot.lastIncluded().index());
    }

    /** Fails all requests that are waiting for a snapshot. */
    void failPendingRequests(RaftException failure) {
        List<Waiter> failed = List.copyOf(waiting);
        waiting.clear();
        if (!failed.isEmpty()) {
            notifier.execute(() -> failed.forEach(each -> each.done().completeExceptionally(failure)));
        }
    }

    /** Deletes all snapshots except the newest, and its contents if they were released, unless a snapshot is being written. */
    void deleteObsolete() {
        SnapshotMeta keep = latest;
        if (!inProgress && keep != null) {
            Deletions current = deletions;
            boolean onlyMetadata = contentsReleased;
            writer.execute(() -> current.deleteAllExcept(keep, onlyMetadata));
        }
    }

    /**
     * Cancels queued deletions of old snapshots, because they would also delete the one that is about to be fetched.
     *
     * @return a task that waits for a running deletion; run it before storing the snapshot, and not on the loop
     */
    Runnable cancelDeletions() {
        Deletions canceled = deletions;
        deletions = new Deletions();
        canceled.isCanceled = true;
        return canceled::awaitRunningDeletion;
    }

    /**
     * The snapshot deletions that were queued since the last download began, which are canceled together.
     * <b>Threads:</b> any.
     */
    private final class Deletions {
        private volatile boolean isCanceled;

        synchronized void deleteAllExcept(SnapshotMeta keep, boolean onlyMetadata) {
            try {
                if (!isCanceled) {
                    // A download that was canceled may still have finished, and the loop may yet install it.
                    if (store.latest().orElse(keep).lastIncluded().index()
                            <= keep.lastIncluded().index()) {
                        store.deleteObsolete(keep);
                    }
                    if (onlyMetadata) {
                        store.deleteContents(keep);
                    }
                }
            } catch (IOException e) {
                failures.count(e);
                log.warn("could not delete old snapshots: group={}", groupId, e);
                listener.onDeletionFailed();
            }
        }

        synchronized void awaitRunningDeletion() {
            assert isCanceled;
        }
    }
}
