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
import io.fairlead.bench.measure.MetricsPage;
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
final class CrowdRun {
    private static final int KEY_BYTES = 16;
    private static final int VALUE_BYTES = 64;
    private static final long WRITTEN_KEYS = 10_000;
    private static final long FIRST_LEASED = 10_000_000;
    private static final long FIRST_WATCHED = 20_000_000;
    private static final long FIRST_EXPIRING = 30_000_000;
    private static final long COMPACTED = 100_000;
    private static final int WATCH_CONNECTIONS = 100;
    private static final long POLL_MILLIS = 100;
    private static final long CALM_SECONDS = 10;
    private static final long PATIENCE_SECONDS = 1800;
    private static final long EXPIRY_PATIENCE_SECONDS = 600;

    private final Product product;
    private final Cluster cluster;
    private final EventLoops loops;
    private final Crowd crowd;
    private final PrintStream progress;
    private final LoadRun load;
    private final List<Outcome> outcomes = new ArrayList<>();

    CrowdRun(Product product, Cluster cluster, EventLoops loops, Crowd crowd, PrintStream progress) {
        this.product = product;
        this.cluster = cluster;
        this.loops = loops;
        this.crowd = crowd;
        this.progress = progress;
        this.load = new LoadRun(loops.group(), this::sessions);
    }

    private SessionFactory sessions(Workload workload) {
        return product.sessions(loops.channelType(), cluster.endpoints(), workload);
    }

    /** Runs all phases, which takes several minutes. */
    List<Outcome> run() throws IOException, InterruptedException {
        Workload written = workload(Operation.PUT, 0, WRITTEN_KEYS, Workload.Leases.LASTING, false);
        add("put-alone", load.run(plan(written, crowd.warmUpOps(), crowd.ops(), 0)));
        Workload leased = workload(Operation.GRANT, FIRST_LEASED, crowd.leases(), Workload.Leases.LASTING, true);
        add("grant", load.run(plan(leased, 0, crowd.leases(), 0)));
        add("attach", load.run(plan(leased.with(Operation.ATTACH, true), 0, crowd.leases(), 0)));
        try (Watchers watchers = watch()) {
            add("put-crowd", load.run(plan(written, 0, crowd.ops(), 0)));
            add("renew-crowd", load.run(plan(leased.with(Operation.RENEW, false), 0, crowd.ops(), 0)));
            long each = FIRST_EXPIRING;
            expire("expiry-each", written, each, new Workload.Leases(crowd.ttlSeconds(), 1));
            // Align the first key, so that all keys map to the same lease.
            long together = each + crowd.expiring() - each % crowd.expiring();
            expire("expiry-one", written, together, new Workload.Leases(crowd.ttlSeconds(), crowd.expiring()));
            // The oldest revisions come from the put-alone phase, which has also overwritten them.
            long compacted = Math.min(COMPACTED, crowd.warmUpOps() + crowd.ops());
            disturb("compaction", written, () -> compact(leader -> Compaction.run(leader, compacted)));
            disturb("compaction-all", written, () -> compact(Compaction::run));
            if (watchers.seen().lost() > 0) {
                throw new IOException(watchers.seen().lost() + " watches were lost");
            }
        }
        return outcomes;
    }

    private static Workload workload(
            Operation operation, long first, long count, Workload.Leases leases, boolean sequential) {
        return new Workload(Mix.only(operation), KEY_BYTES, VALUE_BYTES, count, sequential, 1, first, leases);
    }

    private LoadPlan plan(Workload workload, long warmUpOps, long ops, double rate) {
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
                Duration.ofSeconds(PATIENCE_SECONDS),
                cluster.pids(),
                false);
    }

    /** Runs the workload's operation once for every key, and throws if any request fails. */
    private void all(Workload workload) throws IOException, InterruptedException {
        LoadResult result = load.run(plan(workload, 0, workload.keySpace(), 0));
        if (result.completed() < workload.keySpace() || result.recorder().errorCount() > 0) {
            throw new IOException("%s completed %,d of %,d requests, with errors %s; a longer --ttl may help"
                    .formatted(
                            workload.mix(),
                            result.completed(),
                            workload.keySpace(),
                            result.recorder().errors()));
        }
    }

    private void add(String name, LoadResult result) throws IOException, InterruptedException {
        add(Outcome.of(product.name(), name, 1, result));
    }

    private void add(Outcome outcome) throws IOException, InterruptedException {
        long heap = 0;
        for (Member member : cluster.members()) {
            heap = Math.max(heap, MetricsPage.heapBytes(member.client()));
        }
        Outcome whole = outcome.with(Map.of("heap_mib", (double) (heap >> 20)));
        outcomes.add(whole);
        progress.printf(Locale.ROOT, "%s  heap %,.0f MiB%n", whole.describe(), whole.value("heap_mib"));
    }

    private Watchers watch() throws IOException, InterruptedException {
        Workload watched = workload(Operation.WATCH, FIRST_WATCHED, crowd.watchers(), Workload.Leases.LASTING, true);
        List<ProcessUsage> before = ProcessSample.usages(cluster.pids());
        long start = System.nanoTime();
        Watchers watchers =
                Watchers.open(loops.group().next(), sessions(watched), watched, crowd.watchers(), WATCH_CONNECTIONS);
        double seconds = (System.nanoTime() - start) / 1e9;
        List<ProcessSample> used = ProcessSample.between(cluster.pids(), before, ProcessSample.usages(cluster.pids()));
        long micros = used.stream().mapToLong(ProcessSample::cpuMicros).sum();
        long resident =
                used.stream().mapToLong(ProcessSample::residentBytes).max().orElse(0);
        add(new Outcome(
                product.name(),
                "watch",
                1,
                Map.of(
                        Outcome.OPS,
                        crowd.watchers() / seconds,
                        Outcome.CPU,
                        (double) micros / crowd.watchers(),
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
    private void expire(String name, Workload written, long first, Workload.Leases leases)
            throws IOException, InterruptedException {
        Workload keys = workload(Operation.ATTACH, first, crowd.expiring(), leases, true);
        Workload granted = keys.keys(first, leases.keysEach() == 1 ? crowd.expiring() : 1);
        all(granted.with(Operation.GRANT, true));
        all(keys);
        try (Watchers watchers =
                Watchers.open(loops.group().next(), sessions(keys), keys.with(Operation.WATCH_FROM, true), 1, 1)) {
            all(granted.with(Operation.RENEW, true));
            watchers.reset();
            disturb(name, written, () -> expired(watchers));
        }
    }

    private Span expired(Watchers watchers) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(EXPIRY_PATIENCE_SECONDS);
        Watchers.Seen seen = watchers.seen();
        while (seen.events() < crowd.expiring()) {
            if (seen.lost() > 0) {
                throw new IOException("the watch of the keys that expire was lost");
            }
            if (System.nanoTime() > deadline) {
                throw new IOException("only " + seen.events() + " of " + crowd.expiring() + " keys expired");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            seen = watchers.seen();
        }
        return new Span(seen.firstNanos(), seen.lastNanos());
    }

    private interface Compacting {
        void at(InetSocketAddress leader) throws IOException;
    }

    private Span compact(Compacting compacting) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(CALM_SECONDS);
        long start = System.nanoTime();
        compacting.at(cluster.awaitLeader().client());
        return new Span(start, System.nanoTime());
    }

    /**
     * Writes at a steady rate until the given task finishes, and reports the write latency before and during the task.
     */
    private void disturb(String name, Workload written, Callable<Span> disturbance)
            throws IOException, InterruptedException {
        FutureTask<Span> task = new FutureTask<>(disturbance);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        LoadResult result = load.run(plan(written, 0, 0, crowd.rate()), task::isDone);
        try {
            Span span = task.get();
            result.recorder()
                    .errors()
                    .forEach((error, count) -> progress.printf(Locale.ROOT, "    %,d x %s%n", count, error));
            long second = TimeUnit.SECONDS.toNanos(1);
            Outcome whole = Outcome.of(product.name(), name, 1, result);
            add(part(whole, name + "-before", result.recorder().between(0, span.fromNanos - 2 * second)));
            add(part(whole, name, result.recorder().between(span.fromNanos - second, span.toNanos))
                    .with(Map.of("seconds", (span.toNanos - span.fromNanos) / 1e9)));
        } catch (ExecutionException e) {
            throw new IOException(name + ": " + e.getCause(), e);
        }
    }

    private static Outcome part(Outcome whole, String name, Histogram latencies) {
        return new Outcome(whole.product(), name, whole.round(), whole.values(), false)
                .with(Map.of(
                        Outcome.P50,
                        latencies.getValueAtPercentile(50) / 1e3,
                        Outcome.P99,
                        latencies.getValueAtPercentile(99) / 1e3,
                        "max_us",
                        latencies.getMaxValue() / 1e3));
    }
}
