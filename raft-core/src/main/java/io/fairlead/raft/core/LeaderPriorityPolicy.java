package io.fairlead.raft.core;

import io.fairlead.raft.message.Configuration;

/**
 * Transfers leadership to a voter with a higher election priority. Attempts are rate-limited across terms, because a
 * member that cannot keep the leadership would otherwise receive it again and again.
 */
final class LeaderPriorityPolicy {
    /** The number of election timeouts between two attempts to transfer leadership. */
    private static final int RETRY_TIMEOUTS = 20;

    /** The same for a leader with priority 0, under which no application runs its leader tasks. */
    private static final int INTERIM_RETRY_TIMEOUTS = 2;

    private final RaftServer server;
    private long nextAttempt = Progress.NEVER;

    LeaderPriorityPolicy(RaftServer server) {
        this.server = server;
    }

    /** Transfers leadership to a responsive voter with a higher priority, if one has caught up. */
    void transferToPreferredLeader(Leadership leadership, long now) {
        if (leadership.leadershipTransfer().isPending()
                || now < nextAttempt
                || !server.eligibility.hasHigherPriorityVoter()) {
            return;
        }
        Configuration configuration = server.configuration();
        int ownPriority = configuration.priority(server.settings.memberId());
        Progress preferred = SuccessorSelector.selectByPriority(
                leadership,
                configuration,
                progress -> configuration.priority(progress.peer) > ownPriority
                        && leadership.hasRecentContact(progress.peer, now)
                        && progress.hasIntactData()
                        && !progress.isReplaying
                        && progress.matchIndex() >= server.log.commitIndex());
        if (preferred != null) {
            int timeouts = server.roles.isRoleHidden() ? INTERIM_RETRY_TIMEOUTS : RETRY_TIMEOUTS;
            nextAttempt = now + timeouts * server.settings.electionTimeoutNanos();
            server.outbox.onAutomaticTransfer(preferred.peer, "the target has a higher priority");
            leadership.leadershipTransfer().start(0, preferred.peer, now);
        }
    }
}
