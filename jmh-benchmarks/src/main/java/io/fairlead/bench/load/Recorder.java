package io.fairlead.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Records the latencies (in nanoseconds) and errors of one driver. Other threads may read it only after the run. */
public final class Recorder {
    /** The highest latency that can be recorded; larger values are clamped to it. */
    static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long LOWEST_NANOS = 100;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_INTERVALS = 3600;

    private final Histogram[] byOperation = new Histogram[Operation.typeCount()];
    private final Histogram sendDelays = newHistogram(3);
    private final List<Histogram> intervals = new ArrayList<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private long startNanos;
    private long lastSuccessNanos;
    private long longestGapNanos;
    private long notFoundCount;

    /** Creates a recorder whose start time is 0. */
    public Recorder() {
        start(0);
    }

    /** An empty histogram that suits latencies. */
    static Histogram newHistogram(int digits) {
        return new Histogram(LOWEST_NANOS, MAX_NANOS, digits);
    }

    /** Clears all data and starts recording at {@code now}. */
    public final void start(long now) {
        for (Operation operation : Operation.values()) {
            byOperation[operation.arrayIndex()] = newHistogram(3);
        }
        sendDelays.reset();
        intervals.clear();
        errors.clear();
        startNanos = now;
        lastSuccessNanos = now;
        longestGapNanos = 0;
        notFoundCount = 0;
    }

    /**
     * Records a successful operation.
     *
     * @param due the scheduled start time
     * @param sent the actual start time
     */
    public void recordSuccess(Operation operation, long due, long sent, long now, boolean found) {
        long latency = clampToHistogramRange(now - due);
        byOperation[operation.arrayIndex()].recordValue(latency);
        sendDelays.recordValue(clampToHistogramRange(sent - due));
        histogramForSecondAt(now).recordValue(latency);
        longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
        lastSuccessNanos = Math.max(lastSuccessNanos, now);
        if (!found) {
            notFoundCount++;
        }
    }

    /** Records a failed operation. */
    public void recordError(String error) {
        errors.merge(error, 1L, Long::sum);
    }

    /** Ends the recording. The time since the last success is considered for the longest gap. */
    public void endRecording(long now) {
        longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
    }

    private Histogram histogramForSecondAt(long now) {
        int number = (int) Math.min(Math.max(0, now - startNanos) / INTERVAL_NANOS, MAX_INTERVALS - 1);
        while (intervals.size() <= number) {
            intervals.add(newHistogram(2));
        }
        return intervals.get(number);
    }

    private static long clampToHistogramRange(long nanos) {
        return Math.max(0, Math.min(nanos, MAX_NANOS));
    }

    /** Merges the data that another driver recorded during the same period. */
    public void mergeFrom(Recorder other) {
        for (int i = 0; i < byOperation.length; i++) {
            byOperation[i].add(other.byOperation[i]);
        }
        sendDelays.add(other.sendDelays);
        for (int i = 0; i < other.intervals.size(); i++) {
            histogramForSecondAt(startNanos + i * INTERVAL_NANOS).add(other.intervals.get(i));
        }
        other.errors.forEach((error, count) -> errors.merge(error, count, Long::sum));
        longestGapNanos = Math.min(longestGapNanos, other.longestGapNanos);
        notFoundCount += other.notFoundCount;
    }

    /** Latencies of one operation. */
    public Histogram latencyHistogram(Operation operation) {
        return byOperation[operation.arrayIndex()];
    }

    /** Latencies of all operations together. */
    public Histogram combinedLatencyHistogram() {
        Histogram total = newHistogram(3);
        for (Histogram histogram : byOperation) {
            total.add(histogram);
        }
        return total;
    }

    /** Returns the delays between the scheduled and actual send times, which arise in the load generator. */
    public Histogram sendDelays() {
        return sendDelays;
    }

    /** Returns one latency histogram for each second of the run, by response time. */
    public List<Histogram> perSecondHistograms() {
        return intervals;
    }

    /** Returns the latencies of the responses between two points in time, rounded outward to whole seconds. */
    public Histogram latenciesBetween(long fromNanos, long toNanos) {
        Histogram merged = newHistogram(2);
        int from = (int) Math.max(0, (fromNanos - startNanos) / INTERVAL_NANOS);
        int to = (int) Math.min(intervals.size() - 1L, (toNanos - startNanos) / INTERVAL_NANOS);
        for (int i = from; i <= to; i++) {
            merged.add(intervals.get(i));
        }
        return merged;
    }

    /** How often each error occurred. */
    public Map<String, Long> errorCountsByMessage() {
        return errors;
    }

    /** Returns the total number of errors. */
    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the number of reads that found no key. */
    public long notFoundCount() {
        return notFoundCount;
    }

    /**
     * Returns the longest time without a success. For merged recorders this is the minimum across drivers, which is an
     * upper bound for the time when none succeeded.
     */
    public long longestGapNanos() {
        return longestGapNanos;
    }
}
