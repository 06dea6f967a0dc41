package io.fairlead.raft.session;

import static io.fairlead.raft.session.Replica.TIMEOUT;
import static io.fairlead.raft.session.Replica.expectedResult;
import static io.fairlead.raft.session.Replica.incrementRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.runtime.BufferLayout;
import io.fairlead.raft.session.ScriptedGroup.ScriptedOutcome;
import io.fairlead.raft.spi.Command;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests sessions with unusual buffers, mixed apply batches, and at the exact limits of expiry and result caching. */
class SessionBoundaryTest {
    private static final Answer<Long> DONE = new Answer.Done<>();
    private static final Answer<Long> EXPIRED = new Answer.Expired<>();

    private final LedgerOnDisk.Disk disk = new LedgerOnDisk.Disk();

    private Replica newReplica(boolean persistent) {
        return new Replica(persistent ? new LedgerOnDisk(disk) : new Ledger());
    }

    /** Restarts a persistent replica from its disk, or an in-memory one from a snapshot. */
    private Replica restart(Replica replica) throws IOException {
        if (!(replica.inner instanceof LedgerOnDisk ledger)) {
            return replica.copyViaSnapshot();
        }
        ledger.flush();
        Replica restarted = newReplica(true);
        restarted.index = restarted.machine.durableIndex();
        assertThat(restarted.index).isEqualTo(replica.index);
        return restarted;
    }

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void requests_are_encoded_and_decoded_in_any_buffer_layout(BufferLayout layout) {
        ByteBuffer command = layout.copyOf(Ledger.incrementCommand(7));

        for (SessionRequest request :
                List.of(new SessionRequest.Plain(command), new SessionRequest.Execute(1, 2, 3, command))) {
            ByteBuffer encoded = layout.copyOf(request.encode());
            assertThat(SessionRequest.decode(encoded)).isEqualTo(request);
            assertThat(encoded).isEqualTo(request.encode());
        }
        assertThat(command).isEqualTo(Ledger.incrementCommand(7));
    }

    @ParameterizedTest
    @EnumSource(BufferLayout.class)
    void queued_command_is_copied_from_the_remaining_bytes_of_its_buffer(BufferLayout layout) {
        ScriptedGroup raft = new ScriptedGroup();
        SessionConfig<Long> config =
                SessionConfig.builder(ResultCodec.LONG).maxInflightCommands(1).build();
        Session<Long> session = new SessionGroup<>(raft, raft.machine, config, raft, raft)
                .openSession()
                .toCompletableFuture()
                .join();
        ByteBuffer command = layout.copyOf(Ledger.incrementCommand(7));
        raft.scriptOutcomes(ScriptedOutcome.HELD);
        CompletionStage<Long> inFlight = session.propose(command);
        CompletionStage<Long> queued = session.propose(command);
        assertThat(command).isEqualTo(Ledger.incrementCommand(7));

        if (!command.isReadOnly()) {
            command.putLong(99);
        }
        raft.applyOldestHeldProposal();

        assertThat(inFlight).isCompletedWithValue(7L);
        assertThat(queued).isCompletedWithValue(14L);
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void session_that_opens_and_closes_in_one_batch_returns_its_results_and_stays_closed(boolean persistent)
            throws IOException {
        Replica replica = newReplica(persistent);

        List<Answer<Long>> responses = replica.applyAll(
                new SessionRequest.Open(41, TIMEOUT, 4, 4),
                incrementRequest(41, 1, 1),
                new SessionRequest.Plain(Ledger.incrementCommand(10)),
                incrementRequest(41, 2, 2, 100),
                incrementRequest(41, 1, 1),
                new SessionRequest.Close(41),
                incrementRequest(41, 3, 1_000));

        assertThat(responses)
                .isEqualTo(List.of(
                        new Answer.Opened<Long>(41),
                        expectedResult(1),
                        expectedResult(11),
                        expectedResult(111),
                        new Answer.Forgotten<Long>(),
                        DONE,
                        EXPIRED));
        assertThat(restart(replica).machine.sessions()).isZero();
    }

    @Test
    void results_keep_their_batch_positions_when_some_commands_have_no_local_caller() {
        Replica replica = newReplica(false);
        long session = replica.openSession();
        Map<Integer, Answer<Long>> results = new TreeMap<>();

        replica.machine.applyAll(
                List.of(
                        new Command(2, 1, new SessionRequest.Plain(Ledger.incrementCommand(1)).encode(), false),
                        new Command(3, 1, new SessionRequest.KeepAlive(session, 1).encode(), true),
                        new Command(4, 1, incrementRequest(session, 1, 10).encode(), true)),
                results::put);

        assertThat(results).isEqualTo(Map.of(1, DONE, 2, expectedResult(11)));
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void full_result_cache_serves_duplicates_and_frees_only_acknowledged_results(boolean persistent)
            throws IOException {
        Replica replica = newReplica(persistent);
        replica.maxResults = 2;
        long session = replica.openSession();
        replica.applyAll(
                incrementRequest(session, 1, 1), incrementRequest(session, 2, 1), incrementRequest(session, 3, 2, 1));

        replica = restart(replica);

        assertThat(replica.apply(incrementRequest(session, 1, 1))).isInstanceOf(Answer.Forgotten.class);
        assertThat(replica.apply(incrementRequest(session, 2, 1))).isEqualTo(expectedResult(2));
        assertThat(replica.apply(incrementRequest(session, 4, 2, 1))).isInstanceOf(Answer.Full.class);
        assertThat(replica.apply(incrementRequest(session, 4, 3, 1))).isEqualTo(expectedResult(4));
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void session_expires_exactly_at_its_timeout_after_a_restart(boolean persistent) throws IOException {
        Replica replica = newReplica(persistent);
        replica.applyClockReading(5_000);
        replica.applyClockReading(5_300);
        replica.openSession();
        replica.applyClockReading(5_400);

        replica = restart(replica);

        replica.applyClockReading(5_300 + TIMEOUT - 1);
        assertThat(replica.machine.sessions()).isOne();
        replica.applyClockReading(5_300 + TIMEOUT);
        assertThat(replica.machine.sessions()).isZero();
    }

    @Test
    void session_with_a_short_timeout_expires_before_an_older_one_with_a_long_timeout() {
        Replica replica = newReplica(false);
        replica.applyAll(new SessionRequest.Open(41, TIMEOUT + 1, 4, 4), new SessionRequest.Open(42, TIMEOUT, 4, 4));
        replica.applyClockReading(0);

        assertThat(replica.applyAll(
                        new SessionRequest.Clock(1, TIMEOUT), incrementRequest(42, 1, 1), incrementRequest(41, 1, 1)))
                .isEqualTo(List.of(DONE, EXPIRED, expectedResult(1)));
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void lower_session_limit_evicts_all_but_the_most_recently_used_after_a_restart(boolean persistent)
            throws IOException {
        Replica replica = newReplica(persistent);
        long first = replica.openSession();
        long second = replica.openSession();
        long third = replica.openSession();
        replica.applyAll(incrementRequest(third, 1, 1), incrementRequest(second, 1, 1), incrementRequest(first, 1, 1));
        replica = restart(replica);

        replica.maxSessions = 2;
        replica.openSession();

        assertThat(replica.applyAll(
                        incrementRequest(first, 1, 1), incrementRequest(second, 1, 1), incrementRequest(third, 1, 1)))
                .isEqualTo(List.of(expectedResult(3), EXPIRED, EXPIRED));
    }

    @ParameterizedTest(name = "persistent state machine: {0}")
    @ValueSource(booleans = {false, true})
    void installed_snapshot_removes_sessions_that_closed_while_the_member_lagged(boolean persistent)
            throws IOException {
        Replica leader = new Replica(persistent ? new LedgerOnDisk(new LedgerOnDisk.Disk()) : new Ledger());
        Replica lagging = newReplica(persistent);
        leader.openSession(41);
        lagging.openSession(41);
        leader.apply(new SessionRequest.Close(41));

        lagging.machine.restore(new ByteArrayInputStream(leader.takeSnapshotBytes()), leader.index);
        lagging.index = leader.index;

        assertThat(lagging.apply(incrementRequest(41, 1, 1))).isEqualTo(EXPIRED);
    }
}
