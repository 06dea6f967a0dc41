package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * Records call outcomes, latencies and outages over the course of an experiment, in time slices of equal length. Times
 * are nanoseconds since the start. Thread-safe.
 */
public final class Timeline {
    /** The minimum length of an outage. Shorter gaps between successes are normal pauses between requests. */
    private static final long GAP_NANOS = 20_000_000;

    private static final long MAX_MICROS = 60_000_000;

    /** A period in which no call succeeded, from the last success before it to the first success after it. */
    private record Gap(long from, long to) {}

    /**
     * A period in which no call succeeded and the availability of a majority did not change.
     *
     * @param from the start time
     * @param to the end time
     * @param hasMajority whether a majority of the members was up and connected. Without one, Raft cannot make progress,
     *     so the outage is expected.
     */
    public record Outage(long from, long to, boolean hasMajority) {
        /** Returns the duration of this outage. */
        public Duration length() {
            return Duration.ofNanos(to - from);
        }
    }

    /** The outcomes and latencies of the calls that completed in one time slice. */
    public static final class Slice {
        private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
        private final Histogram micros = new Histogram(MAX_MICROS, 2);

        private Slice() {}

        /** Returns the number of calls in this slice that had the given outcome. */
        public long countCalls(Outcome outcome) {
            return outcomes.getOrDefault(outcome, 0L);
        }

        /** Returns a latency percentile of the successful calls in microseconds, or 0 if there were none. */
        public long latencyMicros(double percentile) {
            return micros.getValueAtPercentile(percentile);
        }

        private void recordCall(long nanos, Outcome outcome) {
            outcomes.merge(outcome, 1L, Long::sum);
            if (outcome == Outcome.OK) {
                micros.recordValue(Math.min(nanos / 1_000, MAX_MICROS));
            }
        }
    }

    private final long start = System.nanoTime();
    private final long sliceNanos;
    private final List<Slice> slices = new ArrayList<>();
    private final Slice total = new Slice();
    private final List<Gap> gaps = new ArrayList<>();
    private long lastSuccess = Long.MAX_VALUE;

    /** The times at which the majority was lost (false) or regained (true). */
    private final NavigableMap<Long, Boolean> majorityChanges = new TreeMap<>();

    /** Creates a timeline that starts now, with slices of the given length. */
    Timeline(Duration slice) {
        sliceNanos = slice.toNanos();
    }

    /** Returns the nanoseconds elapsed since the start of the timeline. */
    long elapsedNanos() {
        return System.nanoTime() - start;
    }

    synchronized void recordCall(long startedAt, long ended, Outcome outcome) {
        while (slices.size() <= ended / sliceNanos) {
            slices.add(new Slice());
        }
        slices.get((int) (ended / sliceNanos)).recordCall(ended - startedAt, outcome);
        total.recordCall(ended - startedAt, outcome);
        if (outcome == Outcome.OK) {
            if (ended - lastSuccess > GAP_NANOS) {
                gaps.add(new Gap(lastSuccess, ended));
            }
            // Several workloads record calls concurrently, so times can arrive slightly out of order.
            lastSuccess = lastSuccess == Long.MAX_VALUE ? ended : Math.max(lastSuccess, ended);
        }
    }

    /** Returns the time slices so far, in chronological order. */
    public synchronized List<Slice> slices() {
        return List.copyOf(slices);
    }

    /** Returns the length of one time slice. */
    public Duration sliceDuration() {
        return Duration.ofNanos(sliceNanos);
    }

    /** Returns the total number of calls that had the given outcome. */
    public synchronized long countCalls(Outcome outcome) {
        return total.countCalls(outcome);
    }

    /** Returns a latency percentile of all successful calls, in microseconds. */
    public synchronized long latencyMicros(double percentile) {
        return total.latencyMicros(percentile);
    }

    /** Records whether a majority is available from the given time on. Times must not decrease. */
    synchronized void recordMajorityAvailability(long time, boolean hasMajority) {
        if (hasMajority != hasMajorityAt(time)) {
            majorityChanges.put(time, hasMajority);
        }
    }

    private boolean hasMajorityAt(long time) {
        Map.Entry<Long, Boolean> change = majorityChanges.floorEntry(time);
        return change == null || change.getValue();
    }

    /**
     * Returns the outages that overlap a fault, including the recovery after it was healed. An outage is split wherever
     * the majority was lost or regained.
     */
    public synchronized List<Outage> outagesDuring(Fault fault) {
        List<Outage> outages = new ArrayList<>();
        for (Gap gap : gaps) {
            if (gap.to() > fault.injectedAt() && gap.from() < fault.healedAt()) {
                long from = gap.from();
                for (long change :
                        majorityChanges.subMap(from, false, gap.to(), false).keySet()) {
                    outages.add(new Outage(from, change, hasMajorityAt(from)));
                    from = change;
                }
                outages.add(new Outage(from, gap.to(), hasMajorityAt(from)));
            }
        }
        return outages;
    }

    /** Returns the length of a fault's longest outage with or without a majority, or zero if there was none. */
    public Duration longestOutage(Fault fault, boolean hasMajority) {
        return outagesDuring(fault).stream()
                .filter(outage -> outage.hasMajority() == hasMajority)
                .map(Outage::length)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
