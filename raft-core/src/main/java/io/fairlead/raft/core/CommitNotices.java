package io.fairlead.raft.core;

import io.fairlead.raft.message.Heartbeat;

/**
 * Tells peers that what they have is committed, where no entries are sent that would say so.
 *
 * <p>While each commit is followed closely by new entries, as when a client writes in a loop, the notice is left to those: a message
 * of its own wakes two threads of every follower just when the leader answers. It is never held from a peer that waits for it, and
 * from the others for a moment only.
 */
final class CommitNotices {
    /** The longest that a notice is held. Entries follow closely if they come within half of that. */
    private static final long MAX_HELD_NANOS = 2_000_000;

    private static final int HELD_FOR_PART_OF_BEAT = 25;

    /** So many commits in a row were followed closely before the next is expected to be; each wrong guess costs that many. */
    private static final int ROW = 8;

    private static final long NONE = Long.MAX_VALUE;

    private final RaftServer server;
    private final ReplicatedLog log;
    private final long heldNanos;

    private long lastIndex;
    private long commitIndex;

    /** When the first commit behind the newest entries was. */
    private long committedNanos = NONE;

    private int followedInARow;
    private long deadline = NONE;

    CommitNotices(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.heldNanos = Math.min(MAX_HELD_NANOS, server.settings.heartbeatIntervalNanos() / HELD_FOR_PART_OF_BEAT);
        this.lastIndex = log.lastIndex();
        this.commitIndex = log.commitIndex();
    }

    /** When {@link #send} has to be called again. */
    long deadline() {
        return deadline;
    }

    /** Ends a step, in which peers have been sent the entries that they may get. */
    void send(Iterable<Progress> peers, long now) {
        observe(now);
        boolean mayHold = followedInARow == ROW && committedNanos != NONE && now - committedNanos < heldNanos;
        deadline = NONE;
        for (Progress progress : peers) {
            long commit = Math.min(progress.matchIndex(), log.commitIndex());
            if (commit <= progress.commitSent) {
                continue;
            }
            if (mayHold && !waits(progress)) {
                deadline = committedNanos + heldNanos;
            } else {
                progress.commitSent = commit;
                server.send(new Heartbeat(server.settings.memberId(), progress.peer, server.term(), commit, 0, 0));
            }
        }
    }

    /** A configuration may be the last that a peer hears from this leader. */
    private boolean waits(Progress progress) {
        return progress.commitSent
                < Math.max(progress.commitAwaited, server.configurationId().index());
    }

    private void observe(long now) {
        if (log.commitIndex() > commitIndex) {
            commitIndex = log.commitIndex();
            committedNanos = Math.min(committedNanos, now);
        }
        if (log.lastIndex() > lastIndex) {
            lastIndex = log.lastIndex();
            if (committedNanos != NONE) {
                followedInARow = now - committedNanos <= heldNanos / 2 ? Math.min(ROW, followedInARow + 1) : 0;
                committedNanos = NONE;
            }
        }
    }
}
