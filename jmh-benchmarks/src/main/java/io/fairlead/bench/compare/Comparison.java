package io.fairlead.bench.compare;

import io.fairlead.bench.http2.BulkLoader;
import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.load.LoadRun;
import io.fairlead.bench.load.WatchSettings;
import io.fairlead.bench.measure.DiskProbe;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Runs the products alternately over several rounds, so that changes in the machine's speed affect all of them. For
 * machines whose speed varies within minutes, all clusters can run concurrently and receive load in short turns.
 */
final class Comparison {
    private static final int WATCHED_TURNS = 7;
    private static final long BULK_LOAD_THRESHOLD = 100_000;
    private static final long RECOVERY_MILLIS = 120_000;

    private final EventLoopGroup group;
    private final Class<? extends SocketChannel> channelType;
    private final PrintStream progress;
    private final Path directory;
    private final DiskProbe probe;
    private final Settings settings;

    /**
     * The settings that apply to all products.
     *
     * @param scale the multiplier for the number of operations in each case
     * @param anyMember whether connections are spread over all members instead of going to the leader
     * @param turns the number of time slices per case; with more than one, all clusters run concurrently
     */
    record Settings(double scale, boolean anyMember, int turns) {}

    /**
     * A product with the cluster size and data size to measure it at.
     *
     * @param connectionFactor the multiplier for each case's number of connections
     */
    record Contender(Product product, int members, int valueBytes, long keySpace, int connectionFactor) {
        Contender(Product product, int members, int valueBytes, long keySpace) {
            this(product, members, valueBytes, keySpace, 1);
        }
    }

    private record RunningCluster(Contender contender, Cluster cluster) {
        Product product() {
            return contender.product;
        }

        boolean supportsCase(BenchmarkCase test) {
            return !test.isEtcdOnly() || !(product() instanceof ZooKeeper);
        }
    }

    Comparison(
            EventLoopGroup group,
            Class<? extends SocketChannel> channelType,
            Path directory,
            Settings settings,
            PrintStream progress) {
        this.group = group;
        this.channelType = channelType;
        this.progress = progress;
        this.directory = directory;
        this.settings = settings;
        this.probe = new DiskProbe(directory);
    }

    List<Outcome> runAllRounds(List<Contender> contenders, List<BenchmarkCase> cases, int rounds)
            throws IOException, InterruptedException {
        progress.printf(Locale.ROOT, "disk: %,.0f syncs/s%n", probe.measureSyncsPerSecond());
        boolean sideBySide = settings.turns() > 1 && cases.stream().noneMatch(BenchmarkCase::isColdStart);
        List<List<Contender>> batches = sideBySide
                ? List.of(contenders)
                : contenders.stream().map(List::of).toList();
        List<Outcome> outcomes = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (List<Contender> batch : batches) {
                if (!probe.awaitEndOfThrottling(RECOVERY_MILLIS)) {
                    progress.println("the disk is still slow; the next results are marked as throttled");
                }
                progress.printf(
                        "round %d: %s%n",
                        round,
                        batch.stream()
                                .map(candidate -> candidate.product().name())
                                .collect(Collectors.joining(", ")));
                outcomes.addAll(runContenders(batch, cases, round));
            }
        }
        return outcomes;
    }

    private List<Outcome> runContenders(List<Contender> batch, List<BenchmarkCase> cases, int round)
            throws IOException, InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        List<RunningCluster> all = new ArrayList<>();
        try {
            for (Contender contender : batch) {
                Product product = contender.product();
                Cluster cluster =
                        new Cluster(product, directory.resolve(product.name() + "-" + round), contender.members());
                all.add(new RunningCluster(contender, cluster));
                product.prepareClusterForLoad(cluster.awaitLeader());
                if (!cases.stream().allMatch(BenchmarkCase::isColdStart)) {
                    preloadKeys(contender, cluster);
                }
            }
            for (BenchmarkCase test : cases) {
                List<RunningCluster> serving = all.stream()
                        .filter(candidate -> candidate.supportsCase(test))
                        .toList();
                for (Outcome outcome : measureCase(serving, test, round)) {
                    outcomes.add(outcome);
                    progress.println(outcome.describe());
                }
            }
        } finally {
            for (RunningCluster candidate : all) {
                candidate.cluster().close();
            }
        }
        return outcomes;
    }

    private void preloadKeys(Contender contender, Cluster cluster) throws IOException, InterruptedException {
        Product product = contender.product();
        int valueBytes = contender.valueBytes();
        if (contender.keySpace() > BULK_LOAD_THRESHOLD
                && product.supportsTransactions()
                && BulkLoader.putsPerTransaction(BenchmarkCase.KEY_BYTES, valueBytes) > 1) {
            BulkLoader.writeAllKeys(
                    cluster.awaitLeader().clientAddress(), BenchmarkCase.KEY_BYTES, valueBytes, contender.keySpace());
        } else {
            createLoadRun(product, cluster, settings.anyMember())
                    .run(BenchmarkCase.buildPreloadPlan(valueBytes, contender.keySpace()));
        }
    }

    private List<Outcome> measureCase(List<RunningCluster> all, BenchmarkCase test, int round)
            throws IOException, InterruptedException {
        boolean isWatched = !test.watchSettings().equals(WatchSettings.NONE);
        if (all.size() > 1 && !isWatched) {
            return measureInterleaved(all, test, round);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (RunningCluster candidate : all) {
            if (test.rate() > 0) {
                runCaseOnCluster(candidate, test.unthrottledWarmUp());
            }
            outcomes.add(isWatched ? measureWithWatchers(candidate, test, round) : measureCase(candidate, test, round));
        }
        return outcomes;
    }

    private List<Outcome> measureInterleaved(List<RunningCluster> all, BenchmarkCase test, int round)
            throws IOException, InterruptedException {
        List<List<Outcome>> parts = new ArrayList<>();
        for (RunningCluster candidate : all) {
            runCaseOnCluster(candidate, test.rate() > 0 ? test.unthrottledWarmUp() : test.warmUpOnly());
            parts.add(new ArrayList<>());
        }
        for (int turn = 0; turn < settings.turns(); turn++) {
            for (int i = 0; i < all.size(); i++) {
                parts.get(i).add(measureCase(all.get(i), test.withDurationDividedBy(settings.turns()), round));
            }
        }
        return parts.stream().map(Outcome::merge).toList();
    }

    /** Creates a load run. Watchers always connect to all members, even if writers connect only to the leader. */
    private LoadRun createLoadRun(Product product, Cluster cluster, boolean anyMember) {
        return new LoadRun(
                group,
                workload -> product.sessionFactory(
                        channelType,
                        anyMember ? cluster.clientEndpoints() : awaitLeaderEndpoint(cluster, product),
                        workload),
                workload -> product.sessionFactory(channelType, cluster.clientEndpoints(), workload));
    }

    private static List<InetSocketAddress> awaitLeaderEndpoint(Cluster cluster, Product product) {
        try {
            return List.of(cluster.awaitLeader().clientAddress());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while looking for the leader of " + product.name(), e);
        }
    }

    /**
     * Measures the cost of watchers by alternating short runs with and without them. The cost is smaller than the
     * machine's variation from minute to minute, so two long runs would not show it.
     */
    private Outcome measureWithWatchers(RunningCluster candidate, BenchmarkCase test, int round)
            throws IOException, InterruptedException {
        runCaseOnCluster(candidate, test);
        WatchCostEstimator turns = new WatchCostEstimator();
        for (int i = 0; i < WATCHED_TURNS; i++) {
            turns.addMeasurementPair(
                    measureCase(candidate, test.withFewerRequests().withoutWatchers(), round),
                    measureCase(candidate, test.withFewerRequests(), round));
        }
        return test.watchSettings().watchesIdleKeys() ? turns.costPerRequest() : turns.costPerEvent();
    }

    private Outcome measureCase(RunningCluster candidate, BenchmarkCase test, int round)
            throws IOException, InterruptedException {
        double before = probe.measureSyncsPerSecond();
        LoadResult result = runCaseOnCluster(candidate, test);
        double after = probe.measureSyncsPerSecond();
        boolean throttled = probe.isThrottled(before) || probe.isThrottled(after);
        return Outcome.of(candidate.product().name(), test.name(), round, result)
                .withDiskSyncRates(before, after, throttled);
    }

    private LoadResult runCaseOnCluster(RunningCluster candidate, BenchmarkCase test)
            throws IOException, InterruptedException {
        return createLoadRun(candidate.product(), candidate.cluster(), settings.anyMember() || test.anyMember())
                .run(test.withConnectionsMultipliedBy(candidate.contender().connectionFactor())
                        .buildPlan(
                                candidate.contender().valueBytes(),
                                candidate.contender().keySpace(),
                                settings.scale(),
                                candidate.product().hasJitCompiler(),
                                candidate.cluster().pids()));
    }
}
