package io.fairlead.bench.compare;

import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench fleet}, which measures the registry with a large number of instances. */
@Command(
        name = "fleet",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = "Registers a large fleet, and measures an outage, a deployment, a restart and new members.")
public final class FleetCommand implements Callable<Integer> {
    private static final int READERS = 2;
    private static final int MIN_INSTANCES = 100;
    private static final int CONSUL_CLIENTS = 100;

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(
            names = "--instances",
            defaultValue = "1000000",
            description = "Number of instances (default: ${DEFAULT-VALUE}).")
    private int instances;

    @Option(
            names = "--per-service",
            defaultValue = "20",
            description = "Number of instances in a service (default: ${DEFAULT-VALUE}).")
    private int perService;

    @Option(
            names = "--size-only",
            description = "Only register the instances, measure the size of a member, and restart it.")
    private boolean isSizeOnly;

    @Option(
            names = "--consul",
            paramLabel = "PROGRAM",
            description = "A Consul executable, to measure registrations in Consul afterwards.")
    private @Nullable Path consul;

    @Option(
            names = "--consul-instances",
            defaultValue = "20000",
            description = "Number of instances in Consul (default: ${DEFAULT-VALUE}).")
    private int consulInstances;

    @Option(
            names = "--dir",
            defaultValue = "target/fleet",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    private final List<Map<String, Object>> rows = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (instances < MIN_INSTANCES || consulInstances < 1 || perService < 1) {
            throw new IllegalArgumentException("--instances must be at least " + MIN_INSTANCES
                    + ", and --per-service and --consul-instances at least 1");
        }
        EtcdCompatibleProduct fairlead =
                EtcdCompatibleProduct.forFairlead(group.distributionDirectory(), List.of("--max-learners=" + READERS));
        fairlead.checkInstalled();
        Map<String, Object> json = ResultFiles.newResults("fleet");
        json.put("instances", instances);
        json.put("runs", rows);
        Fleet fleet = new Fleet("service", perService);
        try (Cluster cluster = new Cluster(fairlead, directory.toAbsolutePath(), group.memberCount())) {
            FleetRun run = new FleetRun(fleet, instances, cluster, this::printAndRecordResult);
            run.measureRegistration();
            if (!isSizeOnly) {
                run.measureHeartbeats();
            }
            run.measureFollowerSizeAndRestart();
            if (!isSizeOnly) {
                run.measureDeregisterAndReregister();
                run.measureRollingDeployment();
                run.measureFullEurekaFetch();
                run.addLearnersAndMeasure(fairlead, directory.toAbsolutePath(), READERS);
            }
        }
        if (consul != null) {
            measureConsul(consul, fleet);
        }
        group.writeResults(json);
        return rows.stream().anyMatch(row -> row.get("failed") instanceof Integer failed && failed > 0) ? 3 : 0;
    }

    private void measureConsul(Path program, Fleet fleet) throws IOException, InterruptedException {
        try (ConsulCluster cluster = new ConsulCluster(directory.toAbsolutePath())) {
            List<Member> servers = cluster.start(program, group.memberCount());
            printAndRecordResult(
                    "Consul: register",
                    RequestBurst.sendAndMeasure(
                            servers, servers, CONSUL_CLIENTS, 0, consulInstances, fleet::buildConsulRegisterRequest));
            printAndRecordResult(
                    "Consul: deregister",
                    RequestBurst.sendAndMeasure(
                            servers, servers, CONSUL_CLIENTS, 0, consulInstances, fleet::buildConsulDeregisterRequest));
        }
    }

    private void printAndRecordResult(String name, Map<String, Object> figures) {
        System.out.printf(Locale.ROOT, "%-30s %s%n", name, figures);
        Map<String, Object> row = new LinkedHashMap<>(Map.of("case", name));
        row.putAll(figures);
        rows.add(row);
    }
}
