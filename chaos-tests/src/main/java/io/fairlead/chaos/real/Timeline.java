package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * How calls went over the time of an experiment, slice by slice. All times are nanoseconds since its beginning.
 *
 * <p><b>Threads:</b> any.
 */
public final class Timeline {
    /** Shorter ones are the pace of the clients. */
    private static final long GAP_NANOS = 20_000_000;

    private static final long MAX_MICROS = 60_000_000;

    /**
     * A time in which no call succeeded, though clients called.
     *
     * @param from the last success before
     * @param to the first one after
     */
    public record Gap(long from, long to) {
        /** How long it was. */
        public Duration length() {
            return Duration.ofNanos(to - from);
        }
    }

    /** What happened in a slice of time. */
    public static final class Slice {
        private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
        private final Histogram micros = new Histogram(MAX_MICROS, 2);

        private Slice() {}

        /** How many calls ended so. */
        public long count(Outcome outcome) {
            return outcomes.getOrDefault(outcome, 0L);
        }

        /** How long successful calls took at this percentile, in microseconds; 0 if there were none. */
        public long micros(double percentile) {
            return micros.getValueAtPercentile(percentile);
        }

        private void add(long nanos, Outcome outcome) {
            outcomes.merge(outcome, 1L, Long::sum);
            if (outcome == Outcome.OK) {
                micros.recordValue(Math.min(nanos / 1_000, MAX_MICROS));
            }
        }
    }

    private final long start = System.nanoTime();
    private final long sliceNanos;
    private final List<Slice> slices = new ArrayList<>();
    private final Slice whole = new Slice();
    private final List<Gap> gaps = new ArrayList<>();
    private long lastSuccess = Long.MAX_VALUE;

    /** Begins now; all slices are equally long. */
    Timeline(Duration slice) {
        sliceNanos = slice.toNanos();
    }

    /** The time. */
    long now() {
        return System.nanoTime() - start;
    }

    synchronized void add(long began, long ended, Outcome outcome) {
        while (slices.size() <= ended / sliceNanos) {
            slices.add(new Slice());
        }
        slices.get((int) (ended / sliceNanos)).add(ended - began, outcome);
        whole.add(ended - began, outcome);
        if (outcome == Outcome.OK) {
            if (ended - lastSuccess > GAP_NANOS) {
                gaps.add(new Gap(lastSuccess, ended));
            }
            // Several journals report here, so the times can be slightly out of order.
            lastSuccess = lastSuccess == Long.MAX_VALUE ? ended : Math.max(lastSuccess, ended);
            notifyAll();
        }
    }

    /**
     * Waits until so many calls have succeeded.
     *
     * @throws IllegalStateException if that takes longer than {@code patience}
     */
    synchronized void awaitAnswers(long count, Duration patience) throws InterruptedException {
        long deadline = now() + patience.toNanos();
        while (count(Outcome.OK) < count) {
            long left = deadline - now();
            if (left <= 0) {
                throw new IllegalStateException("only " + count(Outcome.OK) + " calls were answered in " + patience
                        + ", though nothing was broken yet");
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** The slices so far, by time. */
    public synchronized List<Slice> slices() {
        return List.copyOf(slices);
    }

    /** How long each slice is. */
    public Duration slice() {
        return Duration.ofNanos(sliceNanos);
    }

    /** How many calls ended so. */
    public synchronized long count(Outcome outcome) {
        return whole.count(outcome);
    }

    /** How long successful calls took at this percentile, in microseconds. */
    public synchronized long micros(double percentile) {
        return whole.micros(percentile);
    }

    /** The longest time without a success that began after {@code from} and before {@code to}, or was under way then. */
    public synchronized Duration longestGap(long from, long to) {
        Duration longest = Duration.ZERO;
        for (Gap gap : gaps) {
            if (gap.to() > from && gap.from() < to && gap.length().compareTo(longest) > 0) {
                longest = gap.length();
            }
        }
        return longest;
    }
}
