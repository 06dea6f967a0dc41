package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.AdapterSupport.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.runtime.SystemClock;
import io.fairlead.raft.runtime.ThreadWorkers;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.TestMember;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.SelfPreservation;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The registry publishes a snapshot before it reports the changes, from which a delta takes its removals. */
class EurekaDeltaTest {
    private static final String INSTANCE = "{\"instance\":{\"instanceId\":\"a\",\"app\":\"LEAVING\",\"hostName\":\"h\","
            + "\"ipAddr\":\"192.0.2.1\",\"dataCenterInfo\":{\"name\":\"MyOwn\"}}}";

    private final WebRoutes routes = new WebRoutes();

    @Test
    void delta_lists_a_removal_that_the_listeners_have_not_received_yet() throws IOException {
        CompletableFuture<Boolean> delivery = new CompletableFuture<>();
        try (TestMember member = new TestMember();
                Worker worker = new ThreadWorkers("test-").start("registry")) {
            Registry registry = newRegistry(member.replica(), worker);
            registry.addListener(events -> {
                if (events.stream().anyMatch(event -> event.kind() == RegistryEvent.Kind.LEFT)) {
                    delivery.join();
                }
            });
            new EurekaRoutes(member.replica(), registry, Clock.systemUTC(), EurekaRules.DEFAULTS).addTo(routes);
            eventually(() -> assertThat(call("POST", "/eureka/apps/LEAVING", INSTANCE)
                            .join()
                            .status())
                    .isEqualTo(204));
            CompletableFuture<WebResponse> delta;
            try {
                var unused = call("DELETE", "/eureka/apps/LEAVING/a", "");
                eventually(() -> assertThat(registry.localServices()).isEmpty());

                delta = call("GET", "/eureka/apps/delta", "");
                call("GET", "/eureka/apps", "").join(); // Gives the delta the time to be rendered too early.
            } finally {
                delivery.complete(true);
            }

            assertThat(new String(delta.join().content().plain(), UTF_8)).contains("DELETED");
        }
    }

    private record NoFields() implements RequestFields {
        @Override
        public @Nullable String get(String name) {
            return null;
        }

        @Override
        public List<Map.Entry<String, String>> all() {
            return List.of();
        }
    }

    private static Registry newRegistry(Replica replica, Worker worker) {
        RegistryRules rules = RegistryRules.DEFAULTS;
        SelfPreservation selfPreservation = ServerReads.localShort(
                        replica, store -> new SelfPreservation(rules, new SystemClock(), store))
                .toCompletableFuture()
                .join();
        LeaderJobs jobs = new LeaderJobs(replica, worker, Clock.systemUTC());
        return new Registry(replica, Clock.systemUTC(), worker, jobs, 2, rules, selfPreservation);
    }

    private CompletableFuture<WebResponse> call(String method, String path, String body) {
        WebRoutes.Match match = routes.find(method, path).orElseThrow();
        RequestFields fields = new NoFields();
        WebRequest request =
                new WebRequest(method, path, match.parameters(), fields, fields, HttpBody.of(body), Caller.SERVER);
        return match.route().handler().handle(request).toCompletableFuture();
    }
}
