package io.fairlead.bench.report;

import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.LoadResult;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Recorder;
import io.fairlead.bench.load.Watchers;
import io.fairlead.bench.measure.ProcessSample;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/** Reports the result of a load run as text, JSON or HTML. */
public final class LoadReport {
    private static final double NANOS_PER_MICRO = 1000.0;

    private final LoadResult result;

    public LoadReport(LoadResult result) {
        this.result = result;
    }

    /** Returns a one-line description of a load plan. */
    public static String describeLoadPlan(LoadPlan plan) {
        String loop = plan.isOpenLoop()
                ? String.format(
                        Locale.ROOT,
                        "open loop, %,.0f per second%s",
                        plan.rate(),
                        plan.randomArrivals() ? " at random times" : "")
                : plan.clients() + " clients";
        return String.format(
                Locale.ROOT,
                "%s, keys %d B x %,d, values %d B, %s over %d connections",
                plan.workload().mix(),
                plan.workload().keyBytes(),
                plan.workload().keySpace(),
                plan.workload().valueBytes(),
                loop,
                plan.connections());
    }

    /** Prints a human-readable summary. */
    public void print(PrintStream out) {
        Recorder recorder = result.recorder();
        Histogram total = recorder.combinedLatencyHistogram();
        out.println(describeLoadPlan(result.plan()));
        printLine(
                out,
                "throughput",
                "%,.0f ops/s, %,d ops in %.2f s",
                result.opsPerSecond(),
                result.completed(),
                measuredSeconds());
        printLine(out, "latency", "%s", formatLatencies(total));
        Map<Operation, Integer> mix = result.plan().workload().mix().weights();
        if (mix.size() > 1) {
            mix.keySet()
                    .forEach(op ->
                            printLine(out, "  " + op.label(), "%s", formatLatencies(recorder.latencyHistogram(op))));
        }
        printLine(out, "longest gap", "%s", formatDuration(recorder.longestGapNanos()));
        printLine(
                out,
                "errors",
                "%,d%s",
                recorder.errorCount(),
                result.drainTimedOut() ? ", and some requests never completed" : "");
        recorder.errorCountsByMessage()
                .forEach((error, count) -> out.printf(Locale.ROOT, "    %,d x %s%n", count, error));
        if (recorder.notFoundCount() > 0) {
            printLine(
                    out, "not found", "%,d reads found no key; --fill writes them all first", recorder.notFoundCount());
        }
        if (result.plan().watchSettings().watchers() > 0) {
            printWatchEventStats(out);
        }
        if (!result.processes().isEmpty()) {
            printCpu(out);
        }
        printLine(out, "client CPU", "%.2f us/op", result.averagePerOperation(result.ownCpuMicros()));
        if (result.plan().isOpenLoop()) {
            printLine(out, "send delay", "%s", formatLatencies(recorder.sendDelays()));
        }
    }

    private void printWatchEventStats(PrintStream out) {
        Watchers.WatchStats stats = result.watchStats();
        printLine(
                out,
                "events",
                "%,d to %,d watchers",
                stats.events(),
                result.plan().watchSettings().watchers());
        printLine(out, "  delivered", "%s", formatLatencies(stats.delays()));
        if (stats.lost() > 0) {
            printLine(out, "  lost", "%,d watches", stats.lost());
        }
    }

    private void printCpu(PrintStream out) {
        long user = 0;
        long system = 0;
        for (ProcessSample process : result.processes()) {
            user += process.userMicros();
            system += process.systemMicros();
        }
        printLine(
                out,
                "server CPU",
                "%.1f us/op (%.1f user + %.1f system)",
                result.cpuMicrosPerOp(),
                result.averagePerOperation(user),
                result.averagePerOperation(system));
        for (ProcessSample process : result.processes()) {
            printLine(
                    out,
                    "  pid " + process.pid(),
                    "%.1f us/op (%.1f + %.1f), %,d MiB resident, %,d MiB peak",
                    result.averagePerOperation(process.cpuMicros()),
                    result.averagePerOperation(process.userMicros()),
                    result.averagePerOperation(process.systemMicros()),
                    process.residentBytes() >> 20,
                    process.peakResidentBytes() >> 20);
        }
    }

    /** Prints where the CPU time of the servers went, by kind of thread. */
    public void printThreads(PrintStream out) {
        for (int i = 0; i < result.processes().size(); i++) {
            out.printf(
                    Locale.ROOT, "  threads of %d%n", result.processes().get(i).pid());
            result.threads().get(i).entrySet().stream()
                    .limit(12)
                    .forEach(entry -> out.printf(
                            Locale.ROOT,
                            "    %8.2f us/op  %s%n",
                            result.averagePerOperation(entry.getValue()),
                            entry.getKey()));
        }
    }

    private double measuredSeconds() {
        return result.measuredNanos() / 1e9;
    }

    private static void printLine(PrintStream out, String name, String format, Object... values) {
        out.printf(Locale.ROOT, "  %-13s%s%n", name, String.format(Locale.ROOT, format, values));
    }

    private static String formatLatencies(Histogram histogram) {
        return "p50 " + formatDuration(histogram.getValueAtPercentile(50))
                + ", p99 " + formatDuration(histogram.getValueAtPercentile(99))
                + ", p99.9 " + formatDuration(histogram.getValueAtPercentile(99.9))
                + ", max " + formatDuration(histogram.getMaxValue());
    }

    private static String formatDuration(long nanos) {
        if (nanos < 1_000_000) {
            return String.format(Locale.ROOT, "%.0f us", nanos / 1e3);
        }
        return String.format(Locale.ROOT, nanos < 100_000_000 ? "%.2f ms" : "%.0f ms", nanos / 1e6);
    }

    /** Returns the results as a map for a result file. */
    public Map<String, Object> toJson() {
        Recorder recorder = result.recorder();
        LoadPlan plan = result.plan();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("load", describeLoadPlan(plan));
        json.put("mix", plan.workload().mix().toString());
        json.put("key_bytes", plan.workload().keyBytes());
        json.put("value_bytes", plan.workload().valueBytes());
        json.put("key_space", plan.workload().keySpace());
        json.put("connections", plan.connections());
        json.put(plan.isOpenLoop() ? "rate" : "clients", plan.isOpenLoop() ? plan.rate() : plan.clients());
        json.put("warm_up_ops", plan.warmUpOps());
        json.put("ops", result.completed());
        json.put("seconds", measuredSeconds());
        json.put("ops_per_second", result.opsPerSecond());
        json.put("latency_us", latenciesToJson(recorder.combinedLatencyHistogram()));
        for (Operation operation : plan.workload().mix().weights().keySet()) {
            json.put("latency_us_" + operation.label(), latenciesToJson(recorder.latencyHistogram(operation)));
        }
        json.put("sent_late_us", latenciesToJson(recorder.sendDelays()));
        json.put("longest_gap_us", recorder.longestGapNanos() / NANOS_PER_MICRO);
        json.put("errors", new LinkedHashMap<>(recorder.errorCountsByMessage()));
        json.put("not_found", recorder.notFoundCount());
        json.put("load_cpu_us_per_op", result.averagePerOperation(result.ownCpuMicros()));
        if (plan.watchSettings().watchers() > 0) {
            json.put("watchers", plan.watchSettings().watchers());
            json.put("events", result.watchStats().events());
            json.put("watches_lost", result.watchStats().lost());
            json.put("delivery_us", latenciesToJson(result.watchStats().delays()));
        }
        if (!result.processes().isEmpty()) {
            json.put("server_cpu_us_per_op", result.cpuMicrosPerOp());
            json.put("servers", processUsageToJson());
        }
        return json;
    }

    private List<Map<String, Object>> processUsageToJson() {
        List<Map<String, Object>> list = new ArrayList<>();
        for (ProcessSample process : result.processes()) {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("user_us_per_op", result.averagePerOperation(process.userMicros()));
            row.put("system_us_per_op", result.averagePerOperation(process.systemMicros()));
            row.put("resident_mib", process.residentBytes() >> 20);
            row.put("peak_resident_mib", process.peakResidentBytes() >> 20);
            list.add(row);
        }
        return list;
    }

    private static Map<String, Object> latenciesToJson(Histogram histogram) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("mean", histogram.getMean() / NANOS_PER_MICRO);
        for (double percentile : new double[] {50, 90, 99, 99.9, 99.99}) {
            json.put(
                    "p"
                            + (percentile == Math.rint(percentile)
                                    ? Long.toString((long) percentile)
                                    : Double.toString(percentile)),
                    histogram.getValueAtPercentile(percentile) / NANOS_PER_MICRO);
        }
        json.put("max", histogram.getMaxValue() / NANOS_PER_MICRO);
        return json;
    }

    /**
     * Writes {@code result.json}, {@code latency.hgrm}, {@code latency.hlog} and {@code index.html} into a directory.
     */
    public void writeTo(Path directory) throws IOException {
        Files.createDirectories(directory);
        Map<String, Object> conditions = Conditions.captureEnvironment();
        Map<String, Object> whole = new LinkedHashMap<>();
        whole.put("conditions", conditions);
        whole.putAll(toJson());
        ResultFiles.writeJson(directory.resolve("result.json"), whole);
        try (PrintStream out = new PrintStream(
                Files.newOutputStream(directory.resolve("latency.hgrm")), false, StandardCharsets.UTF_8)) {
            result.recorder().combinedLatencyHistogram().outputPercentileDistribution(out, NANOS_PER_MICRO);
        }
        try (PrintStream out = new PrintStream(
                Files.newOutputStream(directory.resolve("latency.hlog")), false, StandardCharsets.UTF_8)) {
            HistogramLogWriter log = new HistogramLogWriter(out);
            log.outputComment("latencies in nanoseconds, one histogram per second, by response time");
            log.outputLogFormatVersion();
            log.outputLegend();
            List<Histogram> intervals = result.recorder().perSecondHistograms();
            for (int i = 0; i < intervals.size(); i++) {
                log.outputIntervalHistogram(i, i + 1.0, intervals.get(i));
            }
        }
        Files.writeString(directory.resolve("index.html"), renderHtml(conditions));
    }

    private String renderHtml(Map<String, Object> conditions) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("throughput", String.format(Locale.ROOT, "%,.0f ops/s", result.opsPerSecond()));
        facts.put("latency", formatLatencies(result.recorder().combinedLatencyHistogram()));
        facts.put("errors", result.recorder().errorCount());
        if (!result.processes().isEmpty()) {
            facts.put("server CPU", String.format(Locale.ROOT, "%.1f us/op", result.cpuMicrosPerOp()));
        }
        return new HtmlPage(describeLoadPlan(result.plan()))
                .addKeyValueTable(facts)
                .addHeading("Latency by percentile")
                .addSvg(percentileChart().toSvg())
                .addHeading("Over time")
                .addSvg(throughputChart().toSvg())
                .addSvg(latencyOverTimeChart().toSvg())
                .addHeading("Conditions")
                .addKeyValueTable(conditions)
                .toHtml();
    }

    private Chart percentileChart() {
        Chart chart = new Chart(
                "latency by percentile",
                new Chart.Axis("1 / (1 - percentile): 10 is p90, 100 is p99, 1000 is p99.9", true),
                new Chart.Axis("microseconds", true));
        for (Operation operation : result.plan().workload().mix().weights().keySet()) {
            Histogram histogram = result.recorder().latencyHistogram(operation);
            if (histogram.getTotalCount() > 0) {
                addPercentiles(chart, operation.label(), histogram);
            }
        }
        return chart;
    }

    private static void addPercentiles(Chart chart, String name, Histogram histogram) {
        List<double[]> points = new ArrayList<>();
        for (double inverse = 1; inverse <= Math.max(10, histogram.getTotalCount()); inverse *= 1.15) {
            double value = histogram.getValueAtPercentile(100 - 100 / inverse) / NANOS_PER_MICRO;
            points.add(new double[] {inverse, value});
        }
        chart.addLine(
                name,
                points.stream().mapToDouble(point -> point[0]).toArray(),
                points.stream().mapToDouble(point -> point[1]).toArray());
    }

    private Chart throughputChart() {
        List<Histogram> intervals = result.recorder().perSecondHistograms();
        double[] seconds = new double[intervals.size()];
        double[] counts = new double[intervals.size()];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = i + 0.5;
            counts[i] = intervals.get(i).getTotalCount();
        }
        return new Chart("throughput", new Chart.Axis("seconds", false), new Chart.Axis("responses per second", false))
                .addLine("successful responses", seconds, counts);
    }

    private Chart latencyOverTimeChart() {
        Chart chart =
                new Chart("latency over time", new Chart.Axis("seconds", false), new Chart.Axis("microseconds", true));
        List<Histogram> intervals = result.recorder().perSecondHistograms();
        for (double percentile : new double[] {50, 99, 100}) {
            double[] seconds = new double[intervals.size()];
            double[] values = new double[intervals.size()];
            for (int i = 0; i < seconds.length; i++) {
                seconds[i] = i + 0.5;
                values[i] = intervals.get(i).getValueAtPercentile(percentile) / NANOS_PER_MICRO;
            }
            chart.addLine(percentile == 100 ? "max" : "p" + Svg.formatNumber(percentile), seconds, values);
        }
        return chart;
    }
}
