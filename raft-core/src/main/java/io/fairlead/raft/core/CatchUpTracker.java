package io.fairlead.raft.core;

/**
 * Tracks a learner that must catch up before it becomes a voter (dissertation §4.2.1). Each round replicates the
 * entries that the log had when the round began. The learner has caught up when a round takes less than an election
 * timeout: promoting it then cannot delay commits for longer than an election would.
 */
final class CatchUpTracker {
    /** The number of catch-up rounds after which a learner is considered too slow. */
    static final int MAX_ROUNDS = 10;

    final long member;
    private long targetIndex;
    private long roundStartNanos;
    private int rounds = 1;
    private boolean done;
    private long caughtUpNanos;

    CatchUpTracker(long member, long lastIndex, long now) {
        this.member = member;
        this.targetIndex = lastIndex;
        this.roundStartNanos = now;
    }

    /** Ends the current catch-up round if the learner has acknowledged all entries of that round. */
    void updateProgress(long matchIndex, long lastIndex, long electionTimeoutNanos, long now) {
        if (done || matchIndex < targetIndex) {
            return;
        }
        done = now - roundStartNanos < electionTimeoutNanos;
        caughtUpNanos = now;
        targetIndex = lastIndex;
        roundStartNanos = now;
        rounds++;
    }

    boolean isDone() {
        return done;
    }

    /** Returns the time at which the learner caught up. Valid only if {@link #isDone} is true. */
    long caughtUpNanos() {
        return caughtUpNanos;
    }

    boolean isTooSlow() {
        return !done && rounds > MAX_ROUNDS;
    }

    @Override
    public String toString() {
        return "member " + member + " (catch-up round " + rounds + ", target index " + targetIndex + ")";
    }
}
