package io.fairlead.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fairlead.kv.VirtualTime;
import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every lease request to the leader completes, either with its own response or with an error within the
 * timeout.
 */
class LeaseCallBatcherTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ROUND = Duration.ofMillis(5);

    private final VirtualTime time = new VirtualTime();
    private final List<LeaseBatchRequest> sent = new ArrayList<>();
    private Function<LeaseBatchRequest, CompletionStage<ByteBuffer>> leader = LeaseCallBatcherTest::echoResponse;

    private final LeaseCallBatcher calls = new LeaseCallBatcher(
            new LeaseCallBatcher.LeaderChannel() {
                @Override
                public CompletionStage<ByteBuffer> send(ByteBuffer bytes) {
                    LeaseBatchRequest request = LeaseBatchRequest.decode(bytes);
                    sent.add(request);
                    return leader.apply(request);
                }

                @Override
                public boolean canServeLocally() {
                    return false;
                }
            },
            time.new Machine().start("keeper"),
            time,
            TIMEOUT.toNanos());

    /**
     * Builds a fake response that identifies each request: the remaining TTL is 1 for a renewal and 0 for a query, and
     * the granted TTL is the lease ID.
     */
    private static CompletionStage<ByteBuffer> echoResponse(LeaseBatchRequest request) {
        ByteBuffer response = request.allocateResponse();
        for (int i = 0; i < request.size(); i++) {
            LeaseBatchRequest.writeTimeToLive(
                    response, new TimeToLive(request.isRenewal(i) ? 1 : 0, request.leaseIdAt(i)));
        }
        return CompletableFuture.completedFuture(response.flip());
    }

    private void makeLeaderFailWith(RuntimeException failure) {
        leader = request -> CompletableFuture.failedFuture(new CompletionException(failure));
    }

    private CompletableFuture<TimeToLive> renewLease(long lease) {
        CompletableFuture<TimeToLive> call = calls.enqueueCall(lease, true).toCompletableFuture();
        time.advance(ROUND);
        return call;
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        Throwable failure = call.handle((result, thrown) -> thrown).join();
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    private static NotAcceptedException noLeaderException() {
        return new NotAcceptedException(Refusal.NOT_LEADER, 0, "no leader");
    }

    @Test
    void renewals_and_queries_in_one_request_receive_their_own_responses() {
        List<CompletionStage<TimeToLive>> results = LongStream.rangeClosed(1, 4)
                .mapToObj(lease -> calls.enqueueCall(lease, lease % 2 == 0))
                .toList();

        time.advance(ROUND);

        assertThat(sent).hasSize(1);
        for (int lease = 1; lease <= 4; lease++) {
            assertThat(results.get(lease - 1)).isCompletedWithValue(new TimeToLive(1 - lease % 2, lease));
        }
    }

    @Test
    void calls_time_out_on_time_while_the_leader_does_not_respond() {
        leader = request -> new CompletableFuture<>();
        CompletableFuture<TimeToLive> inFlight = renewLease(1);
        CompletableFuture<TimeToLive> queued = renewLease(2);
        time.advance(Duration.ofSeconds(4));
        CompletableFuture<TimeToLive> later = renewLease(3);
        assertThat(inFlight).isNotDone();
        assertThat(queued).isNotDone();

        time.advance(Duration.ofMillis(995));

        assertThat(failureOf(inFlight)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(queued)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(later).isNotDone();
        assertThat(sent)
                .as("a request without a response is repeated every second")
                .hasSize(5);
    }

    @Test
    void rejected_call_is_retried_with_pauses_and_times_out_with_the_last_error() {
        makeLeaderFailWith(noLeaderException());
        CompletableFuture<TimeToLive> call = renewLease(1);

        time.advance(TIMEOUT.minus(ROUND));

        assertThat(failureOf(call)).isInstanceOf(NotAcceptedException.class).hasMessageContaining("no leader");
        int attempts = sent.size();
        assertThat(attempts).isBetween(100, 300);
        time.advance(TIMEOUT);
        assertThat(sent).hasSize(attempts);
    }

    @Test
    void renewals_continue_after_a_response_that_arrives_just_before_the_resend() {
        for (int millis = 900; millis < 1_400; millis += 10) {
            CompletableFuture<Boolean> delay = new CompletableFuture<>();
            leader = request -> delay.thenCompose(over -> echoResponse(request));
            CompletableFuture<TimeToLive> slow = renewLease(1);
            time.advance(Duration.ofMillis(millis));
            delay.complete(true);
            time.advance(TIMEOUT);

            assertThat(slow).isCompleted();
            assertThat(renewLease(2)).as("after a delay of %d ms", millis).isCompleted();
            time.advance(TIMEOUT);
        }
    }

    @Test
    void unexpected_error_is_reported_as_an_unknown_outcome() {
        makeLeaderFailWith(new IllegalStateException("broken"));
        CompletableFuture<TimeToLive> call = renewLease(1);

        time.advance(TIMEOUT);

        assertThat(failureOf(call)).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("broken");
    }

    @Test
    void call_fails_immediately_if_the_group_has_stopped() {
        makeLeaderFailWith(new GroupStoppedException("stopped", Effect.UNKNOWN));

        assertThat(failureOf(renewLease(1))).isInstanceOf(GroupStoppedException.class);
    }

    @Test
    void closing_fails_retried_sent_queued_and_later_calls() {
        makeLeaderFailWith(noLeaderException());
        CompletableFuture<TimeToLive> retried = renewLease(1);
        leader = request -> new CompletableFuture<>();
        List<CompletableFuture<TimeToLive>> pending = List.of(retried, renewLease(2), renewLease(3));

        calls.close();

        pending.forEach(call -> assertThat(failureOf(call)).isInstanceOf(GroupStoppedException.class));
        assertThat(failureOf(renewLease(4))).isInstanceOf(GroupStoppedException.class);
    }

    @Test
    void calls_are_rejected_only_while_too_many_are_waiting() {
        makeLeaderFailWith(new GroupStoppedException("stopped", Effect.UNKNOWN));
        assertThat(renewLease(1)).isCompletedExceptionally();
        leader = LeaseCallBatcherTest::echoResponse;
        for (int i = 1; i < LeaseCallBatcher.MAX_CALLS; i++) {
            var unused = calls.enqueueCall(1, true);
        }
        assertThat(calls.enqueueCall(1, true)).isNotDone();
        assertThat(failureOf(calls.enqueueCall(1, true).toCompletableFuture()))
                .isInstanceOf(NotAcceptedException.class);
        time.advance(Duration.ofSeconds(1));
        assertThat(sent).allMatch(request -> request.size() <= LeaseBatchRequest.MAX_LEASES);

        assertThat(renewLease(7)).isCompletedWithValue(new TimeToLive(1, 7));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "02010000000000000007", "010100000000000007"})
    void malformed_request_is_rejected(String hex) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        assertThatIllegalArgumentException().isThrownBy(() -> LeaseBatchRequest.decode(bytes));
    }
}
