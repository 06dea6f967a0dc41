package io.fairlead.bench.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.bench.measure.Median;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
    public static String drawSvgChart(JsonNode results) {
        String kind = results.path("kind").asText();
        JsonNode runs = results.path("runs");
        return switch (kind) {
            case "compare" -> drawBarChart(CPU, runs, List.of("case"), "product", "server_cpu_us_per_op");
            case "registry" -> drawBarChart(CPU, runs, List.of("case"), "registry", "server_cpu_us_per_op");
            case "fleet" -> drawBarChart(CPU, runs, List.of("requests"), "case", "cpu_us_each");
            case "products" -> drawBarChart(CPU, runs, List.of("case"), "product", "cpu_us_each");
            case "many" -> drawBarChart(P99, runs, List.of("case"), "product", "p99_us");
            case "embedded" ->
                drawBarChart(CPU, runs, List.of("variant", "command_bytes", "depth"), "library", "cpu_us_per_commit");
            case "failover" -> drawFailoverChart(results);
            default -> throw new IllegalArgumentException("no chart for results of kind '" + kind + "'");
        };
    }

    private static String drawBarChart(
            String title, JsonNode runs, List<String> groupFields, String system, String value) {
        Map<String, Map<String, List<Double>>> groups = new LinkedHashMap<>();
        for (JsonNode run : runs) {
            List<String> name = new ArrayList<>();
            groupFields.forEach(part -> name.add(run.path(part).asText()));
            if (run.path(value).isNumber()) {
                groups.computeIfAbsent(String.join(" / ", name), ignored -> new LinkedHashMap<>())
                        .computeIfAbsent(run.path(system).asText(), ignored -> new ArrayList<>())
                        .add(run.path(value).asDouble());
            }
        }
        BarChart bars = new BarChart(title);
        groups.forEach((name, systems) -> {
            bars.startGroup(name);
            systems.forEach((label, values) ->
                    bars.addBar(label, Median.of(values.stream().mapToDouble(Double::doubleValue))));
        });
        return bars.toSvg();
    }

    private static String drawFailoverChart(JsonNode results) {
        double[] gaps = results.path("gaps_ms")
                .valueStream()
                .filter(JsonNode::isNumber)
                .mapToDouble(JsonNode::asDouble)
                .sorted()
                .toArray();
        double[] share = new double[gaps.length];
        Arrays.setAll(share, i -> 100.0 * (i + 1) / gaps.length);
        return new Chart(
                        "Leader killed: time without a write",
                        new Chart.Axis("milliseconds", false),
                        new Chart.Axis("% of failovers (cumulative)", false))
                .addLine(results.path("product").asText(), gaps, share)
                .toSvg();
    }
}
