package io.fairlead.server.observability.diagnostics;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/**
 * Observes the metrics of a Raft group to explain slow calls and to collect log sync statistics.
 *
 * <p><b>Threads:</b> any.
 */
public final class LatencyTracker implements Metrics {
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RETENTION_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The message template for each stage. The argument is the duration in milliseconds. */
    private static final Map<Metric, String> STAGES = new EnumMap<>(Map.of(
            Metric.LOG_WRITE_TIME, "this member's disk took %d ms to write the log",
            Metric.LOG_SYNC_TIME, "this member's disk took %d ms to sync the log",
            Metric.APPLY_TIME, "this member's store took %d ms to apply writes",
            Metric.ROUND_TRIP_TIME, "a follower took %d ms to respond to this leader",
            Metric.PROPOSAL_GATHER_TIME, "writes took %d ms to reach the leader",
            Metric.PROPOSAL_QUORUM_TIME, "a quorum took %d ms to persist writes"));

    private static final String LEADER_CHANGED = "the leader changed during the request";
    private static final String NO_LEADER = "there was no leader";
    private static final String ELSEWHERE =
            "no delay was measured in this member's log or store; check its CPU load, and the other members if it has any";

    private final Metrics next;
    private final long observedGroup;
    private final Map<Metric, Delay> longest = new ConcurrentHashMap<>();
    private final LongAdder syncs = new LongAdder();
    private final LongAdder syncNanos = new LongAdder();
    private final LongAccumulator longestSync = new LongAccumulator(Math::max, 0);
    private volatile ToLongFunction<Metric> gauges = metric -> 0;

    private record Delay(Metric stage, long nanos, long endedNanos) {
        String describe() {
            return stage == Metric.LEADER_CHANGES
                    ? LEADER_CHANGED
                    : String.format(Objects.requireNonNull(STAGES.get(stage)), TimeUnit.NANOSECONDS.toMillis(nanos));
        }
    }

    /**
     * Log sync statistics for one interval.
     *
     * @param count the number of syncs
     * @param nanos their total duration
     * @param longestNanos the duration of the slowest
     */
    record SyncStats(long count, long nanos, long longestNanos) {}

    /** Observes one group, and forwards the metrics of all groups to {@code next}. */
    public LatencyTracker(Metrics next, long observedGroup) {
        this.next = next;
        this.observedGroup = observedGroup;
    }

    @Override
    public Recorder open(long groupId, ToLongFunction<Metric> gauges) {
        Recorder delegate = next.open(groupId, gauges);
        if (groupId != observedGroup) {
            return delegate;
        }
        this.gauges = gauges;
        return new Recorder() {
            @Override
            public void add(Metric counter, long amount) {
                delegate.add(counter, amount);
                if (counter == Metric.LEADER_CHANGES) {
                    recordDelay(counter, Long.MAX_VALUE);
                }
            }

            @Override
            public void record(Metric distribution, long value) {
                delegate.record(distribution, value);
                if (distribution == Metric.LOG_SYNC_TIME) {
                    syncs.increment();
                    syncNanos.add(value);
                    longestSync.accumulate(value);
                }
                if (value >= MIN_DELAY_NANOS && STAGES.containsKey(distribution)) {
                    recordDelay(distribution, value);
                }
            }

            @Override
            public void close() {
                delegate.close();
            }
        };
    }

    private void recordDelay(Metric stage, long nanos) {
        longest.merge(
                stage,
                new Delay(stage, nanos, System.nanoTime()),
                (known, now) ->
                        now.nanos >= known.nanos || now.endedNanos - known.endedNanos > RETENTION_NANOS ? now : known);
    }

    /** Describes the slowest stage that this member has observed since a {@link System#nanoTime} value. */
    public String slowestStageSince(long beganNanos) {
        if (gauges.applyAsLong(Metric.LEADER) == 0) {
            return NO_LEADER;
        }
        return longest.values().stream()
                .filter(delay -> delay.endedNanos - beganNanos >= 0)
                .max(Comparator.comparingLong(Delay::nanos))
                .map(Delay::describe)
                .orElse(ELSEWHERE);
    }

    /** Returns and resets the sync statistics. */
    SyncStats takeSyncStats() {
        return new SyncStats(syncs.sumThenReset(), syncNanos.sumThenReset(), longestSync.getThenReset());
    }
}
