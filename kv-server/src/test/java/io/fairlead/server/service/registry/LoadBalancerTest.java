package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** Tests the load balancing policies. */
class LoadBalancerTest {
    private static final ServiceKey ORDERS = ServiceKey.of("orders");

    private final Map<String, Long> connections = new HashMap<>();
    private final LoadBalancer balancer = new LoadBalancer(key -> connections.getOrDefault(key.id(), 0L));

    private static RegisteredInstance newInstance(String id, double weight, InstanceStatus status, String zone) {
        return new RegisteredInstance(
                new InstanceBuilder()
                        .service("orders")
                        .id(id)
                        .host(id)
                        .weight(weight)
                        .status(status)
                        .zone(zone)
                        .build(),
                0,
                1);
    }

    private static Service newService(RegisteredInstance... instances) {
        TreeMap<String, RegisteredInstance> all = new TreeMap<>();
        for (RegisteredInstance registered : instances) {
            all.put(registered.instance().id(), registered);
        }
        return new Service(ORDERS, all.values());
    }

    /** Returns a service with two instances, of weights 1 and 3. */
    private static Service weightedService() {
        return newService(
                newInstance("heavy", 3, InstanceStatus.UP, "east"), newInstance("light", 1, InstanceStatus.UP, "west"));
    }

    private String chooseInstanceId(Service service, LoadBalancingPolicy policy, String source) {
        return balancer.resolve(service, policy, "", source, 1)
                .get(0)
                .instance()
                .id();
    }

    private static long countPicksOfHeavyInstance(int count, Supplier<String> choice) {
        return IntStream.range(0, count)
                .mapToObj(i -> choice.get())
                .filter("heavy"::equals)
                .count();
    }

    @Test
    void round_robin_ignores_weights() {
        Service service = weightedService();
        assertThat(countPicksOfHeavyInstance(100, () -> chooseInstanceId(service, LoadBalancingPolicy.ROUND_ROBIN, "")))
                .isEqualTo(50);
    }

    @Test
    void weighted_round_robin_interleaves_instances() {
        Service service = weightedService();
        assertThat(IntStream.range(0, 8)
                        .mapToObj(i -> chooseInstanceId(service, LoadBalancingPolicy.WEIGHTED_ROUND_ROBIN, ""))
                        .toList())
                .isEqualTo(List.of("heavy", "heavy", "light", "heavy", "heavy", "heavy", "light", "heavy"));
    }

    @Test
    void only_weighted_random_follows_the_weights() {
        Service service = weightedService();
        assertThat(countPicksOfHeavyInstance(10_000, () -> chooseInstanceId(service, LoadBalancingPolicy.RANDOM, "")))
                .isCloseTo(5_000, Offset.offset(500L));
        assertThat(countPicksOfHeavyInstance(
                        10_000, () -> chooseInstanceId(service, LoadBalancingPolicy.WEIGHTED_RANDOM, "")))
                .isCloseTo(7_500, Offset.offset(500L));
    }

    @Test
    void least_connections_uses_the_reported_connection_counts() {
        Service service = weightedService();
        connections.put("heavy", 20L);
        connections.put("light", 10L);
        assertThat(chooseInstanceId(service, LoadBalancingPolicy.LEAST_CONNECTIONS, ""))
                .isEqualTo("light");
        assertThat(chooseInstanceId(service, LoadBalancingPolicy.WEIGHTED_LEAST_CONNECTIONS, ""))
                .isEqualTo("heavy");
    }

    @Test
    void source_ip_policy_keeps_a_clients_instance_when_others_are_removed() {
        Service three = newService(
                newInstance("a", 1, InstanceStatus.UP, ""),
                newInstance("b", 1, InstanceStatus.UP, ""),
                newInstance("c", 1, InstanceStatus.UP, ""));
        Service two =
                newService(newInstance("a", 1, InstanceStatus.UP, ""), newInstance("b", 1, InstanceStatus.UP, ""));
        Map<String, Integer> counts = new HashMap<>();
        for (int client = 0; client < 3_000; client++) {
            String address = "10.0." + client / 256 + "." + client % 256;
            String chosen = chooseInstanceId(three, LoadBalancingPolicy.SOURCE_IP, address + ":" + (1_000 + client));
            counts.merge(chosen, 1, Integer::sum);
            assertThat(chooseInstanceId(three, LoadBalancingPolicy.SOURCE_IP, address + ":7"))
                    .isEqualTo(chosen);
            if (!chosen.equals("c")) {
                assertThat(chooseInstanceId(two, LoadBalancingPolicy.SOURCE_IP, address))
                        .isEqualTo(chosen);
            }
        }
        assertThat(counts.values()).allSatisfy(count -> assertThat(count).isBetween(800, 1_200));
    }

    @Test
    void client_port_affects_only_the_source_ip_port_policy() {
        Service service = weightedService();
        assertThat(countPicksOfHeavyInstance(
                        1,
                        () -> IntStream.range(1, 100)
                                        .mapToObj(port -> chooseInstanceId(
                                                service, LoadBalancingPolicy.SOURCE_IP_PORT, "[::1]:" + port))
                                        .anyMatch("light"::equals)
                                ? "heavy"
                                : "none"))
                .isEqualTo(1);
        assertThat(IntStream.range(1, 100)
                        .mapToObj(port -> chooseInstanceId(service, LoadBalancingPolicy.SOURCE_IP, "[::1]:" + port))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void unavailable_instances_are_skipped_and_the_local_zone_is_preferred() {
        Service service = newService(
                newInstance("drains", 1, InstanceStatus.DRAINING, "east"),
                newInstance("idle", 0, InstanceStatus.UP, "east"),
                newInstance("far", 100, InstanceStatus.UP, "west"),
                newInstance("near", 1, InstanceStatus.UP, "east"));
        for (LoadBalancingPolicy policy : LoadBalancingPolicy.values()) {
            assertThat(balancer.resolve(service, policy, "east", "10.0.0.1:5", 9))
                    .extracting(registered -> registered.instance().id())
                    .containsExactly("near", "far");
        }
    }
}
