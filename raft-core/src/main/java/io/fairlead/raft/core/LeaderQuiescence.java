package io.fairlead.raft.core;

import io.fairlead.raft.message.HeartbeatReply;

/**
 * The leader's side of quiescence (ADR 0012). When the group is idle and all members are caught up, heartbeats ask the
 * followers to quiesce. Once all have confirmed, the leader stops sending heartbeats. It checks for new activity at the
 * end of every step.
 */
final class LeaderQuiescence {
    /** The number of election timeouts without activity after which a group quiesces. */
    private static final int IDLE_TIMEOUTS = 2;

    private final RaftServer server;
    private final Leadership leadership;

    /** The last log index at the time of the most recent activity. */
    private long lastIndex;

    private long readRound;
    private long idleSince;

    /** The time since which heartbeats have asked the followers to quiesce, or {@link Progress#NEVER}. */
    private long quiesceRequestedNanos = Progress.NEVER;

    private boolean quiesced;

    LeaderQuiescence(RaftServer server, Leadership leadership, long now) {
        this.server = server;
        this.leadership = leadership;
        this.idleSince = now;
    }

    /** Returns whether the leader has quiesced and stopped sending heartbeats. */
    boolean isQuiesced() {
        return quiesced;
    }

    /** Returns this node's process run ID if heartbeats should ask the followers to quiesce, otherwise 0. */
    long processRunIdIfQuiescing() {
        return quiesceRequestedNanos == Progress.NEVER
                ? 0
                : server.quiescence.processRunIdOf(server.settings.memberId());
    }

    /** Updates the quiescence state when a heartbeat is due, and returns whether the heartbeat must be sent. */
    boolean updateAndCheckHeartbeatNeeded(long now) {
        if (detectNewActivity()) {
            unquiesce(now);
        } else if (quiesceRequestedNanos != Progress.NEVER) {
            quiesced = leadership.peerProgress().stream().allMatch(progress -> progress.quiesced);
        } else if (now - idleSince >= IDLE_TIMEOUTS * server.settings.electionTimeoutNanos()) {
            quiesceRequestedNanos = now;
        }
        return !quiesced;
    }

    /** Ends quiescence if there was any activity in this step. */
    void unquiesceIfActive(long now) {
        if (quiesceRequestedNanos != Progress.NEVER && detectNewActivity()) {
            unquiesce(now);
        }
    }

    private boolean detectNewActivity() {
        return server.log.lastIndex() != lastIndex
                || leadership.readHandler().currentRound() != readRound
                || !refreshAndCheckIdle();
    }

    /**
     * Ends quiescence and restarts the idle period. For check-quorum, quiesced peers on reachable nodes are treated as
     * having just responded.
     */
    void unquiesce(long now) {
        lastIndex = server.log.lastIndex();
        readRound = leadership.readHandler().currentRound();
        idleSince = now;
        if (quiesceRequestedNanos == Progress.NEVER) {
            return;
        }
        quiesceRequestedNanos = Progress.NEVER;
        for (Progress progress : leadership.peerProgress()) {
            if (quiesced && server.quiescence.processRunIdOf(progress.peer) != 0) {
                // Use now - 1, so that this assumed contact is not mistaken for a response to a message that is sent
                // now.
                progress.contactNanos = Math.max(progress.contactNanos, now - 1);
                progress.quorumContactNanos = Math.max(progress.quorumContactNanos, now - 1);
                progress.quorumArrivalNanos = now;
            }
            progress.quiesced = false;
        }
        if (quiesced) {
            quiesced = false;
            leadership.scheduleHeartbeat(now);
        }
    }

    /** Handles a follower's response to the request to quiesce, or its probe of whether the leader is alive. */
    void onHeartbeatReply(Progress progress, HeartbeatReply reply, long now) {
        if (quiesceRequestedNanos == Progress.NEVER) {
            return;
        }
        if (reply.sentAtNanos() != 0 && reply.sentAtNanos() >= quiesceRequestedNanos) {
            progress.quiesced = reply.quiesced();
        }
        if (quiesced && !reply.quiesced()) {
            unquiesce(now);
        } else if (quiesced && reply.sentAtNanos() == 0) {
            leadership.sendHeartbeat(progress, now);
        } else if (reply.sentAtNanos() == 0) {
            progress.quiesced = false; // The follower has left quiescence, so it needs another heartbeat.
        }
    }

    /** Returns whether no work is pending, and all members are reachable and caught up. */
    private boolean refreshAndCheckIdle() {
        ReplicatedLog log = server.log;
        long last = log.lastIndex();
        return leadership.hasCommittedInTerm()
                && log.commitIndex() == last
                && log.durableIndex() == last
                && leadership.readHandler().isIdle()
                && leadership.clearPauseIfQuorumResponded()
                && !leadership.leadershipTransfer().isPending()
                && !leadership.membershipChange().isInProgress()
                && !server.disk.isStalled()
                && server.eligibility.isEligible()
                && !server.eligibility.hasHigherPriorityVoter()
                && server.quiescence.processRunIdOf(server.settings.memberId()) != 0
                && leadership.peerProgress().stream().allMatch(progress -> isCaughtUp(progress, last));
    }

    private boolean isCaughtUp(Progress progress, long last) {
        return progress.state() == Progress.State.REPLICATE
                && progress.matchIndex() == last
                && progress.commitSent >= last
                && progress.hasIntactData()
                && !progress.isReplaying
                && !progress.isBeingRemoved()
                && server.quiescence.processRunIdOf(progress.peer) != 0;
    }
}
