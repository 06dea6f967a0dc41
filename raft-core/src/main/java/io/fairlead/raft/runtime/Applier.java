package io.fairlead.raft.runtime;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import io.fairlead.raft.spi.StateMachine;
import io.fairlead.raft.spi.Worker;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stage that owns the state machine: it applies everything that was committed since its last turn as one batch, then
 * publishes the applied index, then answers those who wait for it, in that order.
 *
 * <p><b>Threads:</b> the applier's worker. Answers, and so the callers' callbacks, run there too.
 *
 * <p><b>Failure:</b> an exception of the state machine, or an entry that cannot be read, stops the group.
 *
 * <p><b>Memory:</b> the core bounds the bytes it has handed out; a batch is cut at {@value CommandBatch#MAX_BYTES} bytes.
 */
final class Applier<R> {
    /** How many entries, or bytes of them, pass before the state machine is asked again what it has made durable. */
    private static final int ENTRIES_BETWEEN_DURABLE_CHECKS = 1024;

    private static final int BYTES_BETWEEN_DURABLE_CHECKS = 16 << 20;

    private final long groupId;
    private final long source;
    private final StateMachine<R> stateMachine;
    private final LogStore entries;
    private final SnapshotStore snapshots;
    private final PendingProposals<R> pending;
    private final PublishedState published;
    private final Reports reports;
    private final FailureHandler failures;
    private final Clock clock;
    private final Listeners listeners;
    private final Worker worker;
    private final Stage<ApplierTask> stage;
    private final PriorityQueue<WaitingReads> waitingReads =
            new PriorityQueue<>(Comparator.comparingLong(WaitingReads::index).thenComparingLong(WaitingReads::number));
    private final List<Consumer<@Nullable RaftException>> readers = new ArrayList<>();
    private long waitingNumber;
    private boolean stopped;
    private boolean answering;

    private EntryId applied;
    private ConfigurationAt configuration;
    private long durableCheckedAt;
    private long uncheckedBytes;
    private long durableIndex;

    // What is being collected: everything behind `applied` up to `collectedIndex`. Its term and index stand here by
    // themselves, since an id of every entry would be garbage at once.
    private long collectedTerm;
    private long collectedIndex;
    private final CommandBatch<R> batch;
    private final List<ConfigurationAt> configurations = new ArrayList<>();

    /** What the applier tells the loop. <b>Threads:</b> called on the applier's worker. */
    interface Reports {
        /** Everything up to {@code index} is applied; {@code configurations} are those among the entries. */
        void applied(EntryId index, long durableIndex, List<ConfigurationAt> configurations);

        /** The state machine contains the snapshot. */
        void restored(SnapshotMeta snapshot);

        /** The state is frozen and can be written; {@code draft} lacks size and checksum. */
        void frozen(SnapshotMeta draft, StateMachine.Snapshot state);

        /** No snapshot can be taken now. */
        void notWritten(IOException cause);
    }

    private record WaitingReads(long index, long number, ReadBatch reads) {}

    /**
     * @param source what this member's life calls itself in the entries it proposes
     * @param applied what the state machine contains
     * @param replayedFrom the first entry that is handed in follows this one; those up to {@code applied} have no effect
     * @param configuration the configuration in force at {@code replayedFrom}
     */
    Applier(
            long groupId,
            long source,
            StateMachine<R> stateMachine,
            LogStore entries,
            SnapshotStore snapshots,
            PendingProposals<R> pending,
            PublishedState published,
            EntryId applied,
            EntryId replayedFrom,
            ConfigurationAt configuration,
            Worker worker,
            Reports reports,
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
        this.reports = reports;
        this.failures = failures;
        this.clock = clock;
        this.listeners = listeners;
        this.batch = new CommandBatch<>(groupId, clock, listeners);
        this.durableIndex = stateMachine.durableIndex();
        this.worker = worker;
        this.stage = new Stage<>(worker, this::handle);
    }

    /** Hands in work. Any thread. */
    void offer(ApplierTask task) {
        stage.offer(task);
    }

    /** Tells if the caller is one of those who are being answered. Any thread. */
    boolean isAnsweringCaller() {
        return answering && worker.isCurrent();
    }

    /** Lets somebody look at the state machine: at once if this is the thread that owns it, else between two batches. */
    void read(Consumer<@Nullable RaftException> reader) {
        if (worker.isCurrent()) {
            reader.accept(stopped ? hasStopped() : null);
        } else {
            offer(new ApplierTask.Read(reader));
        }
    }

    private GroupStoppedException hasStopped() {
        return new GroupStoppedException("group " + groupId + " has stopped", Effect.NONE);
    }

    private void handle(List<ApplierTask> tasks) {
        assert worker.isCurrent();
        for (int i = 0; i < tasks.size(); i++) {
            ApplierTask task = tasks.get(i);
            if (task instanceof ApplierTask.Close close) {
                attempt(this::applyCollected);
                close(close.done());
            } else if (task instanceof ApplierTask.Read read) {
                readers.add(read.reader());
            } else {
                attempt(() -> handle(task));
            }
        }
        attempt(() -> {
            applyCollected();
            releaseReads();
        });
        if (!readers.isEmpty()) {
            readers.forEach(reader -> reader.accept(stopped ? hasStopped() : null));
            readers.clear();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    @SuppressWarnings("CatchingUnchecked") // A stage's root: whatever happens here stops the group, nothing else.
    private void attempt(Work work) {
        if (!stopped) {
            try {
                work.run();
            } catch (Throwable e) {
                stop(e);
            }
        }
    }

    private void handle(ApplierTask task) throws IOException {
        if (task instanceof ApplierTask.Apply apply) {
            collect(apply);
        } else if (task instanceof ApplierTask.Release release) {
            // Answered behind the batch: a read must not cut the batch of writes in two.
            waitingReads.add(new WaitingReads(release.index(), waitingNumber++, release.reads()));
        } else if (task instanceof ApplierTask.Restore restore) {
            applyCollected();
            restore(restore.snapshot());
        } else if (task instanceof ApplierTask.TakeSnapshot take) {
            applyCollected();
            freeze(take.snapshotId());
        }
    }

    private void stop(Throwable cause) {
        stopped = true;
        batch.fail(cause);
        failures.failed("the state machine could not apply the entries after " + applied, cause);
    }

    private void close(Completion done) {
        stopped = true;
        @Nullable Throwable error = null;
        try {
            stateMachine.close();
        } catch (RuntimeException e) {
            error = e;
        }
        done.completed(error);
    }

    private void collect(ApplierTask.Apply apply) throws IOException {
        List<Entry> given = apply.entries();
        if (!given.isEmpty()) {
            for (int i = 0; i < given.size(); i++) {
                collect(given.get(i), apply.committedNanos());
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
                collect(entry, apply.committedNanos());
            }
            next = collectedIndex + 1;
        }
    }

    private void collect(Entry entry, long committedNanos) {
        long index = entry.index();
        if (index <= collectedIndex) {
            return; // A snapshot has brought it.
        }
        if (index != collectedIndex + 1) {
            throw new IllegalStateException(
                    "entry " + entry.id() + " must not follow " + new EntryId(collectedTerm, collectedIndex));
        }
        collectedTerm = entry.term();
        collectedIndex = index;
        if (index <= applied.index()) {
            seenAgain(entry);
            return;
        }
        if (entry.kind() == EntryKind.COMMAND) {
            Proposal<R> proposal = entry.source() == source ? pending.remove(entry.sequence()) : null;
            if (proposal != null) {
                proposal.committedNanos = committedNanos;
            }
            batch.add(entry, proposal);
        } else if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.add(new ConfigurationAt(entry.id(), Configuration.decode(entry.payload())));
        }
        if (batch.isFull()) {
            applyCollected();
        }
    }

    /** The state machine was ahead of a log that was lost: this entry's effects are there. */
    private void seenAgain(Entry entry) {
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configuration = new ConfigurationAt(entry.id(), Configuration.decode(entry.payload()));
        }
        if (entry.index() == applied.index()) {
            applied = entry.id();
        }
    }

    private void applyCollected() {
        if (collectedIndex <= applied.index()) {
            return;
        }
        int count = batch.size();
        long begun = clock.nanoTime();
        batch.apply(stateMachine);
        applied = new EntryId(collectedTerm, collectedIndex);
        published.publishApplied(applied.index());
        if (!configurations.isEmpty()) {
            configuration = configurations.get(configurations.size() - 1);
        }
        answering = true;
        batch.answer(begun);
        answering = false;
        uncheckedBytes += batch.bytes();
        if (applied.index() - durableCheckedAt >= ENTRIES_BETWEEN_DURABLE_CHECKS
                || uncheckedBytes >= BYTES_BETWEEN_DURABLE_CHECKS) {
            durableCheckedAt = applied.index();
            uncheckedBytes = 0;
            durableIndex = stateMachine.durableIndex();
        }
        if (count > 0) {
            long took = clock.nanoTime() - begun;
            listeners.tell(listener -> listener.onApplied(count, took));
        }
        reports.applied(applied, durableIndex, List.copyOf(configurations));
        batch.clear();
        configurations.clear();
    }

    private void releaseReads() {
        WaitingReads next;
        while ((next = waitingReads.peek()) != null
                && (next.index() <= applied.index() || next.reads().isAnswered())) {
            waitingReads.poll();
            next.reads().complete(applied.index());
        }
    }

    private void restore(SnapshotMeta snapshot) throws IOException {
        EntryId last = snapshot.lastIncluded();
        if (last.index() <= collectedIndex) {
            throw new IllegalStateException("snapshot " + last + " is not ahead of entry " + collectedIndex);
        }
        collectedTerm = last.term();
        collectedIndex = last.index();
        if (last.index() >= applied.index()) {
            try (InputStream stream = snapshots.open(snapshot)) {
                stateMachine.restore(stream, last.index());
            }
            applied = last;
        }
        configuration =
                new ConfigurationAt(new EntryId(last.term(), snapshot.configurationIndex()), snapshot.configuration());
        durableIndex = stateMachine.durableIndex();
        durableCheckedAt = applied.index();
        published.publishApplied(applied.index());
        reports.restored(snapshot);
    }

    private void freeze(long snapshotId) {
        if (collectedIndex < applied.index()) {
            reports.notWritten(new IOException(
                    "the log is still being resynchronized up to the state machine's" + " applied index"));
            return;
        }
        SnapshotMeta draft = new SnapshotMeta(
                snapshotId,
                applied,
                configuration.configuration(),
                configuration.id().index(),
                0,
                0);
        reports.frozen(draft, stateMachine.snapshotAt(applied.index()));
    }
}
