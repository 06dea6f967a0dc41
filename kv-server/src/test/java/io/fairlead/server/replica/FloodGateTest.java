package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.replica.FloodGate.Lane;
import io.fairlead.server.replica.FloodGate.Ticket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/**
 * Tests write throttling in virtual time. The simulated log applies 20,000 writes per second, each at least one round
 * trip after it was proposed.
 */
class FloodGateTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long SERVICE_NANOS = 50_000;

    private final FloodGate gate = new FloodGate(() -> this.now);
    private final Queue<Proposed> log = new ArrayDeque<>();
    private long roundTrip = MILLISECOND;
    private long losesEach = Long.MAX_VALUE;
    private long now;
    private long index;

    private record Proposed(Ticket ticket, long at, Runnable answered) {}

    /** A simulated client that sends a new write whenever one completes. */
    private final class Client {
        private final Lane lane = new Lane();
        private long sent;
        private long answered;
        private long lastWait;

        Client(int underWay) {
            for (int i = 0; i < underWay; i++) {
                send();
            }
        }

        boolean send() {
            long number = sent++;
            long began = now;
            Ticket[] ticket = new Ticket[1];
            ticket[0] = new Ticket(
                    lane,
                    () -> log.add(new Proposed(ticket[0], now, () -> {
                        assertThat(number)
                                .as("a connection's writes keep their order")
                                .isEqualTo(answered++);
                        lastWait = now - began;
                        send();
                    })));
            return gate.enter(ticket[0]);
        }
    }

    private void run(long millis) {
        for (long end = now + millis * MILLISECOND; now < end; ) {
            Proposed next = log.remove();
            now = Math.max(now + SERVICE_NANOS, next.at + roundTrip * ((index + 1) % losesEach == 0 ? 3 : 1));
            gate.onApplied(next.ticket, ++index);
            next.answered.run();
        }
    }

    @Test
    void a_lone_write_passes_a_flood_that_still_fills_the_log() {
        Client flood = new Client(2000);
        Client lone = new Client(1);
        run(1000);
        assertThat(flood.lastWait).isGreaterThan(90 * MILLISECOND);
        assertThat(lone.lastWait).isLessThan(5 * MILLISECOND);
        assertThat(flood.answered).isGreaterThan(19_000);
    }

    @Test
    void a_flood_has_long_batches_until_somebody_reads() {
        Client flood = new Client(2000);
        run(3000);
        assertThat(log).hasSizeGreaterThan(100);
        gate.onRead(new Lane());
        run(100);
        assertThat(log).hasSizeLessThan(60);
        assertThat(flood.send()).isTrue();
    }

    @Test
    void a_larger_flood_gets_no_larger_share() {
        Client large = new Client(4000);
        Client small = new Client(500);
        run(1000);
        assertThat(small.answered).isGreaterThan(large.answered * 9 / 10);
    }

    @Test
    void between_cities_a_flood_has_as_much_under_way_as_the_distance_takes() {
        roundTrip = 50 * MILLISECOND;
        Client flood = new Client(4000);
        run(30_000);
        assertThat(flood.answered).isGreaterThan(30 * 16_000);
    }

    @Test
    void packets_that_are_sent_again_do_not_keep_a_flood_small() {
        roundTrip = 50 * MILLISECOND;
        losesEach = 100;
        Client flood = new Client(4000);
        run(30_000);
        assertThat(flood.answered).isGreaterThan(30 * 10_000);
    }

    @Test
    void all_that_wait_hear_of_a_lost_leader_together() {
        Client flood = new Client(1000);
        gate.onFailed(List.copyOf(log).get(FloodGate.BURST_THRESHOLD).ticket, true);
        assertThat(log).hasSize((int) flood.sent);
    }

    @Test
    void a_flood_without_end_is_refused_and_others_are_not() {
        assertThat(new Client(2 * FloodGate.MAX_WAITING).send()).isFalse();
        assertThat(new Client(0).send()).isTrue();
    }
}
