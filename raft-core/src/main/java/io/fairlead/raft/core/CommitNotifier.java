package io.fairlead.raft.core;

import io.fairlead.raft.message.Heartbeat;

/**
 * Sends the new commit index to followers when no AppendEntries message carries it.
 *
 * <p>While new entries closely follow each commit, as when a client writes in a loop, the notification is delayed
 * briefly so that the next entries can carry it. A separate message would wake two threads on every follower just when
 * the leader responds to the client. A follower that is waiting for the commit is always notified immediately.
 */
final class CommitNotifier {
    /** The maximum delay of a commit notification. Writes count as back-to-back if they follow within half of it. */
    private static final long MAX_DELAY_NANOS = 2_000_000;

    private static final int HEARTBEAT_DIVISOR = 25;

    /**
     * The number of back-to-back writes after which commit notifications are delayed. A gap between writes resets the
     * count.
     */
    private static final int BACK_TO_BACK_THRESHOLD = 8;

    private static final long NONE = Long.MAX_VALUE;

    private final RaftServer server;
    private final ReplicatedLog log;
    private final long delayNanos;

    private long lastIndex;
    private long commitIndex;

    /** The time of the first commit since the last append, or {@link #NONE}. */
    private long committedNanos = NONE;

    private int backToBackWrites;
    private long deadline = NONE;

    CommitNotifier(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.delayNanos = Math.min(MAX_DELAY_NANOS, server.settings.heartbeatIntervalNanos() / HEARTBEAT_DIVISOR);
        this.lastIndex = log.lastIndex();
        this.commitIndex = log.commitIndex();
    }

    /** Returns the time at which a delayed commit notification must be sent. */
    long notificationDeadline() {
        return deadline;
    }

    /** Sends the commit index to the peers that lack it. Called at the end of a step, after new entries were sent. */
    void sendCommitIndex(Iterable<Progress> peers, long now) {
        trackBackToBackWrites(now);
        boolean mayDelay = backToBackWrites == BACK_TO_BACK_THRESHOLD
                && committedNanos != NONE
                && now - committedNanos < delayNanos;
        deadline = NONE;
        for (Progress progress : peers) {
            long commit = Math.min(progress.matchIndex(), log.commitIndex());
            if (commit <= progress.commitSent) {
                continue;
            }
            if (mayDelay && !isWaitingForCommit(progress)) {
                deadline = committedNanos + delayNanos;
            } else {
                progress.commitSent = commit;
                server.sendWhenTermDurable(
                        new Heartbeat(server.settings.memberId(), progress.peer, server.term(), commit, 0, 0));
            }
        }
    }

    /**
     * Returns whether a peer needs the commit index immediately: a request is waiting for it there, or it commits a
     * configuration, after which this leader may send the peer nothing more.
     */
    private boolean isWaitingForCommit(Progress progress) {
        return progress.commitSent
                < Math.max(progress.commitAwaited, server.configurationEntryId().index());
    }

    private void trackBackToBackWrites(long now) {
        if (log.commitIndex() > commitIndex) {
            commitIndex = log.commitIndex();
            committedNanos = Math.min(committedNanos, now);
        }
        if (log.lastIndex() > lastIndex) {
            lastIndex = log.lastIndex();
            if (committedNanos != NONE) {
                backToBackWrites = now - committedNanos <= delayNanos / 2
                        ? Math.min(BACK_TO_BACK_THRESHOLD, backToBackWrites + 1)
                        : 0;
                committedNanos = NONE;
            }
        }
    }
}
