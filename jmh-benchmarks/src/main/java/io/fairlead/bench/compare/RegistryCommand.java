package io.fairlead.bench.compare;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench registry}, which measures the cost of heartbeats and lookups. */
@Command(
        name = "registry",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Measures the cost of heartbeats and instance lookups in the service registry.")
public final class RegistryCommand implements Callable<Integer> {
    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(
            names = "--instances",
            defaultValue = "10000",
            description = "Number of instances; half are in services of 10 instances, and half are in one service"
                    + " (default: ${DEFAULT-VALUE}).")
    private int instances;

    @Option(
            names = "--heartbeat",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "Heartbeat interval in seconds (default: ${DEFAULT-VALUE}).")
    private long heartbeatSeconds;

    @Option(
            names = "--rounds",
            defaultValue = "2",
            description = "Number of heartbeat rounds to measure (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warmup-ops",
            defaultValue = "300000",
            description = "Number of warm-up heartbeats, sent without pauses (default: ${DEFAULT-VALUE}).")
    private int warmUpOps;

    @Option(
            names = "--fetches",
            defaultValue = "200",
            description = "Number of measured lookups of each kind, after the same number for warm-up. A quarter of"
                    + " this number is measured while instances change (default: ${DEFAULT-VALUE}).")
    private int fetches;

    @Option(
            names = "--dir",
            defaultValue = "target/registry",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        Product fairlead = EtcdCompatibleProduct.forName("fairlead", group.distributionDirectory(), List.of());
        fairlead.checkInstalled();
        Map<String, Object> json = ResultFiles.newResults("registry");
        json.put("describe", fairlead.describe());
        json.put("members", group.memberCount());
        json.put("instances", instances);
        try (Cluster cluster = new Cluster(fairlead, directory.toAbsolutePath(), group.memberCount())) {
            for (Member member : cluster.members()) {
                Cluster.awaitCaughtUp(member);
            }
            FleetLoad load = new FleetLoad(cluster, instances);
            load.registerAllInstances();
            load.warmUp(warmUpOps);
            double share = load.measureHeartbeatCpu(rounds, Duration.ofSeconds(heartbeatSeconds));
            System.out.printf(Locale.ROOT, "heartbeats: %.1f %% of a core%n", 100 * share);
            json.put("heartbeats_core_share", share);
            load.measureIdleCpu(Duration.ofSeconds(10));
            List<Map<String, Object>> runs = new ArrayList<>();
            json.put("runs", runs);
            for (FleetLoad.Query query : FleetLoad.QUERIES) {
                double same = load.measureQueryCpu(query, fetches, false);
                double changed = load.measureQueryCpu(query, Math.max(1, fetches / 4), true);
                System.out.printf(
                        Locale.ROOT,
                        "%-40s %6.2f ms of CPU, %6.2f ms after a registry change%n",
                        query.name(),
                        same / 1e3,
                        changed / 1e3);
                runs.add(resultRow(query, "has not changed", same));
                runs.add(resultRow(query, "has changed", changed));
            }
        }
        group.writeResults(json);
        return 0;
    }

    private static Map<String, Object> resultRow(FleetLoad.Query query, String registry, double micros) {
        Map<String, Object> run = new LinkedHashMap<>();
        run.put("case", query.name());
        run.put("registry", registry);
        run.put("server_cpu_us_per_op", micros);
        return run;
    }
}
