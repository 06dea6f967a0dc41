package io.fairlead.server.replica;

import io.fairlead.server.common.Failures;
import java.time.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether one job of {@link LeaderJobs} is failing, and logs that. Only the present term counts, so losing the
 * leadership is not a failure.
 *
 * <p><b>Threads:</b> any, so that the status can be read while a job blocks the worker.
 */
final class JobHealth {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderJobs.class);
    private static final int MIN_FAILURES = 3;

    /** A job with a short interval fails several times during an ordinary start or leadership transfer. */
    private static final Duration MIN_FAILING_TIME = Duration.ofSeconds(5);

    private static final Duration MAX_STEP_TIME = Duration.ofMinutes(1);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_CAUSE_CHARS = 500;

    private final String name;
    private final LongSupplier activeTerm;
    private final LongSupplier nanoTime;
    private final Clock clock;
    private long term;
    private long succeededTerm;
    private long lastSuccessMillis;
    private boolean isRunning;
    private int failures;
    private String cause = "";

    /** The last progress before the present failures, or else that of the present run. */
    private long progressNanos;

    private @Nullable Long warnedNanos;

    /** {@code activeTerm} is 0 while this member must not run the job. */
    JobHealth(String name, LongSupplier activeTerm, LongSupplier nanoTime, Clock clock) {
        this.name = name;
        this.activeTerm = activeTerm;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    private long updateTerm() {
        long current = activeTerm.getAsLong();
        if (current != term) {
            term = current;
            failures = 0;
            progressNanos = nanoTime.getAsLong();
            warnedNanos = null;
        }
        return term;
    }

    synchronized boolean hasSucceededIn(long runTerm) {
        return succeededTerm == runTerm;
    }

    /** Returns the term of the new run; 0 if there must be none. */
    synchronized long onStart() {
        isRunning = updateTerm() != 0;
        if (failures == 0) {
            progressNanos = nanoTime.getAsLong();
        }
        return term;
    }

    /** Returns false if the run's term has ended. */
    synchronized boolean onProgress(long runTerm) {
        if (updateTerm() == runTerm && failures == 0) {
            progressNanos = nanoTime.getAsLong();
        }
        return term == runTerm;
    }

    /** Returns whether the run counts as failed. */
    synchronized boolean onEnd(long runTerm, @Nullable Throwable failure) {
        isRunning = false;
        if (updateTerm() != runTerm) {
            return false;
        }
        if (failure != null) {
            LOG.debug("leader job failed and will be retried: job={}", name, failure);
            failures++;
            cause = describe(Failures.unwrap(failure));
            warnIfFailing();
            return true;
        }
        if (warnedNanos != null) {
            LOG.info("leader job has recovered: job={}", name);
        }
        warnedNanos = null;
        failures = 0;
        succeededTerm = term;
        lastSuccessMillis = clock.millis();
        return false;
    }

    private static String describe(Throwable failure) {
        boolean isExpected = failure instanceof RefusedException || failure instanceof ReplicaException;
        String text = isExpected ? String.valueOf(failure.getMessage()) : failure.toString();
        return text.substring(0, Math.min(text.length(), MAX_CAUSE_CHARS));
    }

    synchronized void warnIfFailing() {
        LeaderJobs.Status status = status();
        long now = nanoTime.getAsLong();
        if (status.isFailing() && (warnedNanos == null || now - warnedNanos >= WARNING_INTERVAL.toNanos())) {
            warnedNanos = now;
            LOG.warn(
                    "leader job keeps failing: job={} failures={} seconds={} cause={}",
                    name,
                    failures,
                    status.stalled().toSeconds(),
                    status.cause());
        }
    }

    synchronized LeaderJobs.Status status() {
        boolean isStalled = updateTerm() != 0 && (isRunning || failures > 0);
        Duration stalled = Duration.ofNanos(isStalled ? nanoTime.getAsLong() - progressNanos : 0);
        boolean isFailing = stalled.compareTo(failures >= MIN_FAILURES ? MIN_FAILING_TIME : MAX_STEP_TIME) >= 0;
        String problem = failures > 0 ? cause : "the current run makes no progress";
        return new LeaderJobs.Status(name, lastSuccessMillis, failures, stalled, isFailing ? problem : "");
    }
}
