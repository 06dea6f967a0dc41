package io.fairlead.server.common;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations. Recording one costs two additions, and takes no lock.
 *
 * <p><b>Threads:</b> any.
 */
public final class DurationCounts {
    private static final double NANOS_PER_SECOND = 1e9;

    private final double valuesPerUnit;
    private final double[] upperBounds;
    private final LongAdder[] counts;
    private final LongAdder sumNanos = new LongAdder();

    /** Creates a histogram with buckets up to these ascending numbers of seconds, and one for longer durations. */
    public DurationCounts(double... boundsSeconds) {
        this(boundsSeconds, NANOS_PER_SECOND);
    }

    private DurationCounts(double[] boundsSeconds, double valuesPerUnit) {
        this.valuesPerUnit = valuesPerUnit;
        upperBounds = Arrays.copyOf(boundsSeconds, boundsSeconds.length + 1);
        upperBounds[boundsSeconds.length] = Double.POSITIVE_INFINITY;
        counts = new LongAdder[upperBounds.length];
        Arrays.setAll(counts, any -> new LongAdder());
    }

    /** Creates a histogram in which each bound is twice the one before. */
    public static DurationCounts doubling(double firstSeconds, int bounds) {
        return new DurationCounts(doublingBounds(firstSeconds, bounds));
    }

    /** Creates a histogram of plain numbers instead of durations, with the bounds 1, 2, 4 and so on. */
    public static DurationCounts ofNumbers(int bounds) {
        return new DurationCounts(doublingBounds(1, bounds), 1);
    }

    private static double[] doublingBounds(double first, int count) {
        double[] bounds = new double[count];
        Arrays.setAll(bounds, i -> Math.scalb(first, i));
        return bounds;
    }

    /** Records a duration. */
    public void record(long nanos) {
        double seconds = nanos / valuesPerUnit;
        int bucket = 0;
        while (seconds > upperBounds[bucket]) {
            bucket++;
        }
        counts[bucket].increment();
        sumNanos.add(nanos);
    }

    /** Returns the upper bound of each bucket in seconds. The last is infinite. */
    public double[] upperBounds() {
        return upperBounds.clone();
    }

    /** Returns the number of durations in each bucket, not including those of the buckets below it. */
    public long[] counts() {
        return Arrays.stream(counts).mapToLong(LongAdder::sum).toArray();
    }

    /** Returns the number of durations. */
    public long count() {
        return Arrays.stream(counts).mapToLong(LongAdder::sum).sum();
    }

    /** Returns the sum of all durations. */
    public double sumSeconds() {
        return sumNanos.sum() / valuesPerUnit;
    }
}
