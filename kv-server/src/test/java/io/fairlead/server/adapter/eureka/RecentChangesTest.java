package io.fairlead.server.adapter.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.registry.ChangeInfo;
import io.fairlead.server.service.registry.InstanceBuilder;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.RegistryEvent;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshots;
import io.fairlead.server.service.registry.ServiceWeights;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentChangesTest {
    private static final Duration RETENTION = Duration.ofMinutes(3);
    private static final long NOW_MILLIS = 1_000_000;

    private long nanos = -5;
    private final RecentChanges changes = new RecentChanges(
            Clock.fixed(Instant.ofEpochMilli(NOW_MILLIS), ZoneOffset.UTC),
            () -> nanos,
            new MemoryBudget(1 << 20, () -> nanos));

    @Test
    void changed_instance_is_in_delta_for_exactly_three_minutes() {
        long oldestMillis = NOW_MILLIS - RETENTION.toMillis();

        assertThat(idsInDelta(newInstance("kept", oldestMillis), newInstance("expired", oldestMillis - 1)))
                .containsExactly("kept");
    }

    @Test
    void removals_are_in_delta_for_exactly_three_minutes() {
        changes.add(List.of(newRemovalEvent("a"), newRemovalEvent("b")));

        nanos += RETENTION.toNanos();
        assertThat(idsInDelta()).containsExactly("a", "b");
        nanos++;
        assertThat(idsInDelta()).isEmpty();
    }

    @Test
    void second_removal_restarts_retention_of_that_instance_only() {
        changes.add(List.of(newRemovalEvent("a"), newRemovalEvent("b")));
        nanos++;
        changes.add(List.of(newRemovalEvent("a")));

        nanos += RETENTION.toNanos();
        assertThat(idsInDelta()).containsExactly("a");
    }

    @Test
    void change_with_old_timestamp_is_retained_from_its_arrival() {
        RegisteredInstance late = newInstance("a", 1);
        changes.add(List.of(new RegistryEvent(1, 1, RegistryEvent.Kind.REGISTERED, late, null)));

        nanos += RETENTION.toNanos();
        assertThat(idsInDelta(late)).containsExactly("a");
        nanos++;
        assertThat(idsInDelta(late)).isEmpty();
    }

    @Test
    void instance_removed_and_registered_in_one_batch_is_not_reported_as_deleted() {
        RegisteredInstance returned = newInstance("a", NOW_MILLIS);
        changes.add(List.of(
                newRemovalEvent("a"), new RegistryEvent(2, NOW_MILLIS, RegistryEvent.Kind.REGISTERED, returned, null)));

        assertThat(changes.delta(RegistrySnapshots.of(returned), RegistryScope.DEFAULT))
                .containsExactly(InstanceDelta.of(returned, ServiceWeights.UNSCALED));
    }

    @Test
    void delta_is_incomplete_for_exactly_three_minutes_after_removal_is_evicted() {
        for (int i = 0; i < 300; i++) {
            changes.add(List.of(newRemovalEvent("i" + i)));
        }

        nanos += RETENTION.toNanos() - 1;
        assertThat(changes.isComplete()).isFalse();
        nanos++;
        assertThat(changes.isComplete()).isTrue();
    }

    @Test
    void arrival_and_removal_of_a_fractional_weight_put_the_whole_service_in_the_delta() {
        RegisteredInstance old = newInstance("old", 1);
        RegisteredInstance canary = new RegisteredInstance(
                newInstance("canary", NOW_MILLIS).instance().toBuilder()
                        .weight(0.1)
                        .build(),
                0,
                1);
        changes.add(List.of(new RegistryEvent(1, NOW_MILLIS, RegistryEvent.Kind.REGISTERED, canary, null)));
        assertThat(idsInDelta(old, canary)).contains("old");

        nanos += RETENTION.toNanos() + 1;
        assertThat(idsInDelta(old, canary)).doesNotContain("old");

        changes.add(List.of(new RegistryEvent(2, NOW_MILLIS, RegistryEvent.Kind.LEFT, canary, canary)));
        assertThat(idsInDelta(old)).contains("old");
    }

    private List<String> idsInDelta(RegisteredInstance... registered) {
        return changes.delta(RegistrySnapshots.of(registered), RegistryScope.DEFAULT).stream()
                .map(delta -> delta.registered().instance().id())
                .toList();
    }

    private static RegistryEvent newRemovalEvent(String id) {
        RegisteredInstance removed = newInstance(id, NOW_MILLIS);
        return new RegistryEvent(1, NOW_MILLIS, RegistryEvent.Kind.LEFT, removed, removed);
    }

    private static RegisteredInstance newInstance(String id, long changedAtMillis) {
        return new RegisteredInstance(
                new InstanceBuilder()
                        .service("orders")
                        .id(id)
                        .host("h")
                        .change(new ChangeInfo(changedAtMillis, "", ""))
                        .build(),
                0,
                1);
    }
}
