package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads that arrived in the same step and complete together.
 *
 * <p><b>Threads:</b> any thread may complete or fail the batch; the first one wins. Only the loop uses
 * {@link #readIndex}.
 */
final class ReadBatch {
    final long deadlineNanos;

    /** Whether all reads run their callbacks on an executor, so that completing them runs no application code. */
    final boolean usesExecutor;

    /** The index that must be applied before the reads complete; negative until the leader has confirmed it. */
    long readIndex = -1;

    private final List<ReadFuture> reads;
    private final AtomicInteger pendingReads;
    private final AtomicBoolean done = new AtomicBoolean();

    /** Creates a batch that subtracts its reads from {@code pendingReads} when it completes or fails. */
    ReadBatch(List<ReadFuture> reads, long deadlineNanos, AtomicInteger pendingReads) {
        this.reads = reads;
        this.usesExecutor = allUseExecutor(reads);
        this.deadlineNanos = deadlineNanos;
        this.pendingReads = pendingReads;
    }

    private static boolean allUseExecutor(List<ReadFuture> reads) {
        for (ReadFuture read : reads) {
            if (!read.usesExecutor) {
                return false;
            }
        }
        return true;
    }

    boolean isDone() {
        return done.get();
    }

    /** Completes the reads with the applied index. Must run on the applier, unless {@link #usesExecutor} is true. */
    void complete(long appliedIndex) {
        if (done.compareAndSet(false, true)) {
            pendingReads.addAndGet(-reads.size());
            for (ReadFuture read : reads) {
                read.complete(appliedIndex);
            }
            reads.clear();
        }
    }

    /** Fails the reads. Their callbacks run on the calling thread, so the loop must not call this. */
    void fail(RaftException failure) {
        if (done.compareAndSet(false, true)) {
            pendingReads.addAndGet(-reads.size());
            for (ReadFuture read : reads) {
                read.completeExceptionally(failure);
            }
            reads.clear();
        }
    }
}
