package io.fairlead.chaos.sim;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the worker whose task is running. A task runs atomically at the end of its simulated duration. Additional time
 * that it consumes while running keeps its worker busy afterwards.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimTasks {
    private final Scheduler scheduler;
    private @Nullable SimWorker currentWorker;
    private long used;
    private long steppedMember;

    /** Creates a task tracker that uses the scheduler's virtual time. */
    public SimTasks(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns the virtual time, including the time that the running task has consumed. */
    long now() {
        return scheduler.now() + used;
    }

    /** Returns whether the running task is on a consensus loop. */
    public boolean isOnConsensusLoop() {
        SimWorker running = currentWorker;
        return running != null && running.isConsensusLoop();
    }

    /** Adds {@code nanos} to the virtual time that the running task has consumed. */
    public void consumeTime(long nanos) {
        used += nanos;
    }

    @Nullable SimWorker currentWorker() {
        return currentWorker;
    }

    /** Returns the member whose consensus loop has run since the last call; 0 if none has. */
    public long takeLastSteppedMemberId() {
        long member = steppedMember;
        steppedMember = 0;
        return member;
    }

    /** Runs a task, and returns the additional virtual time that it consumed. */
    long runTaskAndMeasureTime(SimWorker worker, Runnable task) {
        SimWorker outer = currentWorker;
        long outerUsed = used;
        currentWorker = worker;
        used = 0;
        if (worker.isConsensusLoop()) {
            steppedMember = worker.memberId();
        }
        try {
            task.run();
            return used;
        } finally {
            currentWorker = outer;
            used = outerUsed;
        }
    }
}
