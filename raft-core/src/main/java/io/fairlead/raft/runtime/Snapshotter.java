package io.fairlead.raft.runtime;

import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.core.SplitMix;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Worker;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this member's snapshots, one at a time. The applier captures the state, and the snapshot worker writes it while
 * further commands are applied (dissertation §5.1.1).
 *
 * <p><b>Threads:</b> the loop, except for {@link #write}.
 *
 * <p><b>Failure:</b> an I/O error is reported, and the snapshot is retried later. The group keeps running.
 */
final class Snapshotter {
    private static final Logger log = LoggerFactory.getLogger(Snapshotter.class);

    private final long groupId;
    private final SnapshotStore store;
    private final long everyEntries;
    private final SplitMix ids;
    private final Consumer<ApplierTask> applier;
    private final Worker writer;
    private final Worker notifier;
    private final Clock clock;
    private final Listener listener;
    private final List<Waiter> waiting = new ArrayList<>();
    private @Nullable SnapshotMeta latest;
    private Deletions deletions = new Deletions();
    private boolean inProgress;
    private long lastAttemptIndex;
    private long neededIndex;

    /** A caller that waits for a snapshot of {@code index} or later. */
    private record Waiter(long index, CompletableFuture<Long> done) {}

    /** Receives the outcome of writing a snapshot. <b>Threads:</b> called on the snapshot worker. */
    interface Listener {
        /** Reports that the snapshot is written and durable. */
        void onSnapshotWritten(SnapshotMeta snapshot, long elapsedNanos);

        /** Reports that an I/O error prevented writing the snapshot. */
        void onSnapshotWriteFailed(IOException cause);

        /** Reports that the state machine threw an unchecked exception while writing the snapshot. */
        void onStateMachineFailed(RuntimeException cause);
    }

    Snapshotter(
            long groupId,
            SnapshotStore store,
            long everyEntries,
            SplitMix ids,
            Consumer<ApplierTask> applier,
            Worker writer,
            Worker notifier,
            Clock clock,
            Listener listener) {
        this.groupId = groupId;
        this.store = store;
        this.everyEntries = everyEntries;
        this.ids = ids;
        this.applier = applier;
        this.writer = writer;
        this.notifier = notifier;
        this.clock = clock;
        this.listener = listener;
        this.latest = store.latest().orElse(null);
        this.lastAttemptIndex = latestIndex();
    }

    /** Returns the newest snapshot, or null if there is none. */
    @Nullable SnapshotMeta latest() {
        return latest;
    }

    /** Returns the last included index of the newest snapshot, or 0 if there is none. */
    long latestIndex() {
        return latest == null ? 0 : latest.lastIncluded().index();
    }

    /** Takes a snapshot if a follower needs one, or if the periodic snapshot of an in-memory state machine is due. */
    void onApplied(long index, long durableIndex) {
        boolean due = durableIndex == 0 && index - lastAttemptIndex >= everyEntries;
        boolean needed = neededIndex > latestIndex() && index >= neededIndex && index > lastAttemptIndex;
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
        if (!inProgress && neededIndex > latestIndex() && appliedIndex >= neededIndex) {
            takeSnapshot(appliedIndex);
        }
    }

    private void takeSnapshot(long appliedIndex) {
        inProgress = true;
        lastAttemptIndex = appliedIndex;
        applier.accept(new ApplierTask.TakeSnapshot(ids.nextId()));
    }

    /**
     * Writes the captured state on the snapshot worker. Called by the applier. The snapshot is reported only when it is
     * durable, because the report allows the log to be compacted (§7).
     */
    void write(SnapshotMeta draft, StateMachine.Snapshot state) {
        long startNanos = clock.nanoTime();
        writer.execute(() -> {
            try (state;
                    SnapshotStore.Draft file = store.create(draft)) {
                state.writeTo(new FlushOnClose(file.stream()));
                SnapshotMeta snapshot = file.publish();
                listener.onSnapshotWritten(snapshot, clock.nanoTime() - startNanos);
            } catch (IOException e) {
                listener.onSnapshotWriteFailed(e);
            } catch (RuntimeException e) {
                listener.onStateMachineFailed(e);
            }
        });
    }

    /** Turns {@code close} into {@code flush}, because the snapshot store still needs the stream afterwards. */
    private static final class FlushOnClose extends FilterOutputStream {
        FlushOnClose(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }

    /** Completes the requests that a newly written snapshot satisfies, and starts the next snapshot if one is due. */
    void onWritten(SnapshotMeta snapshot, long appliedIndex, long durableIndex) {
        inProgress = false;
        long index = snapshot.lastIncluded().index();
        if (index >= latestIndex()) { // A newer snapshot from a peer may have been installed in the meantime.
            latest = snapshot;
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
        log.warn("could not write a snapshot; the log grows until a snapshot succeeds: group={}", groupId, cause);
        failPendingRequests(new NotAcceptedException(
                Refusal.SICK_DISK, 0, "group " + groupId + " could not write the snapshot: " + cause));
    }

    /** Records a snapshot that was installed from a peer as the newest one. */
    void onInstalled(SnapshotMeta snapshot) {
        latest = snapshot;
        lastAttemptIndex = snapshot.lastIncluded().index();
    }

    /** Fails all requests that are waiting for a snapshot. */
    void failPendingRequests(RaftException failure) {
        List<Waiter> failed = List.copyOf(waiting);
        waiting.clear();
        if (!failed.isEmpty()) {
            notifier.execute(() -> failed.forEach(each -> each.done().completeExceptionally(failure)));
        }
    }

    /** Deletes all snapshots except the newest, unless a snapshot is being written. */
    void deleteObsolete() {
        SnapshotMeta keep = latest;
        if (!inProgress && keep != null) {
            Deletions current = deletions;
            writer.execute(() -> current.deleteAllExcept(keep));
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

        synchronized void deleteAllExcept(SnapshotMeta keep) {
            try {
                if (!isCanceled) {
                    store.deleteObsolete(keep);
                }
            } catch (IOException e) {
                log.warn("could not delete old snapshots: group={}", groupId, e);
            }
        }

        synchronized void awaitRunningDeletion() {
            assert isCanceled;
        }
    }
}
