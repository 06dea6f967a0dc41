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
 * Decides when this member takes a snapshot, one at a time: the applier freezes the state, the snapshot worker writes it
 * while commands go on being applied.
 *
 * <p><b>Threads:</b> the loop, but for {@link #write}.
 *
 * <p><b>Failure:</b> a snapshot that cannot be written is reported and tried again later; the group goes on.
 */
final class Snapshots {
    private static final Logger log = LoggerFactory.getLogger(Snapshots.class);

    private final long groupId;
    private final SnapshotStore store;
    private final long everyEntries;
    private final SplitMix ids;
    private final Consumer<ApplierTask> applier;
    private final Worker writer;
    private final Worker notifier;
    private final Clock clock;
    private final Reports reports;
    private final List<Waiter> waiting = new ArrayList<>();
    private @Nullable SnapshotMeta latest;
    private Deletions deletions = new Deletions();
    private boolean taking;
    private long attemptedAt;
    private long neededIndex;

    /** A caller that waits for a snapshot of {@code index} or later. */
    private record Waiter(long index, CompletableFuture<Long> done) {}

    /** What writing a snapshot leads to. <b>Threads:</b> called on the snapshot worker. */
    interface Reports {
        /** It is there, durable. */
        void written(SnapshotMeta snapshot, long tookNanos);

        /** It could not be written. */
        void notWritten(IOException cause);

        /** The state machine failed while it wrote. */
        void broken(RuntimeException cause);
    }

    Snapshots(
            long groupId,
            SnapshotStore store,
            long everyEntries,
            SplitMix ids,
            Consumer<ApplierTask> applier,
            Worker writer,
            Worker notifier,
            Clock clock,
            Reports reports) {
        this.groupId = groupId;
        this.store = store;
        this.everyEntries = everyEntries;
        this.ids = ids;
        this.applier = applier;
        this.writer = writer;
        this.notifier = notifier;
        this.clock = clock;
        this.reports = reports;
        this.latest = store.latest().orElse(null);
        this.attemptedAt = latestIndex();
    }

    /** The newest snapshot there is. */
    @Nullable SnapshotMeta latest() {
        return latest;
    }

    /** What the newest snapshot stands for, 0 if there is none. */
    long latestIndex() {
        return latest == null ? 0 : latest.lastIncluded().index();
    }

    /** The applier has got to {@code index}; a state machine in memory is snapshot from time to time. */
    void onApplied(long index, long durableIndex) {
        boolean due = durableIndex == 0 && index - attemptedAt >= everyEntries;
        boolean needed = neededIndex > latestIndex() && index >= neededIndex && index > attemptedAt;
        if ((due || needed) && !taking) {
            take(index);
        }
    }

    /** Somebody wants a snapshot of what is applied now. */
    void request(CompletableFuture<Long> done, long appliedIndex) {
        if (appliedIndex == latestIndex()) {
            notifier.execute(() -> done.complete(appliedIndex));
            return;
        }
        waiting.add(new Waiter(appliedIndex, done));
        if (!taking) {
            take(appliedIndex);
        }
    }

    /** A peer needs a snapshot of {@code atLeast} or later; it is taken as soon as that is applied. */
    void need(long atLeast, long appliedIndex) {
        neededIndex = Math.max(neededIndex, atLeast);
        retryNeeded(appliedIndex);
    }

    /** Takes a snapshot if a peer still needs one. */
    void retryNeeded(long appliedIndex) {
        if (!taking && neededIndex > latestIndex() && appliedIndex >= neededIndex) {
            take(appliedIndex);
        }
    }

    private void take(long appliedIndex) {
        taking = true;
        attemptedAt = appliedIndex;
        applier.accept(new ApplierTask.TakeSnapshot(ids.nextId()));
    }

    /** The state is frozen: has it written. Called by the applier. */
    void write(SnapshotMeta draft, StateMachine.Snapshot state) {
        long begun = clock.nanoTime();
        writer.execute(() -> {
            try (state;
                    SnapshotStore.Draft file = store.create(draft)) {
                state.writeTo(new FlushOnClose(file.stream()));
                SnapshotMeta snapshot = file.publish();
                reports.written(snapshot, clock.nanoTime() - begun);
            } catch (IOException e) {
                reports.notWritten(e);
            } catch (RuntimeException e) {
                reports.broken(e);
            }
        });
    }

    /** The store still needs its stream after the state machine has closed it. */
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

    /** A snapshot was taken here; meanwhile the applier may have got so far that the next one is due. */
    void onWritten(SnapshotMeta snapshot, long appliedIndex, long durableIndex) {
        taking = false;
        long index = snapshot.lastIncluded().index();
        if (index >= latestIndex()) { // Else a peer's was installed while this one was written.
            latest = snapshot;
        }
        List<Waiter> served =
                waiting.stream().filter(each -> each.index() <= index).toList();
        waiting.removeIf(each -> each.index() <= index);
        notifier.execute(() -> served.forEach(each -> each.done().complete(index)));
        if (!waiting.isEmpty()) { // They were requested after this snapshot's state was frozen.
            take(appliedIndex);
        }
        onApplied(appliedIndex, durableIndex);
    }

    /** A snapshot could not be taken. */
    void onNotWritten(IOException cause) {
        taking = false;
        log.warn("could not write a snapshot; the log grows until a snapshot succeeds: group={}", groupId, cause);
        failWaiting(new NotAcceptedException(
                Refusal.SICK_DISK, 0, "group " + groupId + " could not write the snapshot: " + cause));
    }

    /** A snapshot of a peer was installed. */
    void onInstalled(SnapshotMeta snapshot) {
        latest = snapshot;
        attemptedAt = snapshot.lastIncluded().index();
    }

    /** The group stops. */
    void failWaiting(RaftException failure) {
        List<Waiter> failed = List.copyOf(waiting);
        waiting.clear();
        if (!failed.isEmpty()) {
            notifier.execute(() -> failed.forEach(each -> each.done().completeExceptionally(failure)));
        }
    }

    /** Deletes older snapshots, unless something is being written beside them. */
    void deleteObsolete() {
        SnapshotMeta keep = latest;
        if (!taking && keep != null) {
            Deletions wanted = deletions;
            writer.execute(() -> wanted.allBut(keep));
        }
    }

    /**
     * A peer's snapshot is about to come, which a deletion that was decided before would take with it.
     *
     * @return waits for one that has begun; to be run before the snapshot is stored, and not on the loop
     */
    Runnable callOffDeletion() {
        Deletions unwanted = deletions;
        deletions = new Deletions();
        unwanted.isCalledOff = true;
        return unwanted::awaitEnd;
    }

    /** Those between two fetches. <b>Threads:</b> any. */
    private final class Deletions {
        private volatile boolean isCalledOff;

        synchronized void allBut(SnapshotMeta keep) {
            try {
                if (!isCalledOff) {
                    store.deleteObsolete(keep);
                }
            } catch (IOException e) {
                log.warn("could not delete old snapshots: group={}", groupId, e);
            }
        }

        synchronized void awaitEnd() {
            assert isCalledOff;
        }
    }
}
