package io.fairlead.bench.compare;

import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.WatchSettings;
import io.fairlead.bench.load.Workload;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * One benchmark case of a product comparison.
 *
 * @param name the name in the results
 * @param operation the operation that clients perform
 * @param clients the number of requests in flight
 * @param connections the number of client connections
 * @param warmUpOps the number of warm-up requests; a product without a JIT compiler gets 5% of them. JIT compilation
 *     takes about 650,000 puts or 1,000,000 gets, and must finish before the measurement
 * @param ops the maximum number of measured requests, low enough that three members do not exhaust the disk's I/O
 *     quota; 0 for no limit
 * @param keys the number of keys or leases, which are used in order; 0 for random keys from the comparison's key space
 * @param rate the requests per second, or 0 for no limit
 * @param anyMember whether connections are always spread over all members instead of going to the leader
 * @param watchSettings the watchers that run during the case
 * @param time the maximum duration of the measurement
 */
public record BenchmarkCase(
        String name,
        Operation operation,
        int clients,
        int connections,
        long warmUpOps,
        long ops,
        long keys,
        double rate,
        boolean anyMember,
        WatchSettings watchSettings,
        Duration time) {
    static final int KEY_BYTES = 16;

    private static final Duration TIME = Duration.ofSeconds(10);

    /** The default cases, in the order in which they run. */
    private static final List<BenchmarkCase> DEFAULT_CASES = List.of(
            new BenchmarkCase("get-fresh", Operation.GET, 100, 10, 1_000_000, 120_000),
            new BenchmarkCase("sget-fresh", Operation.SGET, 100, 10, 50_000, 120_000),
            new BenchmarkCase("put-100", Operation.PUT, 100, 10, 700_000, 120_000),
            new BenchmarkCase("put-1000", Operation.PUT, 1000, 100, 100_000, 120_000),
            new BenchmarkCase("put-1", Operation.PUT, 1, 1, 6_000, 4_000),
            new BenchmarkCase("txn-100", Operation.TXN, 100, 10, 150_000, 40_000),
            new BenchmarkCase("get", Operation.GET, 100, 10, 300_000, 120_000),
            new BenchmarkCase("sget", Operation.SGET, 100, 10, 50_000, 120_000));

    /** The cases that run only on request, because not every API supports them. */
    private static final List<BenchmarkCase> OPTIONAL_CASES = List.of(
            new BenchmarkCase("put-cold", Operation.PUT, 100, 10, 0, Integer.MAX_VALUE),
            new BenchmarkCase("put-light", Operation.PUT, 10, 1, 20_000, 2_000).withKeysAndRate(0, 200),
            new BenchmarkCase("range", Operation.RANGE, 10, 10, 100_000, 20_000),
            new BenchmarkCase("lock", Operation.LOCK, 100, 10, 60_000, 30_000).withKeysAndRate(10_000, 0),
            new BenchmarkCase("put-100-on-100", Operation.PUT, 100, 100, 150_000, 60_000),
            new BenchmarkCase("get-100-on-100", Operation.GET, 100, 100, 100_000, 60_000),
            new BenchmarkCase("put-100-more-watchers", Operation.PUT, 100, 10, 20_000, 120_000)
                    .withWatchers(new WatchSettings(10_000, 10, true)),
            leaseRenewalCase("renew-more-leases", 1000, 10, 200_000, false).withKeysAndRate(10_000, 0),
            new BenchmarkCase("register", Operation.PUT, 30, 30, 30_000, 20_000),
            leaseRenewalCase("heartbeat", 100, 100, 100_000, false).withKeysAndRate(10_000, 0),
            new BenchmarkCase("fetch", Operation.GET, 4, 4, 3_000, 5_000),
            new BenchmarkCase("create-100", Operation.CREATE, 100, 10, 150_000, 100_000),
            // A long warm-up, because a follower sees only 1 in 40 of these requests.
            leaseRenewalCase("renew-100", 100, 10, 3_000_000, true),
            leaseRenewalCase("renew-100-leader", 100, 10, 200_000, false),
            leaseRenewalCase("renew-1000", 1000, 100, 200_000, true),
            leaseRenewalCase("renew-1000-leader", 1000, 100, 200_000, false),
            leaseRenewalCase("renew-1000-on-10", 1000, 10, 1_000_000, false),
            new BenchmarkCase("put-one-key-busy", Operation.PUT, 100, 10, 60_000, 40_000).withKeysAndRate(1, 0),
            new BenchmarkCase("watch-100-busy", Operation.PUT, 100, 10, 40_000, 40_000)
                    .withKeysAndRate(1, 0)
                    .withWatchers(new WatchSettings(100, 10, false)),
            new BenchmarkCase("put-100-watchers", Operation.PUT, 100, 10, 100_000, 120_000)
                    .withWatchers(new WatchSettings(1000, 10, true)),
            new BenchmarkCase("put-one-key", Operation.PUT, 10, 1, 20_000, 8_000).withKeysAndRate(1, 400),
            new BenchmarkCase("watch-100", Operation.PUT, 10, 1, 20_000, 8_000)
                    .withKeysAndRate(1, 400)
                    .withWatchers(new WatchSettings(100, 10, false)));

    private BenchmarkCase(String name, Operation operation, int clients, int connections, long warmUpOps, long ops) {
        this(name, operation, clients, connections, warmUpOps, ops, 0, 0, false, WatchSettings.NONE, TIME);
    }

    private static BenchmarkCase leaseRenewalCase(
            String name, int clients, int connections, long warmUpOps, boolean anyMember) {
        return new BenchmarkCase(
                name,
                Operation.RENEW,
                clients,
                connections,
                warmUpOps,
                300_000,
                clients,
                0,
                anyMember,
                WatchSettings.NONE,
                TIME);
    }

    private BenchmarkCase withKeysAndRate(long count, double perSecond) {
        return new BenchmarkCase(
                name,
                operation,
                clients,
                connections,
                warmUpOps,
                ops,
                count,
                perSecond,
                anyMember,
                watchSettings,
                time);
    }

    private BenchmarkCase withWatchers(WatchSettings watchers) {
        return new BenchmarkCase(
                name, operation, clients, connections, warmUpOps, ops, keys, rate, anyMember, watchers, time);
    }

    /** Returns the cases that run if none are specified. */
    public static List<BenchmarkCase> defaultCases() {
        return DEFAULT_CASES;
    }

    /** Returns whether this case measures freshly started members, without a warm-up. */
    boolean isColdStart() {
        return warmUpOps == 0;
    }

    /**
     * Returns the warm-up for a rate-limited case. It uses one client without the limit, because warming up at the
     * limited rate would take minutes.
     */
    BenchmarkCase unthrottledWarmUp() {
        return new BenchmarkCase(name, operation, 1, 1, warmUpOps, 1, keys, 0, anyMember, watchSettings, time);
    }

    /**
     * Returns whether this case needs features that ZooKeeper lacks, such as etcd's leases, watches or transactions.
     */
    boolean isEtcdOnly() {
        return (OPTIONAL_CASES.contains(this) && operation != Operation.CREATE) || operation == Operation.TXN;
    }

    /** Returns a copy with 25% of the requests, for members that are already warmed up. */
    BenchmarkCase withFewerRequests() {
        return new BenchmarkCase(
                name, operation, clients, connections, ops / 20, ops / 4, keys, rate, anyMember, watchSettings, time);
    }

    /** Returns a copy that runs only the warm-up. */
    BenchmarkCase warmUpOnly() {
        return new BenchmarkCase(
                name, operation, clients, connections, warmUpOps, 1, keys, rate, anyMember, watchSettings, time);
    }

    /** Returns a copy that runs for {@code 1/turns} of the duration, for members that are already warmed up. */
    BenchmarkCase withDurationDividedBy(int turns) {
        Duration part = time.dividedBy(turns);
        return new BenchmarkCase(
                name, operation, clients, connections, ops / 20, 0, keys, rate, anyMember, watchSettings, part);
    }

    /** Returns a copy with the number of connections multiplied by the given factor, up to one per client. */
    BenchmarkCase withConnectionsMultipliedBy(int factor) {
        int more = Math.min(clients, factor * connections);
        return new BenchmarkCase(
                name, operation, clients, more, warmUpOps, ops, keys, rate, anyMember, watchSettings, time);
    }

    /** Returns a copy without watchers. */
    BenchmarkCase withoutWatchers() {
        return withWatchers(WatchSettings.NONE);
    }

    /**
     * Returns the case with the given name.
     *
     * @throws IllegalArgumentException if there is no such case
     */
    public static BenchmarkCase of(String name) {
        List<BenchmarkCase> all =
                Stream.concat(DEFAULT_CASES.stream(), OPTIONAL_CASES.stream()).toList();
        return all.stream()
                .filter(candidate -> candidate.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown case '" + name + "', expected one of "
                        + Arrays.toString(all.stream().map(BenchmarkCase::name).toArray())));
    }

    LoadPlan buildPlan(int valueBytes, long keySpace, double scale, boolean hasJit, List<Long> pids) {
        long count = keys == 0 ? keySpace : keys;
        Workload workload = new Workload(Mix.ofSingleOperation(operation), KEY_BYTES, valueBytes, count, keys > 0, 1);
        return new LoadPlan(
                workload,
                connections,
                clients,
                rate,
                false,
                clients,
                1,
                scaledWarmUpOps(scale, hasJit),
                ops == 0 ? 0 : scaleCount(ops, scale),
                time,
                pids,
                operation == Operation.RENEW || operation == Operation.LOCK,
                watchSettings);
    }

    private long scaledWarmUpOps(double scale, boolean hasJit) {
        if (rate > 0) {
            return Math.round(rate);
        }
        if (hasJit) {
            return scaleCount(warmUpOps, scale);
        }
        return operation == Operation.RANGE
                ? clients
                // Range requests are slow in etcd, which counts all keys after the returned page.
                : scaleCount(warmUpOps, scale / 20);
    }

    /** Returns a load plan that writes every key once. */
    static LoadPlan buildPreloadPlan(int valueBytes, long keySpace) {
        Workload workload =
                new Workload(Mix.ofSingleOperation(Operation.PUT), KEY_BYTES, valueBytes, keySpace, true, 1);
        return new LoadPlan(workload, 10, 500, 0, false, 500, 1, 0, keySpace, Duration.ofMinutes(10), List.of(), false);
    }

    private static long scaleCount(long count, double scale) {
        return Math.max(1, Math.round(count * scale));
    }
}
