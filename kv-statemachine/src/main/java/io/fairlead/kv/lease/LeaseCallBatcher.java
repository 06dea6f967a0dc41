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
 * <p><b>Threads:</b> any thread may use {@link #enqueueCall} and {@link #close}; everything else runs on the lease
 * worker thread.
 */
final class LeaseCallBatcher {
    /**
     * The maximum number of pending calls; further calls are rejected. Each takes up to 1 KiB of heap, including its
     * client's request.
     */
    static final int MAX_CALLS = (int) Math.min(200_000, Runtime.getRuntime().maxMemory() / 4096);

    /**
     * The minimum interval between lease requests that involve other members. Batching saves thread wake-ups, which are
     * the main cost of a renewal, and the delay is negligible for a TTL of seconds.
     */
    private static final long BATCH_INTERVAL_NANOS = 2_000_000;

    /**
     * The longer batching interval after a request with several calls, which shows that clients are renewing
     * concurrently.
     */
    private static final long BUSY_BATCH_INTERVAL_NANOS = 3_000_000;

    /** The delay before a failed lease call is retried. */
    private static final long RETRY_DELAY_NANOS = 20_000_000;

    /**
     * The time after which an unanswered lease request is sent again, so that a lost request does not delay renewals
     * until they time out.
     */
    private static final long RESEND_NANOS = 1_000_000_000;

    /** Deadlines are checked at least this many times per timeout period. */
    private static final int CHECKS_PER_TIMEOUT = 16;

    private final LeaderChannel channel;
    private final Worker worker;
    private final Clock clock;
    private final long timeoutNanos;
    private final Queue<Call> newCalls = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingCount = new AtomicInteger();
    /** Whether the worker will poll the queue again, so that a new call does not need to wake it. */
    private final AtomicBoolean awake = new AtomicBoolean();

    private final ArrayDeque<Call> retries = new ArrayDeque<>();
    private List<Call> inFlight = List.of();
    private long sentNanos;
    private long requestNumber;
    private long nextSendNanos;
    private boolean isSendScheduled;
    private boolean isRetryDelayed;
    private boolean isTimeoutCheckScheduled;
    private volatile boolean closed;
    private @Nullable RaftException lastFailure;

    /** Creates a batcher whose calls fail after at most {@code timeoutNanos}. */
    LeaseCallBatcher(LeaderChannel channel, Worker worker, Clock clock, long timeoutNanos) {
        this.channel = channel;
        this.worker = worker;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos - timeoutNanos / CHECKS_PER_TIMEOUT;
        this.nextSendNanos = clock.nanoTime();
    }

    /** Delivers lease requests to the leader. */
    interface LeaderChannel {
        CompletionStage<ByteBuffer> send(ByteBuffer request);

        /** Returns whether a renewal can currently be served without contacting another member. */
        boolean canServeLocally();
    }

    /** A pending renewal or TTL query for one lease. */
    static final class Call {
        private final long lease;
        private final boolean renewal;
        private final long deadlineNanos;
        private final CompletableFuture<TimeToLive> response = new CompletableFuture<>();

        Call(long lease, boolean renewal, long deadlineNanos) {
            this.lease = lease;
            this.renewal = renewal;
            this.deadlineNanos = deadlineNanos;
        }

        long leaseId() {
            return lease;
        }

        boolean isRenewal() {
            return renewal;
        }
    }

    /** Requests the TTL of a lease from the leader, which first renews the lease if {@code renewal} is true. */
    CompletionStage<TimeToLive> enqueueCall(long lease, boolean renewal) {
        if (pendingCount.incrementAndGet() > MAX_CALLS) {
            pendingCount.decrementAndGet();
            return CompletableFuture.failedFuture(new NotAcceptedException(
                    Refusal.OVERLOADED,
                    0,
                    MAX_CALLS + " lease requests are already waiting for the leader; retry later"));
        }
        Call call = new Call(lease, renewal, clock.nanoTime() + timeoutNanos);
        newCalls.add(call);
        if (closed) {
            failNewCalls();
        } else if (awake.compareAndSet(false, true)) {
            worker.execute(this::sendPendingCalls);
        }
        return call.response.minimalCompletionStage();
    }

    /** Fails all pending and future calls. The worker must already be closed. */
    void close() {
        closed = true;
        inFlight.forEach(this::failCallAsStopped);
        retries.forEach(this::failCallAsStopped);
        failNewCalls();
    }

    private void failNewCalls() {
        for (Call call = newCalls.poll(); call != null; call = newCalls.poll()) {
            failCallAsStopped(call);
        }
    }

    private void failCallAsStopped(Call call) {
        failCall(call, new GroupStoppedException("this member has stopped processing lease requests", Effect.UNKNOWN));
    }

    /** Sends the pending calls, unless a request is in flight or the batching interval has not elapsed. */
    private void sendPendingCalls() {
        if (!inFlight.isEmpty() || isSendScheduled || !checkForCallsOrGoIdle()) {
            return;
        }
        scheduleTimeoutCheck();
        long now = clock.nanoTime();
        long delayNanos = nextSendNanos - now;
        boolean isLocal = channel.canServeLocally();
        if (delayNanos > 0 && !isLocal) {
            isSendScheduled = true;
            worker.schedule(delayNanos, () -> {
                isSendScheduled = false;
                sendPendingCalls();
            });
            return;
        }
        List<Call> calls = new ArrayList<>();
        drainCalls(isRetryDelayed ? new ArrayDeque<>() : retries, calls);
        drainCalls(newCalls, calls);
        if (!isLocal) {
            nextSendNanos = now + (calls.size() > 1 ? BUSY_BATCH_INTERVAL_NANOS : BATCH_INTERVAL_NANOS);
        }
        if (calls.isEmpty()) {
            // All calls were answered late or have timed out. No response will follow, so the worker must go idle now.
            worker.execute(this::sendPendingCalls);
        } else {
            inFlight = calls;
            sentNanos = now;
            long number = ++requestNumber;
            var unused = channel.send(LeaseBatchRequest.encode(calls)).handle((response, failure) -> {
                worker.execute(() -> {
                    if (number == requestNumber) {
                        onResponse(calls, response, failure);
                    } else if (response != null) {
                        completeCalls(calls, response);
                    }
                });
                return true;
            });
        }
    }

    /** Returns true if calls are ready to send. Otherwise marks the worker idle, so that the next call wakes it. */
    private boolean checkForCallsOrGoIdle() {
        if (newCalls.isEmpty() && (isRetryDelayed || retries.isEmpty())) {
            awake.set(false);
            return !newCalls.isEmpty() && awake.compareAndSet(false, true);
        }
        return true;
    }

    private static void drainCalls(Queue<Call> source, List<Call> target) {
        while (target.size() < LeaseBatchRequest.MAX_LEASES) {
            Call call = source.poll();
            if (call == null) {
                return;
            }
            if (!call.response.isDone()) {
                target.add(call);
            }
        }
    }

    private void onResponse(List<Call> calls, @Nullable ByteBuffer response, @Nullable Throwable failure) {
        inFlight = List.of();
        if (response == null) {
            RaftException raftFailure = toRaftException(failure);
            lastFailure = raftFailure;
            if (raftFailure instanceof GroupStoppedException) {
                calls.forEach(call -> failCall(call, raftFailure));
            } else {
                scheduleRetry(calls);
            }
        } else {
            completeCalls(calls, response);
            scheduleRetry(calls.stream().filter(call -> !call.response.isDone()).toList());
        }
        sendPendingCalls();
    }

    /**
     * Completes the calls from the leader's response. A call whose lease is being deleted stays pending for a retry.
     */
    private void completeCalls(List<Call> calls, ByteBuffer response) {
        ByteBuffer times = response.slice();
        for (Call call : calls) {
            TimeToLive time = LeaseBatchRequest.readTimeToLive(times);
            if (!time.equals(TimeToLive.ENDING) && call.response.complete(time)) {
                pendingCount.decrementAndGet();
            }
        }
    }

    private static RaftException toRaftException(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RaftException raft
                ? raft
                : new OutcomeUnknownException("the lease request to the leader failed: " + cause);
    }

    private void scheduleRetry(List<Call> calls) {
        retries.addAll(calls);
        if (!isRetryDelayed && !retries.isEmpty()) {
            isRetryDelayed = true;
            worker.schedule(RETRY_DELAY_NANOS, () -> {
                isRetryDelayed = false;
                sendPendingCalls();
            });
        }
    }

    private void scheduleTimeoutCheck() {
        if (!isTimeoutCheckScheduled) {
            isTimeoutCheckScheduled = true;
            worker.schedule(Math.min(timeoutNanos / CHECKS_PER_TIMEOUT, RESEND_NANOS / 4), this::failTimedOutCalls);
        }
    }

    private void failTimedOutCalls() {
        long now = clock.nanoTime();
        inFlight.forEach(call -> failIfTimedOut(call, now));
        retries.forEach(call -> failIfTimedOut(call, now));
        for (Call call : newCalls) {
            if (!failIfTimedOut(call, now)) {
                break; // Calls are in arrival order, so the rest have later deadlines.
            }
        }
        if (!inFlight.isEmpty() && now - sentNanos >= RESEND_NANOS) {
            requestNumber++;
            scheduleRetry(inFlight);
            inFlight = List.of();
        }
        isTimeoutCheckScheduled = false;
        if (pendingCount.get() > 0) {
            scheduleTimeoutCheck();
        }
    }

    private boolean failIfTimedOut(Call call, long now) {
        if (call.deadlineNanos - now > 0) {
            return false;
        }
        RaftException raftFailure = lastFailure;
        failCall(
                call,
                raftFailure != null
                        ? raftFailure
                        : new OutcomeUnknownException("the lease request to the leader timed out"));
        return true;
    }

    private void failCall(Call call, RaftException failure) {
        if (call.response.completeExceptionally(failure)) {
            pendingCount.decrementAndGet();
        }
    }
}
