package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LongPollTest {
    private static final Duration LONG = Duration.ofHours(1);

    private long nanos;
    private final StaleReads staleReads = new StaleReads(() -> nanos, () -> false);
    private final QuorumMonitor quorum = staleReads.quorum();
    private final CancellableCaller caller = new CancellableCaller();
    private final List<LongPoll.Waiter<String>> waiters = new ArrayList<>();
    private final AtomicInteger releases = new AtomicInteger();
    private final AtomicInteger state = new AtomicInteger();

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            nanos += QuorumMonitor.TICK.toNanos();
            quorum.tick();
        }
    }

    @Test
    void wait_outlasts_elections_and_pauses_but_fails_without_a_quorum() {
        quorum.setElectionTimeout(Duration.ofSeconds(1));
        var result = startWaitingForChange(LongPoll.start(quorum, caller, LONG));
        tick(5);
        staleReads.confirm(nanos);
        nanos += LONG.toNanos();
        tick(5);
        assertThat(result).isNotDone();

        tick(1);

        assertThat(result).isCompletedExceptionally();
        assertThat(releases).hasValue(1);
    }

    @Test
    void stale_wait_fails_only_when_the_data_is_too_old_for_it() {
        staleReads.confirm(nanos);
        var result =
                startWaitingForChange(LongPoll.start(quorum, staleReads.reader(caller, Duration.ofSeconds(20)), LONG));
        tick(20);
        assertThat(result).isNotDone();
        tick(1);
        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void wait_that_begins_as_the_quorum_returns_goes_on() {
        tick(10);
        var result = startWaitingForChange(LongPoll.start(quorum, caller, LONG));
        tick(1);
        staleReads.confirm(nanos);
        tick(1);
        assertThat(result).isNotDone();
    }

    @Test
    void stopping_member_ends_a_wait_like_its_timeout_and_fails_one_that_has_none() {
        var result = startWaitingForChange(LongPoll.start(quorum, caller, LONG));
        quorum.stop();
        assertThat(result).isCompletedWithValue(Optional.empty());
        assertThat(startWaitingForChange(LongPoll.withoutTimeout(quorum, caller)))
                .isCompletedExceptionally();
    }

    @Test
    void only_the_first_outcome_takes_effect_and_releases_the_subscription() {
        CompletableFuture<Optional<String>> result = startWaitingForChange(LongPoll.start(quorum, caller, LONG));
        assertThat(result).isNotDone();
        assertThat(releases).hasValue(0);

        waiters.get(0).wake("first");
        waiters.get(0).wake("second");
        waiters.get(0).fail(new IllegalStateException());
        caller.cancel();

        assertThat(result).isCompletedWithValue(Optional.of("first"));
        assertThat(releases).hasValue(1);
    }

    @Test
    void change_during_the_subscription_is_not_missed() {
        assertThat(LongPoll.start(quorum, caller, LONG).<String>awaitChange(waiter -> {
                    waiter.wake("early");
                    return subscribe(waiter);
                }))
                .isCompletedWithValue(Optional.of("early"));
        assertThat(releases).hasValue(1);
    }

    @Test
    void timeout_ends_the_wait_without_a_change() {
        assertThat(startWaitingForChange(LongPoll.start(quorum, caller, Duration.ofMillis(1)))
                        .join())
                .isEmpty();
        assertThat(releases).hasValue(1);
    }

    @Test
    void cancellation_ends_the_wait_even_if_the_source_registers_a_cancel_callback() {
        var result = LongPoll.withoutTimeout(quorum, caller).<String>awaitChange(waiter -> {
            caller.whenCancelled(() -> {});
            return subscribe(waiter);
        });
        caller.cancel();

        assertThat(result).isCompletedWithValue(Optional.empty());
        assertThat(releases).hasValue(1);
    }

    @Test
    void caller_that_has_already_cancelled_does_not_wait() {
        caller.cancel();

        assertThat(startWaitingForChange(LongPoll.start(quorum, caller, LONG))).isCompletedWithValue(Optional.empty());
        assertThat(releases).hasValue(1);
    }

    @Test
    void failure_of_the_source_fails_the_wait() {
        CompletableFuture<Optional<String>> result = startWaitingForChange(LongPoll.start(quorum, caller, LONG));
        RuntimeException cause = new IllegalStateException();
        waiters.get(0).fail(cause);

        assertThatThrownBy(result::join).hasCause(cause);
        assertThat(releases).hasValue(1);
    }

    @Test
    void read_until_waits_again_after_a_change_that_does_not_meet_the_condition() {
        CompletableFuture<Integer> result = readUntil(LONG, 2);
        signalChange();
        assertThat(result).isNotDone();
        signalChange();

        assertThat(result).isCompletedWithValue(2);
        assertThat(waiters).hasSize(2);
        assertThat(releases).hasValue(2);
    }

    @Test
    void read_until_returns_the_last_state_on_cancellation() {
        CompletableFuture<Integer> result = readUntil(LONG, 2);
        signalChange();
        caller.cancel();

        assertThat(result).isCompletedWithValue(1);
        assertThat(releases).hasValue(2);
    }

    @Test
    void read_until_does_not_subscribe_if_the_condition_holds_or_no_time_is_left() {
        assertThat(readUntil(LONG, 0)).isCompletedWithValue(0);
        assertThat(readUntil(Duration.ZERO, 1)).isCompletedWithValue(0);
        assertThat(readUntil(Duration.ofMillis(-501), 1)).isCompletedWithValue(0);
        assertThat(waiters).isEmpty();
    }

    private CompletableFuture<Optional<String>> startWaitingForChange(LongPoll poll) {
        return poll.awaitChange(this::subscribe).toCompletableFuture();
    }

    private CompletableFuture<Integer> readUntil(Duration timeout, int expected) {
        return LongPoll.start(quorum, caller, timeout)
                .<Integer, String>readUntil(
                        () -> completedFuture(state.get()), now -> now == expected, now -> this::subscribe)
                .toCompletableFuture();
    }

    private Runnable subscribe(LongPoll.Waiter<String> waiter) {
        waiters.add(waiter);
        return releases::incrementAndGet;
    }

    private void signalChange() {
        state.incrementAndGet();
        waiters.get(waiters.size() - 1).wake("changed");
    }

    private static final class CancellableCaller implements Caller {
        private Runnable onCancelled = () -> {};
        private boolean isCancelled;

        void cancel() {
            isCancelled = true;
            onCancelled.run();
        }

        @Override
        public String address() {
            return "";
        }

        @Override
        public boolean isCancelled() {
            return isCancelled;
        }

        @Override
        public void whenCancelled(Runnable action) {
            onCancelled = action;
            if (isCancelled) {
                action.run();
            }
        }
    }
}
