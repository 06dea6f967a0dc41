package io.fairlead.client;

import static io.fairlead.client.Cluster.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.fairlead.client.FairleadException.Reason;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadBalancerTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<Instance> instances =
            new ArrayList<>(List.of(instance("a", 1, "east"), instance("b", 3, "west")));

    private static Instance instance(String id, double weight, String zone) {
        return new Instance(id, "h", 80, 0, "UP", weight, zone, Map.of("id", id), 1);
    }

    private LoadBalancer.Builder builder() {
        LoadBalancer.Builder builder =
                new LoadBalancer.Builder(new Name("n", "g", "orders"), () -> instances, ClientMetrics.NONE, "");
        builder.nanoTime = nanos::get;
        return builder;
    }

    private static double shareOfA(LoadBalancer balancer) {
        return IntStream.range(0, 20_000)
                        .filter(i -> balancer.choose("10.0." + i / 256 + "." + i % 256 + ":80")
                                .id()
                                .equals("a"))
                        .count()
                / 20_000.0;
    }

    @ParameterizedTest
    @CsvSource({
        "ROUND_ROBIN, 0.5, 0",
        "WEIGHTED_ROUND_ROBIN, 0.25, 0",
        "RANDOM, 0.5, 0.03",
        "WEIGHTED_RANDOM, 0.25, 0.03",
        "SOURCE_IP, 0.25, 0.03",
        "SOURCE_IP_PORT, 0.25, 0.03",
        "LEAST_CONNECTIONS, 0.5, 0"
    })
    @Tag("extended")
    void each_policy_gives_its_share(Policy policy, double share, double tolerance) {
        assertThat(shareOfA(builder().policy(policy).build())).isCloseTo(share, within(tolerance));
    }

    @ParameterizedTest
    @CsvSource({"LEAST_CONNECTIONS, 20", "WEIGHTED_LEAST_CONNECTIONS, 10"})
    void least_connections_balances_the_calls_in_progress(Policy policy, int callsToA) {
        LoadBalancer balancer = builder().policy(policy).build();
        List<String> chosen = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Instance instance = balancer.choose();
            balancer.started(instance);
            chosen.add(instance.id());
        }
        assertThat(Collections.frequency(chosen, "a")).isEqualTo(callsToA);

        IntStream.range(0, 5).forEach(i -> balancer.succeeded(instances.get(0)));
        assertThat(shareOfA(balancer)).isOne();
    }

    @Test
    void only_the_source_ip_policy_ignores_the_port() {
        Function<Policy, Long> distinct = policy -> {
            LoadBalancer balancer = builder().policy(policy).build();
            return IntStream.range(1, 50)
                    .mapToObj(port -> balancer.choose("[::1]:" + port))
                    .distinct()
                    .count();
        };
        assertThat(distinct.apply(Policy.SOURCE_IP)).isOne();
        assertThat(distinct.apply(Policy.SOURCE_IP_PORT)).isEqualTo(2);
        assertThatThrownBy(() -> builder().policy(Policy.SOURCE_IP).build().choose())
                .hasMessageContaining("need a source");
    }

    @Test
    void zone_is_preferred_and_a_filter_is_required() {
        assertThat(shareOfA(builder().zone("east").build())).isOne();
        assertThat(shareOfA(builder().zone("north").build())).isEqualTo(0.25);
        assertThat(shareOfA(builder().zone("east").metadata("id", "b").build())).isZero();
        assertFails(
                        Reason.NO_INSTANCE,
                        () -> builder().metadata("id", "c").build().choose())
                .hasMessageContainingAll("'orders'", "{id=c}");
    }

    @Test
    @Tag("extended")
    void failing_instance_is_avoided_for_longer_each_time() {
        LoadBalancer balancer = builder().zone("east").build();
        Instance a = instances.get(0);
        balancer.failed(a, null);
        balancer.failed(a, null);
        balancer.succeeded(a);
        balancer.failed(a, null);
        balancer.failed(a, null);
        assertThat(balancer.choose()).isEqualTo(a);

        for (int seconds : new int[] {10, 20, 40, 80, 80}) {
            balancer.failed(a, null);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds) - 1);
            assertThat(shareOfA(balancer)).isZero();
            nanos.incrementAndGet();
            assertThat(shareOfA(balancer)).isOne();
        }
    }

    @Test
    void instance_that_registers_again_is_no_longer_avoided() {
        LoadBalancer balancer = builder().zone("east").build();
        balancer.failed(instances.get(0), new ConnectException());
        assertThat(shareOfA(balancer)).isZero();

        instances.set(0, new Instance("a", "h", 80, 0, "UP", 1, "east", Map.of(), 2));

        assertThat(shareOfA(balancer)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"'', 5", "east, 5"})
    void errors_and_timeouts_remove_at_most_half_and_the_worst_first(String zone, int remaining) {
        instances.clear();
        IntStream.range(0, 10).forEach(i -> instances.add(instance("i" + i, 1, i < 5 ? "east" : "west")));
        LoadBalancer balancer = builder().zone(zone).build();
        IntStream.range(0, 27).forEach(i -> balancer.failed(instances.get(1 + i % 9), null));
        balancer.failed(instances.get(9), new TimeoutException());

        assertThat(IntStream.range(0, 50).mapToObj(i -> balancer.choose().id()).distinct())
                .hasSize(remaining)
                .doesNotContain("i9");
    }

    @Test
    void errors_do_not_move_all_calls_to_a_canary() {
        instances.set(0, instance("a", 0.1, ""));
        LoadBalancer balancer = builder().build();
        IntStream.range(0, 3).forEach(i -> balancer.failed(instances.get(1), null));

        assertThat(shareOfA(balancer)).isLessThan(0.04);
    }

    @Test
    void if_all_instances_fail_all_are_used() {
        LoadBalancer balancer = builder().build();
        instances.forEach(one -> balancer.failed(one, new ConnectException()));

        assertThat(shareOfA(balancer)).isEqualTo(0.25);
    }

    @Test
    void call_is_repeated_only_if_nothing_was_sent() throws IOException {
        List<String> called = new ArrayList<>();
        Function<IOException, LoadBalancer.Call<String, IOException>> failingInEast = failure -> instance -> {
            called.add(instance.id());
            if (instance.zone().equals("east")) {
                throw failure;
            }
            return instance.id();
        };

        assertThat(builder().zone("east").build().call(failingInEast.apply(new IOException(new ConnectException()))))
                .isEqualTo("b");
        assertThatThrownBy(() -> builder().zone("east").build().call(failingInEast.apply(new IOException("reset"))))
                .hasMessage("reset");
        assertThat(called).containsExactly("a", "b", "a");
    }
}
