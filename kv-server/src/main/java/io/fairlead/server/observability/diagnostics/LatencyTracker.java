package io.fairlead.server.observability.diagnostics;

import io.fairlead.raft.Metric;
import io.fairlead.raft.spi.Metrics;
import io.fairlead.server.replica.SlowCalls;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Observes the metrics of a Raft group to explain slow calls and to collect log sync statistics.
 *
 * <p><b>Threads:</b> any.
 */
public final class LatencyTracker implements Metrics {
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RETENTION_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The message template of each stage, which takes milliseconds. A stage comes before those that include it. */
    private static final List<Map.Entry<Metric, String>> STAGES = List.of(
            Map.entry(Metric.LOG_WRITE_TIME, "this member's disk took %d ms to write the log"),
            Map.entry(Metric.LOG_SYNC_TIME, "this member's disk took %d ms to sync the log"),
            Map.entry(Metric.APPLY_TIME, "this member's store took %d ms to apply writes"),
            Map.entry(Metric.ROUND_TRIP_TIME, "a follower took %d ms to respond to this leader"),
            Map.entry(Metric.PROPOSAL_GATHER_TIME, "writes took %d ms to reach the leader"),
            Map.entry(Metric.PROPOSAL_QUORUM_TIME, "a quorum took %d ms to persist writes"));

    private static final String LEADER_CHANGED = "the leader changed during the request";
    private static final String NO_LEADER = "there was no leader";

    private final Metrics next;
    private final long observedGroup;
    private final LongSupplier nanoTime;

    /** For each stage, the recent delays that no later one has exceeded, oldest first. Each queue is its own lock. */
    private final Map<Metric, Deque<Delay>> delays = new EnumMap<>(Metric.class);

    private final LongAdder syncs = new LongAdder();
    private final LongAdder syncNanos = new LongAdder();
    private final LongAccumulator longestSync = new LongAccumulator(Math::max, 0);
    private volatile ToLongFunction<Metric> gauges = metric -> 0;

    private volatile long leaderChangedNanos;
    private volatile long followerRespondedNanos;

    private record Delay(long nanos, long endedNanos) {}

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
        this(next, observedGroup, System::nanoTime);
    }

    LatencyTracker(Metrics next, long observedGroup, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        leaderChangedNanos = nanoTime.getAsLong();
        followerRespondedNanos = leaderChangedNanos;
        STAGES.forEach(stage -> delays.put(stage.getKey(), new ArrayDeque<>()));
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
                    leaderChangedNanos = nanoTime.getAsLong();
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
                if (distribution == Metric.ROUND_TRIP_TIME) {
                    // A slow follower delays no request while others respond.
                    long now = nanoTime.getAsLong();
                    recordDelay(distribution, Math.min(value, now - followerRespondedNanos));
                    followerRespondedNanos = now;
                } else {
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
        Deque<Delay> recent = nanos < MIN_DELAY_NANOS ? null : delays.get(stage);
        if (recent == null) {
            return;
        }
        long now = nanoTime.getAsLong();
        synchronized (recent) {
            while (!recent.isEmpty() && recent.getLast().nanos <= nanos) {
                recent.removeLast();
            }
            if (recent.isEmpty() || now - recent.getLast().endedNanos >= MIN_DELAY_NANOS) {
                recent.add(new Delay(nanos, now));
            }
            while (now - recent.getFirst().endedNanos > RETENTION_NANOS) {
                recent.removeFirst();
            }
        }
    }

    /** Describes the stage that took at least half of the time since a {@link System#nanoTime} value, if there is one. */
    public String slowestStageSince(long beganNanos) {
        if (gauges.applyAsLong(Metric.LEADER) == 0) {
            return NO_LEADER;
        }
        long half = (nanoTime.getAsLong() - beganNanos) / 2;
        if (leaderChangedNanos - beganNanos >= half) {
            return LEADER_CHANGED;
        }
        for (Map.Entry<Metric, String> stage : STAGES) {
            Deque<Delay> recent = Objects.requireNonNull(delays.get(stage.getKey()));
            synchronized (recent) {
                for (Delay delay : recent) {
                    if (Math.min(delay.nanos, delay.endedNanos - beganNanos) >= half) {
                        return String.format(stage.getValue(), TimeUnit.NANOSECONDS.toMillis(delay.nanos));
                    }
                }
            }
        }
        return SlowCalls.UNEXPLAINED;
    }

    /** Returns and resets the sync statistics. */
    SyncStats takeSyncStats() {
        return new SyncStats(syncs.sumThenReset(), syncNanos.sumThenReset(), longestSync.getThenReset());
    }
}
