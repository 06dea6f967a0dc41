package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.join;
import static io.fairlead.server.hostile.Payloads.protobufField;

import io.fairlead.server.HttpTester;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Puts and gets a small value over HTTP and gRPC every 50 ms on its own thread, and records latencies and failures. */
final class WellBehavedClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    final List<String> failures = new CopyOnWriteArrayList<>();
    final Map<String, Long> slowestMillisByPhase = new ConcurrentSkipListMap<>();
    final AtomicInteger requests = new AtomicInteger();

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final HttpTester http;
    private final ManagedChannel channel;
    private final String token;
    private volatile String phase = "warm-up";

    WellBehavedClient(int port, String token) {
        this.http = new HttpTester(port, TIMEOUT);
        this.channel = GrpcRequests.openChannel(port);
        this.token = token;
    }

    void start() {
        for (int i = 0; i < 10; i++) {
            sendRequests();
        }
        slowestMillisByPhase.clear();
        var unused = thread.scheduleWithFixedDelay(this::sendRequests, 50, 50, TimeUnit.MILLISECONDS);
    }

    void enterPhase(String newPhase) {
        phase = newPhase;
    }

    void stop() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
            failures.add("the last round did not end");
        }
        channel.shutdownNow();
    }

    private void sendRequests() {
        byte[] key = protobufField(1, ascii("small"));
        runAndRecordLatency("HTTP put", () -> sendHttp("PUT", "value"));
        runAndRecordLatency("HTTP get", () -> sendHttp("GET", ""));
        runAndRecordLatency("gRPC put", () -> sendGrpc("Put", join(key, protobufField(2, ascii("value")))));
        runAndRecordLatency("gRPC get", () -> sendGrpc("Range", key));
    }

    private String sendHttp(String method, String body) {
        HttpTester.HttpResult response = http.send(method, "/v1/kv/small", body, "Authorization", token);
        return response.status() == 200 ? "" : response.status() + " " + response.body();
    }

    private String sendGrpc(String method, byte[] message) {
        Status status =
                new GrpcRequests("etcdserverpb.KV/" + method, token).callAndGetStatus(channel, message, false, TIMEOUT);
        return status.isOk() ? "" : status.getCode() + " " + status.getDescription();
    }

    /**
     * Runs a request and records its latency and any error. The supplier returns an error message, or an empty string
     * on success.
     */
    private void runAndRecordLatency(String name, Supplier<String> request) {
        String currentPhase = phase;
        long start = System.nanoTime();
        String error;
        try {
            error = request.get();
        } catch (RuntimeException e) {
            error = e.toString();
        }
        slowestMillisByPhase.merge(currentPhase, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), Math::max);
        requests.incrementAndGet();
        if (!error.isEmpty()) {
            failures.add(name + " during " + currentPhase + ": " + error);
        }
    }
}
