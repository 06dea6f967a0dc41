package io.fairlead.bench.compare;

import io.fairlead.bench.load.Audience;
import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.load.LoadRun;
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

/** Runs products in turn, round by round, so that a machine that changes its mind hits all of them. */
final class Comparison {
    private static final int TURNS = 7;
    private static final long RECOVERY_MILLIS = 120_000;

    private final EventLoopGroup group;
    private final Class<? extends SocketChannel> channelType;
    private final PrintStream progress;
    private final Path directory;
    private final DiskProbe probe;
    private final Settings settings;

    /**
     * What all products have in common.
     *
     * @param members members of each group
     * @param valueBytes length of values
     * @param keySpace different keys
     * @param scale multiplies the number of operations of every case
     * @param anyMember whether connections are spread over all members rather than go to the leader
     */
    record Settings(int members, int valueBytes, long keySpace, double scale, boolean anyMember) {}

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

    List<Outcome> run(List<Product> products, List<Case> cases, int rounds) throws IOException, InterruptedException {
        progress.printf(Locale.ROOT, "disk: %,.0f syncs/s%n", probe.syncsPerSecond());
        List<Outcome> outcomes = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (Product product : products) {
                if (!probe.awaitRecovery(RECOVERY_MILLIS)) {
                    progress.println("the disk stays slow; what follows is marked as throttled");
                }
                progress.printf("round %d: %s%n", round, product.name());
                outcomes.addAll(runOn(product, cases, round));
            }
        }
        return outcomes;
    }

    private List<Outcome> runOn(Product product, List<Case> cases, int round) throws IOException, InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        try (Cluster cluster =
                new Cluster(product, directory.resolve(product.name() + "-" + round), settings.members())) {
            product.prepare(cluster.awaitLeader());
            if (!cases.stream().allMatch(Case::isCold)) {
                load(product, cluster, settings.anyMember())
                        .run(Case.fillPlan(settings.valueBytes(), settings.keySpace()));
            }
            for (Case test : cases) {
                if (test.isEtcdOnly() && product instanceof ZooKeeper) {
                    continue;
                }
                if (test.rate() > 0) {
                    run(product, cluster, test.hurried());
                }
                Outcome outcome = test.audience().equals(Audience.NONE)
                        ? measure(product, cluster, test, round)
                        : measureWatched(product, cluster, test, round);
                outcomes.add(outcome);
                progress.println(outcome.describe());
            }
        }
        return outcomes;
    }

    /** Watchers are on all members, whoever writes where. */
    private LoadRun load(Product product, Cluster cluster, boolean anyMember) {
        return new LoadRun(
                group,
                workload -> product.sessions(
                        channelType, anyMember ? cluster.endpoints() : leader(cluster, product), workload),
                workload -> product.sessions(channelType, cluster.endpoints(), workload));
    }

    private static List<InetSocketAddress> leader(Cluster cluster, Product product) {
        try {
            return List.of(cluster.awaitLeader().client());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while looking for the leader of " + product.name(), e);
        }
    }

    /**
     * What watchers cost is a difference, and smaller than that between one minute of a machine and the next. So the same requests
     * take short turns with and without them.
     */
    private Outcome measureWatched(Product product, Cluster cluster, Case test, int round)
            throws IOException, InterruptedException {
        run(product, cluster, test);
        Turns turns = new Turns();
        for (int i = 0; i < TURNS; i++) {
            turns.add(
                    measure(product, cluster, test.briefly().unwatched(), round),
                    measure(product, cluster, test.briefly(), round));
        }
        return test.audience().elsewhere() ? turns.perRequest() : turns.perEvent();
    }

    private Outcome measure(Product product, Cluster cluster, Case test, int round)
            throws IOException, InterruptedException {
        double before = probe.syncsPerSecond();
        LoadResult result = run(product, cluster, test);
        double after = probe.syncsPerSecond();
        boolean held = probe.isThrottled(before) || probe.isThrottled(after);
        return Outcome.of(product.name(), test.name(), round, result).onDisk(before, after, held);
    }

    private LoadResult run(Product product, Cluster cluster, Case test) throws IOException, InterruptedException {
        return load(product, cluster, settings.anyMember() || test.anyMember())
                .run(test.plan(
                        settings.valueBytes(),
                        settings.keySpace(),
                        settings.scale(),
                        product.hasJit(),
                        cluster.pids()));
    }
}
