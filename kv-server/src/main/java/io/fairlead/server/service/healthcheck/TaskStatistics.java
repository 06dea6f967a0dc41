package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.RegistryLimits;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the work of one {@link TaskQueue}, such as this member's probes. <b>Threads:</b> any. */
public final class TaskStatistics {
    private static final long LATE_NANOS = 1_000_000_000;

    final AtomicInteger jobs = new AtomicInteger();
    final AtomicInteger waiting = new AtomicInteger();
    final AtomicInteger running = new AtomicInteger();
    private final AtomicLong late = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private final AtomicLongArray results = new AtomicLongArray(CheckStatus.values().length);
    private final Runnable onLate;

    TaskStatistics(Runnable onLate) {
        this.onLate = onLate;
    }

    /** Creates the statistics for a member's probes. */
    public static TaskStatistics ofProbes() {
        return new TaskStatistics(RegistryLimits.PROBES::count);
    }

    void onStarted(long delayNanos) {
        if (delayNanos > LATE_NANOS) {
            onLate.run();
            late.incrementAndGet();
        }
    }

    @SuppressWarnings("EnumOrdinal")
    void onResult(CheckStatus status) {
        results.incrementAndGet(status.ordinal());
    }

    void onSkipped() {
        skipped.incrementAndGet();
    }

    /** How many probes the member has not sent, for a reason of its own. */
    public long skipped() {
        return skipped.get();
    }

    /** The number of recurring tasks. */
    public int jobs() {
        return jobs.get();
    }

    /** The number of tasks that are due and wait for a place. */
    public int waiting() {
        return waiting.get();
    }

    /** The number of tasks in progress. */
    public int running() {
        return running.get();
    }

    /** How many runs have started more than a second after they were due. */
    public long late() {
        return late.get();
    }

    /** How many probes have had this result. */
    @SuppressWarnings("EnumOrdinal")
    public long results(CheckStatus status) {
        return results.get(status.ordinal());
    }
}
