package io.fairlead.bench.compare;

import io.fairlead.bench.report.Conditions;
import io.fairlead.bench.store.ConnectedLocks;
import io.fairlead.bench.store.CpuProfiler;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bench locks}, which starts each product's servers and runs {@link ConnectedLocks} on them. */
@Command(
        name = "locks",
        mixinStandardHelpOptions = true,
        description = "Measures the locks of a connected fairlead-store, and Curator's on ZooKeeper, with JMH.")
public final class LocksCommand implements Callable<Integer> {
    @Mixin
    private GroupOptions group = new GroupOptions();

    @Option(
            names = "--clients",
            defaultValue = "6",
            description = "Clients, each with its own connection (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--threads",
            defaultValue = "24",
            description = "Calling threads of all clients together (default: ${DEFAULT-VALUE}).")
    private int threads;

    @Option(
            names = "--warmup",
            defaultValue = "35",
            description = "Warm-up of each case in seconds (default: ${DEFAULT-VALUE}).")
    private int warmupSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "Duration of each of the three measurements (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "JVMs for each case, whose results are averaged (default: ${DEFAULT-VALUE}).")
    private int rounds;

    private final List<Map<String, Object>> rows = new ArrayList<>();
    private final StringBuilder table =
            new StringBuilder("\ncase         product    locks/s  CPU us/lock   clients   servers\n");

    @Override
    public Integer call() throws IOException, InterruptedException, RunnerException {
        if (clients < 1 || threads < clients || warmupSeconds < 1 || seconds < 1 || rounds < 1) {
            throw new IllegalArgumentException(
                    "--clients, --warmup, --seconds and --rounds must be at least 1, and --threads at least --clients");
        }
        List<Product> products = List.of(
                EtcdCompatibleProduct.forFairlead(group.distributionDirectory().toAbsolutePath(), List.of()),
                new ZooKeeper());
        for (Product product : products) {
            product.checkInstalled();
        }
        for (Product product : products) {
            try (Cluster cluster =
                    new Cluster(product, Files.createTempDirectory("bench-locks"), group.memberCount())) {
                for (String name : List.of("uncontended", "contended")) {
                    addRow(name, product, measure(name, product, cluster));
                }
            }
        }
        System.out.print(table);
        group.writeResults(Map.of(
                "kind",
                "products",
                "conditions",
                Conditions.captureEnvironment(),
                "servers",
                products.stream().map(Product::describe).toList(),
                "clients",
                clients,
                "threads",
                threads,
                "runs",
                rows));
        return 0;
    }

    private RunResult measure(String name, Product product, Cluster cluster) throws RunnerException {
        String endpoints = cluster.clientEndpoints().stream()
                .map(address -> "127.0.0.1:" + address.getPort())
                .collect(Collectors.joining(","));
        return new Runner(new OptionsBuilder()
                        .include(ConnectedLocks.class.getName() + "." + name + "$")
                        .param("product", product.name())
                        .param("endpoints", endpoints)
                        .param("clients", Integer.toString(clients))
                        .threads(threads)
                        .forks(rounds)
                        .jvmArgsAppend(CpuProfiler.JVM_OPTION, "-Djmh.shutdownTimeout=0")
                        .warmupIterations(1)
                        .warmupTime(TimeValue.seconds(warmupSeconds))
                        .measurementIterations(3)
                        .measurementTime(TimeValue.seconds(seconds))
                        .addProfiler(
                                CpuProfiler.class,
                                cluster.pids().stream().map(String::valueOf).collect(Collectors.joining(",")))
                        .shouldFailOnError(true)
                        .build())
                .runSingle();
    }

    private void addRow(String name, Product product, RunResult result) {
        double perSecond = result.getPrimaryResult().getScore();
        double clientMicros = score(result, CpuProfiler.LABEL);
        double serverMicros = score(result, CpuProfiler.SERVERS_LABEL);
        double micros = clientMicros + serverMicros;
        rows.add(Map.of(
                "case",
                name,
                "product",
                product.name(),
                "per_second",
                perSecond,
                "cpu_us_each",
                micros,
                "client_cpu_us_each",
                clientMicros,
                "server_cpu_us_each",
                serverMicros));
        table.append(String.format(
                Locale.ROOT,
                "%-12s %-10s %7.0f %12.1f %9.1f %9.1f%n",
                name,
                product.name(),
                perSecond,
                micros,
                clientMicros,
                serverMicros));
    }

    private static double score(RunResult result, String label) {
        return Objects.requireNonNull(result.getSecondaryResults().get(label)).getScore();
    }
}
