package io.fairlead.bench.embedded;

import io.fairlead.bench.measure.Median;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Prints a table of each library's median results across rounds. */
final class EmbeddedTable {
    private final List<EmbeddedResult> results;

    EmbeddedTable(List<EmbeddedResult> results) {
        this.results = List.copyOf(results);
    }

    /** Returns the median of a metric. Runs on a throttled disk are used only if there are no others. */
    double median(String key, String library, String name) {
        List<EmbeddedResult> all = resultsFor(key, library);
        List<EmbeddedResult> unthrottled =
                all.stream().filter(result -> !result.throttled()).toList();
        List<EmbeddedResult> usable = unthrottled.isEmpty() ? all : unthrottled;
        return Median.of(usable.stream().mapToDouble(result -> result.metricValue(name)));
    }

    private List<EmbeddedResult> resultsFor(String key, String library) {
        return results.stream()
                .filter(result ->
                        result.groupingKey().equals(key) && result.library().equals(library))
                .toList();
    }

    void print(PrintStream out) {
        out.printf(
                "%-26s %-10s %12s %10s %10s %10s %10s%n",
                "", "library", "commits/s", "CPU us", "bytes", "p50 us", "p99 us");
        Set<String> keys = new LinkedHashSet<>();
        Set<String> libraries = new LinkedHashSet<>();
        for (EmbeddedResult result : results) {
            keys.add(result.groupingKey());
            libraries.add(result.library());
        }
        for (String key : keys) {
            for (String library : libraries) {
                if (!resultsFor(key, library).isEmpty()) {
                    out.printf(
                            Locale.ROOT,
                            "%-26s %-10s %,12.0f %10.2f %,10.0f %,10.0f %,10.0f%s%n",
                            key,
                            library,
                            median(key, library, "commits_per_second"),
                            median(key, library, "cpu_us_per_commit"),
                            median(key, library, "allocated_bytes_per_commit"),
                            median(key, library, "p50_us"),
                            median(key, library, "p99_us"),
                            warningSuffix(key, library));
                }
            }
        }
    }

    private String warningSuffix(String key, String library) {
        List<EmbeddedResult> all = resultsFor(key, library);
        double failures = Arrays.stream(
                        all.stream().mapToDouble(r -> r.metricValue("failures")).toArray())
                .sum();
        return (all.stream().allMatch(EmbeddedResult::throttled) ? "  throttled disk" : "")
                + (failures > 0 ? "  failures" : "");
    }
}
