package io.fairlead.bench.compare;

import io.fairlead.bench.measure.ProcessUsage;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends registry heartbeats and lookups over HTTP, and measures their total CPU cost on all members. */
final class FleetLoad {
    /** The queries whose cost grows with the number of registered instances. */
    static final List<Query> QUERIES = List.of(
            new Query("services", "/registry/v1/services", "application/json"),
            new Query("service-of-half", "/registry/v1/services/" + FleetLoad.LARGE, "application/json"),
            new Query("resolve-of-half", "/registry/v1/services/" + FleetLoad.LARGE + "/resolve", "application/json"),
            new Query("eureka-json", "/eureka/apps", "application/json"),
            new Query("eureka-xml", "/eureka/apps", "application/xml"));

    private static final String LARGE = "large";
    private static final int PER_SERVICE = 10;
    private static final int MAX_IN_FLIGHT = 64;

    /**
     * The TTL outlasts a run, so that heartbeats can pause during other measurements. It does not affect the cost of a
     * heartbeat.
     */
    private static final long TTL_SECONDS = 3600;

    private final Cluster cluster;
    private final int instances;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicInteger failures = new AtomicInteger();
    private double idleShare;

    /** A registry query and the media type that it accepts. */
    record Query(String name, String path, String accept) {}

    FleetLoad(Cluster cluster, int instances) {
        this.cluster = cluster;
        this.instances = instances;
    }

    void registerAllInstances() throws IOException, InterruptedException {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        for (int i = 0; i < instances; i++) {
            String body = "{\"host\":\"10.1." + i / 256 + "." + i % 256 + "\",\"port\":8080,\"zone\":\"z" + i % 3
                    + "\",\"ttlSeconds\":" + TTL_SECONDS
                    + ",\"metadata\":{\"version\":\"1.4.2\",\"management.port\":\"8081\"}}";
            sendAsyncWithLimit(
                    newRequestBuilder(i, instanceUrlPath(i)).PUT(HttpRequest.BodyPublishers.ofString(body)), permits);
        }
        awaitResponses(permits);
    }

    /** Sends warm-up heartbeats as fast as the cluster accepts them. */
    void warmUp(int heartbeats) throws IOException, InterruptedException {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        for (int beat = 0; beat < heartbeats; beat++) {
            sendHeartbeat(beat % instances, permits);
        }
        awaitResponses(permits);
    }

    /** Sends evenly spaced heartbeats for all instances, and returns the members' CPU usage in cores. */
    double measureHeartbeatCpu(int rounds, Duration interval) throws IOException, InterruptedException {
        Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
        long startNanos = System.nanoTime();
        long before = readClusterCpuMicros();
        for (int beat = 0; beat < rounds * instances; beat++) {
            TimeUnit.NANOSECONDS.sleep(startNanos + interval.toNanos() * beat / instances - System.nanoTime());
            sendHeartbeat(beat % instances, permits);
        }
        awaitResponses(permits);
        return (readClusterCpuMicros() - before) * 1e3 / (System.nanoTime() - startNanos);
    }

    private void sendHeartbeat(int instance, Semaphore permits) throws InterruptedException {
        sendAsyncWithLimit(
                newRequestBuilder(instance, instanceUrlPath(instance) + "/heartbeat")
                        .POST(HttpRequest.BodyPublishers.noBody()),
                permits);
    }

    /**
     * Repeats a query, with gzip enabled as in real registry clients.
     *
     * @param isChanging whether an instance is modified before each query; the cost of that write is excluded
     * @return the CPU time per response in microseconds
     */
    double measureQueryCpu(Query query, int count, boolean isChanging) throws IOException, InterruptedException {
        double micros = 0;
        for (int i = 0; i < 2 * count; i++) {
            if (isChanging) {
                String weight = "{\"weight\":" + (2 + i % 7) + "}";
                sendAndWait(newRequestBuilder(0, instanceUrlPath(i % instances))
                        .method("PATCH", HttpRequest.BodyPublishers.ofString(weight)));
            }
            long startNanos = System.nanoTime();
            long before = readClusterCpuMicros();
            sendAndWait(newRequestBuilder(0, query.path)
                    .header("accept", query.accept)
                    .header("accept-encoding", "gzip"));
            if (i >= count) {
                micros += readClusterCpuMicros() - before - idleShare * (System.nanoTime() - startNanos) / 1e3;
            }
        }
        return micros / count;
    }

    /** Measures the members' idle CPU usage, which is subtracted from the cost of queries. */
    void measureIdleCpu(Duration time) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long before = readClusterCpuMicros();
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        idleShare = (readClusterCpuMicros() - before) * 1e3 / (System.nanoTime() - startNanos);
    }

    private void sendAndWait(HttpRequest.Builder request) throws IOException, InterruptedException {
        int status = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
        if (status != 200) {
            throw new IOException("request failed with HTTP status " + status);
        }
    }

    private static String instanceUrlPath(int instance) {
        String service = instance % 2 == 0 ? LARGE : "service-" + instance / 2 / PER_SERVICE;
        return "/registry/v1/services/" + service + "/instances/i" + instance;
    }

    private HttpRequest.Builder newRequestBuilder(int client, String path) {
        Member member = cluster.members().get(client % cluster.members().size());
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + member.clientAddress().getPort() + path))
                .timeout(Duration.ofMinutes(1));
    }

    private void sendAsyncWithLimit(HttpRequest.Builder request, Semaphore permits) throws InterruptedException {
        permits.acquire();
        var unused = http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .whenComplete((response, failure) -> {
                    if (failure != null || response.statusCode() >= 300) {
                        failures.incrementAndGet();
                    }
                    permits.release();
                });
    }

    private void awaitResponses(Semaphore permits) throws IOException, InterruptedException {
        permits.acquire(MAX_IN_FLIGHT);
        if (failures.get() > 0) {
            throw new IOException(failures + " requests failed");
        }
    }

    private long readClusterCpuMicros() throws IOException {
        long micros = 0;
        for (long pid : cluster.pids()) {
            micros += ProcessUsage.readForPid(pid).cpuMicros();
        }
        return micros;
    }
}
