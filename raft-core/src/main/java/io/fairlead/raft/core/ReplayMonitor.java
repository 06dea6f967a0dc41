package io.fairlead.raft.core;

import io.fairlead.raft.message.HeartbeatReply;

/**
 * Tells a leader which peers are still replaying their logs. A peer is compared with the leader's own state machine, so
 * that a load that delays all members does not count.
 */
final class ReplayMonitor {
    private final RaftServer server;
    private long sampledNanos = Progress.NEVER;
    private long sampledIndex;

    /** An index that the leader had applied at least one election timeout ago. */
    private long expectedIndex;

    /** When that index was sampled. A reply to an earlier heartbeat says nothing about it. */
    private long expectedSinceNanos = Progress.NEVER;

    ReplayMonitor(RaftServer server) {
        this.server = server;
    }

    void onHeartbeatTimeout(long now) {
        if (now - sampledNanos >= server.settings.electionTimeoutNanos()) {
            expectedIndex = sampledIndex;
            expectedSinceNanos = sampledNanos;
            sampledIndex = server.log.appliedIndex();
            sampledNanos = now;
        }
    }

    void onHeartbeatReply(Progress progress, HeartbeatReply reply) {
        if (reply.sentAtNanos() != 0 && reply.sentAtNanos() >= expectedSinceNanos) {
            progress.isReplaying = reply.nextIndexToApply() != 0 && reply.nextIndexToApply() <= expectedIndex;
        }
    }
}
