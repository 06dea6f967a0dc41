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
    private static final long NONE = Long.MAX_VALUE;

    private final RaftServer server;
    private final ReplicatedLog log;
    private final BackToBackWrites writes;
    private long deadline = NONE;

    CommitNotifier(RaftServer server, BackToBackWrites writes) {
        this.server = server;
        this.log = server.log;
        this.writes = writes;
    }

    /** Returns the time at which a delayed commit notification must be sent. */
    long notificationDeadline() {
        return deadline;
    }

    /** Sends the commit index to the peers that lack it. Called at the end of a step, after new entries were sent. */
    void sendCommitIndex(Iterable<Progress> peers, long now) {
        boolean mayDelay = now < writes.nextWriteExpectedUntil();
        deadline = NONE;
        for (Progress progress : peers) {
            long commit = Math.min(progress.matchIndex(), log.commitIndex());
            if (commit <= progress.commitSent || progress.isDeferred) {
                continue;
            }
            if (mayDelay
                    && !progress.isWaitingForCommit(
                            server.configurationEntryId().index())) {
                deadline = writes.nextWriteExpectedUntil();
            } else {
                progress.commitSent = commit;
                server.sendWhenTermDurable(new Heartbeat(
                        server.settings.memberId(),
                        progress.peer,
                        server.term(),
                        commit,
                        0,
                        0,
                        0,
                        server.history.ownTermId()));
            }
        }
    }
}
