package io.fairlead.server.transport;

import io.fairlead.server.replica.Barriers;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the linearizable reads of one event loop iteration into a single read barrier, which starts after that
 * iteration. Otherwise the first read would wake the Raft group and use a quorum round trip alone. The reads resume in
 * a later iteration of the same loop.
 *
 * <p><b>Threads:</b> any; only calls on the loop are batched.
 */
final class ReadBarrierBatcher {
    /**
     * The group limits pending barriers. Reads beyond this number get their own, so that the limit also bounds reads.
     */
    static final int MAX_BATCHED_READS = 4096;

    private final EventExecutor loop;
    private int batchedReads;
    private List<Consumer<@Nullable Throwable>> currentBatch = new ArrayList<>();

    ReadBarrierBatcher(EventExecutor loop) {
        this.loop = loop;
    }

    /** Implements {@link io.fairlead.server.replica.Caller#afterReadBarrier}. */
    void afterBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
        if (!loop.inEventLoop() || batchedReads >= MAX_BATCHED_READS) {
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
