package io.fairlead.raft.runtime;

import io.fairlead.raft.OutcomeUnknownException;
import io.fairlead.raft.RaftConfig;
import io.fairlead.raft.RaftException;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Ends the requests that the loop cannot time out, because application code blocks the loop, or because the applier
 * has taken them over. The loop knows more about a request, so the watchdog lets it go first, and acts at most an eighth
 * of the timeout after the deadline. While requests complete in time, it runs once per timeout; in an idle group, never.
 *
 * <p><b>Threads:</b> any thread may add requests. Checks and callbacks run on the notifier.
 */
final class RequestWatchdog {
    /** The memory that a queued proposal uses in addition to its entry. */
    private static final int PROPOSAL_OVERHEAD_BYTES = 256;

    private final long groupId;
    private final Clock clock;
    private final Worker notifier;
    private final PendingProposals<?> proposals;
    private final CallbackFailures callbackFailures;
    private final ExpiredBacklog expiredProposals;
    private final long timeoutNanos;
    private final long intervalNanos;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** The requests other than proposals, oldest first. Guarded by its own monitor. */
    private final ArrayDeque<Watched> watched = new ArrayDeque<>();

    private long lastCheckNanos;

    private record Watched(CompletableFuture<?> request, long deadlineNanos, Supplier<RaftException> failure) {}

    RequestWatchdog(GroupContext<?> context, PendingProposals<?> proposals, CallbackFailures callbackFailures) {
        RaftConfig config = context.host().config();
        this.groupId = context.groupId();
        this.clock = context.host().clock();
        this.notifier = context.workers().notifier();
        this.proposals = proposals;
        this.callbackFailures = callbackFailures;
        this.expiredProposals = new ExpiredBacklog(context.workers().loop(), config.maxPendingBytes());
        this.timeoutNanos = config.requestTimeout().toNanos();
        this.intervalNanos = Math.max(1_000_000, timeoutNanos / 32);
        this.lastCheckNanos = clock.nanoTime();
    }

    /** Returns false while a blocked loop holds too many proposals that have timed out. */
    boolean acceptsProposals() {
        return !expiredProposals.isFull();
    }

    /** Must be called after a proposal was added to the pending ones. */
    void onProposalAdded() {
        scheduleCheck(timeoutNanos);
    }

    /** Fails {@code request} unless it completes within the request timeout. */
    void watch(CompletableFuture<?> request, Supplier<RaftException> failure) {
        if (request.isDone()) {
            return;
        }
        Watched added = new Watched(request, clock.nanoTime() + timeoutNanos, failure);
        synchronized (watched) {
            while (!watched.isEmpty() && watched.getFirst().request().isDone()) {
                watched.removeFirst();
            }
            watched.addLast(added);
        }
        scheduleCheck(timeoutNanos);
    }

    /** Fails a request that may take any time, if a worker that it needs is blocked for the request timeout. */
    void watchWorker(Worker worker, CompletableFuture<?> request, Supplier<RaftException> failure) {
        if (request.isDone()) {
            return;
        }
        CompletableFuture<Boolean> probe = new CompletableFuture<>();
        var unused = probe.whenComplete((ran, blocked) -> {
            if (blocked == null) {
                notifier.schedule(intervalNanos, () -> watchWorker(worker, request, failure));
            } else {
                request.completeExceptionally(blocked);
            }
        });
        watch(probe, failure);
        worker.execute(() -> probe.complete(true));
    }

    private void scheduleCheck(long delayNanos) {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            notifier.schedule(delayNanos, this::check);
        }
    }

    private void check() {
        // Counting from the previous check lets the loop go first after a process pause too.
        long cutoff = lastCheckNanos - 2 * intervalNanos;
        lastCheckNanos = clock.nanoTime();
        proposals.findExpiredProposals(cutoff).forEach(this::expire);
        for (Watched each : removeExpired(cutoff)) {
            each.request().completeExceptionally(each.failure().get());
        }
        if (!isIdle()) {
            notifier.schedule(Math.max(intervalNanos, nanosToNextDeadline()), this::check);
            return;
        }
        scheduled.set(false);
        if (!isIdle()) { // A request has just arrived, and may have seen the old value.
            scheduleCheck(timeoutNanos);
        }
    }

    private void expire(Proposal<?> proposal) {
        if (proposals.remove(proposal.sequence) != null) {
            expiredProposals.add(proposal.bytes + PROPOSAL_OVERHEAD_BYTES);
            // Only the loop knows whether it has submitted the proposal, or is about to.
            callbackFailures.failProposal(
                    proposal.callback,
                    new OutcomeUnknownException("the consensus thread of group " + groupId
                            + " is slow or blocked; the command may still take effect"));
        }
    }

    /** Drops the completed requests, and removes and returns the other ones that were due at {@code cutoff}. */
    private List<Watched> removeExpired(long cutoff) {
        List<Watched> removed = new ArrayList<>();
        synchronized (watched) {
            watched.removeIf(
                    each -> each.request().isDone() || (each.deadlineNanos() - cutoff <= 0 && removed.add(each)));
        }
        return removed;
    }

    private boolean isIdle() {
        synchronized (watched) {
            return watched.isEmpty() && proposals.isEmpty();
        }
    }

    private long nanosToNextDeadline() {
        long now = clock.nanoTime();
        long nanos = timeoutNanos;
        for (Proposal<?> proposal : proposals.sortedBySequence()) {
            nanos = Math.min(nanos, proposal.deadlineNanos - now);
        }
        synchronized (watched) {
            return watched.isEmpty()
                    ? nanos
                    : Math.min(nanos, watched.getFirst().deadlineNanos() - now);
        }
    }
}
