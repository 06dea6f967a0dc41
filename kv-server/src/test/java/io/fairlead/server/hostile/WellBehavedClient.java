package io.fairlead.server.hostile;

import static io.fairlead.server.hostile.Payloads.ascii;
import static io.fairlead.server.hostile.Payloads.field;
import static io.fairlead.server.hostile.Payloads.join;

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
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    final List<String> failures = new CopyOnWriteArrayList<>();
    final Map<String, Long> slowestMillisByPhase = new ConcurrentSkipListMap<>();
    final AtomicInteger requests = new AtomicInteger();

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final HttpTester http;
    private final ManagedChannel channel;
    private final String token;
    private volatile String phase = "warm-up";

    WellBehavedClient(int port, String token) {
        this.http = new HttpTester(port, PATIENCE);
        this.channel = GrpcRequests.channel(port);
        this.token = token;
    }

    void start() {
        for (int i = 0; i < 10; i++) {
            round();
        }
        slowestMillisByPhase.clear();
        var unused = thread.scheduleWithFixedDelay(this::round, 50, 50, TimeUnit.MILLISECONDS);
    }

    void enter(String newPhase) {
        phase = newPhase;
    }

    void stop() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
            failures.add("the last round did not end");
        }
        channel.shutdownNow();
    }

    private void round() {
        byte[] key = field(1, ascii("small"));
        measure("HTTP put", () -> overHttp("PUT", "value"));
        measure("HTTP get", () -> overHttp("GET", ""));
        measure("gRPC put", () -> overGrpc("Put", join(key, field(2, ascii("value")))));
        measure("gRPC get", () -> overGrpc("Range", key));
    }

    private String overHttp(String method, String body) {
        HttpTester.Answer answer = http.send(method, "/v1/kv/small", body, "Authorization", token);
        return answer.status() == 200 ? "" : answer.status() + " " + answer.body();
    }

    private String overGrpc(String method, byte[] message) {
        Status status = new GrpcRequests("etcdserverpb.KV/" + method, token).call(channel, message, false, PATIENCE);
        return status.isOk() ? "" : status.getCode() + " " + status.getDescription();
    }

    /**
     * Runs a request and records its latency and any error. The supplier returns an error message, or an empty string
     * on success.
     */
    private void measure(String name, Supplier<String> request) {
        String during = phase;
        long start = System.nanoTime();
        String error;
        try {
            error = request.get();
        } catch (RuntimeException e) {
            error = e.toString();
        }
        slowestMillisByPhase.merge(during, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), Math::max);
        requests.incrementAndGet();
        if (!error.isEmpty()) {
            failures.add(name + " during " + during + ": " + error);
        }
    }
}
