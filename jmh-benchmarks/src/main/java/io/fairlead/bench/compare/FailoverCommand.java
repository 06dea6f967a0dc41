package io.fairlead.bench.compare;

import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Session;
import io.fairlead.bench.load.Workload;
import io.fairlead.bench.net.EventLoops;
import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench failover}, which measures how long writes are unavailable after the leader is killed. */
@Command(
        name = "failover",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Kills leaders under load and measures how long writes are unavailable.")
public final class FailoverCommand implements Callable<Integer> {
    private static final long KEY_SPACE = 10_000;
    private static final long POLL_MILLIS = 10;
    private static final long TIMEOUT_SECONDS = 60;

    @Option(
            names = "--product",
            defaultValue = "fairlead",
            description = "The server to measure: fairlead or etcd (default: ${DEFAULT-VALUE}).")
    private String product = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(names = "--flags", split = " ", description = "Additional flags for the members.")
    private List<String> flags = new ArrayList<>();

    @Option(
            names = "--kills",
            defaultValue = "20",
            description = "Number of times to kill the leader (default: ${DEFAULT-VALUE}).")
    private int kills;

    @Option(
            names = "--clients",
            defaultValue = "9",
            description = "Number of clients; each has one connection and one write in flight (default:"
                    + " ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--writes-between",
            defaultValue = "3000",
            description = "Number of writes before each kill, so that the members warm up and catch up (default:"
                    + " ${DEFAULT-VALUE}).")
    private long writesBetween;

    @Option(
            names = "--dir",
            defaultValue = "target/failover",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Product chosen = EtcdCompatibleProduct.forName(product, group.distributionDirectory(), flags);
        chosen.checkInstalled();
        List<Double> gaps = new ArrayList<>();
        try (EventLoops loops = new EventLoops(1);
                Cluster cluster = new Cluster(chosen, directory.toAbsolutePath(), group.memberCount())) {
            Writers writers = new Writers(loops.group().next());
            try {
                startWriters(writers, loops, chosen, cluster);
                awaitWrites(writers, writesBetween);
                for (int i = 1; i <= kills; i++) {
                    double gap = killLeaderAndMeasureOutage(cluster, writers);
                    gaps.add(gap);
                    System.out.printf(Locale.ROOT, "kill %2d: %4.0f ms without a write%n", i, gap);
                }
            } finally {
                writers.stop();
            }
        }
        double[] sorted =
                gaps.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        System.out.printf(
                Locale.ROOT,
                "%s, %d kills: best %.0f ms, median %.0f ms, worst %.0f ms%n",
                chosen.name(),
                kills,
                sorted[0],
                sorted[sorted.length / 2],
                sorted[sorted.length - 1]);
        group.writeResults(resultsToJson(chosen, gaps));
        return 0;
    }

    private void startWriters(Writers writers, EventLoops loops, Product chosen, Cluster cluster)
            throws IOException, InterruptedException {
        Workload workload = new Workload(Mix.ofSingleOperation(Operation.PUT), 16, 256, KEY_SPACE, true, 1);
        var sessions = chosen.sessionFactory(loops.channelType(), cluster.clientEndpoints(), workload);
        for (int i = 0; i < clients; i++) {
            try {
                Session session = sessions.open(loops.group().next(), i)
                        .toCompletableFuture()
                        .get();
                writers.startWriter(session);
            } catch (ExecutionException e) {
                throw new IOException("cannot connect to " + chosen.name() + ": " + e.getCause(), e);
            }
        }
    }

    /**
     * Kills the leader, waits for writes to resume, and restarts the killed member. Returns the write outage in
     * milliseconds.
     */
    private double killLeaderAndMeasureOutage(Cluster cluster, Writers writers)
            throws IOException, InterruptedException {
        Member leader = cluster.awaitLeader();
        writers.resetLongestGap();
        leader.kill();
        awaitWrites(writers, writesBetween / 3);
        double gap = writers.longestGapNanos() / 1e6;
        leader.restart();
        Cluster.awaitCaughtUp(leader);
        awaitWrites(writers, writesBetween);
        return gap;
    }

    private static void awaitWrites(Writers writers, long count) throws IOException, InterruptedException {
        long goal = writers.successCount() + count;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (writers.successCount() < goal) {
            if (System.nanoTime() > deadline) {
                throw new IOException("fewer than " + count + " writes succeeded within " + TIMEOUT_SECONDS + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private Map<String, Object> resultsToJson(Product chosen, List<Double> gaps) {
        Map<String, Object> json = ResultFiles.newResults("failover");
        json.put("product", chosen.name());
        json.put("describe", chosen.describe());
        json.put("members", group.memberCount());
        json.put("clients", clients);
        json.put("gaps_ms", gaps);
        return json;
    }
}
