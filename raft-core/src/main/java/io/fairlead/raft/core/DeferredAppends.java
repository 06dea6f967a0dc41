package io.fairlead.raft.core;

/**
 * Lets the followers that a commit does not need write in batches while one client writes in a loop.
 *
 * <p>Such writes cannot be batched, so each costs every member a sync and several wake-ups. Only the quorum that
 * committed the previous entry therefore gets the next one at once. The other peers get it after a short delay, which is
 * also the longest time that the failure of a member of that quorum adds to a write. Whichever peers then acknowledge
 * first are the next quorum.
 */
final class DeferredAppends {
    private static final int MAX_ENTRIES = 8;
    private static final long NONE = Long.MAX_VALUE;

    private final RaftServer server;
    private final Leadership leadership;
    private final BackToBackWrites writes;
    private long deadline = NONE;

    DeferredAppends(RaftServer server, Leadership leadership, BackToBackWrites writes) {
        this.server = server;
        this.leadership = leadership;
        this.writes = writes;
    }

    /** Returns the time at which the deferred entries must be sent. */
    long deadline() {
        return deadline;
    }

    /** Decides for each peer whether its new entries wait. Called in each step, before entries are sent. */
    void update(long now) {
        boolean mayDefer = writes.areSequential()
                && now < deadline
                && !leadership.leadershipTransfer().isPending();
        boolean isAnyDeferred = false;
        for (Progress progress : leadership.peerProgress()) {
            long unsent = server.log.lastIndex() + 1 - progress.nextIndex();
            progress.isDeferred = mayDefer
                    && !progress.inLastCommitQuorum
                    && progress.state() == Progress.State.REPLICATE
                    && unsent > 0
                    && unsent <= (progress.isDeferred ? MAX_ENTRIES : 1)
                    && !progress.isWaitingForCommit(
                            server.configurationEntryId().index());
            isAnyDeferred |= progress.isDeferred;
        }
        deadline = isAnyDeferred ? Math.min(deadline, now + writes.delayNanos()) : NONE;
    }
}
