package io.fairlead.server.replica;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.server.limits.CallerExecutor;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts linearizable read barriers on a Raft group. */
final class GroupBarriers implements Barriers {
    private final RaftGroup<?> group;
    private final ThreadLocal<@Nullable ReadBarrierBatcher> batcherOfLoop = ThreadLocal.withInitial(() -> {
        Executor loop = CallerExecutor.ownLoop();
        return loop == null ? null : new ReadBarrierBatcher(loop);
    });

    GroupBarriers(RaftGroup<?> group) {
        this.group = group;
    }

    /** Implements {@link Caller#afterReadBarrier}. The reads of one event loop iteration share a barrier. */
    void after(Consumer<@Nullable Throwable> then) {
        ReadBarrierBatcher batcher = batcherOfLoop.get();
        if (batcher == null) {
            begin().whenComplete((any, failure) -> then.accept(failure));
        } else {
            batcher.afterBarrier(this, then);
        }
    }

    @Override
    public CompletionStage<?> begin() {
        Executor executor = CallerExecutor.current();
        return executor == null ? group.readBarrier(Consistency.LINEARIZABLE) : begin(executor);
    }

    @Override
    public CompletionStage<?> begin(Executor executor) {
        return group.readBarrier(Consistency.LINEARIZABLE, executor);
    }
}
