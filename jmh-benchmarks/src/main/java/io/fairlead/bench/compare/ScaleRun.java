package io.fairlead.bench.compare;

import io.fairlead.bench.http2.Compaction;
import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.load.LoadRun;
import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.SessionFactory;
import io.fairlead.bench.load.Watchers;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.measure.MetricsScraper;
import io.fairlead.bench.measure.ProcessSample;
import io.fairlead.bench.measure.ProcessUsage;
import io.fairlead.bench.net.EventLoops;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Loads a cluster with leases and watches, then measures write latency while many keys expire and while the store is
 * compacted.
 */
final class ScaleRun {
    private static final int KEY_BYTES = 16;
    private static final int VALUE_BYTES = 64;
    private static final long WRITTEN_KEYS = 10_000;
    private static final long FIRST_LEASED = 10_000_000;
    private static final long FIRST_WATCHED = 20_000_000;
    private static final long FIRST_EXPIRING = 30_000_000;
    private static final long COMPACTED = 100_000;
    private static final int WATCH_CONNECTIONS = 100;
    private static final long POLL_MILLIS = 100;
    private static final long BASELINE_SECONDS = 10;
    private static final long TIMEOUT_SECONDS = 1800;
    private static final long EXPIRY_TIMEOUT_SECONDS = 600;

    private final Product product;
    private final Cluster cluster;
    private final EventLoops loops;
    private final ScaleSettings scale;
    private final PrintStream progress;
    private final LoadRun load;
    private final List<Outcome> outcomes = new ArrayList<>();

    ScaleRun(Product product, Cluster cluster, EventLoops loops, ScaleSettings scale, PrintStream progress) {
        this.product = product;
        this.cluster = cluster;
        this.loops = loops;
        this.scale = scale;
        this.progress = progress;
        this.load = new LoadRun(loops.group(), this::createSessionFactory);
    }

    private SessionFactory createSessionFactory(Workload workload) {
        return product.sessionFactory(loops.channelType(), cluster.clientEndpoints(), workload);
    }

    /** Runs all phases, which takes several minutes. */
    List<Outcome> run() throws IOException, InterruptedException {
        Workload written = buildWorkload(Operation.PUT, 0, WRITTEN_KEYS, Workload.Leases.LONG_LIVED, false);
        recordOutcome("put-alone", load.run(buildLoadPlan(written, scale.warmUpOps(), scale.ops(), 0)));
        Workload leased =
                buildWorkload(Operation.GRANT, FIRST_LEASED, scale.leases(), Workload.Leases.LONG_LIVED, true);
        recordOutcome("grant", load.run(buildLoadPlan(leased, 0, scale.leases(), 0)));
        recordOutcome(
                "attach", load.run(buildLoadPlan(leased.withOperation(Operation.ATTACH, true), 0, scale.leases(), 0)));
        try (Watchers watchers = openWatchers()) {
            recordOutcome("put-crowd", load.run(buildLoadPlan(written, 0, scale.ops(), 0)));
            recordOutcome(
                    "renew-crowd",
                    load.run(buildLoadPlan(leased.withOperation(Operation.RENEW, false), 0, scale.ops(), 0)));
            long each = FIRST_EXPIRING;
            measureExpiry("expiry-each", written, each, new Workload.Leases(scale.ttlSeconds(), 1));
            // Align the first key, so that all keys map to the same lease.
            long together = each + scale.expiring() - each % scale.expiring();
            measureExpiry("expiry-one", written, together, new Workload.Leases(scale.ttlSeconds(), scale.expiring()));
            // The oldest revisions come from the put-alone phase, which has also overwritten them.
            long compacted = Math.min(COMPACTED, scale.warmUpOps() + scale.ops());
            measureWritesDuring(
                    "compaction",
                    written,
                    () -> runAndTimeCompaction(leader -> Compaction.compactHistory(leader, compacted)));
            measureWritesDuring("compaction-all", written, () -> runAndTimeCompaction(Compaction::compactHistory));
            if (watchers.stats().lost() > 0) {
                throw new IOException(watchers.stats().lost() + " watches were lost");
            }
        }
        return outcomes;
    }

    private static Workload buildWorkload(
            Operation operation, long first, long count, Workload.Leases leases, boolean sequential) {
        return new Workload(
                Mix.ofSingleOperation(operation), KEY_BYTES, VALUE_BYTES, count, sequential, 1, first, leases);
    }

    private LoadPlan buildLoadPlan(Workload workload, long warmUpOps, long ops, double rate) {
        return new LoadPlan(
                workload,
                10,
                200,
                rate,
                false,
                20_000,
                1,
                warmUpOps,
                ops,
                Duration.ofSeconds(TIMEOUT_SECONDS),
                cluster.pids(),
                false);
    }

    /** Runs the workload's operation once for every key, and throws if any request fails. */
    private void runForEveryKey(Workload workload) throws IOException, InterruptedException {
        LoadResult result = load.run(buildLoadPlan(workload, 0, workload.keySpace(), 0));
        if (result.completed() < workload.keySpace() || result.recorder().errorCount() > 0) {
            throw new IOException("%s completed %,d of %,d requests, with errors %s; a longer --ttl may help"
                    .formatted(
                            workload.mix(),
                            result.completed(),
                            workload.keySpace(),
                            result.recorder().errorCountsByMessage()));
        }
    }

    private void recordOutcome(String name, LoadResult result) throws IOException, InterruptedException {
        recordOutcome(Outcome.of(product.name(), name, 1, result));
    }

    private void recordOutcome(Outcome outcome) throws IOException, InterruptedException {
        long heap = 0;
        for (Member member : cluster.members()) {
            heap = Math.max(heap, MetricsScraper.readHeapUsageBytes(member.clientAddress()));
        }
        Outcome overall = outcome.withMetrics(Map.of("heap_mib", (double) (heap >> 20)));
        outcomes.add(overall);
        progress.printf(Locale.ROOT, "%s  heap %,.0f MiB%n", overall.describe(), overall.metricValue("heap_mib"));
    }

    private Watchers openWatchers() throws IOException, InterruptedException {
        Workload watched =
                buildWorkload(Operation.WATCH, FIRST_WATCHED, scale.watchers(), Workload.Leases.LONG_LIVED, true);
        List<ProcessUsage> before = ProcessSample.readUsages(cluster.pids());
        long start = System.nanoTime();
        Watchers watchers = Watchers.open(
                loops.group().next(), createSessionFactory(watched), watched, scale.watchers(), WATCH_CONNECTIONS);
        double seconds = (System.nanoTime() - start) / 1e9;
        List<ProcessSample> used =
                ProcessSample.usageBetween(cluster.pids(), before, ProcessSample.readUsages(cluster.pids()));
        long micros = used.stream().mapToLong(ProcessSample::cpuMicros).sum();
        long resident =
                used.stream().mapToLong(ProcessSample::residentBytes).max().orElse(0);
        recordOutcome(new Outcome(
                product.name(),
                "watch",
                1,
                Map.of(
                        Outcome.OPS,
                        scale.watchers() / seconds,
                        Outcome.CPU,
                        (double) micros / scale.watchers(),
                        Outcome.RSS,
                        (double) (resident >> 20),
                        "errors",
                        0.0),
                false));
        return watchers;
    }

    /** A time interval, in {@link System#nanoTime} values. */
    private record Span(long fromNanos, long toNanos) {}

    /**
     * Measures writes during a mass expiry. All leases are renewed once at the same time, so that they expire together.
     */
    private void measureExpiry(String name, Workload written, long first, Workload.Leases leases)
            throws IOException, InterruptedException {
        Workload keys = buildWorkload(Operation.ATTACH, first, scale.expiring(), leases, true);
        Workload granted = keys.withKeyRange(first, leases.keysPerLease() == 1 ? scale.expiring() : 1);
        runForEveryKey(granted.withOperation(Operation.GRANT, true));
        runForEveryKey(keys);
        try (Watchers watchers = Watchers.open(
                loops.group().next(),
                createSessionFactory(keys),
                keys.withOperation(Operation.WATCH_FROM, true),
                1,
                1)) {
            runForEveryKey(granted.withOperation(Operation.RENEW, true));
            watchers.resetStats();
            measureWritesDuring(name, written, () -> awaitExpiry(watchers));
        }
    }

    private Span awaitExpiry(Watchers watchers) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EXPIRY_TIMEOUT_SECONDS);
        Watchers.WatchStats seen = watchers.stats();
        while (seen.events() < scale.expiring()) {
            if (seen.lost() > 0) {
                throw new IOException("the watch of the keys that expire was lost");
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("only " + seen.events() + " of " + scale.expiring() + " keys expired");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            seen = watchers.stats();
        }
        return new Span(seen.firstNanos(), seen.lastNanos());
    }

    private interface CompactionAction {
        void compactOnLeader(InetSocketAddress leader) throws IOException;
    }

    private Span runAndTimeCompaction(CompactionAction compacting) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(BASELINE_SECONDS);
        long start = System.nanoTime();
        compacting.compactOnLeader(cluster.awaitLeader().clientAddress());
        return new Span(start, System.nanoTime());
    }

    /**
     * Writes at a steady rate until the given task finishes, and reports the write latency before and during the task.
     */
    private void measureWritesDuring(String name, Workload written, Callable<Span> disturbance)
            throws IOException, InterruptedException {
        FutureTask<Span> task = new FutureTask<>(disturbance);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        LoadResult result = load.run(buildLoadPlan(written, 0, 0, scale.rate()), task::isDone);
        try {
            Span span = task.get();
            result.recorder()
                    .errorCountsByMessage()
                    .forEach((error, count) -> progress.printf(Locale.ROOT, "    %,d x %s%n", count, error));
            long second = TimeUnit.SECONDS.toNanos(1);
            Outcome overall = Outcome.of(product.name(), name, 1, result);
            recordOutcome(withLatencies(
                    overall, name + "-before", result.recorder().latenciesBetween(0, span.fromNanos - 2 * second)));
            recordOutcome(withLatencies(
                            overall, name, result.recorder().latenciesBetween(span.fromNanos - second, span.toNanos))
                    .withMetrics(Map.of("seconds", (span.toNanos - span.fromNanos) / 1e9)));
        } catch (ExecutionException e) {
            throw new IOException(name + ": " + e.getCause(), e);
        }
    }

    private static Outcome withLatencies(Outcome overall, String name, Histogram latencies) {
        return new Outcome(overall.product(), name, overall.round(), overall.values(), false)
                .withMetrics(Map.of(
                        Outcome.P50,
                        latencies.getValueAtPercentile(50) / 1e3,
                        Outcome.P99,
                        latencies.getValueAtPercentile(99) / 1e3,
                        "max_us",
                        latencies.getMaxValue() / 1e3));
    }
}
