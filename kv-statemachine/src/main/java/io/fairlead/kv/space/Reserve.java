package io.fairlead.kv.space;

import io.fairlead.kv.space.Quota.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps writes of low priority out of the last 10% of the quota. They wait for compactions in a queue of their own, so
 * that they delay no other write.
 *
 * <p><b>Threads:</b> the quota's worker; any for {@link #tryAdmit}.
 */
final class Reserve {
    private final long ceiling;
    private final Deque<Request> waiting = new ArrayDeque<>();
    /** Admitted bytes that the size of the store may not include yet. */
    private final AtomicLong inFlight = new AtomicLong();

    /** A write, which is in flight from its admission until {@code done} completes. */
    record Request(long bytes, CompletionStage<?> done, CompletableFuture<Outcome> outcome) {}

    Reserve(long quotaBytes) {
        ceiling = quotaBytes - quotaBytes / 10; // DocumentShares has the same rule for the check at commit.
    }

    boolean tryAdmit(Request request, LongSupplier usedBytes) {
        if (inFlight.addAndGet(request.bytes) + usedBytes.getAsLong() > ceiling) {
            inFlight.addAndGet(-request.bytes);
            return false;
        }
        var unused = request.done.whenComplete((result, failure) -> inFlight.addAndGet(-request.bytes));
        request.outcome.complete(Outcome.ADMITTED);
        return true;
    }

    void enqueue(Request request) {
        waiting.add(request);
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /** Admits the waiting writes that fit, and returns how many bytes must be freed for the smallest of the others. */
    long admitWaiters(LongSupplier usedBytes) {
        waiting.removeIf(request -> request.outcome.isDone() || tryAdmit(request, usedBytes));
        return waiting.isEmpty()
                ? 0
                : waiting.stream().mapToLong(Request::bytes).min().orElseThrow() + usedBytes.getAsLong() - ceiling;
    }

    void rejectWaiters(Outcome outcome) {
        while (hasWaiters()) {
            waiting.remove().outcome.complete(outcome);
        }
    }
}
