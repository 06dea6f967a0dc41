package io.fairlead.raft.core;

import io.fairlead.raft.message.Heartbeat;
import io.fairlead.raft.message.HeartbeatReply;
import java.util.TreeMap;

/**
 * The follower's side of quiescence (ADR 0012). A quiesced follower expects no group heartbeats as long as the leader's
 * node is reachable and has not restarted. Any activity makes it resume its election timer and probe the leader.
 *
 * <p>Quiescence affects only the timing of heartbeats. All rules for votes, commits and reads still apply.
 *
 * <p>A follower quiesces only if it is up to date, and receives node heartbeats with the run ID that the leader's
 * heartbeat names. It then rejects votes as if it had just received a heartbeat.
 *
 * <p>A late message can make a follower quiescent after its leader has stepped down. A majority is then awake, and a
 * vote request wakes the follower. It also checks its leader every 64 to 128 election timeouts.
 */
final class FollowerQuiescence {
    private final RaftServer server;

    /** The process run ID of each reachable node, including this one. Empty if quiescence is disabled. */
    private final TreeMap<Long, Long> processRuns = new TreeMap<>();

    /** The process run ID that the leader had when this follower quiesced. Valid only while it is quiesced. */
    private long leaderProcessRun;

    FollowerQuiescence(RaftServer server) {
        this.server = server;
    }

    /** Returns the process run ID of a member's node, or 0 if the node is unreachable. */
    long processRunIdOf(long member) {
        return processRuns.getOrDefault(member, 0L);
    }

    /** Returns whether this follower is quiesced, and so expects no heartbeats. */
    boolean isQuiesced() {
        return server.timer.isSuspended();
    }

    /**
     * Handles a node that has a new process run ID, or is unreachable (ID 0).
     *
     * @param lastContactNanos the time of the last contact with the node's previous run
     */
    void onNodeStatusChanged(long member, long processRun, long lastContactNanos, long now) {
        if (processRun == 0) {
            processRuns.remove(member);
        } else {
            processRuns.put(member, processRun);
        }
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.quiescence().unquiesce(now);
        } else if (isQuiesced() && member == server.leader() && processRun != leaderProcessRun) {
            resumeTimerAndProbeLeader(lastContactNanos);
        }
    }

    /** Quiesces if the heartbeat requests it and this follower is fully caught up. Returns whether it quiesced. */
    boolean tryQuiesce(Heartbeat heartbeat, long now) {
        boolean caughtUp = server.log.lastIndex() == heartbeat.commitIndex()
                && server.log.commitIndex() == heartbeat.commitIndex()
                && !server.snapshotHandler.isInProgress()
                && !server.repair.isActive();
        if (heartbeat.quiesceRunId() == 0
                || heartbeat.quiesceRunId() != processRunIdOf(heartbeat.from())
                || !caughtUp) {
            return false;
        }
        leaderProcessRun = heartbeat.quiesceRunId();
        server.timer.suspend(now);
        return true;
    }

    /** Ends quiescence on this member, whether it is the leader or a follower. */
    void unquiesce(long now) {
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.quiescence().unquiesce(now);
        } else if (isQuiesced()) {
            resumeTimerAndProbeLeader(now);
        }
    }

    /** Resumes the election timer, counting from {@code since}, and asks the leader for a heartbeat. */
    void resumeTimerAndProbeLeader(long since) {
        server.timer.resume(since);
        server.sendWhenTermDurable(new HeartbeatReply(
                server.settings.memberId(),
                server.leader(),
                server.term(),
                0,
                0,
                server.oldestUnsyncedWriteNanos(),
                server.repairState().toWire(),
                true));
    }
}
