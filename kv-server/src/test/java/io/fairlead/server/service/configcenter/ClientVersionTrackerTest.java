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
    private final ClientVersionTracker readers =
            new ClientVersionTracker(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), memory);

    private void gave(String client, long version) {
        readers.recordRead(ORDERS, new ConfigClient(client, "10.0.0.1", Set.of()), version);
    }

    @Test
    void the_entries_are_charged_to_the_budget_and_dropped_when_it_is_full() {
        gave("a", 1);
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isPositive();

        memory.open(MemoryBudget.Use.RESPONSES).charge(memory.maxBytes());
        gave("b", 1);

        assertThat(readers.clientsOf(ORDERS)).isEmpty();
        assertThat(memory.bytes(MemoryBudget.Use.CACHES)).isZero();
    }

    @Test
    void what_counts_is_the_version_that_a_client_was_given_last() {
        gave("a", 1);
        gave("b", 1);
        gave("a", 2);

        assertThat(readers.clientsOf(ORDERS))
                .containsExactlyInAnyOrder(
                        new ClientVersionTracker.ClientVersion("a", "10.0.0.1", 2, 0),
                        new ClientVersionTracker.ClientVersion("b", "10.0.0.1", 1, 0));
        assertThat(readers.clientsOf(new DocumentId("public", "g", "other"))).isEmpty();
    }

    @Test
    void clients_that_make_up_names_take_no_more_room_than_others() {
        for (int i = 0; i < 30_000; i++) {
            gave(i + "x".repeat(1_000), 1);
        }

        assertThat(readers.clientsOf(ORDERS))
                .hasSize(1_000)
                .allSatisfy(one -> assertThat(one.client()).hasSize(256));
    }
}
