package io.fairlead.server.adapter.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.server.adapter.xds.proto.Xds;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class XdsLimitsTest {
    private final MemoryBudget budget = new MemoryBudget(4 << 20, () -> 0);
    private final XdsSubscription subscription = new XdsSubscription(
            XdsResources.ENDPOINTS, XdsResources.Localities.BY_ZONE, budget, budget.open(Use.SUBSCRIPTIONS));

    private static List<String> generateResourceNames(int count, int length) {
        return IntStream.range(0, count).mapToObj(i -> i + "x".repeat(length)).toList();
    }

    private void subscribe(List<String> names) {
        subscription.update(Xds.DeltaDiscoveryRequest.newBuilder()
                .addAllResourceNamesSubscribe(names)
                .build());
    }

    @Test
    void long_name_is_refused() {
        assertThatThrownBy(() -> subscribe(generateResourceNames(1, 5_000)))
                .hasMessageContaining("xds_name_characters");
    }

    @Test
    void subscribed_names_count_toward_the_memory_limit_across_requests() {
        subscribe(generateResourceNames(100, 4_000));
        assertThatThrownBy(() -> subscribe(generateResourceNames(100, 4_001)))
                .hasMessageContaining("subscription_memory_bytes");
    }

    @Test
    void initial_resource_versions_count_toward_the_memory_limit() {
        Xds.DeltaDiscoveryRequest.Builder request = Xds.DeltaDiscoveryRequest.newBuilder();
        generateResourceNames(200, 4_000).forEach(name -> request.putInitialResourceVersions(name, "1"));
        assertThatThrownBy(() -> subscription.update(request.build()))
                .hasMessageContaining("subscription_memory_bytes");
    }

    @Test
    void acknowledgement_uses_no_additional_memory() {
        Xds.DiscoveryRequest request = Xds.DiscoveryRequest.newBuilder()
                .addAllResourceNames(generateResourceNames(100, 10))
                .build();
        subscription.update(request);
        long charged = budget.bytes(Use.SUBSCRIPTIONS);
        subscription.update(request);
        assertThat(budget.bytes(Use.SUBSCRIPTIONS)).isPositive().isEqualTo(charged);
    }
}
