package io.fairlead.server.service.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.kv.lease.LeaseBrake;
import io.fairlead.server.RegistryRules;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests self-preservation in virtual time, by calling it for overdue leases as the leader does. Lease IDs start at 1.
 */
class SelfPreservationTest {
    private final ManualWorker clock = new ManualWorker();
    private final Map<Long, Instance> instances = new HashMap<>();
    private SelfPreservation brake;

    SelfPreservationTest() {
        start(RegistryRules.DEFAULTS, 100);
    }

    private void start(RegistryRules rules, int size) {
        instances.clear();
        brake = new SelfPreservation(rules, clock, instances::get);
        brake.onLoaded(0);
        leases(1, size).forEach(lease -> register(lease, "10.0.0." + lease, 80));
    }

    private void register(long lease, String host, int port) {
        Instance instance = new InstanceBuilder()
                .service("orders")
                .id("i" + lease)
                .host(host)
                .port(port)
                .ttlSeconds(3)
                .build();
        instances.put(lease, instance);
        brake.adjustLeaseCount(1);
        brake.onRegistered(instance);
    }

    private static Set<Long> leases(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** Simulates the leases being overdue for {@code seconds}, and returns those whose expiry is still suspended. */
    private Set<Long> overdueFor(Set<Long> leases, long seconds) {
        for (long millis = 0; millis < seconds * 1000; millis += LeaseBrake.HOLD_MILLIS) {
            leases.removeIf(lease -> {
                boolean isHeld = brake.holds(lease);
                brake.adjustLeaseCount(isHeld ? 0 : -1);
                return !isHeld;
            });
            clock.advance(Duration.ofMillis(LeaseBrake.HOLD_MILLIS));
        }
        return leases;
    }

    @Test
    void a_few_instances_expire_on_time() {
        assertThat(overdueFor(leases(1, 15), 1)).isEmpty();
    }

    @Test
    void many_at_once_are_held_until_they_send_heartbeats() {
        assertThat(overdueFor(leases(1, 16), 60)).hasSize(16);
        assertThat(brake.state().held()).isEqualTo(16);

        clock.advance(Duration.ofSeconds(3)); // Simulates renewal: no lease is reported as overdue.
        assertThat(brake.state().held()).isZero();
        assertThat(overdueFor(leases(1, 3), 1)).isEmpty();
    }

    @Test
    void expiries_within_the_window_count_together() {
        for (int i = 1; i <= 15; i++) {
            assertThat(overdueFor(leases(i, i), 2)).isEmpty();
        }
        assertThat(overdueFor(leases(16, 17), 2)).containsExactly(16L, 17L);
        assertThat(overdueFor(leases(16, 17), 60)).isEmpty();
    }

    @Test
    void a_small_fleet_can_lose_three() {
        start(RegistryRules.DEFAULTS, 5);
        assertThat(overdueFor(leases(1, 3), 1)).isEmpty();
        assertThat(overdueFor(leases(4, 4), 1)).hasSize(1);
    }

    @Test
    void it_ends_when_released_and_after_the_maximum_duration() {
        assertThat(overdueFor(leases(1, 50), 5)).hasSize(50);
        brake.release();
        assertThat(overdueFor(leases(1, 50), 1)).isEmpty();

        clock.advance(Duration.ofHours(1));
        assertThat(overdueFor(leases(51, 100), 590)).hasSize(50);
        assertThat(overdueFor(leases(51, 100), 20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    void a_step_of_the_wall_clock_does_not_change_the_maximum_duration(int seconds) {
        overdueFor(leases(1, 50), 5);
        clock.stepWallClock(Duration.ofSeconds(seconds));

        assertThat(overdueFor(leases(1, 50), 585)).hasSize(50);
        assertThat(overdueFor(leases(1, 50), 20)).isEmpty();
    }

    @Test
    void a_new_leader_continues_the_duration_of_the_previous_one() {
        brake.inherit(42, 590);

        assertThat(overdueFor(leases(1, 50), 5)).hasSize(50);
        assertThat(brake.state().sinceMillis()).isEqualTo(42);
        assertThat(overdueFor(leases(1, 50), 10)).isEmpty();
    }

    @ParameterizedTest(name = "the port changes by {0} with each restart")
    @ValueSource(ints = {0, 1})
    void a_crash_looping_process_counts_once(int portStep) {
        start(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 40; run++) {
            register(100 + run, "10.0.1.1", 8000 + run * portStep);
            assertThat(overdueFor(leases(Math.max(100, 97 + run), 97 + run), 1)).isEmpty();
        }

        assertThat(overdueFor(leases(1, 1), 1)).isEmpty();
    }

    @Test
    void a_crash_loop_that_is_slower_than_its_ttl_counts_once() {
        start(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 10; run++) {
            register(100 + run, "10.0.1.1", 8000 + run);
            clock.advance(Duration.ofSeconds(3));
            assertThat(overdueFor(leases(100 + run, 100 + run), 1)).isEmpty();
        }
    }

    @Test
    void instances_of_a_crash_loop_that_expire_together_after_a_failover_do_not_trigger_it() {
        start(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 6; run++) {
            register(100 + run, "10.0.1.1", 8000 + run);
            clock.advance(Duration.ofMillis(500));
        }
        clock.advance(Duration.ofSeconds(2));
        brake.onElected();
        clock.advance(Duration.ofSeconds(3));

        assertThat(overdueFor(leases(100, 105), 1)).isEmpty();
    }

    @Test
    void the_last_instance_of_a_crash_loop_on_one_port_is_no_further_loss() {
        start(RegistryRules.DEFAULTS, 10);
        register(100, "10.0.1.1", 8000);
        clock.advance(Duration.ofSeconds(2));
        register(101, "10.0.1.1", 8000);
        assertThat(overdueFor(leases(100, 100), 4)).isEmpty();
        assertThat(overdueFor(leases(101, 101), 1)).isEmpty();

        assertThat(overdueFor(leases(1, 2), 1)).isEmpty();
    }

    @Test
    void instances_that_share_a_host_count_one_by_one() {
        for (int i = 0; i < 30; i++) {
            register(200 + i, "10.0.1.1", 8000 + i);
            clock.advance(Duration.ofSeconds(2));
        }
        clock.advance(Duration.ofMinutes(1));

        assertThat(overdueFor(leases(200, 229), 5)).hasSize(30);
    }

    @Test
    void the_thresholds_are_configurable() {
        start(
                new RegistryRules(true, 50, 0, Duration.ofSeconds(5), Duration.ofSeconds(20), Duration.ofMinutes(1)),
                100);
        assertThat(overdueFor(leases(1, 50), 10)).isEmpty();
        assertThat(overdueFor(leases(51, 76), 15)).hasSize(26);
        assertThat(overdueFor(leases(51, 76), 10)).isEmpty();

        start(
                new RegistryRules(false, 15, 3, Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofMinutes(1)),
                100);
        assertThat(overdueFor(leases(1, 100), 1)).isEmpty();
    }

    @Test
    void other_leases_are_never_held() {
        assertThat(brake.holds(4711)).isFalse();
    }
}
