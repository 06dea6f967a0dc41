package io.fairlead.server.service.healthcheck;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.raft.spi.Worker;
import io.fairlead.server.service.registry.CheckKind;
import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.Reachability;
import io.netty.util.NetUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tries to connect to silent instances, to tell those that have stopped from those that may only be cut off.
 *
 * <p><b>Threads:</b> any may call it; the probes run on the worker of the health checks.
 */
final class ConnectionTests {
    private static final long TIMEOUT_MILLIS = 500;
    private static final int MAX_RUNNING = 128;

    /** When more instances are silent, their number alone shows that they may be cut off. */
    static final int MAX_WAITING = 10_000;

    private final InstanceProbe probe;
    private final Worker worker;
    private final Deque<Request> waiting = new ArrayDeque<>();
    private int running;

    private record Request(Instance instance, CompletableFuture<Reachability> result) {}

    ConnectionTests(InstanceProbe probe, Worker worker) {
        this.probe = probe;
        this.worker = worker;
    }

    /** The stage never fails. */
    CompletionStage<Reachability> test(Instance instance) {
        CompletableFuture<Reachability> result = new CompletableFuture<>();
        worker.execute(() -> {
            Request request = new Request(instance, result);
            // A decision waits for the first attempt, which is the one before the record says that it is silent.
            if (instance.isSilent()) {
                waiting.addLast(request);
            } else {
                waiting.addFirst(request);
            }
            if (waiting.size() > MAX_WAITING) {
                waiting.removeLast().result.complete(Reachability.UNKNOWN);
            }
            startWaiting();
        });
        return result;
    }

    private void startWaiting() {
        while (!waiting.isEmpty() && running < Math.min(MAX_RUNNING, probe.capacity() / 4)) {
            running++;
            start(waiting.removeFirst());
        }
    }

    private void start(Request request) {
        var unused = completedFuture(request.instance)
                .thenCompose(this::connect)
                .whenCompleteAsync(
                        (reachability, failure) -> {
                            request.result.complete(failure == null ? reachability : Reachability.UNKNOWN);
                            running--;
                            startWaiting();
                        },
                        worker::execute);
    }

    private CompletionStage<Reachability> connect(Instance instance) {
        if (instance.primaryPort() == 0 || !probe.testsConnectionTo(instance.host())) {
            return completedFuture(Reachability.UNKNOWN);
        }
        CheckSpec spec = CheckSpec.builder(CheckKind.TCP)
                .target(NetUtil.toSocketAddressString(instance.host(), instance.primaryPort()))
                .timeoutMillis(TIMEOUT_MILLIS)
                .build();
        return probe.probe(instance, spec).thenApply(ProbeResult::reachability);
    }
}
