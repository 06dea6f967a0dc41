package io.fairlead.kv.lease;

import io.fairlead.raft.GroupStoppedException;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.RaftException.Effect;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends this member's lease calls to the leader, which may be this member. One request is in flight at a time, and
 * calls that arrive meanwhile are batched into the next. Calls are safe to repeat, so they are retried until they time
 * out.
 *
 * <p><b>Threads:</b> any thread may use {@link #call} and {@link #close}; everything else runs on the lease worker
 * thread.
 */
final class LeaderCalls {
    /**
     * The maximum number of pending calls; further calls are rejected. Each takes up to 1 KiB of heap, including its
     * client's request.
     */
    static final int MAX_CALLS = (int) Math.min(200_000, Runtime.getRuntime().maxMemory() / 4096);

    /**
     * The minimum interval between lease requests that involve other members. Batching saves thread wake-ups, which are
     * the main cost of a renewal, and the delay is negligible for a TTL of seconds.
     */
    private static final long GATHER_NANOS = 2_000_000;

    /**
     * The longer batching interval after a request with several calls, which shows that clients are renewing
     * concurrently.
     */
    private static final long BUSY_GATHER_NANOS = 3_000_000;

    /** The delay before a failed lease call is retried. */
    private static final long PAUSE_NANOS = 20_000_000;

    /** A request that was lost in an outage must not hold up renewals for the whole request timeout. */
    private static final long REPEAT_NANOS = 1_000_000_000;

    /** Deadlines are checked at least this many times per timeout period. */
    private static final int LATENESS = 16;

    private final Way way;
    private final Worker worker;
    private final Clock clock;
    private final long timeoutNanos;
    private final Queue<Call> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    /** Whether the worker will poll the queue again, so that a new call does not need to wake it. */
    private final AtomicBoolean awake = new AtomicBoolean();

    private final ArrayDeque<Call> again = new ArrayDeque<>();
    private List<Call> asked = List.of();
    private long askedNanos;
    private long questionNumber;
    private long nextAskNanos;
    private boolean gathers;
    private boolean rests;
    private boolean watchesTime;
    private volatile boolean closed;
    private @Nullable RaftException lastFailure;

    /** Creates a batcher whose calls fail after at most {@code timeoutNanos}. */
    LeaderCalls(Way way, Worker worker, Clock clock, long timeoutNanos) {
        this.way = way;
        this.worker = worker;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos - timeoutNanos / LATENESS;
        this.nextAskNanos = clock.nanoTime();
    }

    /** Delivers lease requests to the leader. */
    interface Way {
        CompletionStage<ByteBuffer> ask(ByteBuffer question);

        /** Returns whether a renewal can currently be served without contacting another member. */
        boolean isLocal();
    }

    /** A pending renewal or TTL query for one lease. */
    static final class Call {
        private final long lease;
        private final boolean renewal;
        private final long deadlineNanos;
        private final CompletableFuture<TimeToLive> answer = new CompletableFuture<>();

        Call(long lease, boolean renewal, long deadlineNanos) {
            this.lease = lease;
            this.renewal = renewal;
            this.deadlineNanos = deadlineNanos;
        }

        long lease() {
            return lease;
        }

        boolean isRenewal() {
            return renewal;
        }
    }

    /** Requests the TTL of a lease from the leader, which first renews the lease if {@code renewal} is true. */
    CompletionStage<TimeToLive> call(long lease, boolean renewal) {
        if (waiting.incrementAndGet() > MAX_CALLS) {
            waiting.decrementAndGet();
            return CompletableFuture.failedFuture(new NotAcceptedException(
                    Refusal.OVERLOADED,
                    0,
                    MAX_CALLS + " lease requests are already waiting for the leader; retry later"));
        }
        Call call = new Call(lease, renewal, clock.nanoTime() + timeoutNanos);
        arrived.add(call);
        if (closed) {
            failArrived();
        } else if (awake.compareAndSet(false, true)) {
            worker.execute(this::ask);
        }
        return call.answer.minimalCompletionStage();
    }

    /** Fails all pending and future calls. The worker must already be closed. */
    void close() {
        closed = true;
        asked.forEach(this::failStopped);
        again.forEach(this::failStopped);
        failArrived();
    }

    private void failArrived() {
        for (Call call = arrived.poll(); call != null; call = arrived.poll()) {
            failStopped(call);
        }
    }

    private void failStopped(Call call) {
        fail(call, new GroupStoppedException("this member has stopped processing lease requests", Effect.UNKNOWN));
    }

    /** Sends the pending calls, unless a request is in flight or the batching interval has not elapsed. */
    private void ask() {
        if (!asked.isEmpty() || gathers || !hasCalls()) {
            return;
        }
        watchTime();
        long now = clock.nanoTime();
        long early = nextAskNanos - now;
        boolean isLocal = way.isLocal();
        if (early > 0 && !isLocal) {
            gathers = true;
            worker.schedule(early, () -> {
                gathers = false;
                ask();
            });
            return;
        }
        List<Call> calls = new ArrayList<>();
        take(rests ? new ArrayDeque<>() : again, calls);
        take(arrived, calls);
        if (!isLocal) {
            nextAskNanos = now + (calls.size() > 1 ? BUSY_GATHER_NANOS : GATHER_NANOS);
        }
        if (!calls.isEmpty()) {
            asked = calls;
            askedNanos = now;
            long number = ++questionNumber;
            var unused = way.ask(Question.encode(calls)).handle((answer, failure) -> {
                worker.execute(() -> {
                    if (number == questionNumber) {
                        onAnswer(calls, answer, failure);
                    } else if (answer != null) {
                        complete(calls, answer);
                    }
                });
                return true;
            });
        }
    }

    /** Returns true if calls are ready to send. Otherwise marks the worker idle, so that the next call wakes it. */
    private boolean hasCalls() {
        if (arrived.isEmpty() && (rests || again.isEmpty())) {
            awake.set(false);
            return !arrived.isEmpty() && awake.compareAndSet(false, true);
        }
        return true;
    }

    private static void take(Queue<Call> source, List<Call> target) {
        while (target.size() < Question.MAX_LEASES) {
            Call call = source.poll();
            if (call == null) {
                return;
            }
            if (!call.answer.isDone()) {
                target.add(call);
            }
        }
    }

    private void onAnswer(List<Call> calls, @Nullable ByteBuffer answer, @Nullable Throwable failure) {
        asked = List.of();
        if (answer == null) {
            RaftException known = known(failure);
            lastFailure = known;
            if (known instanceof GroupStoppedException) {
                calls.forEach(call -> fail(call, known));
            } else {
                askAgain(calls);
            }
        } else {
            complete(calls, answer);
            askAgain(calls.stream().filter(call -> !call.answer.isDone()).toList());
        }
        ask();
    }

    /** Completes the calls, except those whose lease is ending. */
    private void complete(List<Call> calls, ByteBuffer answer) {
        ByteBuffer times = answer.slice();
        for (Call call : calls) {
            TimeToLive time = Question.answerOf(times);
            if (!time.equals(TimeToLive.ENDING) && call.answer.complete(time)) {
                waiting.decrementAndGet();
            }
        }
    }

    private static RaftException known(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RaftException raft
                ? raft
                : new OutcomeUnknownException("the lease request to the leader failed: " + cause);
    }

    private void askAgain(List<Call> calls) {
        again.addAll(calls);
        if (!rests && !again.isEmpty()) {
            rests = true;
            worker.schedule(PAUSE_NANOS, () -> {
                rests = false;
                ask();
            });
        }
    }

    private void watchTime() {
        if (!watchesTime) {
            watchesTime = true;
            worker.schedule(Math.min(timeoutNanos / LATENESS, REPEAT_NANOS / 4), this::endLateCalls);
        }
    }

    private void endLateCalls() {
        long now = clock.nanoTime();
        asked.forEach(call -> endIfLate(call, now));
        again.forEach(call -> endIfLate(call, now));
        for (Call call : arrived) {
            if (!endIfLate(call, now)) {
                break; // Calls are in arrival order, so the rest have later deadlines.
            }
        }
        if (!asked.isEmpty() && now - askedNanos >= REPEAT_NANOS) {
            questionNumber++;
            askAgain(asked);
            asked = List.of();
        }
        watchesTime = false;
        if (waiting.get() > 0) {
            watchTime();
        }
    }

    private boolean endIfLate(Call call, long now) {
        if (call.deadlineNanos - now > 0) {
            return false;
        }
        RaftException known = lastFailure;
        fail(call, known != null ? known : new OutcomeUnknownException("the lease request to the leader timed out"));
        return true;
    }

    private void fail(Call call, RaftException failure) {
        if (call.answer.completeExceptionally(failure)) {
            waiting.decrementAndGet();
        }
    }
}
