package io.fairlead.server.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the linearizable reads of one event loop iteration into a single read barrier, which starts after that
 * iteration. Otherwise the first read would wake the Raft group and use a quorum round trip alone. The reads resume in
 * a later iteration of the same loop.
 *
 * <p><b>Threads:</b> the loop.
 */
final class ReadBarrierBatcher {
    /**
     * The group limits pending barriers. Reads beyond this number get their own, so that the limit also bounds reads.
     */
    static final int MAX_BATCHED_READS = 4096;

    private final Executor loop;
    private int batchedReads;
    private List<Consumer<@Nullable Throwable>> currentBatch = new ArrayList<>();

    ReadBarrierBatcher(Executor loop) {
        this.loop = loop;
    }

    /** Implements {@link Caller#afterReadBarrier}. */
    void afterBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
        if (batchedReads >= MAX_BATCHED_READS) {
            barriers.begin().whenComplete((any, failure) -> then.accept(failure));
            return;
        }
        if (currentBatch.isEmpty()) {
            loop.execute(() -> begin(barriers));
        }
        currentBatch.add(then);
        batchedReads++;
    }

    private void begin(Barriers barriers) {
        List<Consumer<@Nullable Throwable>> reads = currentBatch;
        currentBatch = new ArrayList<>();
        barriers.begin(loop).whenComplete((any, failure) -> {
            batchedReads -= reads.size();
            reads.forEach(read -> read.accept(failure));
        });
    }
}
