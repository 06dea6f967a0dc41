package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;

import io.fairlead.raft.message.TimeoutNow;
import org.jspecify.annotations.Nullable;

/** Holds this member's role and its known leader, and performs all role transitions (figure 4). */
final class RoleTransitions {
    private final RaftServer server;
    private final PersistentState persistent;
    private final long self;
    private Role role = new Role.Follower();
    private long leader;

    /** Whether this member campaigns or leads despite its priority 0, which its application must not see. */
    private boolean isRoleHidden;

    RoleTransitions(RaftServer server) {
        this.server = server;
        this.persistent = server.persistent;
        this.self = server.settings.memberId();
    }

    Role currentRole() {
        return role;
    }

    /** Returns the leader state, or null if this member is not the leader. */
    @Nullable Leadership leadership() {
        return role instanceof Role.Leader leading ? leading.leadership : null;
    }

    /** Returns the ID of the known leader, or 0 if none is known. */
    long leader() {
        return leader;
    }

    boolean isRoleHidden() {
        return isRoleHidden;
    }

    boolean isFollowing(long other) {
        return leader == other;
    }

    /** Follows a leader of the current or a later term, and restarts the election timer (§5.2). */
    void followLeader(long from, long term, long now) {
        check(
                term > persistent.term() || !(role instanceof Role.Leader),
                () -> "members " + from + " and " + self + " both lead in term " + term + " (Election Safety, §5.2)");
        if (term > persistent.term() || !isFollowing(from)) {
            becomeFollower(term, from, "received a message from the leader", now);
        }
        server.timer.onLeaderContact(now);
    }

    /**
     * Becomes a follower in {@code term}. A running election timer is not restarted. Otherwise a candidate with a stale
     * log could keep raising the term, and so keep better candidates from campaigning (figure 2).
     */
    void becomeFollower(long term, long newLeader, String reason, long now) {
        boolean wasLeader = role instanceof Role.Leader;
        persistent.enterTerm(term, 0);
        switchRole(new Role.Follower(), newLeader, reason);
        if (wasLeader || server.timer.isSuspended()) {
            server.timer.reset(now);
        }
    }

    /** Makes the leader a follower without changing the term, for example after it has lost its quorum. */
    void stepDown(String reason, long now) {
        becomeFollower(persistent.term(), 0, reason, now);
    }

    Role.PreCandidate becomePreCandidate(String reason, long now) {
        Role.PreCandidate campaign = new Role.PreCandidate();
        server.timer.endLeaderStickiness();
        switchRole(campaign, 0, reason);
        server.timer.reset(now);
        return campaign;
    }

    void becomeCandidate(boolean byTransfer, long now) {
        check(leadership() == null, "a leader must not campaign (figure 4)");
        check(!server.repair.isActive(), "a member in repair mode must not campaign");
        check(!server.snapshotHandler.isInProgress(), "a member that is receiving a snapshot must not campaign");
        server.timer.endLeaderStickiness();
        persistent.enterTerm(persistent.term() + 1, self);
        switchRole(new Role.Candidate(byTransfer), 0, byTransfer ? "leadership transfer" : "won the pre-vote");
        server.timer.onVoteCast(now);
    }

    void becomeLeader(String reason, long now) {
        check(role instanceof Role.Candidate, "only a candidate may become the leader (figure 4)");
        check(persistent.isTermDurable(), "a new leader's own vote must be durable");
        check(persistent.votedFor() == self, "a new leader must have voted for itself (§5.2)");
        Leadership leadership = new Leadership(server, now);
        switchRole(new Role.Leader(leadership), self, reason);
    }

    /** Switches the role and discards the state of the previous one. All role transitions use this method. */
    private void switchRole(Role next, long newLeader, String reason) {
        Role previous = role;
        role = next;
        leader = newLeader;
        isRoleHidden = !(next instanceof Role.Follower) && server.eligibility.isLastResort();
        server.reads.rejectPendingReads();
        if (previous instanceof Role.Leader formerLeader) {
            formerLeader.leadership.onStepDown();
        }
        server.outbox.onRoleChanged(server.visibleRole(), persistent.term(), server.visibleLeader(), reason);
    }

    /**
     * Tells the most up-to-date voter to campaign, and steps down. Used when the leader is no longer a voter or gets
     * priority 0.
     */
    void transferLeadershipAndStepDown(Leadership leadership, long now) {
        Progress best = SuccessorSelector.selectBest(leadership, server.configuration(), Progress::hasIntactData);
        leadership.replicate(now);
        if (best != null) {
            server.sendWhenTermDurable(new TimeoutNow(self, best.peer, persistent.term()));
        }
        stepDown("no longer eligible to be the leader", now);
    }
}
