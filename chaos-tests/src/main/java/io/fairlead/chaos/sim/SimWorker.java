package io.fairlead.chaos.sim;

import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.Deque;

/** One logical thread of a simulated member. */
final class SimWorker implements Worker {
    private static final long LABEL = 1;
    private static final int MAX_SPINS = 100;

    private final SimWorkers life;
    private final String name;
    private final long label;
    private final boolean loop;
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final Turn turn;
    private boolean closed;
    private boolean arranged;
    private long busyUntil;
    private int spins;

    /** A timer that adds its task to the worker's queue when it expires. */
    private final class Timed extends Scheduler.Event implements Runnable {
        private final Runnable action;

        Timed(Runnable action) {
            super(label);
            this.action = action;
        }

        @Override
        protected void happen() {
            add(this);
        }

        @Override
        public void run() {
            action.run();
        }

        boolean isWanted() {
            return !isCancelled();
        }
    }

    /** The scheduler event that runs the worker's next task. Each worker reuses one instance. */
    private final class Turn extends Scheduler.Event {
        Turn() {
            super(label);
        }

        @Override
        protected void happen() {
            turn();
        }
    }

    SimWorker(SimWorkers life, String name) {
        this.life = life;
        this.name = name;
        this.loop = name.startsWith("raft-loop");
        this.label = LABEL | (life.member << 8) | ((name.hashCode() & 0xFFFFL) << 24);
        this.turn = new Turn();
    }

    /** Returns whether this worker is a consensus loop. */
    boolean isLoop() {
        return loop;
    }

    long member() {
        return life.member;
    }

    int queued() {
        return queue.size();
    }

    @Override
    public void execute(Runnable task) {
        spins = 0;
        add(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        spins = delayNanos <= 0 ? spins + 1 : 0;
        if (spins == MAX_SPINS) {
            life.failed(new AssertionError(
                    "L6 no busy loops: " + this + " scheduled a task without delay " + MAX_SPINS + " times in a row"));
        }
        Timed timer = new Timed(task);
        life.scheduler.at(life.scheduler.now() + life.clock.toVirtual(Math.max(0, delayNanos)), timer);
        return timer;
    }

    private void add(Runnable task) {
        if (!closed && life.isAlive()) {
            queue.addLast(task);
            arrange();
        }
    }

    /**
     * Schedules the next task for when the worker is free and the task's simulated duration has passed. An idle
     * consensus loop handles external input immediately and is busy afterwards, which lets half of all events bypass
     * the scheduler's heap.
     */
    private void arrange() {
        if (arranged || queue.isEmpty()) {
            return;
        }
        arranged = true;
        long now = life.scheduler.now();
        long begins = Math.max(Math.max(now, busyUntil), life.pausedUntil());
        long cost = life.taskCost(name);
        if (loop && begins == now && life.tasks.current() == null) {
            busyUntil = now + cost;
            life.scheduler.soon(turn);
        } else {
            life.scheduler.at(begins + cost, turn);
        }
    }

    private void turn() {
        arranged = false;
        if (closed || !life.isAlive()) {
            return;
        }
        if (life.scheduler.now() >= life.pausedUntil()) {
            Runnable task = queue.pollFirst();
            if (task != null && !(task instanceof Timed timed && !timed.isWanted())) {
                run(task);
            }
        }
        arrange();
    }

    private void run(Runnable task) {
        try {
            busyUntil = Math.max(busyUntil, life.scheduler.now()) + life.tasks.run(this, task);
        } catch (SimulatedCrash crash) {
            life.kill();
        } catch (RuntimeException | Error error) {
            life.failed(error);
        }
    }

    @Override
    public boolean isCurrent() {
        return life.tasks.current() == this;
    }

    @Override
    public void close() {
        closed = true;
        queue.clear();
    }

    @Override
    public String toString() {
        return "n" + life.member + "/" + name;
    }
}
