package io.fairlead.raft.session;

import static io.fairlead.raft.session.Replica.TIMEOUT;
import static io.fairlead.raft.session.Replica.expectedResult;
import static io.fairlead.raft.session.Replica.incrementRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests deduplication, expiry and limits in the session table (rules in package-info.java). */
class SessionMachineTest {
    private static final Answer<Long> EXPIRED = new Answer.Expired<>();
    private static final Answer<Long> DONE = new Answer.Done<>();
    private static final Answer<Long> FORGOTTEN = new Answer.Forgotten<>();

    private final Ledger ledger = new Ledger();
    private final Replica replica = new Replica(ledger);

    @Test
    void duplicate_command_returns_the_cached_result_without_executing() {
        long session = replica.openSession();
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
        assertThat(replica.apply(incrementRequest(session, 2, 5))).isEqualTo(expectedResult(15));
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
        assertThat(ledger.executed).isEqualTo(2);
    }

    @Test
    void duplicates_in_one_batch_are_executed_once() {
        long session = replica.openSession();
        assertThat(replica.applyAll(
                        incrementRequest(session, 1, 10),
                        incrementRequest(session, 1, 10),
                        incrementRequest(session, 2, 5),
                        incrementRequest(session, 1, 10)))
                .containsExactly(expectedResult(10), expectedResult(10), expectedResult(15), expectedResult(10));
        assertThat(ledger.executed).isEqualTo(2);
    }

    @Test
    void commands_are_deduplicated_when_they_arrive_out_of_order() {
        long session = replica.openSession();
        assertThat(replica.apply(incrementRequest(session, 3, 30))).isEqualTo(expectedResult(30));
        assertThat(replica.apply(incrementRequest(session, 1, 1))).isEqualTo(expectedResult(31));
        assertThat(replica.apply(incrementRequest(session, 3, 30))).isEqualTo(expectedResult(30));
        assertThat(ledger.executed).isEqualTo(2);
    }

    @Test
    void sessions_have_independent_sequence_numbers() {
        long first = replica.openSession();
        long other = replica.openSession();
        assertThat(replica.apply(incrementRequest(first, 1, 10))).isEqualTo(expectedResult(10));
        assertThat(replica.apply(incrementRequest(other, 1, 10))).isEqualTo(expectedResult(20));
    }

    @Test
    void commands_without_a_session_are_executed_as_often_as_they_are_committed() {
        replica.apply(new SessionRequest.Plain(Ledger.incrementCommand(1)));
        assertThat(replica.apply(new SessionRequest.Plain(Ledger.incrementCommand(1))))
                .isEqualTo(expectedResult(2));
    }

    @Test
    void result_without_a_local_caller_is_required_only_for_session_commands() {
        long session = replica.openSession();
        StateMachine<Long> lazy = new Ledger() {
            @Override
            public void applyAll(List<Command> commands, Results<Long> results) {
                for (int i = 0; i < commands.size(); i++) {
                    long answer = apply(commands.get(i));
                    if (commands.get(i).awaited()) {
                        results.complete(i, answer);
                    }
                }
            }
        };
        Replica follower = new Replica(lazy);
        follower.openSession();
        follower.machine.applyAll(
                List.of(
                        new Command(2, 1, new SessionRequest.Plain(Ledger.incrementCommand(1)).encode(), false),
                        new Command(3, 1, incrementRequest(session, 1, 1).encode(), false)),
                (position, answer) -> assertThat(answer).isEqualTo(expectedResult(2)));
        follower.index = 3;
        assertThat(follower.apply(incrementRequest(session, 1, 1))).isEqualTo(expectedResult(2));
    }

    @Test
    void acknowledged_result_is_discarded_and_its_command_is_not_executed_again() {
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        replica.apply(incrementRequest(session, 2, 2, 5));
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(FORGOTTEN);
        assertThat(replica.apply(incrementRequest(session, 2, 5))).isEqualTo(expectedResult(15));
        assertThat(ledger.executed).isEqualTo(2);
    }

    @Test
    void abandoned_command_is_not_executed_when_it_arrives_late() {
        long session = replica.openSession();
        replica.apply(new SessionRequest.KeepAlive(session, 2));
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(FORGOTTEN);
        assertThat(ledger.executed).isZero();
    }

    @Test
    void snapshot_includes_the_session_table() throws IOException {
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        replica.apply(incrementRequest(session, 2, 5));
        replica.applyClockReading(7);
        Replica other = replica.copyViaSnapshot();
        assertThat(other.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
        assertThat(other.apply(incrementRequest(session, 2, 5))).isEqualTo(expectedResult(15));
        assertThat(((Ledger) other.inner).sum).isEqualTo(15);
        assertThat(((Ledger) other.inner).executed).isZero();
    }

    @Test
    void snapshot_is_not_affected_by_later_commands() throws IOException {
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        StateMachine.Snapshot frozen = replica.machine.snapshot();
        replica.apply(incrementRequest(session, 2, 2, 5));
        var out = new java.io.ByteArrayOutputStream();
        frozen.writeTo(out);
        Replica other = new Replica(new Ledger());
        other.machine.restore(new ByteArrayInputStream(out.toByteArray()), 2);
        other.index = 2;
        assertThat(other.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
    }

    @Test
    void snapshot_preserves_the_eviction_order_of_sessions() throws IOException {
        long first = replica.openSession();
        long second = replica.openSession();
        replica.apply(incrementRequest(second, 1, 1));
        replica.apply(incrementRequest(first, 1, 1));
        Replica other = replica.copyViaSnapshot();
        for (Replica each : List.of(replica, other)) {
            each.maxSessions = 2;
            each.openSession(); // This evicts the second session, which is the least recently used.
        }
        assertThat(replica.takeSnapshotBytes()).isEqualTo(other.takeSnapshotBytes());
        assertThat(other.apply(incrementRequest(second, 2, 1))).isEqualTo(EXPIRED);
        assertThat(other.apply(incrementRequest(first, 2, 1))).isEqualTo(expectedResult(3));
    }

    @Test
    void snapshot_from_a_member_without_sessions_is_rejected() {
        assertThatThrownBy(() -> replica.machine.restore(new ByteArrayInputStream(new byte[64]), 5))
                .hasMessageContaining("without sessions");
    }

    @Test
    void idle_session_expires_by_the_time_in_the_log() {
        long session = replica.openSession();
        replica.applyClockReading(5_000);
        replica.applyClockReading(5_000 + TIMEOUT - 1);
        assertThat(replica.machine.sessions()).isOne();
        replica.applyClockReading(5_000 + TIMEOUT);
        assertThat(replica.machine.sessions()).isZero();
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(EXPIRED);
        assertThat(ledger.executed).isZero();
    }

    @Test
    void keep_alives_and_commands_renew_a_session() {
        long session = replica.openSession();
        replica.applyClockReading(0);
        replica.applyClockReading(TIMEOUT - 1);
        assertThat(replica.apply(new SessionRequest.KeepAlive(session, 1))).isEqualTo(DONE);
        replica.applyClockReading(2 * TIMEOUT - 2);
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(expectedResult(10));
        replica.applyClockReading(3 * TIMEOUT - 3);
        assertThat(replica.machine.sessions()).isOne();
        replica.applyClockReading(3 * TIMEOUT - 2);
        assertThat(replica.apply(new SessionRequest.KeepAlive(session, 1))).isEqualTo(EXPIRED);
    }

    @Test
    void clock_differences_between_leaders_do_not_expire_sessions() {
        replica.openSession();
        replica.applyClockReading(0);
        replica.applyClockReading(TIMEOUT / 2);
        replica.term = 2;
        replica.applyClockReading(1_000_000);
        replica.applyClockReading(1_000_000 + TIMEOUT / 2 - 1);
        replica.term = 3;
        replica.applyClockReading(-5);
        assertThat(replica.machine.sessions()).isOne();
        replica.applyClockReading(-4);
        assertThat(replica.machine.sessions()).isZero();
    }

    @Test
    void out_of_order_clock_reading_is_ignored() {
        replica.openSession();
        replica.applyClockReading(0);
        replica.applyClockReading(500);
        replica.applyClockReading(100);
        replica.applyClockReading(600);
        replica.applyClockReading(TIMEOUT - 1);
        assertThat(replica.machine.sessions()).isOne();
        replica.applyClockReading(TIMEOUT);
        assertThat(replica.machine.sessions()).isZero();
    }

    @Test
    void clock_reading_from_a_deposed_leader_is_ignored() {
        replica.openSession();
        replica.applyClockReading(0);
        replica.apply(new SessionRequest.Clock(replica.term - 1, 10 * TIMEOUT));
        assertThat(replica.machine.sessions()).isOne();
    }

    @Test
    void commands_of_a_closed_session_are_not_executed() {
        long session = replica.openSession();
        replica.apply(incrementRequest(session, 1, 10));
        replica.apply(new SessionRequest.Close(session));
        assertThat(replica.apply(incrementRequest(session, 1, 10))).isEqualTo(EXPIRED);
        assertThat(replica.apply(incrementRequest(session, 2, 10))).isEqualTo(EXPIRED);
        assertThat(replica.apply(new SessionRequest.Close(session))).isEqualTo(DONE);
        assertThat(ledger.executed).isOne();
    }

    @Test
    void least_recently_used_session_is_evicted_at_the_limit() {
        replica.maxSessions = 3;
        long a = replica.openSession();
        long b = replica.openSession();
        long c = replica.openSession();
        replica.apply(incrementRequest(a, 1, 1));
        replica.apply(new SessionRequest.KeepAlive(b, 1));
        long d = replica.openSession();
        assertThat(replica.machine.sessions()).isEqualTo(3);
        assertThat(replica.apply(incrementRequest(c, 1, 1))).isEqualTo(EXPIRED);
        for (long session : new long[] {a, b, d}) {
            assertThat(replica.apply(new SessionRequest.KeepAlive(session, 1))).isEqualTo(DONE);
        }
    }

    @Test
    void command_is_rejected_while_the_sessions_result_cache_is_full() {
        long session = replica.openSession();
        for (int sequence = 1; sequence <= replica.maxResults; sequence++) {
            replica.apply(incrementRequest(session, sequence, 1));
        }
        assertThat(replica.apply(incrementRequest(session, 5, 1))).isEqualTo(new Answer.Full<Long>());
        assertThat(replica.apply(incrementRequest(session, 5, 2, 1))).isEqualTo(expectedResult(5));
    }

    /** Disaster recovery reuses the indexes of lost entries, so session IDs must not be derived from indexes. */
    @Test
    void id_of_a_session_lost_in_disaster_recovery_is_not_reused() throws IOException {
        Replica survivor = replica.copyViaSnapshot();
        long lost = replica.openSession(41);
        long other = survivor.openSession(42);
        survivor.apply(incrementRequest(other, 1, 5));

        assertThat(survivor.apply(incrementRequest(lost, 1, 700))).isEqualTo(new Answer.Expired<Long>());
    }

    /** In logs of the first release, the entries that open a session contain no session ID. */
    @Test
    void session_opened_without_an_id_uses_its_log_index() {
        replica.apply(new SessionRequest.Plain(Ledger.incrementCommand(1)));

        assertThat(replica.openSession(0)).isEqualTo(replica.index);
    }

    @Test
    void command_without_a_session_header_is_rejected() {
        assertThatThrownBy(() -> replica.machine.apply(new Command(1, 1, Ledger.incrementCommand(1), true)))
                .hasMessageContaining("a member that runs without sessions");
    }

    @Test
    void every_request_type_survives_encoding_and_decoding() {
        List<SessionRequest> requests = List.of(
                new SessionRequest.Plain(Ledger.incrementCommand(9)),
                new SessionRequest.Open(0, 1, 2, 3),
                new SessionRequest.Open(7, 1, 2, 3),
                new SessionRequest.Execute(1, 2, 3, Ledger.incrementCommand(4)),
                new SessionRequest.KeepAlive(1, 2),
                new SessionRequest.Close(1),
                new SessionRequest.Clock(1, 2));
        for (SessionRequest request : requests) {
            assertThat(SessionRequest.decode(request.encode())).isEqualTo(request);
        }
    }
}
