package io.fairlead.bench.embedded;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The result of one library in one round at one concurrency level.
 *
 * @param library the library's name
 * @param variant the storage and network configuration
 * @param round the round number
 * @param throttled whether the disk was throttled before or after the measurement
 * @param values the metrics by name
 */
record EmbeddedResult(
        String library, EmbeddedGroup.Variant variant, int round, boolean throttled, Map<String, Double> values) {
    EmbeddedResult {
        values = Map.copyOf(values);
    }

    /** Parses a result line that {@link EmbeddedRunner} printed. */
    static Map<String, Double> parseMetricsLine(String line) {
        Map<String, Double> values = new LinkedHashMap<>();
        for (String pair : line.strip().split(" +", -1)) {
            int equals = pair.lastIndexOf('=');
            values.put(pair.substring(0, equals), Double.valueOf(pair.substring(equals + 1)));
        }
        return values;
    }

    double metricValue(String name) {
        return values.getOrDefault(name, Double.NaN);
    }

    /** Returns a key that is equal for results with the same variant, command size and concurrency. */
    String groupingKey() {
        return variant + " " + Math.round(metricValue("command_bytes")) + " B depth "
                + Math.round(metricValue("depth"));
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("library", library);
        json.put("variant", variant.toString());
        json.put("round", round);
        json.put("throttled", throttled);
        values.entrySet().stream().sorted(Map.Entry.comparingByKey()).forEach(e -> json.put(e.getKey(), e.getValue()));
        return json;
    }
}
