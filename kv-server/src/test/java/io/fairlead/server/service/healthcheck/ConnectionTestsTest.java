package io.fairlead.server.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.ManualWorker;
import io.fairlead.server.service.registry.Reachability;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionTestsTest {
    @Test
    void attempts_beyond_the_queue_limit_end_without_a_result() {
        ManualWorker worker = new ManualWorker();
        AtomicInteger started = new AtomicInteger();
        ConnectionTests tests = new ConnectionTests(
                (instance, check) -> {
                    started.incrementAndGet();
                    return new CompletableFuture<>();
                },
                worker);
        Instance instance = new InstanceBuilder()
                .service("s")
                .id("i")
                .host("127.0.0.1")
                .port(1)
                .build();
        int count = 2 * ConnectionTests.MAX_WAITING;

        List<CompletableFuture<Reachability>> results = IntStream.range(0, count)
                .mapToObj(i -> tests.test(instance).toCompletableFuture())
                .toList();

        assertThat(results.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join))
                .hasSize(count - started.get() - ConnectionTests.MAX_WAITING)
                .containsOnly(Reachability.UNKNOWN);
    }
}
