package io.fairlead.raft.runtime;

import io.fairlead.raft.RaftListener;
import io.fairlead.raft.RaftStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;

/** The example in docs/library/metrics.md: runs a job while this member is the leader. */
final class SingletonJob implements RaftListener {
    private final ExecutorService executor;
    private final LongConsumer job;
    private Future<?> running = CompletableFuture.completedFuture(null);

    SingletonJob(ExecutorService executor, LongConsumer job) {
        this.executor = executor;
        this.job = job;
    }

    @Override
    public void onLeaderReady(long term) {
        running = executor.submit(() -> job.accept(term));
    }

    @Override
    public void onRoleChanged(RaftStatus.Role role, long term, long leader, String why) {
        if (role != RaftStatus.Role.LEADER) {
            running.cancel(true);
        }
    }
}
