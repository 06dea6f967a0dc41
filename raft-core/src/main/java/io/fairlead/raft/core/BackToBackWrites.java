package io.fairlead.raft.core;

/** Detects that new entries closely follow each commit, as when a client writes in a loop. */
final class BackToBackWrites {
    /** The longest time for which a message may wait for the next write. That must follow within half of it. */
    private static final long MAX_DELAY_NANOS = 5_000_000;

    private static final int HEARTBEAT_DIVISOR = 10;

    /** The number of back-to-back writes after which more are expected. A gap between writes resets the count. */
    private static final int THRESHOLD = 8;

    private static final long NONE = Long.MAX_VALUE;

    private final ReplicatedLog log;
    private final long delayNanos;

    private long lastIndex;
    private long commitIndex;

    /** The time of the first commit since the last append, or {@link #NONE}. */
    private long committedNanos = NONE;

    private int count;
    private boolean isSequential;

    BackToBackWrites(RaftServer server) {
        this.log = server.log;
        this.delayNanos = Math.min(MAX_DELAY_NANOS, server.settings.heartbeatIntervalNanos() / HEARTBEAT_DIVISOR);
        this.lastIndex = log.lastIndex();
        this.commitIndex = log.commitIndex();
    }

    /** Notes the appends and commits of the step that ends now. */
    void update(long now) {
        if (log.commitIndex() > commitIndex) {
            commitIndex = log.commitIndex();
            committedNanos = Math.min(committedNanos, now);
        }
        if (log.lastIndex() > lastIndex) {
            isSequential = commitIndex == lastIndex && log.lastIndex() == lastIndex + 1;
            lastIndex = log.lastIndex();
            if (committedNanos != NONE) {
                count = now - committedNanos <= delayNanos / 2 ? Math.min(THRESHOLD, count + 1) : 0;
                committedNanos = NONE;
            }
        }
    }

    /** Returns how long a message may wait for further writes. */
    long delayNanos() {
        return delayNanos;
    }

    /** Returns the time until which a write is expected to follow the last commit, or a past time if none is. */
    long nextWriteExpectedUntil() {
        return count == THRESHOLD && committedNanos != NONE ? committedNanos + delayNanos : Progress.NEVER;
    }

    /** Returns whether writes are back-to-back, and the last one was the only uncommitted entry. */
    boolean areSequential() {
        return count == THRESHOLD && isSequential;
    }
}
