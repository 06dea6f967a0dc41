package io.fairlead.bench;

import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.WatchSettings;
import io.fairlead.bench.load.Workload;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The command-line options that define a workload. */
final class LoadOptions {
    @Option(
            names = "--mix",
            paramLabel = "OP=N,..",
            defaultValue = "put=20,get=40,sget=40",
            description = "Relative weights of the operations in a mixed load (default: ${DEFAULT-VALUE}).")
    private String mix = "";

    @Option(
            names = "--clients",
            defaultValue = "100",
            description = "Number of concurrent requests in closed-loop mode (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--connections",
            defaultValue = "10",
            description = "Number of connections (default: ${DEFAULT-VALUE}).")
    private int connections;

    @Option(
            names = "--rate",
            defaultValue = "0",
            description = "Requests per second, independent of response times (open-loop mode).")
    private double rate;

    @Option(
            names = "--random-arrivals",
            description = "In open-loop mode, send at random intervals instead of fixed intervals.")
    private boolean randomArrivals;

    @Option(
            names = "--max-in-flight",
            defaultValue = "20000",
            description = "Maximum requests in flight in open-loop mode. The latency of a delayed request is"
                    + " measured from its scheduled time (default: ${DEFAULT-VALUE}).")
    private int maxInFlight;

    @Option(
            names = "--threads",
            defaultValue = "1",
            description = "Number of sender threads (default: ${DEFAULT-VALUE}).")
    private int threads;

    @Option(names = "--key-size", defaultValue = "16", description = "Key size in bytes (default: ${DEFAULT-VALUE}).")
    private int keyBytes;

    @Option(
            names = "--val-size",
            defaultValue = "256",
            description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(
            names = "--key-space",
            defaultValue = "100000",
            description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
    private long keySpace;

    @Option(names = "--sequential", description = "Use the keys in order, not at random.")
    private boolean sequential;

    @Option(
            names = "--fill",
            description = "Before the run, write every key once, or grant every lease that will be renewed.")
    private boolean fill;

    @Option(
            names = "--warmup-ops",
            defaultValue = "20000",
            description = "Number of warm-up requests. JVM warm-up depends on the number of requests, not on time"
                    + " (default: ${DEFAULT-VALUE}).")
    private long warmUpOps;

    @Option(names = "--ops", defaultValue = "0", description = "Stop measuring after this number of requests.")
    private long ops;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "0s",
            description = "Stop measuring after this time, for example 500ms, 30s or 2m (default: 10s, unless --ops"
                    + " is set).")
    private Duration duration = Duration.ZERO;

    @Option(names = "--watchers", defaultValue = "0", description = "Number of watches on the written keys.")
    private int watchers;

    @Option(
            names = "--watch-connections",
            defaultValue = "10",
            description = "Number of connections for watches (default: ${DEFAULT-VALUE}).")
    private int watchConnections;

    @Option(names = "--watch-elsewhere", description = "Watch keys that are never written.")
    private boolean watchElsewhere;

    @Option(names = "--seed", defaultValue = "1", description = "Random seed (default: ${DEFAULT-VALUE}).")
    private long seed;

    /** Builds the load plan for {@code kind}, which is the name of an {@link Operation} or {@code mixed}. */
    LoadPlan buildPlan(String kind, List<Long> pids) {
        Mix chosen = kind.equals("mixed") ? Mix.parse(mix) : Mix.ofSingleOperation(Operation.of(kind));
        Workload workload = new Workload(chosen, keyBytes, valueBytes, keySpace, sequential, seed);
        Duration time = ops == 0 && duration.isZero() ? Duration.ofSeconds(10) : duration;
        return new LoadPlan(
                workload,
                connections,
                clients,
                rate,
                randomArrivals,
                maxInFlight,
                threads,
                warmUpOps,
                ops,
                time,
                pids,
                fill,
                new WatchSettings(watchers, watchConnections, watchElsewhere));
    }
}
