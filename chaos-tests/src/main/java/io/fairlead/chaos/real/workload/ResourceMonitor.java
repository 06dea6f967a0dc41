package io.fairlead.chaos.real.workload;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Cluster;
import io.fairlead.chaos.real.Member;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Samples the members' resource usage, and checks that it has stopped growing: the average of the last quarter of a run
 * may exceed that of the third by at most {@value #TOLERANCE_PERCENT}%. Not thread-safe.
 */
final class ResourceMonitor {
    private static final int TOLERANCE_PERCENT = 10;
    private static final int QUARTERS = 4;

    /** Heap and disk usage are cyclic, and a shorter run has too few cycles. */
    static final Duration MIN_DURATION = Duration.ofMinutes(10);

    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);
    private static final long MIN_SAMPLES = MIN_DURATION.dividedBy(SAMPLE_INTERVAL);
    private static final double MIB = 1 << 20;

    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    /** Records the largest value of any member for each resource. */
    void sample(Cluster cluster) throws IOException, InterruptedException {
        Map<String, Double> largest = new LinkedHashMap<>();
        for (Member member : cluster.members()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/metrics"))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            String page = member.gateway()
                    .httpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
            double heap = sumMetric(page, "jvm_memory_pool_collection_used_bytes");
            largest.merge("heap after garbage collection, MiB", heap / MIB, Math::max);
            largest.merge("resident memory, MiB", sumMetric(page, "process_resident_memory_bytes") / MIB, Math::max);
            largest.merge("file descriptors", sumMetric(page, "process_open_fds"), Math::max);
            largest.merge("threads", sumMetric(page, "jvm_threads_current"), Math::max);
            largest.merge("disk, MiB", diskUsageBytes(member.dataDirectory().toFile()) / MIB, Math::max);
        }
        largest.forEach(this::addSample);
    }

    void addSample(String resource, double value) {
        samples.computeIfAbsent(resource, any -> new ArrayList<>()).add(value);
    }

    /** Returns the sum of a Prometheus metric over all its labels. */
    private static double sumMetric(String page, String name) throws IOException {
        return page.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow(() -> new IOException("the member has no metric " + name));
    }

    /** Returns the total size of a directory tree. Unlike {@link Files#walk}, this tolerates concurrent deletions. */
    private static long diskUsageBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(ResourceMonitor::diskUsageBytes).sum();
    }

    private static double averageOfQuarter(List<Double> values, int quarter) {
        return values.subList(values.size() * quarter / QUARTERS, values.size() * (quarter + 1) / QUARTERS).stream()
                .mapToDouble(value -> value)
                .average()
                .orElse(0);
    }

    List<String> measurements() {
        List<String> lines = new ArrayList<>();
        samples.forEach((resource, values) -> lines.add(IntStream.range(0, QUARTERS)
                .mapToObj(quarter -> Long.toString(Math.round(averageOfQuarter(values, quarter))))
                .collect(Collectors.joining(", ", resource + ", by quarter of the run: ", ""))));
        return lines;
    }

    long sampleCount() {
        return samples.isEmpty() ? 0 : samples.values().iterator().next().size();
    }

    Verdict checkUsageStoppedGrowing() {
        if (sampleCount() < MIN_SAMPLES) {
            return new Verdict.Unknown("no request failed, but the run is too short to check resource usage");
        }
        List<String> growing = samples.entrySet().stream()
                .filter(each -> averageOfQuarter(each.getValue(), 3)
                        > averageOfQuarter(each.getValue(), 2) * (1 + TOLERANCE_PERCENT / 100.0))
                .map(Map.Entry::getKey)
                .toList();
        return growing.isEmpty()
                ? new Verdict.Linearizable(samples.size())
                : new Verdict.NotLinearizable("still growing at the end: " + String.join("; ", growing));
    }
}
