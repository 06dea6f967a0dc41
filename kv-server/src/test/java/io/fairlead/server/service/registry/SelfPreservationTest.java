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
    private SelfPreservation selfPreservation;

    SelfPreservationTest() {
        resetWithInstances(RegistryRules.DEFAULTS, 100);
    }

    private void resetWithInstances(RegistryRules rules, int size) {
        instances.clear();
        selfPreservation = new SelfPreservation(rules, clock, instances::get);
        selfPreservation.onLoaded(0);
        leaseIdRange(1, size).forEach(lease -> registerInstance(lease, "10.0.0." + lease, 80));
    }

    private void registerInstance(long lease, String host, int port) {
        Instance instance = new InstanceBuilder()
                .service("orders")
                .id("i" + lease)
                .host(host)
                .port(port)
                .ttlSeconds(3)
                .build();
        instances.put(lease, instance);
        selfPreservation.adjustLeaseCount(1);
        selfPreservation.onRegistered(instance);
    }

    private static Set<Long> leaseIdRange(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    /** Simulates the leases being overdue for {@code seconds}, and returns those whose expiry is still suspended. */
    private Set<Long> simulateOverdueLeases(Set<Long> leases, long seconds) {
        for (long millis = 0; millis < seconds * 1000; millis += LeaseBrake.HOLD_MILLIS) {
            leases.removeIf(lease -> {
                boolean isHeld = selfPreservation.holds(lease);
                selfPreservation.adjustLeaseCount(isHeld ? 0 : -1);
                return !isHeld;
            });
            clock.advance(Duration.ofMillis(LeaseBrake.HOLD_MILLIS));
        }
        return leases;
    }

    @Test
    void few_instances_expire_on_time() {
        assertThat(simulateOverdueLeases(leaseIdRange(1, 15), 1)).isEmpty();
    }

    @Test
    void mass_expiry_is_suspended_until_heartbeats_resume() {
        assertThat(simulateOverdueLeases(leaseIdRange(1, 16), 60)).hasSize(16);
        assertThat(selfPreservation.state().held()).isEqualTo(16);

        clock.advance(Duration.ofSeconds(3)); // Simulates renewal: no lease is reported as overdue.
        assertThat(selfPreservation.state().held()).isZero();
        assertThat(simulateOverdueLeases(leaseIdRange(1, 3), 1)).isEmpty();
    }

    @Test
    void expiries_within_the_window_count_together() {
        for (int i = 1; i <= 15; i++) {
            assertThat(simulateOverdueLeases(leaseIdRange(i, i), 2)).isEmpty();
        }
        assertThat(simulateOverdueLeases(leaseIdRange(16, 17), 2)).containsExactly(16L, 17L);
        assertThat(simulateOverdueLeases(leaseIdRange(16, 17), 60)).isEmpty();
    }

    @Test
    void three_instances_can_expire_even_in_a_small_fleet() {
        resetWithInstances(RegistryRules.DEFAULTS, 5);
        assertThat(simulateOverdueLeases(leaseIdRange(1, 3), 1)).isEmpty();
        assertThat(simulateOverdueLeases(leaseIdRange(4, 4), 1)).hasSize(1);
    }

    @Test
    void self_preservation_ends_on_request_or_after_the_maximum_duration() {
        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 5)).hasSize(50);
        selfPreservation.release();
        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 1)).isEmpty();

        clock.advance(Duration.ofHours(1));
        assertThat(simulateOverdueLeases(leaseIdRange(51, 100), 590)).hasSize(50);
        assertThat(simulateOverdueLeases(leaseIdRange(51, 100), 20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3600, 3600})
    void wall_clock_jump_does_not_change_the_maximum_self_preservation_duration(int seconds) {
        simulateOverdueLeases(leaseIdRange(1, 50), 5);
        clock.stepWallClock(Duration.ofSeconds(seconds));

        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 585)).hasSize(50);
        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 20)).isEmpty();
    }

    @Test
    void new_leader_inherits_the_elapsed_self_preservation_time() {
        selfPreservation.inherit(42, 590);

        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 5)).hasSize(50);
        assertThat(selfPreservation.state().sinceMillis()).isEqualTo(42);
        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 10)).isEmpty();
    }

    @ParameterizedTest(name = "the port changes by {0} with each restart")
    @ValueSource(ints = {0, 1})
    void crash_looping_process_counts_as_one_expiry(int portStep) {
        resetWithInstances(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 40; run++) {
            registerInstance(100 + run, "10.0.1.1", 8000 + run * portStep);
            assertThat(simulateOverdueLeases(leaseIdRange(Math.max(100, 97 + run), 97 + run), 1))
                    .isEmpty();
        }

        assertThat(simulateOverdueLeases(leaseIdRange(1, 1), 1)).isEmpty();
    }

    @Test
    void crash_loop_slower_than_its_ttl_counts_as_one_expiry() {
        resetWithInstances(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 10; run++) {
            registerInstance(100 + run, "10.0.1.1", 8000 + run);
            clock.advance(Duration.ofSeconds(3));
            assertThat(simulateOverdueLeases(leaseIdRange(100 + run, 100 + run), 1))
                    .isEmpty();
        }
    }

    @Test
    void crash_loop_expiries_after_a_failover_do_not_trigger_self_preservation() {
        resetWithInstances(RegistryRules.DEFAULTS, 10);
        for (int run = 0; run < 6; run++) {
            registerInstance(100 + run, "10.0.1.1", 8000 + run);
            clock.advance(Duration.ofMillis(500));
        }
        clock.advance(Duration.ofSeconds(2));
        selfPreservation.onElected();
        clock.advance(Duration.ofSeconds(3));

        assertThat(simulateOverdueLeases(leaseIdRange(100, 105), 1)).isEmpty();
    }

    @Test
    void last_instance_of_a_crash_loop_is_not_counted_as_another_expiry() {
        resetWithInstances(RegistryRules.DEFAULTS, 10);
        registerInstance(100, "10.0.1.1", 8000);
        clock.advance(Duration.ofSeconds(2));
        registerInstance(101, "10.0.1.1", 8000);
        assertThat(simulateOverdueLeases(leaseIdRange(100, 100), 4)).isEmpty();
        assertThat(simulateOverdueLeases(leaseIdRange(101, 101), 1)).isEmpty();

        assertThat(simulateOverdueLeases(leaseIdRange(1, 2), 1)).isEmpty();
    }

    @Test
    void instances_on_the_same_host_count_separately() {
        for (int i = 0; i < 30; i++) {
            registerInstance(200 + i, "10.0.1.1", 8000 + i);
            clock.advance(Duration.ofSeconds(2));
        }
        clock.advance(Duration.ofMinutes(1));

        assertThat(simulateOverdueLeases(leaseIdRange(200, 229), 5)).hasSize(30);
    }

    @Test
    void thresholds_are_configurable() {
        resetWithInstances(
                new RegistryRules(true, 50, 0, Duration.ofSeconds(5), Duration.ofSeconds(20), Duration.ofMinutes(1)),
                100);
        assertThat(simulateOverdueLeases(leaseIdRange(1, 50), 10)).isEmpty();
        assertThat(simulateOverdueLeases(leaseIdRange(51, 76), 15)).hasSize(26);
        assertThat(simulateOverdueLeases(leaseIdRange(51, 76), 10)).isEmpty();

        resetWithInstances(
                new RegistryRules(false, 15, 3, Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofMinutes(1)),
                100);
        assertThat(simulateOverdueLeases(leaseIdRange(1, 100), 1)).isEmpty();
    }

    @Test
    void expiry_of_leases_without_an_instance_is_never_suspended() {
        assertThat(selfPreservation.holds(4711)).isFalse();
    }
}
