package io.fairlead.bench.compare;

import io.fairlead.bench.http2.BulkKeys;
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
import java.util.stream.Collectors;

/**
 * Runs the products alternately over several rounds, so that changes in the machine's speed affect all of them. For
 * machines whose speed varies within minutes, all clusters can run concurrently and receive load in short turns.
 */
final class Comparison {
    private static final int WATCHED_TURNS = 7;
    private static final long MOST_ONE_BY_ONE = 100_000;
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
     * @param spread the multiplier for each case's number of connections
     */
    record Contender(Product product, int members, int valueBytes, long keySpace, int spread) {
        Contender(Product product, int members, int valueBytes, long keySpace) {
            this(product, members, valueBytes, keySpace, 1);
        }
    }

    private record Running(Contender contender, Cluster cluster) {
        Product product() {
            return contender.product;
        }

        boolean serves(Case test) {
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

    List<Outcome> run(List<Contender> contenders, List<Case> cases, int rounds)
            throws IOException, InterruptedException {
        progress.printf(Locale.ROOT, "disk: %,.0f syncs/s%n", probe.syncsPerSecond());
        boolean sideBySide = settings.turns() > 1 && cases.stream().noneMatch(Case::isCold);
        List<List<Contender>> heats = sideBySide
                ? List.of(contenders)
                : contenders.stream().map(List::of).toList();
        List<Outcome> outcomes = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (List<Contender> heat : heats) {
                if (!probe.awaitRecovery(RECOVERY_MILLIS)) {
                    progress.println("the disk is still slow; the next results are marked as throttled");
                }
                progress.printf(
                        "round %d: %s%n",
                        round, heat.stream().map(one -> one.product().name()).collect(Collectors.joining(", ")));
                outcomes.addAll(runHeat(heat, cases, round));
            }
        }
        return outcomes;
    }

    private List<Outcome> runHeat(List<Contender> heat, List<Case> cases, int round)
            throws IOException, InterruptedException {
        List<Outcome> outcomes = new ArrayList<>();
        List<Running> all = new ArrayList<>();
        try {
            for (Contender contender : heat) {
                Product product = contender.product();
                Cluster cluster =
                        new Cluster(product, directory.resolve(product.name() + "-" + round), contender.members());
                all.add(new Running(contender, cluster));
                product.prepare(cluster.awaitLeader());
                if (!cases.stream().allMatch(Case::isCold)) {
                    fill(contender, cluster);
                }
            }
            for (Case test : cases) {
                List<Running> serving =
                        all.stream().filter(one -> one.serves(test)).toList();
                for (Outcome outcome : measure(serving, test, round)) {
                    outcomes.add(outcome);
                    progress.println(outcome.describe());
                }
            }
        } finally {
            for (Running one : all) {
                one.cluster().close();
            }
        }
        return outcomes;
    }

    private void fill(Contender contender, Cluster cluster) throws IOException, InterruptedException {
        Product product = contender.product();
        int valueBytes = contender.valueBytes();
        if (contender.keySpace() > MOST_ONE_BY_ONE
                && product.takesTransactions()
                && BulkKeys.atOnce(Case.KEY_BYTES, valueBytes) > 1) {
            BulkKeys.write(cluster.awaitLeader().client(), Case.KEY_BYTES, valueBytes, contender.keySpace());
        } else {
            load(product, cluster, settings.anyMember()).run(Case.fillPlan(valueBytes, contender.keySpace()));
        }
    }

    private List<Outcome> measure(List<Running> all, Case test, int round) throws IOException, InterruptedException {
        boolean isWatched = !test.audience().equals(Audience.NONE);
        if (all.size() > 1 && !isWatched && test.rate() == 0) {
            return measureInTurns(all, test, round);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Running one : all) {
            if (test.rate() > 0) {
                run(one, test.hurried());
            }
            outcomes.add(isWatched ? measureWatched(one, test, round) : measure(one, test, round));
        }
        return outcomes;
    }

    private List<Outcome> measureInTurns(List<Running> all, Case test, int round)
            throws IOException, InterruptedException {
        List<List<Outcome>> parts = new ArrayList<>();
        for (Running one : all) {
            run(one, test.warmUp());
            parts.add(new ArrayList<>());
        }
        for (int turn = 0; turn < settings.turns(); turn++) {
            for (int i = 0; i < all.size(); i++) {
                parts.get(i).add(measure(all.get(i), test.oneOf(settings.turns()), round));
            }
        }
        return parts.stream().map(Outcome::together).toList();
    }

    /** Creates a load run. Watchers always connect to all members, even if writers connect only to the leader. */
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
     * Measures the cost of watchers by alternating short runs with and without them. The cost is smaller than the
     * machine's variation from minute to minute, so two long runs would not show it.
     */
    private Outcome measureWatched(Running one, Case test, int round) throws IOException, InterruptedException {
        run(one, test);
        Turns turns = new Turns();
        for (int i = 0; i < WATCHED_TURNS; i++) {
            turns.add(measure(one, test.briefly().unwatched(), round), measure(one, test.briefly(), round));
        }
        return test.audience().elsewhere() ? turns.perRequest() : turns.perEvent();
    }

    private Outcome measure(Running one, Case test, int round) throws IOException, InterruptedException {
        double before = probe.syncsPerSecond();
        LoadResult result = run(one, test);
        double after = probe.syncsPerSecond();
        boolean held = probe.isThrottled(before) || probe.isThrottled(after);
        return Outcome.of(one.product().name(), test.name(), round, result).onDisk(before, after, held);
    }

    private LoadResult run(Running one, Case test) throws IOException, InterruptedException {
        return load(one.product(), one.cluster(), settings.anyMember() || test.anyMember())
                .run(test.spread(one.contender().spread())
                        .plan(
                                one.contender().valueBytes(),
                                one.contender().keySpace(),
                                settings.scale(),
                                one.product().hasJit(),
                                one.cluster().pids()));
    }
}
