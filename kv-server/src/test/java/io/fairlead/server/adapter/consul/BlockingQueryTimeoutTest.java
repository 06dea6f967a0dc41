package io.fairlead.server.adapter.consul;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.auth.Need;
import io.fairlead.raft.runtime.SystemClock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.AdapterSupport;
import io.fairlead.server.HttpTester;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.consul.ConsulRules;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.SelfPreservation;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests writes that are applied after a blocking query times out but before it responds. */
@KvCluster
class BlockingQueryTimeoutTest {
    private final HttpTester http;
    private final WebRoutes routes = new WebRoutes();

    BlockingQueryTimeoutTest(EmbeddedKv kv) {
        http = AdapterSupport.httpClientFor(kv.members().get(0));
        Replica replica = kv.members().get(0).server().replica();
        RegistryRules rules = RegistryRules.DEFAULTS;
        SelfPreservation selfPreservation = replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Freshness.LOCAL,
                        Length.SHORT,
                        store -> new SelfPreservation(rules, new SystemClock(), store))
                .toCompletableFuture()
                .join();
        Registry registry = new Registry(
                replica,
                Clock.systemUTC(),
                new IdleWorker(),
                new LeaderJobs(replica, new IdleWorker(), Clock.systemUTC()),
                2,
                rules,
                selfPreservation);
        new ConsulRoutes(registry, replica, new IdleWorker(), ConsulRules.DEFAULTS).addTo(routes);
        eventually(() -> assertThat(
                        invokeGetRoute("/v1/catalog/services", Map.of()).join().status())
                .isEqualTo(200));
    }

    @Test
    void catalog_query_returns_a_new_index_with_a_new_instance() {
        Responses responses = writeDuringQueryTimeout("/v1/health/service/added", () -> registerService("added"));

        assertThat(bodyTextOf(responses.after)).contains("added");
        assertThat(consulIndexOf(responses.after)).isGreaterThan(consulIndexOf(responses.before));
    }

    @Test
    void catalog_query_returns_a_new_index_without_a_removed_instance() {
        registerService("removed");
        Responses responses = writeDuringQueryTimeout(
                "/v1/catalog/services", () -> http.send("PUT", "/v1/agent/service/deregister/removed"));

        assertThat(bodyTextOf(responses.after)).doesNotContain("removed");
        assertThat(consulIndexOf(responses.after)).isGreaterThan(consulIndexOf(responses.before));
    }

    @Test
    void catalog_query_keeps_its_index_if_another_service_changes() {
        registerService("stable");
        Responses responses = writeDuringQueryTimeout("/v1/health/service/stable", () -> registerService("other"));

        assertThat(bodyTextOf(responses.after)).isEqualTo(bodyTextOf(responses.before));
        assertThat(consulIndexOf(responses.after)).isEqualTo(consulIndexOf(responses.before));
    }

    @Test
    void key_query_returns_a_new_index_with_a_new_value() {
        new ConsulCalls(http).putKey("key", "1");
        Responses responses = writeDuringQueryTimeout("/v1/kv/key", () -> new ConsulCalls(http).putKey("key", "2"));

        assertThat(bodyTextOf(responses.after)).isNotEqualTo(bodyTextOf(responses.before));
        assertThat(consulIndexOf(responses.after)).isGreaterThan(consulIndexOf(responses.before));
    }

    private record Responses(WebResponse before, WebResponse after) {}

    /**
     * Runs a blocking query and delays its timeout until {@code write} is applied. Returns the responses from before
     * and after the write.
     */
    private Responses writeDuringQueryTimeout(String path, Runnable write) {
        WebResponse before = invokeGetRoute(path, Map.of()).join();
        ExecutorService eventLoop = Executors.newSingleThreadExecutor();
        try {
            CallerExecutor.bind(eventLoop);
            Map<String, String> query = Map.of("index", "" + consulIndexOf(before), "wait", "100ms");
            CompletableFuture<WebResponse> blocked = CompletableFuture.completedFuture(path)
                    .thenComposeAsync(
                            same -> {
                                CompletableFuture<WebResponse> response = invokeGetRoute(path, query);
                                write.run(); // The query can resume only after this task, and no change wakes it.
                                return response;
                            },
                            eventLoop);
            return new Responses(before, blocked.join());
        } finally {
            eventLoop.shutdown();
        }
    }

    private void registerService(String service) {
        assertThat(http.send("PUT", "/v1/agent/service/register", "{\"Name\":\"" + service + "\"}")
                        .status())
                .isEqualTo(200);
    }

    private CompletableFuture<WebResponse> invokeGetRoute(String path, Map<String, String> query) {
        WebRoutes.Match match = routes.find("GET", path).orElseThrow();
        WebRequest request = new WebRequest(
                "GET", path, match.parameters(), new Fields(query), new Fields(Map.of()), HttpBody.NONE, Caller.SERVER);
        return match.route().handler().handle(request).toCompletableFuture();
    }

    private static long consulIndexOf(WebResponse response) {
        return Long.parseLong(response.headers().getOrDefault("X-Consul-Index", "missing"));
    }

    private static String bodyTextOf(WebResponse response) {
        return new String(response.content().plain(), UTF_8);
    }

    private record Fields(Map<String, String> values) implements RequestFields {
        @Override
        public @Nullable String get(String name) {
            return values.get(name);
        }

        @Override
        public List<Map.Entry<String, String>> all() {
            return List.copyOf(values.entrySet());
        }
    }

    /** Runs no task, so a query ends only by its timeout. */
    private static final class IdleWorker implements Worker {

        @Override
        public void execute(Runnable task) {}

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return () -> {};
        }

        @Override
        public boolean isCurrent() {
            return false;
        }

        @Override
        public void close() {}
    }
}
