package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * The simulated threads of one process run. Their tasks become scheduler events, are interleaved with those of all
 * other workers, and take virtual time. No task runs after {@link #kill()}.
 *
 * <p><b>Threads:</b> one.
 */
public final class SimWorkers implements Workers {
    final Scheduler scheduler;
    final SimTasks tasks;
    final SimClock clock;
    final Randomness random;
    final long member;

    private final Consumer<Throwable> uncaught;
    private final List<SimWorker> workers = new ArrayList<>();
    private boolean alive = true;
    private long pausedUntil;
    private double slowness = 1;
    private ToLongFunction<String> waits = worker -> 0;

    /**
     * Creates the workers of a starting process.
     *
     * @param uncaught receives the exceptions that tasks throw while the process is running
     */
    public SimWorkers(
            long member,
            Scheduler scheduler,
            SimTasks tasks,
            SimClock clock,
            Randomness random,
            Consumer<Throwable> uncaught) {
        this.member = member;
        this.scheduler = scheduler;
        this.tasks = tasks;
        this.clock = clock;
        this.random = random;
        this.uncaught = uncaught;
    }

    @Override
    public Worker start(String name) {
        SimWorker worker = new SimWorker(this, name);
        workers.add(worker);
        return worker;
    }

    /** Returns the number of queued tasks, excluding timers that have not expired. */
    public int queuedTasks() {
        int queuedTasks = 0;
        for (SimWorker worker : workers) {
            queuedTasks += worker.queuedTasks();
        }
        return queuedTasks;
    }

    /** Kills the process immediately, so that no further task runs. */
    public void kill() {
        alive = false;
    }

    /** Returns whether the process is still running. */
    public boolean isAlive() {
        return alive;
    }

    /**
     * Pauses all workers until {@code time}, like a long garbage collection. Messages and timers queue up meanwhile.
     */
    public void pauseUntil(long time) {
        pausedUntil = Math.max(pausedUntil, time);
    }

    /** Returns the virtual time until which the workers are paused. */
    public long pausedUntil() {
        return pausedUntil;
    }

    /** Multiplies the simulated CPU time of all tasks by {@code factor}. */
    public void slowDown(double factor) {
        slowness = factor;
    }

    /** Returns the duration of a worker's next task: a random CPU time plus the worker's I/O wait. */
    long nextTaskDuration(String worker) {
        return (long) ((1_000 + random.below(15_000)) * slowness) + waits.applyAsLong(worker);
    }

    /** Sets the function that gives each task's I/O wait by worker name, such as the log writer's disk latency. */
    public void setIoWait(ToLongFunction<String> waitNanos) {
        waits = waitNanos;
    }

    void reportFailure(Throwable error) {
        if (alive) {
            uncaught.accept(error);
        }
    }
}
