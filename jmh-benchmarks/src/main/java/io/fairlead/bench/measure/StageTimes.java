package io.fairlead.bench.measure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The time that a member's writes spend in each stage, parsed from its Prometheus histograms. */
public final class StageTimes {
    private static final Pattern SAMPLE = Pattern.compile(
            "(fairlead_stage_seconds|etcd_disk_wal_fsync_duration_seconds)_(bucket|sum|count)(?:\\{(.*)})? (\\S+)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

    private final Map<String, Histogram> stages;

    private StageTimes(Map<String, Histogram> stages) {
        this.stages = stages;
    }

    /**
     * The histogram of one stage: the sample count, the total time, and cumulative counts by upper bound in seconds.
     */
    public static final class Histogram {
        private double count;
        private double seconds;
        private final TreeMap<Double, Double> buckets = new TreeMap<>();

        /** Returns the number of samples. */
        public double count() {
            return count;
        }

        /** The average in microseconds. */
        public double meanMicros() {
            return count == 0 ? 0 : seconds / count * 1e6;
        }

        /**
         * Returns an upper bound for the given quantile, in microseconds. It is a bucket boundary, so it can be up to
         * twice the true value.
         */
        public double quantileBoundMicros(double quantile) {
            for (Map.Entry<Double, Double> bucket : buckets.entrySet()) {
                if (bucket.getValue() >= quantile * count) {
                    return bucket.getKey() * 1e6;
                }
            }
            return Double.POSITIVE_INFINITY;
        }

        private Histogram deltaSince(Histogram before) {
            Histogram difference = new Histogram();
            difference.count = count - before.count;
            difference.seconds = seconds - before.seconds;
            buckets.forEach(
                    (bound, value) -> difference.buckets.put(bound, value - before.buckets.getOrDefault(bound, 0.0)));
            return difference;
        }
    }

    /** Fetches the stage histograms of the member at this address. */
    public static StageTimes fetchFromMember(InetSocketAddress member) throws IOException, InterruptedException {
        return parse(MetricsScraper.fetchMetrics(member));
    }

    static StageTimes parse(String page) {
        Map<String, Histogram> stages = new LinkedHashMap<>();
        page.lines().forEach(line -> {
            Matcher sample = SAMPLE.matcher(line);
            if (sample.matches()) {
                Map<String, String> labels = parseLabels(sample.group(3));
                String stage = labels.getOrDefault("stage", "log-sync");
                Histogram histogram = stages.computeIfAbsent(stage, name -> new Histogram());
                double value = Double.parseDouble(sample.group(4));
                switch (sample.group(2)) {
                    case "sum" -> histogram.seconds = value;
                    case "count" -> histogram.count = value;
                    default -> histogram.buckets.put(parseBucketBound(labels.getOrDefault("le", "+Inf")), value);
                }
            }
        });
        return new StageTimes(stages);
    }

    private static Map<String, String> parseLabels(@org.jspecify.annotations.Nullable String text) {
        Map<String, String> labels = new LinkedHashMap<>();
        if (text != null) {
            Matcher label = LABEL.matcher(text);
            while (label.find()) {
                labels.put(label.group(1), label.group(2));
            }
        }
        return labels;
    }

    private static double parseBucketBound(String text) {
        return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
    }

    /** Returns each stage's histogram of the samples since an earlier reading. */
    public Map<String, Histogram> deltaSince(StageTimes before) {
        Map<String, Histogram> difference = new LinkedHashMap<>();
        stages.forEach((stage, histogram) ->
                difference.put(stage, histogram.deltaSince(before.stages.getOrDefault(stage, new Histogram()))));
        return difference;
    }
}
