package io.fairlead.raft.core;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Carries out membership changes on the leader (§6, dissertation §4). New voters first catch up as learners. A change
 * of at most one voter then takes one step. Any other change uses a joint configuration, which the leader at that time
 * leaves as soon as it is committed.
 */
final class MembershipChange {
    /**
     * The number of minimum election timeouts after which an unresponsive new member causes the change to be aborted.
     */
    private static final int CATCH_UP_TIMEOUTS = 10;

    private final RaftServer server;
    private final Leadership leadership;
    private @Nullable PendingChange pending;

    /** A requested membership change that has not finished. */
    private static final class PendingChange {
        final long id;
        final Configuration before;
        final Configuration target;
        final List<CatchUpTracker> newVoters = new ArrayList<>();
        /** Whether the configuration that changes the voters has been appended to the log. */
        boolean votersChanged;

        PendingChange(long id, Configuration before, Configuration target) {
            this.id = id;
            this.before = before;
            this.target = target;
        }
    }

    MembershipChange(RaftServer server, Leadership leadership) {
        this.server = server;
        this.leadership = leadership;
    }

    /**
     * Starts a membership change, or reports why it is rejected. Two of the checks are safety rules:
     *
     * <ul>
     *   <li>Only one change runs at a time. Configurations that are two changes apart can have disjoint majorities
     *       (dissertation §4.1).
     *   <li>The leader must have committed an entry of its term. Otherwise an earlier leader's uncommitted change could
     *       still win an election with a disjoint majority (Ongaro's 2015 correction to dissertation §4.1).
     * </ul>
     */
    void start(long changeId, Configuration target, long expectedVersion, long now) {
        ConfigurationAt current = server.configurations.activeConfiguration();
        if (expectedVersion >= 0 && expectedVersion != current.id().index()) {
            rejectChange(
                    changeId,
                    Refusal.SUPERSEDED,
                    "the configuration is version " + current.id().index() + ", not " + expectedVersion
                            + "; read the current configuration and retry");
        } else if (target.voters().isEmpty()) {
            rejectChange(changeId, Refusal.NO_QUORUM, "a group needs at least one voter");
        } else if (hasNoEligibleLeader(target)) {
            rejectChange(changeId, Refusal.NO_QUORUM, "all voters have priority 0: no member could become the leader");
        } else if (isInProgress()) {
            rejectChange(
                    changeId,
                    Refusal.TRANSFER_IN_PROGRESS,
                    "another membership change is in progress; wait until it" + " has finished");
        } else if (leadership.leadershipTransfer().isPending()) {
            rejectChange(
                    changeId,
                    Refusal.TRANSFER_IN_PROGRESS,
                    "a leadership transfer is in progress; retry on the next" + " leader");
        } else if (!leadership.hasCommittedInTerm()) {
            rejectChange(
                    changeId, Refusal.NOT_LEADER, "the leader has not committed an entry of its term yet: try again");
        } else {
            String missing = describeMissingQuorum(current.configuration(), target, now);
            if (missing != null) {
                rejectChange(changeId, Refusal.NO_QUORUM, missing);
            } else {
                startCatchUp(new PendingChange(changeId, current.configuration(), target), now);
            }
        }
    }

    private static boolean hasNoEligibleLeader(Configuration target) {
        return target.members().stream()
                .noneMatch(member -> target.voters().contains(member.id()) && member.priority() > 0);
    }

    /** Returns whether a membership change is in progress, including one that a previous leader started. */
    boolean isInProgress() {
        ConfigurationAt current = server.configurations.activeConfiguration();
        return pending != null || current.configuration().isJoint() || isUncommittedChange(current);
    }

    /** Returns whether a configuration is an uncommitted change. The initial configuration is not a change. */
    private boolean isUncommittedChange(ConfigurationAt at) {
        return at.id().index() > 1 && !isCommitted(at);
    }

    private boolean isCommitted(ConfigurationAt at) {
        return at.id().index() <= server.log.commitIndex();
    }

    /**
     * Returns an error message if the current or the target voters lack a responsive quorum, otherwise null. New
     * members are assumed to be responsive, because they must catch up before they vote.
     */
    private @Nullable String describeMissingQuorum(Configuration current, Configuration target, long now) {
        String missing = describeMissingQuorum(current.voters(), current, now);
        return missing != null ? missing : describeMissingQuorum(target.voters(), current, now);
    }

    private @Nullable String describeMissingQuorum(SortedSet<Long> voters, Configuration current, long now) {
        SortedSet<Long> unavailable = new TreeSet<>(voters);
        unavailable.removeIf(
                id -> id == server.settings.memberId() || !current.contains(id) || isResponsiveWithIntactData(id, now));
        return voters.size() - unavailable.size() >= voters.size() / 2 + 1
                ? null
                : "among the voters " + voters + ", members " + unavailable
                        + " have not responded for an election timeout or are in repair mode: without them there is no"
                        + " quorum, and the group would become unavailable";
    }

    private boolean isResponsiveWithIntactData(long id, long now) {
        return leadership.hasRecentContact(id, now) && leadership.peerHasIntactData(id);
    }

    private void rejectChange(long change, Refusal refusal, String reason) {
        server.outbox.onChangeFinished(change, refusal, reason);
    }

    private void startCatchUp(PendingChange change, long now) {
        pending = change;
        for (Long newVoter : ConfigurationSteps.newVoters(change.before, change.target)) {
            change.newVoters.add(new CatchUpTracker(newVoter, server.log.lastIndex(), now));
        }
        Configuration withLearners = ConfigurationSteps.withNewVotersAsLearners(change.before, change.target);
        if (!withLearners.learners().equals(change.before.learners())) {
            appendConfiguration(withLearners, now);
        }
        promoteIfCaughtUp(now);
    }

    /** Promotes the new members to voters if all have caught up, or aborts the change if one of them has failed. */
    void promoteIfCaughtUp(long now) {
        PendingChange change = pending;
        if (change == null || change.votersChanged) {
            return;
        }
        long timeout = server.settings.electionTimeoutNanos();
        for (CatchUpTracker newVoter : change.newVoters) {
            Progress progress = leadership.progressOf(newVoter.member);
            if (progress != null) {
                newVoter.updateProgress(progress.matchIndex(), server.log.lastIndex(), timeout, now);
            }
        }
        if (!isCommitted(server.configurations.activeConfiguration())) {
            return;
        }
        for (CatchUpTracker newVoter : change.newVoters) {
            String reason = abortReason(newVoter, CATCH_UP_TIMEOUTS * timeout, now);
            if (reason != null) {
                abortChange(change, newVoter + reason, now);
                return;
            }
        }
        if (change.newVoters.stream().allMatch(each -> each.isDone() && leadership.peerHasIntactData(each.member))) {
            change.votersChanged = true;
            appendConfiguration(ConfigurationSteps.nextConfiguration(server.configuration(), change.target), now);
        }
    }

    /**
     * Returns the reason to stop waiting for a new member, or null. Members that have caught up are checked too,
     * because one that fails before its promotion could block the change forever.
     */
    private @Nullable String abortReason(CatchUpTracker newVoter, long timeoutNanos, long now) {
        Progress progress = leadership.progressOf(newVoter.member);
        if (progress == null || now - progress.contactNanos > timeoutNanos) {
            return " is not responding";
        }
        if (newVoter.isTooSlow()) {
            return " cannot keep up with the log";
        }
        return newVoter.isDone() && !progress.hasIntactData() && now - newVoter.caughtUpNanos() > timeoutNanos
                ? " has the log but is still unable to vote; check whether its disk is slow"
                : null;
    }

    /** Aborts a change that has timed out, unless it has an uncommitted configuration or has changed the voters. */
    void abortCatchUp(long changeId, long now) {
        PendingChange change = pending;
        if (change != null
                && change.id == changeId
                && !change.votersChanged
                && isCommitted(server.configurations.activeConfiguration())) {
            abortChange(change, change.newVoters + " did not catch up within catchUpTimeout", now);
        }
    }

    private void abortChange(PendingChange change, String reason, long now) {
        pending = null;
        if (!server.configuration().equals(change.before)) {
            appendConfiguration(change.before, now);
        }
        rejectChange(change.id, Refusal.NO_QUORUM, reason + "; the membership is unchanged");
    }

    private void appendConfiguration(Configuration next, long now) {
        server.logEditor.appendConfiguration(
                next.withHistoryId(server.configuration().historyId()), now);
    }

    /**
     * Continues the membership change once the active configuration is committed (§6).
     *
     * <p>Leaving a joint configuration earlier would let C_old and C_new decide independently. A removed leader also
     * steps down only now, because until now it might be the only member that can be elected (dissertation §4.2.2).
     */
    void onCommitted(long now) {
        ConfigurationAt current = server.configurations.activeConfiguration();
        if (!isCommitted(current)) {
            return;
        }
        if (current.configuration().isJoint()) {
            if (current.configuration().autoLeave()) {
                appendConfiguration(ConfigurationSteps.leaveJointConsensus(current.configuration()), now);
            }
            return;
        }
        PendingChange change = pending;
        if (change != null && !change.votersChanged) {
            promoteIfCaughtUp(now);
            return;
        }
        if (change != null) {
            pending = null;
            server.outbox.onChangeFinished(change.id, Refusal.NONE, "done");
        }
        // An interim leader stays until a successor has its entries, or it would only be elected again.
        boolean isInterim = server.roles.isRoleHidden() && server.eligibility.isEligible();
        if (!isInterim && !SuccessorSelector.mayLead(current.configuration(), server.settings.memberId())) {
            server.roles.transferLeadershipAndStepDown(leadership, now);
        }
    }

    /** Returns a description of the membership change in progress, or null if there is none. */
    @Nullable String describe() {
        Configuration current = server.configuration();
        if (pending != null && !pending.votersChanged) {
            return "catching up: " + pending.newVoters;
        }
        if (current.isJoint()) {
            return "joint configuration: voters " + current.outgoingVoters() + " become " + current.voters();
        }
        return isUncommittedChange(server.configurations.activeConfiguration())
                ? "not committed: members "
                        + current.members().stream().map(Member::id).toList()
                : null;
    }

    /** Fails the pending membership request when leadership is lost. The next leader may still complete the change. */
    void onLeadershipEnded() {
        PendingChange change = pending;
        pending = null;
        if (change != null) {
            rejectChange(
                    change.id, Refusal.NOT_LEADER, "leadership was lost; check the configuration before you retry");
        }
    }
}
