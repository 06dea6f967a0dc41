package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.server.replica.FloodGate.Lane;
import io.fairlead.server.replica.FloodGate.Ticket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests write throttling in virtual time. The simulated log applies 20,000 writes per second, each at least one round
 * trip after it was proposed.
 */
class FloodGateTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long SERVICE_NANOS = 50_000;

    private final FloodGate gate = new FloodGate(() -> this.now);
    private final Queue<Proposal> log = new ArrayDeque<>();
    private long roundTrip = MILLISECOND;
    private long packetLossInterval = Long.MAX_VALUE;
    private long now;
    private long index;

    private record Proposal(Ticket ticket, long proposedNanos, Runnable onComplete) {}

    /** A simulated client that sends a new write whenever one completes. */
    private final class Client {
        private final Lane lane = new Lane();
        private long sent;
        private long completed;
        private long lastWait;

        Client(int inFlight) {
            for (int i = 0; i < inFlight; i++) {
                trySendWrite();
            }
        }

        boolean trySendWrite() {
            long number = sent++;
            long startNanos = now;
            Ticket[] ticket = new Ticket[1];
            ticket[0] = new Ticket(
                    lane,
                    () -> log.add(new Proposal(ticket[0], now, () -> {
                        assertThat(number)
                                .as("a connection's writes keep their order")
                                .isEqualTo(completed++);
                        lastWait = now - startNanos;
                        trySendWrite();
                    })));
            return gate.enter(ticket[0]);
        }
    }

    private void runForMillis(long millis) {
        for (long end = now + millis * MILLISECOND; now < end; ) {
            Proposal next = log.remove();
            now = Math.max(
                    now + SERVICE_NANOS,
                    next.proposedNanos + roundTrip * ((index + 1) % packetLossInterval == 0 ? 3 : 1));
            gate.onApplied(next.ticket, ++index);
            next.onComplete.run();
        }
    }

    @Test
    void single_write_overtakes_a_burst_without_reducing_throughput() {
        Client burst = new Client(2000);
        Client lone = new Client(1);
        runForMillis(1000);
        assertThat(burst.lastWait).isGreaterThan(90 * MILLISECOND);
        assertThat(lone.lastWait).isLessThan(5 * MILLISECOND);
        assertThat(burst.completed).isGreaterThan(19_000);
    }

    @Test
    void write_window_shrinks_when_another_client_reads() {
        Client burst = new Client(2000);
        runForMillis(3000);
        assertThat(log).hasSizeGreaterThan(100);
        gate.onRead(new Lane());
        runForMillis(100);
        assertThat(log).hasSizeLessThan(60);
        assertThat(burst.trySendWrite()).isTrue();
    }

    @Test
    void larger_burst_does_not_get_a_larger_share_of_throughput() {
        Client large = new Client(4000);
        Client small = new Client(500);
        runForMillis(1000);
        assertThat(small.completed).isGreaterThan(large.completed * 9 / 10);
    }

    @Test
    @Tag("extended")
    void write_window_grows_with_round_trip_time() {
        roundTrip = 50 * MILLISECOND;
        Client burst = new Client(4000);
        runForMillis(30_000);
        assertThat(burst.completed).isGreaterThan(30 * 16_000);
    }

    @Test
    @Tag("extended")
    void packet_retransmissions_do_not_collapse_the_write_window() {
        roundTrip = 50 * MILLISECOND;
        packetLossInterval = 100;
        Client burst = new Client(4000);
        runForMillis(30_000);
        assertThat(burst.completed).isGreaterThan(30 * 10_000);
    }

    @Test
    void losing_the_leader_releases_all_queued_writes_at_once() {
        Client burst = new Client(1000);
        gate.onFailed(List.copyOf(log).get(FloodGate.BURST_THRESHOLD).ticket, true);
        assertThat(log).hasSize((int) burst.sent);
    }

    @Test
    void client_with_too_many_queued_writes_is_rejected_but_others_are_not() {
        assertThat(new Client(2 * FloodGate.MAX_WAITING).trySendWrite()).isFalse();
        assertThat(new Client(0).trySendWrite()).isTrue();
    }

    @Test
    void deregistration_joins_a_full_queue() {
        Client busy = new Client(2 * FloodGate.MAX_WAITING);
        Ticket deregistration = new Ticket(busy.lane, () -> {});
        deregistration.joinsFullQueue = true;

        assertThat(gate.enter(deregistration)).isTrue();
        assertThat(busy.trySendWrite()).isFalse();
    }
}
