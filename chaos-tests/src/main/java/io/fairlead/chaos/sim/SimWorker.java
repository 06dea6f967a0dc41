package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.Deque;

/** One logical thread of a simulated member. */
final class SimWorker implements Worker {
    private static final long LABEL = 1;
    private static final int MAX_SPINS = 100;

    private final SimWorkers workers;
    private final String name;
    private final long label;
    private final boolean loop;
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final NextTaskEvent nextTaskEvent;
    private boolean closed;
    private boolean isScheduled;
    private long busyUntil;
    private int spins;

    /** A timer that adds its task to the worker's queue when it expires. */
    private final class TimerTask extends Scheduler.Event implements Runnable {
        private final Runnable action;

        TimerTask(Runnable action) {
            super(label);
            this.action = action;
        }

        @Override
        protected void fire() {
            enqueue(this);
        }

        @Override
        public void run() {
            action.run();
        }

        boolean isActive() {
            return !isCancelled();
        }
    }

    /** The scheduler event that runs the worker's next task. Each worker reuses one instance. */
    private final class NextTaskEvent extends Scheduler.Event {
        NextTaskEvent() {
            super(label);
        }

        @Override
        protected void fire() {
            runNextTask();
        }
    }

    SimWorker(SimWorkers workers, String name) {
        this.workers = workers;
        this.name = name;
        this.loop = name.startsWith("raft-loop");
        this.label = LABEL | (workers.member << 8) | ((name.hashCode() & 0xFFFFL) << 24);
        this.nextTaskEvent = new NextTaskEvent();
    }

    /** Returns whether this worker is a consensus loop. */
    boolean isConsensusLoop() {
        return loop;
    }

    long memberId() {
        return workers.member;
    }

    int queuedTasks() {
        return queue.size();
    }

    @Override
    public void execute(Runnable task) {
        spins = 0;
        enqueue(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        spins = delayNanos <= 0 ? spins + 1 : 0;
        if (spins == MAX_SPINS) {
            workers.reportFailure(new AssertionError(
                    "L10 no busy loops: " + this + " scheduled a task without delay " + MAX_SPINS + " times in a row"));
        }
        TimerTask timer = new TimerTask(task);
        workers.scheduler.scheduleAt(
                workers.scheduler.now() + workers.clock.toVirtualNanos(Math.max(0, delayNanos)), timer);
        return timer;
    }

    private void enqueue(Runnable task) {
        if (!closed && workers.isAlive()) {
            queue.addLast(task);
            scheduleNextTask();
        }
    }

    /**
     * Schedules the next task for when the worker is free and the task's simulated duration has passed. An idle
     * consensus loop handles external input immediately and is busy afterwards, which lets half of all events bypass
     * the scheduler's heap.
     */
    private void scheduleNextTask() {
        if (isScheduled || queue.isEmpty()) {
            return;
        }
        isScheduled = true;
        long now = workers.scheduler.now();
        long begins = Math.max(Math.max(now, busyUntil), workers.pausedUntil());
        long cost = workers.nextTaskDuration(name);
        if (loop && begins == now && workers.tasks.currentWorker() == null) {
            busyUntil = now + cost;
            workers.scheduler.scheduleImmediately(nextTaskEvent);
        } else {
            workers.scheduler.scheduleAt(begins + cost, nextTaskEvent);
        }
    }

    private void runNextTask() {
        isScheduled = false;
        if (closed || !workers.isAlive()) {
            return;
        }
        if (workers.scheduler.now() >= workers.pausedUntil()) {
            Runnable task = queue.pollFirst();
            if (task != null && !(task instanceof TimerTask timed && !timed.isActive())) {
                run(task);
            }
        }
        scheduleNextTask();
    }

    private void run(Runnable task) {
        try {
            busyUntil = Math.max(busyUntil, workers.scheduler.now()) + workers.tasks.runTaskAndMeasureTime(this, task);
        } catch (SimulatedCrash crash) {
            workers.kill();
        } catch (RuntimeException | Error error) {
            workers.reportFailure(error);
        }
    }

    @Override
    public boolean isCurrent() {
        return workers.tasks.currentWorker() == this;
    }

    @Override
    public void close() {
        closed = true;
        queue.clear();
    }

    @Override
    public String toString() {
        return "n" + workers.member + "/" + name;
    }
}
