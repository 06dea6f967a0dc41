package io.fairlead.server.observability.diagnostics;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Standing;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Keeps this member's statistics for the last hour, for operators who have no monitoring system at hand.
 *
 * <p><b>Threads:</b> samples on its worker; any thread may read.
 */
final class StatsHistory {
    private static final long PERIOD_SECONDS = 5;
    private static final int MAX_SAMPLES = (int) (TimeUnit.HOURS.toSeconds(1) / PERIOD_SECONDS);
    private static final double NANOS_PER_MILLI = 1e6;

    private final Replica replica;
    private final LongSupplier storeBytes;
    private final LatencyTracker latencyTracker;
    private final Clock clock;
    private final Worker worker;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long previousAppliedIndex = -1;
    private long previousNanos;

    /** One sample. Rates and sync times cover the interval since the previous sample. */
    private record Sample(
            long second, double writes, double syncMillis, double longestSyncMillis, long applyLag, long storeBytes) {}

    StatsHistory(Replica replica, LongSupplier storeBytes, LatencyTracker latencyTracker, Clock clock, Worker worker) {
        this.replica = replica;
        this.storeBytes = storeBytes;
        this.latencyTracker = latencyTracker;
        this.clock = clock;
        this.worker = worker;
    }

    void start() {
        worker.execute(this::takeSample);
    }

    private void takeSample() {
        Standing standing = replica.raftStatus();
        long now = System.nanoTime();
        LatencyTracker.SyncStats syncs = latencyTracker.takeSyncStats();
        if (previousAppliedIndex >= 0) {
            add(new Sample(
                    TimeUnit.MILLISECONDS.toSeconds(clock.millis()),
                    rounded((standing.appliedIndex() - previousAppliedIndex) * 1e9 / (now - previousNanos)),
                    rounded(syncs.nanos() / NANOS_PER_MILLI / Math.max(1, syncs.count())),
                    rounded(syncs.longestNanos() / NANOS_PER_MILLI),
                    standing.commitIndex() - standing.appliedIndex(),
                    storeBytes.getAsLong()));
        }
        previousAppliedIndex = standing.appliedIndex();
        previousNanos = now;
        worker.schedule(TimeUnit.SECONDS.toNanos(PERIOD_SECONDS), this::takeSample);
    }

    /** Rounds to two decimals, which is enough for a chart and keeps thousands of numbers short. */
    private static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }

    private synchronized void add(Sample sample) {
        if (samples.size() == MAX_SAMPLES) {
            samples.removeFirst();
        }
        samples.addLast(sample);
    }

    /** Returns the samples taken after an epoch second, as one array per field. */
    synchronized ObjectNode samplesAfter(long second) {
        List<Sample> wanted =
                samples.stream().filter(sample -> sample.second > second).toList();
        ObjectNode columns = JsonNodeFactory.instance.objectNode();
        columns.set("seconds", column(wanted, Sample::second));
        columns.set("writes", column(wanted, Sample::writes));
        columns.set("syncMillis", column(wanted, Sample::syncMillis));
        columns.set("longestSyncMillis", column(wanted, Sample::longestSyncMillis));
        columns.set("behind", column(wanted, Sample::applyLag));
        columns.set("storeBytes", column(wanted, Sample::storeBytes));
        return columns;
    }

    private static ArrayNode column(List<Sample> samples, Function<Sample, Number> field) {
        ArrayNode column = JsonNodeFactory.instance.arrayNode(samples.size());
        samples.forEach(sample -> {
            Number value = field.apply(sample);
            if (value instanceof Double fraction) {
                column.add(fraction);
            } else {
                column.add(value.longValue());
            }
        });
        return column;
    }
}
