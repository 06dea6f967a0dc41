package io.fairlead.server.adapter.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.ServiceWeights;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EurekaLimitsTest {
    private final MemoryBudget memory = new MemoryBudget(1 << 20, System::nanoTime);

    private static RegisteredInstance newInstance(String id, Map<String, String> metadata, Map<String, String> extras) {
        return new RegisteredInstance(
                new InstanceBuilder()
                        .service("a")
                        .id(id)
                        .host("h")
                        .metadata(metadata)
                        .extras(extras)
                        .build(),
                0,
                1);
    }

    @Test
    void xml_with_too_many_elements_is_rejected() {
        byte[] xml = ("<a>" + "<b/>".repeat(10_000) + "</a>").getBytes(UTF_8);
        assertThatThrownBy(() -> EurekaBodyParser.parse(xml)).hasMessageContaining("eureka_xml_nodes");
    }

    @Test
    void values_of_other_protocols_do_not_make_a_response_unreadable() throws Exception {
        RegisteredInstance invalid = newInstance(
                "i",
                Map.of("<".repeat(200), "x", "", "y", "kept", "\0"),
                Map.of(
                        "eureka.countryId",
                        "99999999999",
                        "eureka.port",
                        "-1",
                        "eureka.isCoordinatingDiscoveryServer",
                        "?"));
        Applications.Application application =
                new Applications.Application("A", List.of(InstanceDelta.of(invalid, ServiceWeights.UNSCALED)));
        ResponseFormat.BodyWriter body =
                out -> application.write(out, delta -> ResponseFormat.JSON.instanceJson(delta, any -> 0));

        byte[] xml = new ResponseFormat(false, false).response(body).content().plain();
        JsonNode json = Json.MAPPER
                .readTree(ResponseFormat.JSON.response(body).content().plain())
                .at("/application/instance/0");

        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(new ByteArrayInputStream(xml))
                        .getElementsByTagName("kept")
                        .getLength())
                .isOne();
        assertThat(json.path("countryId").asLong()).isOne();
        assertThat(json.at("/port/$").asInt()).isEqualTo(7001);
        assertThat(json.path("isCoordinatingDiscoveryServer").asText()).isEqualTo("false");
    }

    @Test
    void delta_is_incomplete_when_removals_do_not_fit_into_memory() {
        RecentChanges recent = new RecentChanges(Clock.systemUTC(), memory);
        assertThat(recent.isComplete()).isTrue();

        for (int i = 0; i < 100; i++) {
            RegisteredInstance removed = newInstance("i" + i, Map.of("a", "x".repeat(4000)), Map.of());
            recent.add(List.of(new RegistryEvent(i, 0, RegistryEvent.Kind.LEFT, removed, removed)));
        }

        assertThat(recent.isComplete()).isFalse();
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isBetween(1L, memory.maxBytes() / 8);
    }

    @Test
    void oversized_peer_response_is_rejected() {
        BoundedBodySubscriber response = new BoundedBodySubscriber(Duration.ofMinutes(1));
        response.onNext(List.of(ByteBuffer.allocate(2 << 20), ByteBuffer.allocate(1)));
        assertThatThrownBy(response.getBody().toCompletableFuture()::join)
                .hasMessageContaining("eureka_peer_response_bytes");
    }

    @Test
    @Tag("extended")
    void batch_is_retried_after_a_failed_read_and_the_queue_is_bounded() throws Exception {
        CountDownLatch reads = new CountDownLatch(2);
        // Every registry read fails in this test, so the client never connects to this address.
        URI peer = URI.create("http://127.0.0.1:" + FreePort.next() + "/eureka");
        EurekaPeerClient client = new EurekaPeerClient(
                HttpClient.newHttpClient(),
                peer,
                () -> {
                    reads.countDown();
                    return failedFuture(new IllegalStateException("not ready"));
                },
                CompletableFuture::completedFuture,
                memory);

        client.enqueue(InstanceKey.of("a", "i"), ReplicationAction.CANCEL);
        assertThat(reads.await(60, TimeUnit.SECONDS)).isTrue();

        for (int i = 0; i < 1000; i++) {
            client.enqueue(InstanceKey.of("a", "i" + i), ReplicationAction.CANCEL);
        }
        assertThat(memory.bytes(MemoryBudget.Use.SUBSCRIPTIONS)).isLessThanOrEqualTo(memory.maxBytes() / 16);
    }
}
