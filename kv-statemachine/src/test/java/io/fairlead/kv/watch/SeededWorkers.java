package io.fairlead.kv.watch;

import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Deterministic workers for tests. The test runs their tasks and advances their clock, and a seed determines the order.
 */
final class SeededWorkers implements Workers {
    private final Random random;
    private final List<SeededWorker> workers = new ArrayList<>();
    private final List<ScheduledTask> timers = new ArrayList<>();
    private @Nullable SeededWorker current;
    private long now;
    private String paused = "";

    SeededWorkers(long seed) {
        random = new Random(seed);
    }

    @Override
    public Worker start(String name) {
        SeededWorker worker = new SeededWorker(name);
        workers.add(worker);
        return worker;
    }

    /** Stops the worker with this name from running tasks until {@link #resume}. */
    void pause(String name) {
        paused = name;
    }

    void resume() {
        paused = "";
    }

    int scheduledTimerCount() {
        return timers.size();
    }

    /** Runs one task of a randomly chosen worker. Returns false if no task is runnable. */
    boolean runOneTask() {
        List<SeededWorker> busy = workers.stream()
                .filter(worker -> !worker.tasks.isEmpty() && !worker.name.equals(paused))
                .toList();
        if (busy.isEmpty()) {
            return false;
        }
        SeededWorker next = busy.get(random.nextInt(busy.size()));
        current = next;
        next.tasks.remove().run();
        current = null;
        return true;
    }

    /** Runs tasks until none is runnable, without advancing the clock. */
    void runUntilIdle() {
        for (int steps = 0; runOneTask(); steps++) {
            if (steps == 1_000_000) {
                throw new AssertionError("the workers are still busy after 1,000,000 tasks");
            }
        }
    }

    /** Advances the clock, and runs all timers and tasks that become due. */
    void advanceTime(long nanos) {
        long end = now + nanos;
        runUntilIdle();
        while (true) {
            ScheduledTask next = timers.stream()
                    .filter(timer -> timer.at <= end)
                    .min(Comparator.comparingLong(timer -> timer.at))
                    .orElse(null);
            if (next == null) {
                now = end;
                return;
            }
            timers.remove(next);
            now = next.at;
            next.worker.execute(next.task);
            runUntilIdle();
        }
    }

    private record ScheduledTask(SeededWorker worker, long at, Runnable task) {}

    private final class SeededWorker implements Worker {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        private final String name;
        private boolean closed;

        SeededWorker(String name) {
            this.name = name;
        }

        @Override
        public void execute(Runnable task) {
            if (!closed) {
                tasks.add(task);
            }
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            ScheduledTask timer = new ScheduledTask(this, now + delayNanos, task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public boolean isCurrent() {
            return current == this;
        }

        @Override
        public void close() {
            closed = true;
            tasks.clear();
        }
    }
}
