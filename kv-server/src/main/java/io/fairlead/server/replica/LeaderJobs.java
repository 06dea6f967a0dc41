package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.raft.spi.Worker;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs the leader's periodic work, and reports a job that keeps failing or hangs. A job has one run at a time, which
 * fails by throwing or by failing its stage. It must not hide a failure, and must try the failed work again in its next
 * run: a run that finds nothing to do is a success.
 *
 * <p><b>Threads:</b> any. All runs start on one worker, which they must not block.
 */
public final class LeaderJobs implements AutoCloseable {
    private static final long MAX_RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long HANG_CHECK_NANOS = Duration.ofSeconds(5).toNanos();

    private final Replica replica;
    private final Worker worker;
    private final Clock clock;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();

    /**
     * The state of a job on this member.
     *
     * @param lastSuccessMillis in Unix time; 0 if it has never succeeded here
     * @param failures the consecutive failures in the present term
     * @param stalled for how long it has been failing, or its run has made no progress; zero while it need not run
     * @param cause why it keeps failing or hangs; empty if it does not
     */
    public record Status(String name, long lastSuccessMillis, int failures, Duration stalled, String cause) {
        /** Whether the operator should know. */
        public boolean isFailing() {
            return !cause.isEmpty();
        }
    }

    /**
     * Starts without jobs.
     *
     * @param worker closed with this object
     * @param clock for timestamps only
     */
    public LeaderJobs(Replica replica, Worker worker, Clock clock) {
        this.replica = replica;
        this.worker = worker;
        this.clock = clock;
        checkForHangs();
    }

    private void checkForHangs() {
        worker.schedule(HANG_CHECK_NANOS, this::checkForHangs);
        jobs.forEach(job -> job.health.warnIfFailing());
    }

    /**
     * Adds a job that runs while this member is the leader.
     *
     * @param interval the pause before each run; after a failure it is at most 10 seconds
     * @param name unique; operators see it in logs, metrics and the manual
     */
    public Job every(Duration interval, String name, Function<JobRun, CompletionStage<?>> action) {
        return add(interval, name, action, replica::leaderTerm);
    }

    /** Like {@link #every}, for a job that runs on each member that knows a leader. */
    public Job everyOnAllMembers(Duration interval, String name, Function<JobRun, CompletionStage<?>> action) {
        return add(interval, name, action, () -> {
            Standing standing = replica.raftStatus();
            return standing.hasLeader() ? standing.term() : 0;
        });
    }

    private synchronized Job add(
            Duration interval, String name, Function<JobRun, CompletionStage<?>> action, LongSupplier activeTerm) {
        if (statuses().stream().anyMatch(status -> status.name.equals(name))) {
            throw new IllegalArgumentException("there is already a job with the name " + name);
        }
        Job job = new Job(interval.toNanos(), action, new JobHealth(name, activeTerm, replica::nanoTime, clock));
        jobs.add(job);
        worker.execute(() -> job.schedule(job.intervalNanos));
        return job;
    }

    /** The state of all jobs. */
    public List<Status> statuses() {
        return jobs.stream().map(job -> job.health.status()).toList();
    }

    @Override
    public void close() {
        worker.close();
    }

    /** The timer of one job. Only the worker uses its state. */
    public final class Job {
        private final long intervalNanos;
        private final Function<JobRun, CompletionStage<?>> action;
        private final JobHealth health;
        private Worker.Timer timer = () -> {};
        private boolean isRunning;
        private boolean isRequested;

        private Job(long intervalNanos, Function<JobRun, CompletionStage<?>> action, JobHealth health) {
            this.intervalNanos = intervalNanos;
            this.action = action;
            this.health = health;
        }

        /** Starts a run without the pause: now, or when the present one has succeeded. */
        public void runSoon() {
            worker.execute(() -> {
                isRequested = true;
                if (!isRunning) {
                    timer.cancel();
                    run();
                }
            });
        }

        private void schedule(long delayNanos) {
            timer = worker.schedule(delayNanos, this::run);
        }

        private void run() {
            isRequested = false;
            long term = health.onStart();
            if (term == 0) {
                schedule(intervalNanos);
                return;
            }
            isRunning = true;
            var unused = completedFuture(new JobRun(replica, worker::execute, health, term))
                    .thenCompose(run -> action.apply(run))
                    .whenCompleteAsync(
                            (result, failure) -> {
                                isRunning = false;
                                if (health.onEnd(term, failure)) {
                                    schedule(Math.min(intervalNanos, MAX_RETRY_NANOS));
                                } else {
                                    schedule(isRequested ? 0 : intervalNanos);
                                }
                            },
                            worker::execute);
        }
    }
}
