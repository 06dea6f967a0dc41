package io.fairlead.server.service.healthcheck;

import static java.util.Objects.requireNonNull;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs recurring jobs when they are due, a limited number at a time. A group may start a job only while it runs fewer
 * than there are free places. One group therefore takes at most half of the places, and a group whose jobs end quickly
 * always finds one. Groups that are known to be slow leave a quarter of the places free, however many they are.
 *
 * <p><b>Threads:</b> its worker.
 */
final class TaskQueue {
    /** Jobs that are due within this time start together. */
    private static final long RESOLUTION_NANOS = 10_000_000;

    private static final long MIN_PAUSE_NANOS = 100_000_000;

    /** Longer delays are shortened to this, so that no sum overflows. */
    private static final long MAX_DELAY_NANOS = 4_000_000_000_000_000_000L;

    private final Worker worker;
    private final LongSupplier nanoTime;
    private final IntSupplier capacity;
    private final TaskStatistics statistics;
    private final long originNanos;
    private final NavigableSet<Job> scheduled =
            new TreeSet<>(Comparator.<Job>comparingLong(job -> job.dueNanos).thenComparingLong(job -> job.sequence));
    private final Map<Group, Lane> lanes = new HashMap<>();

    /** The lanes that have due jobs, the least busy first. */
    private final NavigableSet<Lane> ready =
            new TreeSet<>(Comparator.comparingInt(this::load).thenComparingLong(lane -> lane.sequence));

    private Worker.@Nullable Timer timer;
    private long timerNanos;
    private long sequence;

    /** Jobs that compete with each other for places. */
    record Group(ServiceKey service, boolean isSlow) {}

    /** Recurring work. */
    abstract static class Job {
        private long dueNanos;
        private long sequence;
        private boolean isCancelled;
        private @Nullable Lane waitsIn;

        abstract Group group();

        /** Runs once, and returns the nanoseconds until the next run. It must not fail. */
        abstract CompletionStage<Long> run();

        final boolean isCancelled() {
            return isCancelled;
        }
    }

    private static final class Lane {
        private final Group group;
        private final Set<Job> due = new LinkedHashSet<>();
        private int running;
        private long sequence;

        Lane(Group group) {
            this.group = group;
        }
    }

    /** {@code capacity} is the number of places. It must not change, and is not called before a job is due. */
    TaskQueue(Worker worker, LongSupplier nanoTime, IntSupplier capacity, TaskStatistics statistics) {
        this.worker = worker;
        this.nanoTime = nanoTime;
        this.capacity = capacity;
        this.statistics = statistics;
        originNanos = nanoTime.getAsLong();
    }

    /** Adds a job. It never runs before this method has returned. */
    void add(Job job, long delayNanos) {
        statistics.jobs.incrementAndGet();
        schedule(job, delayNanos);
        setTimer();
    }

    /** Removes a job. If it is running, it keeps its place until it ends. */
    void cancel(Job job) {
        statistics.jobs.decrementAndGet();
        job.isCancelled = true;
        scheduled.remove(job);
        Lane lane = job.waitsIn;
        if (lane != null) {
            update(lane, () -> leave(lane, job));
        }
    }

    private void schedule(Job job, long delayNanos) {
        job.dueNanos = now() + Math.min(delayNanos, MAX_DELAY_NANOS);
        job.sequence = sequence++;
        scheduled.add(job);
    }

    private long now() {
        return nanoTime.getAsLong() - originNanos;
    }

    private int load(Lane lane) {
        return lane.running + (lane.group.isSlow ? capacity.getAsInt() / 4 : 0);
    }

    /** Changes a lane, which determines its position among the ready ones. */
    private void update(Lane lane, Runnable change) {
        if (!lane.due.isEmpty()) {
            ready.remove(lane);
        }
        change.run();
        lane.sequence = sequence++;
        if (!lane.due.isEmpty()) {
            ready.add(lane);
        } else if (lane.running == 0) {
            lanes.remove(lane.group);
        }
    }

    private void leave(Lane lane, Job job) {
        lane.due.remove(job);
        job.waitsIn = null;
        statistics.waiting.decrementAndGet();
    }

    private void runDue() {
        long now = now();
        while (!scheduled.isEmpty() && scheduled.first().dueNanos <= now) {
            Job job = requireNonNull(scheduled.pollFirst());
            Lane lane = lanes.computeIfAbsent(job.group(), Lane::new);
            job.waitsIn = lane;
            statistics.waiting.incrementAndGet();
            update(lane, () -> lane.due.add(job));
        }
        while (!ready.isEmpty() && load(ready.first()) < capacity.getAsInt() - statistics.running.get()) {
            start(ready.first(), now);
        }
        setTimer();
    }

    private void start(Lane lane, long now) {
        Job job = lane.due.iterator().next();
        update(lane, () -> {
            leave(lane, job);
            lane.running++;
        });
        statistics.running.incrementAndGet();
        statistics.onStarted(now - job.dueNanos);
        var unused = job.run()
                .thenAcceptAsync(
                        delayNanos -> {
                            statistics.running.decrementAndGet();
                            update(lane, () -> lane.running--);
                            if (!job.isCancelled) {
                                schedule(job, Math.max(delayNanos, MIN_PAUSE_NANOS));
                            }
                            runDue();
                        },
                        worker::execute);
    }

    private void setTimer() {
        if (scheduled.isEmpty()
                || (timer != null && timerNanos <= Math.max(now(), scheduled.first().dueNanos) + RESOLUTION_NANOS)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        long now = now();
        timerNanos = Math.max(now, scheduled.first().dueNanos) + RESOLUTION_NANOS / 2;
        timer = worker.schedule(timerNanos - now, () -> {
            timer = null;
            runDue();
        });
    }
}
