package io.fairlead.kv;

import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** A manually advanced clock that runs the tasks of all its workers in the order of their scheduled times. */
public final class VirtualTime implements Clock {
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
    private long now = 1_000_000_000;
    private long count;

    private record Task(long atNanos, long number, Machine machine, Runnable work) {}

    /** The workers of one simulated process, which are paused and resumed together. */
    public final class Machine implements Workers {
        private final List<Runnable> missed = new ArrayList<>();
        private boolean paused;

        /** The simulated queueing delay of tasks that are submitted for immediate execution. */
        long queueNanos;

        void pause() {
            paused = true;
        }

        boolean isPaused() {
            return paused;
        }

        void resume() {
            paused = false;
            missed.forEach(work -> scheduleAfter(0, this, work));
            missed.clear();
        }

        @Override
        public Worker start(String name) {
            return new VirtualWorker(this);
        }
    }

    private final class VirtualWorker implements Worker {
        private final Machine machine;
        private boolean closed;

        VirtualWorker(Machine machine) {
            this.machine = machine;
        }

        @Override
        public void execute(Runnable task) {
            schedule(machine.queueNanos, task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            boolean[] cancelled = {false};
            scheduleAfter(delayNanos, machine, () -> {
                if (!closed && !cancelled[0]) {
                    task.run();
                }
            });
            return () -> cancelled[0] = true;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    void scheduleAfter(long delayNanos, Machine machine, Runnable work) {
        tasks.add(new Task(now + delayNanos, count++, machine, work));
    }

    public void advance(Duration duration) {
        long until = now + duration.toNanos();
        while (!tasks.isEmpty() && tasks.peek().atNanos <= until) {
            Task next = tasks.remove();
            now = Math.max(now, next.atNanos);
            if (next.machine.paused) {
                next.machine.missed.add(next.work);
            } else {
                next.work.run();
            }
        }
        now = until;
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long wallMillis() {
        return now / 1_000_000;
    }
}
