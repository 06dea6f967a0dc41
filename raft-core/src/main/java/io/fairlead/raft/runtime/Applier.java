package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.core.Terms;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries to the state machine, which it owns. It applies all queued entries as one batch, then
 * publishes the applied index, and then completes the waiting proposals and reads.
 *
 * <p><b>Threads:</b> the applier's worker, which also runs the callers' callbacks.
 *
 * <p><b>Failure:</b> an exception from the state machine, or an unreadable entry, stops the group. Skipping the entry
 * would make this member's state differ from the others'.
 *
 * <p><b>Memory:</b> the core limits the bytes that wait to be applied. A batch ends when it reaches
 * {@value CommandBatch#MAX_BYTES} bytes.
 */
final class Applier<R> {
    /** The state machine's durable index is queried again after this many applied entries. */
    private static final int ENTRIES_BETWEEN_DURABLE_CHECKS = 1024;

    private static final int BYTES_BETWEEN_DURABLE_CHECKS = 16 << 20;

    private final long groupId;
    private final long source;
    private final StateMachine<R> stateMachine;
    private final LogStore entries;
    private final StateSnapshots snapshots;
    private final PendingProposals<R> pending;
    private final PublishedState published;
    private final Listener reports;
    private final FailureHandler failures;
    private final Clock clock;
    private final Listeners listeners;
    private final Worker worker;
    private final Stage<ApplierTask> stage;
    private final PriorityQueue<WaitingReads> waitingReads =
            new PriorityQueue<>(Comparator.comparingLong(WaitingReads::index).thenComparingLong(WaitingReads::number));
    private final List<Consumer<@Nullable RaftException>> readers = new ArrayList<>();
    private long nextReadNumber;
    private boolean stopped;
    private boolean runningCallbacks;

    private EntryId applied;
    private ConfigurationAt configuration;
    private long historyId;
    private long durableCheckedAt;
    private long uncheckedBytes;
    private long durableIndex;

    // The current batch holds the entries after `applied`, up to `collectedIndex`. Term and index are separate fields
    // to avoid allocating an EntryId for every entry.
    private long collectedTerm;
    private long collectedIndex;
    private final CommandBatch<R> batch;
    private final List<ConfigurationAt> configurations = new ArrayList<>();

    /** Receives the applier's progress reports for the loop. <b>Threads:</b> called on the applier's worker. */
    interface Listener {
        /** Reports that all entries up to {@code index} are applied, and which configurations the batch contained. */
        void onApplied(EntryId index, long durableIndex, List<ConfigurationAt> configurations);

        /** Reports that the state machine now includes all entries of the snapshot. */
        void onSnapshotRestored(SnapshotMeta snapshot);

        /** Passes on a point-in-time view of the state for writing. {@code draft} has no size or checksum yet. */
        void onSnapshotCaptured(SnapshotMeta draft, StateMachine.Snapshot state);

        /** Reports that a requested snapshot cannot be taken now. */
        void onSnapshotWriteFailed(IOException cause);
    }

    private record WaitingReads(long index, long number, ReadBatch reads) {}

    /**
     * Creates the applier of a group.
     *
     * @param source the ID that marks the entries that this member has proposed since the group was opened
     * @param applied the last entry that the state machine has applied
     * @param replayedFrom replay starts after this entry; commands up to {@code applied} are skipped
     * @param configuration the active configuration at {@code replayedFrom}
     */
    Applier(
            long groupId,
            long source,
            StateMachine<R> stateMachine,
            LogStore entries,
            StateSnapshots snapshots,
            PendingProposals<R> pending,
            PublishedState published,
            EntryId applied,
            EntryId replayedFrom,
            ConfigurationAt configuration,
            Worker worker,
            Listener reports,
            FailureHandler failures,
            Clock clock,
            Listeners listeners) {
        this.groupId = groupId;
        this.source = source;
        this.stateMachine = stateMachine;
        this.entries = entries;
        this.snapshots = snapshots;
        this.pending = pending;
        this.published = published;
        this.applied = applied;
        this.collectedTerm = replayedFrom.term();
        this.collectedIndex = replayedFrom.index();
        this.configuration = configuration;
        this.historyId = configuration.configuration().historyId();
        this.reports = reports;
        this.failures = failures;
        this.clock = clock;
        this.listeners = listeners;
        this.batch = new CommandBatch<>(pending, published.callbackFailures(), clock, listeners);
        this.durableIndex = stateMachine.durableIndex();
        this.worker = worker;
        this.stage = new Stage<>(worker, this::handle);
    }

    /** Queues a task for the applier. May be called from any thread. */
    void queueTask(ApplierTask task) {
        stage.offer(task);
    }

    /** Returns whether the current thread is inside a proposal callback that this applier invoked. */
    boolean isInProposalCallback() {
        return runningCallbacks && worker.isCurrent();
    }

    /** Runs a read of the state machine: immediately on the applier's thread, otherwise between two batches. */
    void runOrQueueRead(Consumer<@Nullable RaftException> reader) {
        if (worker.isCurrent()) {
            reader.accept(stopped ? stoppedException() : null);
        } else {
            queueTask(new ApplierTask.Read(reader));
        }
    }

    private GroupStoppedException stoppedException() {
        return new GroupStoppedException("group " + groupId + " has stopped", Effect.NONE);
    }

    private void handle(List<ApplierTask> tasks) {
        assert worker.isCurrent();
        for (int i = 0; i < tasks.size(); i++) {
            ApplierTask task = tasks.get(i);
            if (task instanceof ApplierTask.Close close) {
                runOrStopGroup(this::applyBatch);
                closeStateMachine(close.done());
            } else if (task instanceof ApplierTask.Read read) {
                readers.add(read.reader());
            } else {
                runOrStopGroup(() -> handle(task));
            }
        }
        runOrStopGroup(() -> {
            applyBatch();
            completeReadyReads();
        });
        if (!readers.isEmpty()) {
            for (Consumer<@Nullable RaftException> reader : readers) {
                reader.accept(stopped ? stoppedException() : null);
                CallbackFailures.clearInterrupt();
            }
            readers.clear();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    @SuppressWarnings("CatchingUnchecked") // Any failure must stop this group, but not the shared worker.
    private void runOrStopGroup(Work work) {
        if (!stopped) {
            try {
                work.run();
            } catch (Throwable e) {
                stopAfterFailure(e);
            }
            CallbackFailures.clearInterrupt();
        }
    }

    private void handle(ApplierTask task) throws IOException {
        if (task instanceof ApplierTask.Apply apply) {
            addToBatch(apply);
        } else if (task instanceof ApplierTask.ReleaseReads release) {
            // Reads complete after the batch, so that a read does not split a batch of writes.
            waitingReads.add(new WaitingReads(release.index(), nextReadNumber++, release.reads()));
        } else if (task instanceof ApplierTask.Restore restore) {
            applyBatch();
            restoreSnapshot(restore.snapshot());
        } else if (task instanceof ApplierTask.TakeSnapshot take) {
            applyBatch();
            captureSnapshot(take);
        } else if (task instanceof ApplierTask.QueryDurableIndex query) {
            durableIndex = stateMachine.durableIndex();
            query.result().accept(durableIndex);
        }
    }

    private void stopAfterFailure(Throwable cause) {
        stopped = true;
        batch.clear(); // The loop fails the proposals, after it has published the cause.
        failures.onFatalError("the state machine could not apply the entries after " + applied, cause);
    }

    private void closeStateMachine(CompletionCallback done) {
        stopped = true;
        @Nullable Throwable error = null;
        try {
            stateMachine.close();
        } catch (Throwable e) {
            error = e;
        }
        CallbackFailures.clearInterrupt();
        done.onComplete(error);
    }

    private void addToBatch(ApplierTask.Apply apply) throws IOException {
        List<Entry> cachedEntries = apply.entries();
        if (!cachedEntries.isEmpty()) {
            for (int i = 0; i < cachedEntries.size(); i++) {
                addToBatch(cachedEntries.get(i), apply.committedNanos());
            }
            return;
        }
        long next = Math.max(apply.from(), collectedIndex + 1);
        while (next <= apply.to()) {
            List<Entry> read = entries.read(next, apply.to() + 1, CommandBatch.MAX_BYTES);
            if (read.isEmpty()) {
                throw new IOException("committed entry " + next + " is not in the log");
            }
            for (Entry entry : read) {
                addToBatch(entry, apply.committedNanos());
            }
            next = collectedIndex + 1;
        }
        // A replay fills whole batches, which most groups never do again.
        applyBatch();
        batch.shrink();
    }

    private void addToBatch(Entry entry, long committedNanos) {
        long index = entry.index();
        if (index <= collectedIndex) {
            return; // An installed snapshot already includes this entry.
        }
        // Every member must apply the same entries in the same order (State Machine Safety, §5.3 and figure 3). After a
        // gap, this member's state would silently differ from the others'.
        if (index != collectedIndex + 1) {
            throw new IllegalStateException(
                    "entry " + entry.id() + " must not follow " + new EntryId(collectedTerm, collectedIndex));
        }
        if (entry.kind() == EntryKind.CONFIGURATION && index > applied.index()) {
            enterHistory(Configuration.decode(entry.payload()).historyId());
        }
        collectedTerm = entry.term();
        collectedIndex = index;
        if (index <= applied.index()) {
            skipAppliedEntry(entry);
            return;
        }
        if (entry.kind() == EntryKind.COMMAND) {
            Proposal<R> proposal = entry.source() == source ? pending.beginApplying(entry.sequence()) : null;
            if (proposal != null) {
                proposal.committedNanos = committedNanos;
            }
            batch.add(entry, proposal);
            snapshots.onCommand(index);
        } else if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.add(new ConfigurationAt(entry.id(), Configuration.decode(entry.payload())));
        }
        if (batch.isFull()) {
            applyBatch();
        }
    }

    /** Tells the state machine a new history ID, between the commands before and after it. */
    private void enterHistory(long id) {
        if (id != 0 && id != historyId) {
            applyBatch();
            historyId = id;
            snapshots.storeHistoryId(id);
        }
    }

    /**
     * Skips an entry that the state machine applied before the log was lost, because applying it again would repeat its
     * effect. Only its term and configuration are recorded.
     */
    private void skipAppliedEntry(Entry entry) {
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configuration = new ConfigurationAt(entry.id(), Configuration.decode(entry.payload()));
        }
        if (entry.index() == applied.index()) {
            applied = entry.id();
        }
    }

    private void applyBatch() {
        if (collectedIndex <= applied.index()) {
            return;
        }
        int count = batch.size();
        long startNanos = clock.nanoTime();
        batch.apply(stateMachine);
        applied = new EntryId(collectedTerm, collectedIndex);
        published.publishApplied(applied.index());
        if (!configurations.isEmpty()) {
            configuration = configurations.get(configurations.size() - 1);
        }
        // Callers get their results only after the whole batch is applied and its index is published. Otherwise a
        // caller could read from this member and miss its own write (linearizability, §8).
        runningCallbacks = true;
        batch.completeProposals(startNanos);
        runningCallbacks = false;
        snapshots.onBatchApplied(batch.bytes());
        uncheckedBytes += batch.bytes();
        if (applied.index() - durableCheckedAt >= ENTRIES_BETWEEN_DURABLE_CHECKS
                || uncheckedBytes >= BYTES_BETWEEN_DURABLE_CHECKS) {
            durableCheckedAt = applied.index();
            uncheckedBytes = 0;
            durableIndex = stateMachine.durableIndex();
        }
        if (count > 0) {
            long elapsedNanos = clock.nanoTime() - startNanos;
            listeners.notifyListeners(listener -> listener.onApplied(count, elapsedNanos));
        }
        reports.onApplied(applied, durableIndex, List.copyOf(configurations));
        batch.clear();
        configurations.clear();
    }

    /**
     * Completes the reads whose read index has been applied. A read that completed earlier could miss a write that
     * another member has already acknowledged (dissertation §6.4, step 4).
     */
    private void completeReadyReads() {
        WaitingReads next;
        while ((next = waitingReads.peek()) != null
                && (next.index() <= applied.index() || next.reads().isDone())) {
            waitingReads.poll();
            next.reads().complete(applied.index());
        }
    }

    private void restoreSnapshot(SnapshotMeta snapshot) throws IOException {
        EntryId last = snapshot.lastIncluded();
        // An older snapshot would undo entries that the core will not pass to the applier again (§7).
        if (last.index() <= collectedIndex) {
            throw new IllegalStateException("snapshot " + last + " is not ahead of entry " + collectedIndex);
        }
        collectedTerm = last.term();
        collectedIndex = last.index();
        // After the loss of the log, the state machine can be ahead of the snapshot. It keeps its state then, because
        // the applied index must never decrease (figure 2): reads would return older data than before.
        if (last.index() >= applied.index()) {
            // A restore that brings no command would not be repeated after a crash, so it must not begin.
            if (!snapshots.isDurableWithout(snapshot)) {
                snapshots.restore(snapshot);
                historyId = snapshot.configuration().historyId();
            }
            applied = last;
            enterHistory(snapshot.configuration().historyId());
        }
        configuration =
                new ConfigurationAt(new EntryId(last.term(), snapshot.configurationIndex()), snapshot.configuration());
        durableIndex = stateMachine.durableIndex();
        durableCheckedAt = applied.index();
        published.publishApplied(applied.index());
        reports.onSnapshotRestored(snapshot);
    }

    private void captureSnapshot(ApplierTask.TakeSnapshot request) {
        // A snapshot must record the term and configuration at its last entry (§7). Both are unknown until the replay
        // reaches that entry, and a wrong term would break the receiver's AppendEntries consistency check.
        if (collectedIndex < applied.index()) {
            reports.onSnapshotWriteFailed(new IOException(
                    "the log is still being resynchronized up to the state machine's" + " applied index"));
            return;
        }
        SnapshotMeta draft = new SnapshotMeta(
                snapshots.newSnapshotId(request.random(), applied.index()),
                applied,
                configuration.configuration(),
                configuration.id().index(),
                0,
                0,
                Terms.upTo(request.committedTerms(), applied));
        try {
            reports.onSnapshotCaptured(draft, snapshots.capture(applied.index()));
        } catch (IOException e) {
            reports.onSnapshotWriteFailed(e);
        }
    }
}
