package io.fairlead.raft.core;

/**
 * Tracks a learner that must catch up before it becomes a voter (dissertation §4.2.1). Each round replicates the
 * entries that the log had when the round began. The learner has caught up when a round takes less than an election
 * timeout: promoting it then cannot delay commits for longer than an election would.
 */
final class CatchUp {
    /** The number of catch-up rounds after which a learner is considered too slow. */
    static final int MAX_ROUNDS = 10;

    final long member;
    private long target;
    private long roundBegan;
    private int rounds = 1;
    private boolean done;
    private long doneAt;

    CatchUp(long member, long lastIndex, long now) {
        this.member = member;
        this.target = lastIndex;
        this.roundBegan = now;
    }

    /** Ends the current catch-up round if the learner has acknowledged all entries of that round. */
    void look(long matchIndex, long lastIndex, long electionTimeoutNanos, long now) {
        if (done || matchIndex < target) {
            return;
        }
        done = now - roundBegan < electionTimeoutNanos;
        doneAt = now;
        target = lastIndex;
        roundBegan = now;
        rounds++;
    }

    boolean isDone() {
        return done;
    }

    /** Returns the time at which the learner caught up. Valid only if {@link #isDone} is true. */
    long doneAt() {
        return doneAt;
    }

    boolean isTooSlow() {
        return !done && rounds > MAX_ROUNDS;
    }

    @Override
    public String toString() {
        return "member " + member + " (catch-up round " + rounds + ", target index " + target + ")";
    }
}
