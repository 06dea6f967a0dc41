package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Worker;

/**
 * One group's view of a shared worker. A task that throws stops the group, which would otherwise wait forever for the
 * task's report.
 *
 * <p><b>Threads:</b> any.
 */
record FailStopWorker(Worker shared, FailureHandler failures) implements Worker {
    @Override
    public void execute(Runnable task) {
        shared.execute(() -> runOrStopGroup(task));
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        return shared.schedule(delayNanos, () -> runOrStopGroup(task));
    }

    private void runOrStopGroup(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            failures.onFatalError("a background task failed", e);
            throw e; // The group may have stopped already, and then only the worker reports this.
        }
    }

    @Override
    public boolean isCurrent() {
        return shared.isCurrent();
    }

    /** Does nothing, because the node owns the shared worker. */
    @Override
    public void close() {}
}
