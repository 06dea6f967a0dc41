package io.fairlead.raft.core;

import io.fairlead.raft.message.HeartbeatReply;

/**
 * The leader's side of quiescence (ADR 0012). When the group is idle and all members are caught up, heartbeats ask the
 * followers to quiesce. Once all have confirmed, the leader stops sending heartbeats. It checks for new activity at the
 * end of every step.
 */
final class QuietLeading {
    /** The number of election timeouts without activity after which a group quiesces. */
    private static final int IDLE_TIMEOUTS = 2;

    private final RaftServer server;
    private final Leadership leadership;

    /** The last log index at the time of the most recent activity. */
    private long lastIndex;

    private long readRound;
    private long idleSince;

    /** The time since which heartbeats have asked the followers to quiesce, or {@link Progress#NEVER}. */
    private long saidSince = Progress.NEVER;

    private boolean silent;

    QuietLeading(RaftServer server, Leadership leadership, long now) {
        this.server = server;
        this.leadership = leadership;
        this.idleSince = now;
    }

    /** Returns whether the leader has quiesced and stopped sending heartbeats. */
    boolean isSilent() {
        return silent;
    }

    /** Returns this node's process run ID if heartbeats should ask the followers to quiesce, otherwise 0. */
    long quietLife() {
        return saidSince == Progress.NEVER ? 0 : server.quiet.lifeOf(server.settings.memberId());
    }

    /** Updates the quiescence state when a heartbeat is due, and returns whether the heartbeat must be sent. */
    boolean mustSpeak(long now) {
        if (hasSomethingHappened()) {
            wake(now);
        } else if (saidSince != Progress.NEVER) {
            silent = leadership.peers().stream().allMatch(progress -> progress.quiet);
        } else if (now - idleSince >= IDLE_TIMEOUTS * server.settings.electionTimeoutNanos()) {
            saidSince = now;
        }
        return !silent;
    }

    /** Ends quiescence if there was any activity in this step. */
    void check(long now) {
        if (saidSince != Progress.NEVER && hasSomethingHappened()) {
            wake(now);
        }
    }

    private boolean hasSomethingHappened() {
        return server.log.lastIndex() != lastIndex || leadership.reads().currentRound() != readRound || !isIdle();
    }

    /**
     * Ends quiescence and restarts the idle period. For check-quorum, quiesced peers on reachable nodes are treated as
     * having just responded.
     */
    void wake(long now) {
        lastIndex = server.log.lastIndex();
        readRound = leadership.reads().currentRound();
        idleSince = now;
        if (saidSince == Progress.NEVER) {
            return;
        }
        saidSince = Progress.NEVER;
        for (Progress progress : leadership.peers()) {
            if (silent && server.quiet.lifeOf(progress.peer) != 0) {
                // Use now - 1, so that this assumed contact is not mistaken for a response to a message that is sent
                // now.
                progress.contactNanos = Math.max(progress.contactNanos, now - 1);
                progress.countingContactNanos = Math.max(progress.countingContactNanos, now - 1);
                progress.countingArrivalNanos = now;
            }
            progress.quiet = false;
        }
        if (silent) {
            silent = false;
            leadership.speakAt(now);
        }
    }

    /** Handles a follower's response to the request to quiesce, or its probe of whether the leader is alive. */
    void onReply(Progress progress, HeartbeatReply reply, long now) {
        if (saidSince == Progress.NEVER) {
            return;
        }
        if (reply.sentAtNanos() != 0 && reply.sentAtNanos() >= saidSince) {
            progress.quiet = reply.quiet();
        }
        if (silent && !reply.quiet()) {
            wake(now);
        } else if (silent && reply.sentAtNanos() == 0) {
            leadership.heartbeat(progress, now);
        } else if (reply.sentAtNanos() == 0) {
            progress.quiet = false; // The follower has left quiescence, so it needs another heartbeat.
        }
    }

    /** Returns whether no work is pending, and all members are reachable and caught up. */
    private boolean isIdle() {
        ReplicatedLog log = server.log;
        long last = log.lastIndex();
        return leadership.isReady()
                && log.commitIndex() == last
                && log.durableIndex() == last
                && leadership.reads().isIdle()
                && leadership.isConfirmed()
                && !leadership.transfer().isPending()
                && !leadership.membership().isUnderWay()
                && !server.disk.isSick()
                && server.candidacy.mayStand()
                && !server.candidacy.othersHavePriority()
                && server.quiet.lifeOf(server.settings.memberId()) != 0
                && leadership.peers().stream().allMatch(progress -> hasEverything(progress, last));
    }

    private boolean hasEverything(Progress progress, long last) {
        return progress.state() == Progress.State.REPLICATE
                && progress.matchIndex() == last
                && progress.commitSent >= last
                && progress.isWhole()
                && !progress.isLeaving()
                && server.quiet.lifeOf(progress.peer) != 0;
    }
}
