package io.fairlead.server.replica;

import io.fairlead.kv.KvResult;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftGroup.ProposalCallback;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.runtime.Group;
import io.fairlead.server.limits.CallerExecutor;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Proposes the writes of one event loop iteration together, after that iteration. Otherwise the first would wake the
 * Raft group, and every member would sync, apply and index a few entries at a time while the loop still parses the
 * other requests. The writes of other threads are proposed immediately.
 *
 * <p><b>Order:</b> writes are proposed in the order in which they were added, across threads.
 *
 * <p><b>Threads:</b> any. One at a time proposes, without a lock, because a proposal may complete immediately.
 */
final class ProposalQueue {
    /** More are proposed without waiting for the iteration, so that the other threads have work meanwhile. */
    private static final int MAX_HELD = 256;

    private static final Executor AFTER_DEFERRAL =
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

    private final RaftGroup<KvResult> group;
    private final AtomicBoolean hasTimer = new AtomicBoolean();
    private final Queue<Proposal> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isFlushing = new AtomicBoolean();
    private final ThreadLocal<Iteration> iteration = ThreadLocal.withInitial(Iteration::new);

    private record Proposal(Entry entry, ProposalCallback<KvResult> callback) {}

    ProposalQueue(RaftGroup<KvResult> group) {
        this.group = group;
    }

    void add(Entry entry, ProposalCallback<KvResult> callback) {
        queue.add(new Proposal(entry, callback));
        Executor loop = CallerExecutor.ownLoop();
        if (loop == null || !iteration.get().tryHold(loop)) {
            flush();
        }
    }

    /** Adds a write that shares the sync of the next one, unless that takes longer than 20 milliseconds. */
    void addDeferred(Entry entry, ProposalCallback<KvResult> callback) {
        queue.add(new Proposal(entry, callback));
        if (hasTimer.compareAndSet(false, true)) {
            AFTER_DEFERRAL.execute(() -> {
                hasTimer.set(false);
                flush();
            });
        }
    }

    /** The current iteration of one event loop. */
    private final class Iteration implements Runnable {
        private int writes;

        boolean tryHold(Executor loop) {
            try {
                if (writes == 0) {
                    loop.execute(this);
                }
                return ++writes % MAX_HELD != 0;
            } catch (RejectedExecutionException stopped) {
                return false;
            }
        }

        @Override
        public void run() {
            writes = 0;
            flush();
        }
    }

    private void flush() {
        while (!queue.isEmpty() && isFlushing.compareAndSet(false, true)) {
            try {
                if (group instanceof Group<KvResult> running) {
                    running.proposeTogether(this::proposeQueued);
                } else {
                    proposeQueued();
                }
            } finally {
                isFlushing.set(false);
            }
        }
    }

    private void proposeQueued() {
        for (Proposal next = queue.poll(); next != null; next = queue.poll()) {
            group.propose(next.entry, next.callback);
        }
    }
}
