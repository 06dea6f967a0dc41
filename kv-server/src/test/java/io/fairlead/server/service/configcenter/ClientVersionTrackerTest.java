package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.MemoryBudget;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientVersionTrackerTest {
    private static final DocumentId ORDERS = new DocumentId("public", "g", "orders.yml");

    private final MemoryBudget memory = new MemoryBudget(64 << 20, () -> 0);
    private final ClientVersionTracker tracker =
            new ClientVersionTracker(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), memory);

    private void recordRead(String client, long version) {
        tracker.recordRead(ORDERS, new ConfigClient(client, "10.0.0.1", Set.of()), version);
    }

    @Test
    void entries_are_charged_to_the_budget_and_dropped_when_it_is_full() {
        recordRead("a", 1);
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isPositive();

        memory.open(MemoryBudget.Use.RESPONSES).charge(memory.maxBytes());
        recordRead("b", 1);

        assertThat(tracker.clientsOf(ORDERS)).isEmpty();
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isZero();
    }

    @Test
    void last_version_served_to_each_client_is_tracked() {
        recordRead("a", 1);
        recordRead("b", 1);
        recordRead("a", 2);

        assertThat(tracker.clientsOf(ORDERS))
                .containsExactlyInAnyOrder(
                        new ClientVersionTracker.ClientVersion("a", "10.0.0.1", 2, 0),
                        new ClientVersionTracker.ClientVersion("b", "10.0.0.1", 1, 0));
        assertThat(tracker.clientsOf(new DocumentId("public", "g", "other"))).isEmpty();
    }

    @Test
    void number_and_name_length_of_tracked_clients_are_bounded() {
        for (int i = 0; i < 30_000; i++) {
            recordRead(i + "x".repeat(1_000), 1);
        }

        assertThat(tracker.clientsOf(ORDERS))
                .hasSize(1_000)
                .allSatisfy(entry -> assertThat(entry.client()).hasSize(256));
    }
}
