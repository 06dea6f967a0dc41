package io.fairlead.raft.runtime;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Detects slow log writes. It periodically reports how long the oldest write has been pending, and reports 0 when all
 * writes have completed.
 *
 * <p><b>Threads:</b> the loop.
 */
final class DiskDelayMonitor {
    private static final long NEVER = Long.MAX_VALUE;

    private final long thresholdNanos;
    private final Listener listener;
    private final Deque<Write> writes = new ArrayDeque<>();
    private long deadlineNanos = NEVER;
    private boolean reported;

    /** A log batch that has not been synced yet. */
    private record Write(long batch, long sinceNanos) {}

    /** Receives reports about slow log writes. */
    interface Listener {
        /** Reports how long the oldest write has been pending, or 0 if all writes have completed. */
        void onDelay(long nanos, long now);
    }

    /**
     * Creates a monitor for slow log writes.
     *
     * @param thresholdNanos a write that is pending for this long is reported, and again at this interval
     */
    DiskDelayMonitor(long thresholdNanos, Listener listener) {
        this.thresholdNanos = thresholdNanos;
        this.listener = listener;
    }

    /** Returns the time at which {@link #reportDelayIfDue} must be called next. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Records that a batch was passed to the log writer. */
    void onWriteQueued(long batch, long now) {
        writes.add(new Write(batch, now));
        if (deadlineNanos == NEVER) {
            deadlineNanos = now + thresholdNanos;
        }
    }

    /** Records that the log writer has synced all batches up to {@code batch}. */
    void onWriteSynced(long batch, long now) {
        while (!writes.isEmpty() && writes.getFirst().batch() <= batch) {
            writes.removeFirst();
        }
        if (writes.isEmpty()) {
            deadlineNanos = NEVER;
            if (reported) {
                reported = false;
                listener.onDelay(0, now);
            }
        }
    }

    /** Reports the delay of the oldest pending write, if it has reached the threshold. */
    void reportDelayIfDue(long now) {
        if (now < deadlineNanos) {
            return;
        }
        Write oldest = writes.getFirst();
        long delay = now - oldest.sinceNanos();
        if (delay >= thresholdNanos) {
            reported = true;
            listener.onDelay(delay, now);
            deadlineNanos = now + thresholdNanos;
        } else {
            deadlineNanos = oldest.sinceNanos() + thresholdNanos;
        }
    }
}
