package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.message.TermStart;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A task in the applier's queue. */
sealed interface ApplierTask {
    /**
     * Applies committed entries.
     *
     * @param entries the entries {@code from..to}, or empty if they must be read from the log
     * @param committedNanos the time at which the core passed them on as committed
     */
    record Apply(long from, long to, List<Entry> entries, long committedNanos) implements ApplierTask {}

    /** Completes a batch of reads as soon as {@code index} is applied. */
    record ReleaseReads(long index, ReadBatch reads) implements ApplierTask {}

    /** Reads the state machine between two batches. The reader receives null, or an error if the group has stopped. */
    record Read(Consumer<@Nullable RaftException> reader) implements ApplierTask {}

    /** Replaces the state machine's state with a snapshot. */
    record Restore(SnapshotMeta snapshot) implements ApplierTask {}

    /** Captures the state machine's current state for a snapshot, whose ID is derived from {@code random}. */
    record TakeSnapshot(long random, List<TermStart> committedTerms) implements ApplierTask {}

    /** Passes the state machine's current durable index to {@code result}. */
    record QueryDurableIndex(LongConsumer result) implements ApplierTask {}

    /** Closes the state machine. */
    record Close(CompletionCallback done) implements ApplierTask {}
}
