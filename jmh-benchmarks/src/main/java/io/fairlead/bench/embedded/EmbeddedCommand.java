package io.fairlead.bench.embedded;

import io.fairlead.bench.embedded.EmbeddedGroup.Variant;
import io.fairlead.bench.embedded.LibraryCatalog.Library;
import io.fairlead.bench.measure.DiskProbe;
import io.fairlead.bench.report.ResultFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code bench embedded}, which compares Raft libraries. */
@Command(
        name = "embedded",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description =
                "Compares Raft libraries. Each run has three members in one JVM, and the JVMs run one at" + " a time.")
public final class EmbeddedCommand implements Callable<Integer> {
    private static final long RECOVERY_MILLIS = 120_000;

    @Option(
            names = "--libraries",
            split = ",",
            defaultValue = "fairlead",
            description =
                    "Libraries to measure: fairlead, jraft, microraft, ratis, aeron (default:" + " ${DEFAULT-VALUE}).")
    private List<String> libraries = new ArrayList<>();

    @Option(
            names = "--variants",
            split = ",",
            defaultValue = "DURABLE",
            description = "Variants to measure: MEMORY (no disk, no network), LOG (no network), DURABLE, DEFAULTS"
                    + " (default: ${DEFAULT-VALUE}).")
    private List<Variant> variants = new ArrayList<>();

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "16,256",
            description = "Command sizes in bytes (default: ${DEFAULT-VALUE}).")
    private List<Integer> sizes = new ArrayList<>();

    @Option(
            names = "--depths",
            split = ",",
            paramLabel = "N:WARMUP:OPS",
            description = "Numbers of concurrent, warm-up and measured proposals (default:"
                    + " 1024:300000:400000,64:60000:100000,1:2000:4000).")
    private List<String> depths = List.of("1024:300000:400000", "64:60000:100000", "1:2000:4000");

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Number of rounds; each round measures every candidate (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--jvm-flags",
            split = " ",
            defaultValue = "-Xms1g -Xmx1g -XX:+UseParallelGC",
            description = "Flags for all measured JVMs (default: ${DEFAULT-VALUE}).")
    private List<String> jvmFlags = new ArrayList<>();

    @Option(names = "--threads", description = "Also show the CPU time per thread type.")
    private boolean threads;

    @Option(
            names = "--dir",
            defaultValue = "target/embedded",
            description = "Directory for the Raft logs, on the disk to measure (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Option(
            names = "--patience",
            defaultValue = "300",
            description = "Seconds after which a JVM is killed (default: ${DEFAULT-VALUE}).")
    private long timeoutSeconds;

    @Option(names = "--out", paramLabel = "FILE", description = "File for all results, in JSON.")
    private @Nullable Path out;

    private final Map<String, String> descriptions = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        LibraryCatalog known = new LibraryCatalog(Path.of(System.getProperty("bench.home", "jmh-benchmarks")));
        List<Library> chosen = new ArrayList<>();
        for (String library : libraries) {
            chosen.add(known.findLibrary(library));
        }
        depths.forEach(LoadLevel::parse);
        DiskProbe probe = new DiskProbe(directory);
        System.out.printf(Locale.ROOT, "disk: %,.0f syncs/s%n", probe.measureSyncsPerSecond());
        List<EmbeddedResult> results = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (Variant variant : variants) {
                for (int size : sizes) {
                    for (Library peer : chosen) {
                        results.addAll(measureLibrary(peer, variant, size, round, probe));
                    }
                }
            }
        }
        new EmbeddedTable(results).print(System.out);
        if (out != null) {
            writeResultsAsJson(out, results);
        }
        return 0;
    }

    private List<EmbeddedResult> measureLibrary(Library peer, Variant variant, int size, int round, DiskProbe probe)
            throws IOException, InterruptedException {
        probe.awaitEndOfThrottling(RECOVERY_MILLIS);
        double before = probe.measureSyncsPerSecond();
        List<Map<String, Double>> lines = runInNewJvm(peer, variant, size);
        double after = probe.measureSyncsPerSecond();
        boolean throttled = variant != Variant.MEMORY && (probe.isThrottled(before) || probe.isThrottled(after));
        List<EmbeddedResult> results = new ArrayList<>();
        for (Map<String, Double> values : lines) {
            EmbeddedResult result = new EmbeddedResult(peer.name(), variant, round, throttled, values);
            results.add(result);
            printResult(result, before, after);
        }
        return results;
    }

    private void printResult(EmbeddedResult result, double before, double after) {
        System.out.printf(
                Locale.ROOT,
                "round %d %-10s %-24s %,9.0f/s %8.2f us CPU %,7.0f B  p50 %,7.0f us  p99 %,8.0f us  disk %,.0f/%,.0f%s%s%n",
                result.round(),
                result.library(),
                result.groupingKey(),
                result.metricValue("commits_per_second"),
                result.metricValue("cpu_us_per_commit"),
                result.metricValue("allocated_bytes_per_commit"),
                result.metricValue("p50_us"),
                result.metricValue("p99_us"),
                before,
                after,
                result.throttled() ? " throttled" : "",
                result.metricValue("failures") > 0
                        ? String.format(Locale.ROOT, " FAILED %.0f", result.metricValue("failures"))
                        : "");
        if (threads) {
            result.values().entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith("cpu_us/"))
                    .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                    .limit(12)
                    .forEach(entry -> System.out.printf(
                            Locale.ROOT,
                            "    %8.2f us  %s%n",
                            entry.getValue(),
                            entry.getKey().substring(7)));
        }
    }

    private List<Map<String, Double>> runInNewJvm(Library peer, Variant variant, int size)
            throws IOException, InterruptedException {
        Path data = directory.toAbsolutePath().resolve(peer.name());
        ResultFiles.deleteRecursively(data);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-XX:+IgnoreUnrecognizedVMOptions");
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(jvmFlags);
        command.addAll(peer.flags());
        command.addAll(List.of("-cp", peer.classPath()));
        String logging = System.getProperty("logback.configurationFile");
        if (logging != null) {
            command.add("-Dlogback.configurationFile=" + logging);
        }
        command.add(EmbeddedRunner.class.getName());
        command.addAll(List.of(peer.className(), variant.name(), data.toString(), Integer.toString(size)));
        command.addAll(depths);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        CompletableFuture.delayedExecutor(timeoutSeconds, TimeUnit.SECONDS).execute(process::destroyForcibly);
        try {
            return readResults(process, peer.name() + " " + variant);
        } finally {
            process.destroyForcibly().waitFor();
            ResultFiles.deleteRecursively(data);
        }
    }

    private List<Map<String, Double>> readResults(Process process, String label) throws IOException {
        List<Map<String, Double>> lines = new ArrayList<>();
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (line.startsWith(EmbeddedRunner.RESULT_PREFIX)) {
                    lines.add(EmbeddedResult.parseMetricsLine(line.substring(EmbeddedRunner.RESULT_PREFIX.length())));
                } else if (line.startsWith(EmbeddedRunner.DESCRIPTION)) {
                    descriptions.put(label, line.substring(EmbeddedRunner.DESCRIPTION.length()));
                } else if (line.equals(EmbeddedRunner.UNSUPPORTED)) {
                    return List.of();
                }
            }
        }
        if (lines.size() < depths.size()) {
            System.out.println(label + " ended after " + lines.size() + " of " + depths.size() + " measurements");
        }
        return lines;
    }

    private void writeResultsAsJson(Path file, List<EmbeddedResult> results) throws IOException {
        Map<String, Object> json = ResultFiles.newResults("embedded");
        json.put("jvm_flags", String.join(" ", jvmFlags));
        json.put("libraries", descriptions);
        json.put("depths", depths);
        json.put("runs", results.stream().map(EmbeddedResult::toJson).toList());
        ResultFiles.writeJson(file, json);
    }
}
