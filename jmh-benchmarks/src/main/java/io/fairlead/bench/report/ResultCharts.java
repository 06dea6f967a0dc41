package io.fairlead.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Draws charts from the result files that the {@code bench} subcommands write with {@code --out}. */
public final class ResultCharts {
    private static final String CPU = "CPU per operation, microseconds: lower is better";

    private static final String P99 = "p99 latency, microseconds: lower is better";

    private ResultCharts() {}

    /**
     * Returns an SVG chart of a result file, using the medians across rounds.
     *
     * @throws IllegalArgumentException if the file has an unknown kind
     */
    public static String drawSvgChart(Map<String, @Nullable Object> results) {
        String kind = String.valueOf(results.get("kind"));
        return switch (kind) {
            case "compare" ->
                drawBarChart(CPU, extractRuns(results), List.of("case"), "product", "server_cpu_us_per_op");
            case "registry" ->
                drawBarChart(CPU, extractRuns(results), List.of("case"), "registry", "server_cpu_us_per_op");
            case "fleet" ->
                drawBarChart(
                        CPU,
                        extractRuns(results).stream()
                                .filter(run -> run.containsKey("cpu_us_each"))
                                .toList(),
                        List.of("requests"),
                        "case",
                        "cpu_us_each");
            case "products" -> drawBarChart(CPU, extractRuns(results), List.of("case"), "product", "cpu_us_each");
            case "many" -> drawBarChart(P99, extractRuns(results), List.of("case"), "product", "p99_us");
            case "embedded" ->
                drawBarChart(
                        CPU,
                        extractRuns(results),
                        List.of("variant", "command_bytes", "depth"),
                        "library",
                        "cpu_us_per_commit");
            case "failover" -> drawFailoverChart(results);
            default -> throw new IllegalArgumentException("no chart for results of kind '" + kind + "'");
        };
    }

    private static String drawBarChart(
            String title, List<Map<?, ?>> runs, List<String> groupFields, String system, String value) {
        Map<String, Map<String, List<Double>>> groups = new LinkedHashMap<>();
        for (Map<?, ?> run : runs) {
            List<String> name = new ArrayList<>();
            groupFields.forEach(part -> name.add(getFieldAsText(run, part)));
            if (run.get(value) instanceof Number number && Double.isFinite(number.doubleValue())) {
                groups.computeIfAbsent(String.join(" / ", name), ignored -> new LinkedHashMap<>())
                        .computeIfAbsent(getFieldAsText(run, system), ignored -> new ArrayList<>())
                        .add(number.doubleValue());
            }
        }
        BarChart bars = new BarChart(title);
        groups.forEach((name, systems) -> {
            bars.startGroup(name);
            systems.forEach((label, values) -> bars.addBar(label, median(values)));
        });
        return bars.toSvg();
    }

    private static String drawFailoverChart(Map<String, @Nullable Object> results) {
        double[] gaps = getListField(results, "gaps_ms").stream()
                .filter(Number.class::isInstance)
                .mapToDouble(gap -> ((Number) gap).doubleValue())
                .sorted()
                .toArray();
        double[] share = new double[gaps.length];
        Arrays.setAll(share, i -> 100.0 * (i + 1) / gaps.length);
        return new Chart(
                        "Leader killed: time without a write",
                        new Chart.Axis("milliseconds", false),
                        new Chart.Axis("% of failovers (cumulative)", false))
                .addLine(String.valueOf(results.get("product")), gaps, share)
                .toSvg();
    }

    private static List<Map<?, ?>> extractRuns(Map<String, @Nullable Object> results) {
        List<Map<?, ?>> runs = new ArrayList<>();
        for (Object run : getListField(results, "runs")) {
            if (run instanceof Map<?, ?> map) {
                runs.add(map);
            }
        }
        return runs;
    }

    private static List<?> getListField(Map<String, @Nullable Object> results, String name) {
        return results.get(name) instanceof List<?> list ? list : List.of();
    }

    private static String getFieldAsText(Map<?, ?> run, String name) {
        Object value = run.get(name);
        return value instanceof Double number && number == Math.rint(number)
                ? String.valueOf(number.longValue())
                : String.valueOf(value);
    }

    private static double median(List<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int half = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
    }
}
