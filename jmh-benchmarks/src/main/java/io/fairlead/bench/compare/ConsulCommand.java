package io.fairlead.bench.compare;

import io.fairlead.bench.measure.ProcessUsage;
import io.fairlead.bench.report.Conditions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bench consul}, which sends the same requests to new clusters of Fairlead and Consul. */
@Command(
        name = "consul",
        mixinStandardHelpOptions = true,
        description = "Compares registrations and lookups with Consul, on a new cluster and after a warm-up.")
public final class ConsulCommand implements Callable<Integer> {
    private static final int CLIENTS = 100;
    private static final int REQUESTS = 10_000;
    private static final Fleet FLEET = new Fleet("service", 20);
    private static final List<String> PHASES = List.of("cold", "warm-up", "warm");

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Parameters(paramLabel = "PROGRAM", description = "The Consul executable.")
    private Path consul = Path.of("");

    @Option(names = "--rounds", defaultValue = "3", description = "Number of rounds (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--dir",
            defaultValue = "target/consul-comparison",
            description = "Data directory, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    private final List<Map<String, Object>> rows = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Product fairlead = EtcdCompatibleProduct.forFairlead(group.distributionDirectory(), List.of());
        fairlead.checkInstalled();
        for (int round = 0; round < rounds; round++) {
            try (Cluster cluster =
                    new Cluster(fairlead, directory.toAbsolutePath().resolve("fairlead"), group.memberCount())) {
                measure("fairlead", cluster.members());
            }
            try (ConsulCluster cluster =
                    new ConsulCluster(directory.toAbsolutePath().resolve("consul"))) {
                measure("consul", cluster.start(consul, group.memberCount()));
            }
        }
        group.writeResults(Map.of("kind", "products", "conditions", Conditions.captureEnvironment(), "runs", rows));
        return rows.stream().anyMatch(row -> row.get("failed") instanceof Integer failed && failed > 0) ? 3 : 0;
    }

    private void measure(String product, List<Member> members) throws IOException, InterruptedException {
        for (Member member : members) {
            member.retryRequestUntilSuccess(FLEET.buildConsulLookupRequest(0));
        }
        for (int phase = 0; phase < PHASES.size(); phase++) {
            measure(
                    product,
                    "register, " + PHASES.get(phase),
                    members,
                    phase * REQUESTS,
                    FLEET::buildConsulRegisterRequest);
            measure(product, "lookup, " + PHASES.get(phase), members, 0, FLEET::buildConsulLookupRequest);
        }
    }

    private void measure(
            String product, String name, List<Member> members, int first, IntFunction<BlockingHttp.Request> requests)
            throws IOException, InterruptedException {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("product", product);
        row.put("case", name);
        row.putAll(RequestBurst.sendAndMeasure(members, members, CLIENTS, first, first + REQUESTS, requests));
        long resident = 0;
        for (Member member : members) {
            resident = Math.max(resident, ProcessUsage.readForPid(member.pid()).residentBytes());
        }
        row.put("resident_mib", resident >> 20);
        System.out.println(row);
        rows.add(row);
    }
}
