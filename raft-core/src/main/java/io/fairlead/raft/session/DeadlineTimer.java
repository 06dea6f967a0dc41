package io.fairlead.raft.session;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One timer for the earliest of many deadlines, so that a command needs no timer of its own. The task must register the
 * remaining deadlines again.
 *
 * <p><b>Threads:</b> any. The task runs on the session worker.
 */
final class DeadlineTimer {
    private static final long NOT_SET = Long.MAX_VALUE;

    private final SessionGroup<?> group;
    private final Runnable task;
    private final AtomicLong dueNanos = new AtomicLong(NOT_SET);

    DeadlineTimer(SessionGroup<?> group, Runnable task) {
        this.group = group;
        this.task = task;
    }

    /** Makes sure that the task runs at {@code deadlineNanos} or earlier. */
    void runBy(long deadlineNanos) {
        for (long due = dueNanos.get(); due == NOT_SET || deadlineNanos - due < 0; due = dueNanos.get()) {
            if (dueNanos.compareAndSet(due, deadlineNanos)) {
                group.scheduleAt(deadlineNanos, () -> runUnlessReplaced(deadlineNanos));
                return;
            }
        }
    }

    private void runUnlessReplaced(long deadlineNanos) {
        if (dueNanos.compareAndSet(deadlineNanos, NOT_SET)) {
            task.run();
        }
    }
}
