package io.fairlead.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the services of the registry demo against a single member. */
class RegistryDemoServiceTest {
    private final List<RegistryDemoService> services = new ArrayList<>();
    private TestMember member;
    private HttpApiClient members;
    private volatile Runnable afterDrain = () -> {};

    /** Registers with a TTL that no pause of the machine exceeds, and lets the test wait after an instance drains. */
    private final class PauseTolerantClient implements RegistryClient {
        private final RegistryClient delegate;

        PauseTolerantClient(RegistryClient delegate) {
            this.delegate = delegate;
        }

        @Override
        public void register(int port, int ttlSeconds) throws IOException {
            delegate.register(port, 3_600);
        }

        @Override
        public boolean renew() {
            return delegate.renew();
        }

        @Override
        public void drain() {
            delegate.drain();
            afterDrain.run();
        }

        @Override
        public void deregister() {
            delegate.deregister();
        }

        @Override
        public URI resolveInstance(String service) throws IOException {
            return delegate.resolveInstance(service);
        }
    }

    @BeforeEach
    void start() throws IOException {
        member = new TestMember();
        members = new HttpApiClient(EtcdClient.config(List.of("127.0.0.1:" + member.port()), Duration.ofSeconds(60)));
    }

    @AfterEach
    void stop() throws IOException {
        services.parallelStream().forEach(RegistryDemoService::close);
        member.close();
    }

    private void startOrders(String id) throws IOException {
        services.add(
                new RegistryDemoService(new PauseTolerantClient(new RestRegistryClient(members, "orders", id)), id));
    }

    private void startPayments() throws IOException {
        services.add(new RegistryDemoService(
                new PauseTolerantClient(new EurekaRegistryClient(members, "payments", "payments-1")), "payments-1"));
    }

    @Test
    @Tag("extended")
    void services_registered_through_rest_and_eureka_discover_each_other() throws IOException {
        startOrders("orders-1");
        startPayments();

        assertThat(new TrafficGenerator(members, "orders", "payments").callServiceOnce())
                .isEqualTo("payments-1");
        assertThat(new TrafficGenerator(members, "payments", "orders").callServiceOnce())
                .isEqualTo("orders-1");
    }

    @Test
    void heartbeat_of_an_unknown_instance_asks_for_a_registration() throws IOException {
        for (RegistryClient client :
                List.of(new RestRegistryClient(members, "a", "a-1"), new EurekaRegistryClient(members, "b", "b-1"))) {
            assertThat(client.renew()).isFalse();
            client.register(8080, 3_600);
            assertThat(client.renew()).isTrue();
        }
    }

    @Test
    void graceful_shutdown_fails_no_call_and_records_the_reason() throws IOException {
        startOrders("orders-1");
        startOrders("orders-2");
        startPayments();
        TrafficGenerator calls = new TrafficGenerator(members, "payments", "orders");
        calls.start();
        try {
            await().until(() -> calls.responseCount("orders-1") > 0);

            // Calls are sequential, so these responses prove that a call that resolved orders-1 earlier has completed.
            afterDrain = () -> awaitMoreResponses(calls, "orders-2");
            services.remove(0).close();
            awaitMoreResponses(calls, "orders-2");
        } finally {
            afterDrain = () -> {};
            calls.stop();
        }
        assertThat(calls.failures()).isEmpty();
        assertThat(deregistrationReasons("orders")).containsExactly("upgraded");
    }

    private static void awaitMoreResponses(TrafficGenerator calls, String instance) {
        int responsesBefore = calls.responseCount(instance);
        await().until(() -> calls.responseCount(instance) >= responsesBefore + 2);
    }

    private List<String> deregistrationReasons(String service) {
        List<String> reasons = new ArrayList<>();
        JsonNode response = members.send("GET", "/registry/v1/events?from=1&service=" + service, null);
        for (JsonNode event : response.path("events")) {
            if (event.path("kind").asText().equals("left")) {
                reasons.add(event.path("why").asText());
            }
        }
        return reasons;
    }
}
