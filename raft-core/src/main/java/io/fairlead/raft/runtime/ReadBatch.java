package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads that arrived together and are answered together.
 *
 * <p><b>Threads:</b> any thread may answer, and the first answer counts. {@link #readIndex} belongs to the loop.
 */
final class ReadBatch {
    final long deadlineNanos;

    /** Whether no code of a caller runs when they are answered. */
    final boolean isRelayed;

    /** The index that must be applied first; negative until the leader has confirmed it. */
    long readIndex = -1;

    private final List<ReadFuture> reads;
    private final AtomicInteger pendingReads;
    private final AtomicBoolean answered = new AtomicBoolean();

    /** {@code pendingReads} is lowered by the number of reads when they are answered. */
    ReadBatch(List<ReadFuture> reads, long deadlineNanos, AtomicInteger pendingReads) {
        this.reads = reads;
        this.isRelayed = areRelayed(reads);
        this.deadlineNanos = deadlineNanos;
        this.pendingReads = pendingReads;
    }

    private static boolean areRelayed(List<ReadFuture> reads) {
        for (ReadFuture read : reads) {
            if (!read.isRelayed) {
                return false;
            }
        }
        return true;
    }

    boolean isAnswered() {
        return answered.get();
    }

    /** Releases the reads: {@code appliedIndex} is applied. Called on the apply thread, unless they {@link #isRelayed}. */
    void complete(long appliedIndex) {
        if (answered.compareAndSet(false, true)) {
            pendingReads.addAndGet(-reads.size());
            for (ReadFuture read : reads) {
                read.complete(appliedIndex);
            }
            reads.clear();
        }
    }

    /** Refuses the reads; callbacks run on the caller's thread, so never on the loop. */
    void fail(RaftException failure) {
        if (answered.compareAndSet(false, true)) {
            pendingReads.addAndGet(-reads.size());
            for (ReadFuture read : reads) {
                read.completeExceptionally(failure);
            }
            reads.clear();
        }
    }
}
