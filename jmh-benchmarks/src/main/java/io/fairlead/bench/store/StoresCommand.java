package io.fairlead.bench.store;

import io.fairlead.bench.report.Conditions;
import io.fairlead.bench.report.ResultFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code bench stores}, which runs {@link StoreOperations} for each product. */
@Command(
        name = "stores",
        mixinStandardHelpOptions = true,
        description = "Measures put, get and lock of fairlead-store, RheaKV and Hazelcast's CP subsystem with JMH.")
public final class StoresCommand implements Callable<Integer> {
    private static final String CLASS_PATH = "java.class.path";

    @Option(names = "--products", split = ",", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    private List<StoreProduct> products = new ArrayList<>(List.of(StoreProduct.values()));

    @Option(names = "--operations", split = ",", description = "Any of put, get, lock (default: all).")
    private List<String> operations = new ArrayList<>(List.of("put", "get", "lock"));

    @Option(names = "--threads", defaultValue = "48", description = "Calling threads (default: ${DEFAULT-VALUE}).")
    private int threads;

    @Option(names = "--warmup", defaultValue = "40", description = "Warm-up in seconds (default: ${DEFAULT-VALUE}).")
    private int warmupSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Duration of each of the three measurements (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "JVMs for each case, whose results are averaged (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--out", paramLabel = "FILE", description = "File for all results, in JSON.")
    private @Nullable Path out;

    @Override
    public Integer call() throws IOException, RunnerException {
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1");
        }
        String own = System.getProperty(CLASS_PATH);
        String peers = products.equals(List.of(StoreProduct.FAIRLEAD)) ? own : peerClassPath(own);
        List<Map<String, Object>> rows = new ArrayList<>();
        StringBuilder table = new StringBuilder("\noperation  product    CPU us/op      ops/s  durability\n");
        try {
            for (String operation : operations) {
                for (StoreProduct product : products) {
                    // JMH starts its JVMs with this property. The products need different versions of RocksDB.
                    System.setProperty(CLASS_PATH, product == StoreProduct.FAIRLEAD ? own : peers);
                    RunResult result = measure(operation, product);
                    double cpuMicros = Objects.requireNonNull(
                                    result.getSecondaryResults().get(CpuProfiler.LABEL))
                            .getScore();
                    double perSecond = result.getPrimaryResult().getScore();
                    rows.add(Map.of(
                            "case",
                            operation,
                            "product",
                            product.name().toLowerCase(Locale.ROOT),
                            "cpu_us_each",
                            cpuMicros,
                            "per_second",
                            perSecond));
                    table.append(String.format(
                            Locale.ROOT,
                            "%-10s %-10s %9.1f %10.0f  %s%n",
                            operation,
                            product,
                            cpuMicros,
                            perSecond,
                            product.durability()));
                }
            }
        } finally {
            System.setProperty(CLASS_PATH, own);
            System.out.print(table);
        }
        if (out != null) {
            ResultFiles.writeJson(
                    out, Map.of("kind", "products", "conditions", Conditions.captureEnvironment(), "runs", rows));
        }
        return 0;
    }

    private RunResult measure(String operation, StoreProduct product) throws RunnerException {
        return new Runner(new OptionsBuilder()
                        .include(StoreOperations.class.getName() + "." + operation + "$")
                        .param("product", product.name())
                        .threads(threads)
                        .forks(rounds)
                        .jvmArgs(
                                "-Xms1g",
                                "-Xmx1g",
                                "-XX:+UseSerialGC",
                                CpuProfiler.JVM_OPTION,
                                "-Djmh.shutdownTimeout=0",
                                "-Dlogback.configurationFile=" + home().resolve("conf/logback.xml"),
                                "--add-modules=java.se",
                                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                                "--add-opens=java.management/sun.management=ALL-UNNAMED",
                                "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
                                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                                "--add-opens=java.base/java.util=ALL-UNNAMED",
                                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED")
                        .warmupIterations(1)
                        .warmupTime(TimeValue.seconds(warmupSeconds))
                        .measurementIterations(3)
                        .measurementTime(TimeValue.seconds(seconds))
                        .addProfiler(CpuProfiler.class)
                        .shouldFailOnError(true)
                        .build())
                .runSingle();
    }

    private static String peerClassPath(String own) throws IOException {
        Path target = home().resolve("peers/target");
        if (!Files.isDirectory(target.resolve("lib"))) {
            throw new IOException("the other stores are not built; run"
                    + " ./mvnw -Ppeers -pl jmh-benchmarks/peers -am -DskipTests package");
        }
        String harness = Arrays.stream(own.split(":"))
                .filter(entry -> entry.matches(".*/(classes|(jmh-core|jopt-simple|commons-math3)-[^/]*)"))
                .collect(Collectors.joining(":"));
        return target.resolve("classes") + ":" + target.resolve("lib") + "/*:" + harness;
    }

    private static Path home() {
        return Path.of(System.getProperty("bench.home", "."));
    }
}
