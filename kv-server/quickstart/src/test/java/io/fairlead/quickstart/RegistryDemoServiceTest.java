package io.fairlead.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the services of the registry demo against a single member. */
class RegistryDemoServiceTest {
    private final List<RegistryDemoService> services = new ArrayList<>();
    private TestMember member;
    private FailoverHttpClient members;

    @BeforeEach
    void start() throws IOException {
        member = new TestMember();
        members = new FailoverHttpClient(List.of(URI.create("http://127.0.0.1:" + member.port())));
    }

    @AfterEach
    void stop() throws IOException {
        services.parallelStream().forEach(RegistryDemoService::close);
        member.close();
    }

    private void startOrders(String id) throws IOException {
        services.add(new RegistryDemoService(new RestRegistryClient(members, "orders", id), id));
    }

    private void startPayments() throws IOException {
        services.add(
                new RegistryDemoService(new EurekaRegistryClient(members, "payments", "payments-1"), "payments-1"));
    }

    @Test
    void find_each_other_whichever_door_they_came_by() throws IOException {
        startOrders("orders-1");
        startPayments();

        assertThat(new TrafficGenerator(members, "orders", "payments").call()).isEqualTo("payments-1");
        assertThat(new TrafficGenerator(members, "payments", "orders").call()).isEqualTo("orders-1");
    }

    @Test
    void leave_without_a_failed_call_and_say_why() throws IOException {
        startOrders("orders-1");
        startOrders("orders-2");
        startPayments();
        TrafficGenerator calls = new TrafficGenerator(members, "payments", "orders");
        calls.start();
        try {
            await().until(() -> calls.responseCount("orders-1") > 0);

            services.remove(0).close();

            int answered = calls.responseCount("orders-2");
            await().until(() -> calls.responseCount("orders-2") > answered);
        } finally {
            calls.stop();
        }
        assertThat(calls.failures()).isEmpty();
        assertThat(whyLeft("orders")).containsExactly("upgraded");
    }

    private List<String> whyLeft(String service) throws IOException {
        List<String> reasons = new ArrayList<>();
        JsonNode answer = members.request("GET", "/registry/v1/events?from=1&service=" + service, "")
                .body();
        for (JsonNode event : answer.path("events")) {
            if (event.path("kind").asText().equals("left")) {
                reasons.add(event.path("why").asText());
            }
        }
        return reasons;
    }
}
