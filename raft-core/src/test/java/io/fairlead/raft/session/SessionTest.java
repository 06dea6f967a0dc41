package io.fairlead.raft.session;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.InvalidConfigException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.Outcome;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.SessionExpiredException;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.session.ScriptedGroup.ScriptedOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the client side of exactly-once commands (rules in package-info.java). */
class SessionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(24);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    private final ScriptedGroup raft = new ScriptedGroup();
    private final SessionConfig<Long> config = SessionConfig.builder(ResultCodec.LONG)
            .timeout(TIMEOUT)
            .commandTimeout(COMMAND_TIMEOUT)
            .maxInflightCommands(3)
            .maxSessions(2)
            .build();
    private final SessionGroup<Long> group = newGroup();

    private SessionGroup<Long> newGroup() {
        return new SessionGroup<>(raft, raft.machine, config, raft, raft);
    }

    private Session<Long> openSession() {
        return resultOf(group.openSession());
    }

    private static <T> T resultOf(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        assertThat(future).isDone();
        return future.join();
    }

    private static RaftException failureOf(CompletionStage<?> stage) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        assertThat(future).isCompletedExceptionally();
        try {
            future.join();
        } catch (CompletionException e) {
            return (RaftException) requireNonNull(e.getCause());
        }
        throw new AssertionError();
    }

    private static ByteBuffer incrementCommand(long amount) {
        return Ledger.incrementCommand(amount);
    }

    @Test
    void short_timeouts_end_commands_in_flight_and_in_the_queue_on_time() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD, ScriptedOutcome.HELD, ScriptedOutcome.HELD);
        List<CompletionStage<Long>> commands = Stream.of(9000, 20, 9000, 10)
                .map(millis -> session.propose(incrementCommand(1), Duration.ofMillis(millis)))
                .toList();
        raft.advanceTime(Duration.ofMillis(10));
        assertThat(failureOf(commands.get(3)).effect()).isEqualTo(Effect.NONE);
        raft.advanceTime(Duration.ofMillis(10));
        assertThat(failureOf(commands.get(1)).effect()).isEqualTo(Effect.UNKNOWN);
    }

    @Test
    void opening_and_closing_time_out_during_an_attempt() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD, ScriptedOutcome.HELD);
        List<CompletionStage<?>> requests = List.of(session.close(), group.openSession());
        raft.advanceTime(COMMAND_TIMEOUT);
        requests.forEach(request -> assertThat(failureOf(request).effect()).isEqualTo(Effect.UNKNOWN));
    }

    @Test
    void queued_commands_fail_when_the_group_stops() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.LOST, ScriptedOutcome.LOST, ScriptedOutcome.LOST);
        List<CompletionStage<Long>> commands = Stream.generate(() -> session.propose(incrementCommand(1)))
                .limit(4)
                .toList();
        raft.close();
        assertThat(commands)
                .extracting(command -> failureOf(command).effect())
                .containsExactly(Effect.UNKNOWN, Effect.UNKNOWN, Effect.UNKNOWN, Effect.NONE);
    }

    @Test
    void idle_session_does_not_accumulate_futures() {
        openSession();
        int dependents = raft.stopped.getNumberOfDependents();

        raft.advanceTime(TIMEOUT.multipliedBy(10));

        assertThat(raft.stopped.getNumberOfDependents()).isEqualTo(dependents);
    }

    @Test
    void command_is_executed_once_despite_lost_responses_and_rejections() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(
                ScriptedOutcome.ANSWER_LOST,
                ScriptedOutcome.REFUSED,
                ScriptedOutcome.LOST,
                ScriptedOutcome.ANSWER_LOST);
        CompletionStage<Long> answer = session.propose(incrementCommand(10));
        assertThat(answer.toCompletableFuture()).isNotDone();
        raft.advanceTime(COMMAND_TIMEOUT.dividedBy(2));
        assertThat(resultOf(answer)).isEqualTo(10);
        assertThat(raft.ledger.executed).isOne();
        assertThat(raft.proposalsOfType(SessionRequest.Execute.class)).hasSize(5);
    }

    @Test
    void opening_a_session_is_retried_after_a_lost_response() {
        raft.scriptOutcomes(ScriptedOutcome.ANSWER_LOST);
        CompletionStage<Session<Long>> opening = group.openSession();
        raft.advanceTime(Duration.ofSeconds(1));
        List<SessionRequest.Open> copies = raft.proposalsOfType(SessionRequest.Open.class);
        assertThat(copies).extracting(SessionRequest.Open::sessionId).hasSize(2).doesNotHaveDuplicates();
        assertThat(resultOf(opening).id()).isEqualTo(copies.get(1).sessionId());
    }

    @Test
    void command_is_copied_before_propose_returns() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.LOST);
        ByteBuffer command = incrementCommand(10);
        CompletionStage<Long> answer = session.propose(command);
        assertThat(command.remaining()).isEqualTo(8);
        command.putLong(0, 99);
        raft.advanceTime(Duration.ofSeconds(1));
        assertThat(resultOf(answer)).isEqualTo(10);
    }

    @Test
    void results_are_acknowledged_up_to_the_first_pending_command() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.APPLIED, ScriptedOutcome.HELD, ScriptedOutcome.APPLIED);
        for (int i = 0; i < 3; i++) {
            session.propose(incrementCommand(1));
        }
        assertThat(session.firstPendingSequence()).isEqualTo(2);
        raft.applyOldestHeldProposal();
        assertThat(session.firstPendingSequence()).isEqualTo(4);
        session.propose(incrementCommand(1));
        assertThat(raft.proposalsOfType(SessionRequest.Execute.class))
                .extracting(SessionRequest.Execute::firstUnanswered)
                .containsExactly(1L, 2L, 2L, 4L);
    }

    @Test
    void commands_beyond_the_in_flight_limit_are_queued() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD, ScriptedOutcome.APPLIED, ScriptedOutcome.APPLIED);
        for (int i = 0; i < 3; i++) {
            session.propose(incrementCommand(1));
        }
        CompletionStage<Long> fourth = session.propose(incrementCommand(1));
        assertThat(fourth.toCompletableFuture()).isNotDone();
        assertThat(raft.proposalsOfType(SessionRequest.Execute.class)).hasSize(3);
        raft.applyOldestHeldProposal();
        assertThat(resultOf(fourth)).isEqualTo(4);
    }

    @Test
    void queued_command_fails_on_timeout_or_when_the_session_closes() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD, ScriptedOutcome.APPLIED, ScriptedOutcome.APPLIED);
        for (int i = 0; i < 3; i++) {
            session.propose(incrementCommand(1));
        }
        CompletionStage<Long> fourth = session.propose(incrementCommand(1), COMMAND_TIMEOUT.dividedBy(4));
        CompletionStage<Long> fifth = session.propose(incrementCommand(1));

        raft.advanceTime(COMMAND_TIMEOUT.dividedBy(2));

        assertThat(failureOf(fourth))
                .isInstanceOfSatisfying(
                        NotAcceptedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Refusal.OVERLOADED));
        session.close();
        assertThat(failureOf(fifth)).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void opening_a_session_beyond_the_limit_expires_the_least_recently_used() {
        Session<Long> first = openSession();
        Session<Long> second = openSession();
        first.propose(incrementCommand(1));
        openSession();
        assertThat(failureOf(second.propose(incrementCommand(1)))).isInstanceOf(SessionExpiredException.class);
        assertThat(second.isExpired()).isTrue();
        assertThat(resultOf(first.propose(incrementCommand(1)))).isEqualTo(2);
    }

    @Test
    void command_that_is_rejected_until_its_timeout_has_no_effect() {
        Session<Long> session = openSession();
        rejectAllProposals();
        CompletionStage<Long> answer = session.propose(incrementCommand(10));
        raft.advanceTime(COMMAND_TIMEOUT.plusSeconds(1));
        assertThat(failureOf(answer)).isInstanceOf(NotAcceptedException.class);
        assertThat(raft.ledger.executed).isZero();
    }

    private void rejectAllProposals() {
        for (int i = 0; i < 200; i++) {
            raft.scriptOutcomes(ScriptedOutcome.REFUSED);
        }
    }

    @Test
    void outcome_stays_unknown_after_a_lost_response_even_if_retries_are_rejected() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.ANSWER_LOST);
        rejectAllProposals();
        CompletionStage<Long> answer = session.propose(incrementCommand(10));
        raft.advanceTime(COMMAND_TIMEOUT.plusSeconds(1));
        assertThat(failureOf(answer)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(raft.ledger.executed).isOne();
    }

    @Test
    void command_without_a_response_times_out_with_an_unknown_outcome() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD);
        CompletionStage<Long> answer = session.propose(incrementCommand(10), Duration.ofSeconds(2));
        raft.advanceTime(Duration.ofSeconds(1));
        assertThat(answer.toCompletableFuture()).isNotDone();
        raft.advanceTime(Duration.ofSeconds(2));
        assertThat(failureOf(answer)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void timed_out_command_is_not_executed_after_a_later_command() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.HELD);
        session.propose(incrementCommand(10), Duration.ofSeconds(1));
        raft.advanceTime(Duration.ofSeconds(2));
        assertThat(resultOf(session.propose(incrementCommand(5)))).isEqualTo(5);
        raft.applyOldestHeldProposal();
        assertThat(raft.ledger.sum).isEqualTo(5);
    }

    @Test
    void stopping_the_group_reports_whether_each_pending_command_may_have_taken_effect() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.REFUSED, ScriptedOutcome.LOST);
        CompletionStage<Long> refused = session.propose(incrementCommand(10));
        CompletionStage<Long> lost = session.propose(incrementCommand(10));
        raft.close();
        assertThat(failureOf(refused)).isInstanceOf(GroupStoppedException.class);
        assertThat(failureOf(refused).effect()).isEqualTo(Effect.NONE);
        assertThat(failureOf(lost).effect()).isEqualTo(Effect.UNKNOWN);
    }

    @Test
    void outcome_is_committed_unknown_or_not_accepted() {
        Session<Long> session = openSession();
        assertThat(resultOf(Outcome.of(session.propose(incrementCommand(10))))).isEqualTo(new Outcome.Committed<>(10L));
        raft.scriptOutcomes(ScriptedOutcome.HELD);
        CompletionStage<Outcome<Long>> unknown = Outcome.of(session.propose(incrementCommand(10)));
        raft.advanceTime(COMMAND_TIMEOUT.plusSeconds(1));
        assertThat(resultOf(unknown)).isInstanceOf(Outcome.Unknown.class);
        session.detach();
        assertThat(resultOf(Outcome.of(session.propose(incrementCommand(10))))).isInstanceOf(Outcome.NotAccepted.class);
    }

    @Test
    void non_raft_exception_is_not_converted_to_an_outcome() {
        CompletableFuture<Long> broken = CompletableFuture.failedFuture(new IllegalStateException("a bug"));
        assertThatThrownBy(() -> Outcome.of(broken).toCompletableFuture().join())
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void idle_session_is_kept_alive() {
        Session<Long> session = openSession();
        raft.advanceTime(TIMEOUT.multipliedBy(5));
        assertThat(resultOf(session.propose(incrementCommand(1)))).isEqualTo(1);
        assertThat(raft.proposalsOfType(SessionRequest.KeepAlive.class)).hasSizeBetween(10, 20);
        assertThat(raft.proposalsOfType(SessionRequest.Clock.class)).hasSizeBetween(30, 45);
    }

    @Test
    void nothing_is_written_while_there_is_no_session() {
        openSession().close();
        int before = raft.proposed.size();
        raft.advanceTime(TIMEOUT.multipliedBy(5));
        assertThat(raft.proposed).hasSize(before);
    }

    @Test
    void detached_session_expires() {
        Session<Long> session = openSession();
        session.detach();
        raft.advanceTime(TIMEOUT.multipliedBy(2));
        assertThat(group.sessions()).isZero();
    }

    @Test
    void process_pause_does_not_expire_sessions() {
        Session<Long> session = openSession();
        raft.advanceTime(Duration.ofSeconds(1));
        raft.pauseProcess(TIMEOUT.multipliedBy(10));
        raft.advanceTime(TIMEOUT);
        assertThat(resultOf(session.propose(incrementCommand(1)))).isEqualTo(1);
    }

    @Test
    void new_command_in_an_expired_session_has_no_effect() {
        Session<Long> session = openSession();
        raft.machine.apply(newCloseSessionCommand(session));
        SessionExpiredException expired = (SessionExpiredException) failureOf(session.propose(incrementCommand(10)));
        assertThat(expired.effect()).isEqualTo(Effect.NONE);
        assertThat(failureOf(session.propose(incrementCommand(10)))).isInstanceOf(SessionExpiredException.class);
        assertThat(raft.ledger.executed).isZero();
    }

    private static io.fairlead.raft.spi.Command newCloseSessionCommand(Session<Long> session) {
        return new io.fairlead.raft.spi.Command(1_000, 1, new SessionRequest.Close(session.id()).encode(), false);
    }

    @Test
    void retry_after_session_expiry_has_an_unknown_outcome_and_is_not_executed() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.ANSWER_LOST);
        CompletionStage<Long> answer = session.propose(incrementCommand(10));
        raft.machine.apply(newCloseSessionCommand(session));
        raft.advanceTime(Duration.ofSeconds(1));
        assertThat(failureOf(answer)).isInstanceOf(SessionExpiredException.class);
        assertThat(failureOf(answer).effect()).isEqualTo(Effect.UNKNOWN);
        assertThat(raft.ledger.executed).isOne();
    }

    @Test
    void closed_session_is_removed_from_the_group() {
        Session<Long> session = openSession();
        raft.scriptOutcomes(ScriptedOutcome.LOST);
        CompletionStage<Void> closed = session.close();
        raft.advanceTime(Duration.ofSeconds(1));
        assertThat(closed.toCompletableFuture()).isDone();
        assertThat(group.sessions()).isZero();
        assertThat(failureOf(session.propose(incrementCommand(1)))).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void resumed_session_completes_the_commands_that_were_in_flight() {
        Session<Long> session = openSession();
        resultOf(session.propose(incrementCommand(1)));
        raft.scriptOutcomes(ScriptedOutcome.ANSWER_LOST, ScriptedOutcome.LOST);
        CompletionStage<Long> two = session.propose(incrementCommand(10));
        CompletionStage<Long> three = session.propose(incrementCommand(100));
        session.detach();
        raft.advanceTime(Duration.ofMillis(1));
        assertThat(failureOf(two)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(three)).isInstanceOf(OutcomeUnknownException.class);

        Session<Long> resumed = newGroup().resumeSession(session.id(), session.firstPendingSequence());
        assertThat(session.firstPendingSequence()).isEqualTo(2);
        assertThat(resultOf(resumed.propose(incrementCommand(10)))).isEqualTo(11);
        assertThat(resultOf(resumed.propose(incrementCommand(100)))).isEqualTo(111);
        assertThat(resultOf(resumed.propose(incrementCommand(1_000)))).isEqualTo(1_111);
        assertThat(raft.ledger.executed).isEqualTo(4);
    }

    @Test
    void resuming_from_an_old_sequence_number_does_not_repeat_commands() {
        Session<Long> session = openSession();
        session.propose(incrementCommand(1));
        session.propose(incrementCommand(2));
        session.detach();
        Session<Long> resumed = group.resumeSession(session.id(), 1);
        assertThat(failureOf(resumed.propose(incrementCommand(1)))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(resultOf(resumed.propose(incrementCommand(2)))).isEqualTo(3);
        assertThat(raft.ledger.executed).isEqualTo(2);
    }

    @Test
    void resuming_an_expired_session_fails_commands_with_an_unknown_effect() {
        Session<Long> resumed = group.resumeSession(12_345, 7);
        RaftException expired = failureOf(resumed.propose(incrementCommand(1)));
        assertThat(expired).isInstanceOf(SessionExpiredException.class);
        assertThat(expired.effect()).isEqualTo(Effect.UNKNOWN);
    }

    @Test
    void resumed_session_sends_a_keep_alive_promptly() {
        Session<Long> session = openSession();
        session.detach();
        group.resumeSession(session.id(), 1);
        raft.advanceTime(TIMEOUT.dividedBy(8));
        assertThat(raft.proposalsOfType(SessionRequest.KeepAlive.class)).hasSize(1);
    }

    @Test
    void commands_without_a_session_are_proposed_once() {
        raft.scriptOutcomes(ScriptedOutcome.LOST);
        assertThat(failureOf(group.propose(incrementCommand(1)))).isInstanceOf(OutcomeUnknownException.class);
        raft.advanceTime(COMMAND_TIMEOUT);
        assertThat(raft.proposed).hasSize(1);
        assertThat(resultOf(group.propose(incrementCommand(1)))).isEqualTo(1);
    }

    @Test
    void invalid_session_config_reports_all_problems_together() {
        assertThatThrownBy(() -> SessionConfig.builder(ResultCodec.LONG)
                        .timeout(Duration.ZERO)
                        .commandTimeout(Duration.ZERO)
                        .maxSessions(0)
                        .maxInflightCommands(0)
                        .build())
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        invalid -> assertThat(invalid.problems()).hasSize(4));
    }

    @Test
    void string_results_survive_encoding_and_decoding() throws java.io.IOException {
        for (String text : List.of("", "äöü", "x".repeat(1000))) {
            byte[] bytes = SessionTableCodec.toBytes(out -> ResultCodec.STRING.write(text, out));
            assertThat(ResultCodec.STRING.read(SessionTableCodec.asDataInput(bytes)))
                    .isEqualTo(text);
        }
    }
}
