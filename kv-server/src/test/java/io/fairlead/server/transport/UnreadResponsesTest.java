package io.fairlead.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.MemoryBudget.Use;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnreadResponsesTest {
    private static final int MIB = 1 << 20;

    private final ManualTimers time = new ManualTimers();
    /** A memory budget that allows 3 MiB of unread responses per client. */
    private final MemoryBudget budget = new MemoryBudget(32 * MIB, time::nanoTime);

    private final UnreadResponses responses = new UnreadResponses(budget, time);
    private final List<String> events = new ArrayList<>();

    private UnreadResponses.Client openClient(String name) {
        return responses.open(() -> events.add(name + " closed"));
    }

    @Test
    void client_with_too_much_unread_data_is_paused_until_it_catches_up() {
        UnreadResponses.Client reader = openClient("reader");
        reader.add(4 * MIB);
        assertThat(reader.isBehind()).isTrue();
        assertThat(openClient("other").isBehind()).isFalse();

        reader.whenCaughtUp(() -> events.add("read"));
        reader.remove(2 * MIB);
        assertThat(events).isEmpty();
        reader.remove(MIB);
        assertThat(events).containsExactly("read");
    }

    @Test
    void client_that_stops_reading_is_closed_after_20_seconds() {
        UnreadResponses.Client idle = openClient("idle");
        idle.add(4 * MIB);
        idle.whenCaughtUp(() -> events.add("read"));

        time.advance(19_000);
        assertThat(events).isEmpty();
        time.advance(2_000);
        assertThat(events).containsExactly("idle closed");
    }

    @Test
    void when_memory_is_short_the_client_that_does_not_read_is_closed() {
        UnreadResponses.Client reader = openClient("reader");
        openClient("idle").add(10 * MIB);
        reader.add(20 * MIB);
        time.advance(1_000);
        reader.markProgress(MIB);

        openClient("other").add(3 * MIB);

        assertThat(events).containsExactly("idle closed");
        assertThat(budget.bytes(Use.RESPONSES)).isEqualTo(23 * MIB);
    }

    @Test
    void client_without_unread_data_is_paused_only_briefly_when_memory_is_full() {
        budget.open(Use.RESPONSES).charge(33 * MIB);
        UnreadResponses.Client other = openClient("other");
        assertThat(other.isBehind()).isTrue();

        other.whenCaughtUp(() -> events.add("read"));
        time.advance(250);

        assertThat(events).containsExactly("read");
    }

    @Test
    void shared_payload_is_charged_once_until_its_last_reader_is_done() {
        SharedPayloads payloads = new SharedPayloads(budget);
        byte[] body = new byte[1000];
        SharedPayloads.Hold first = payloads.hold(body, () -> {});
        SharedPayloads.Hold second = payloads.hold(body, () -> {});

        first.close();
        assertThat(budget.bytes(Use.RESPONSES)).isEqualTo(1000);
        second.close();
        assertThat(budget.bytes(Use.RESPONSES)).isZero();
    }
}
