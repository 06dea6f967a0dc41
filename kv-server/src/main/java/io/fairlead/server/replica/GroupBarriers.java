package io.fairlead.server.replica;

import io.fairlead.raft.Consistency;
import io.fairlead.raft.RaftGroup;
import io.fairlead.server.limits.CallerExecutor;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Starts linearizable read barriers on a Raft group. */
record GroupBarriers(RaftGroup<?> group) implements Barriers {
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
