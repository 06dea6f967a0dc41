package io.fairlead.bench.measure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;

/** Reads values from a member's {@code /metrics} endpoint. */
public final class MetricsScraper {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Matches the metrics for a JVM's old generation and for Go's whole heap. Both can include garbage. */
    private static final Pattern HEAP = Pattern.compile(
            "jvm_memory_pool_used_bytes\\{pool=\"[^\"]*((Tenured|Old) Gen|Shenandoah).*|go_memstats_heap_alloc_bytes .*");

    private MetricsScraper() {}

    /** Fetches the metrics of the member at this address. */
    static String fetchMetrics(InetSocketAddress member) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + member.getHostString() + ":" + member.getPort() + "/metrics"))
                .timeout(TIMEOUT)
                .build();
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Returns whether the member reports itself as the leader. This works without authentication. */
    public static boolean isLeader(InetSocketAddress member) throws IOException, InterruptedException {
        return fetchMetrics(member).contains("\netcd_server_is_leader 1");
    }

    /** The number of leader changes that a member has seen, including the first election. */
    public static long fetchLeaderChangeCount(InetSocketAddress member) throws IOException, InterruptedException {
        return (long)
                sumMatchingMetrics(fetchMetrics(member), Pattern.compile("etcd_server_leader_changes_seen_total .*"));
    }

    /**
     * Returns the bytes in use in a JVM member's old generation, or in the whole heap for Go and Shenandoah. The value
     * can include garbage.
     */
    public static long readHeapUsageBytes(InetSocketAddress member) throws IOException, InterruptedException {
        return readHeapUsageBytes(fetchMetrics(member));
    }

    static long readHeapUsageBytes(String page) {
        return (long) sumMatchingMetrics(page, HEAP);
    }

    private static double sumMatchingMetrics(String page, Pattern samples) {
        return page.lines()
                .filter(line -> samples.matcher(line).matches())
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
