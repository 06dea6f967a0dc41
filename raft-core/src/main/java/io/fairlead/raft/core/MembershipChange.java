package io.fairlead.raft.core;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.message.Refusal;
import java.nio.ByteBuffer;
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
    private static final int NEWCOMER_PATIENCE = 10;

    private final RaftServer server;
    private final Leadership leadership;
    private @Nullable Pending pending;

    /** A requested membership change that has not finished. */
    private static final class Pending {
        final long id;
        final Configuration before;
        final Configuration target;
        final List<CatchUp> newcomers = new ArrayList<>();
        /** Whether the configuration that changes the voters has been appended to the log. */
        boolean decided;

        Pending(long id, Configuration before, Configuration target) {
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
        ConfigurationAt current = server.configurations.inForce();
        if (expectedVersion >= 0 && expectedVersion != current.id().index()) {
            refuse(
                    changeId,
                    Refusal.SUPERSEDED,
                    "the configuration is version " + current.id().index() + ", not " + expectedVersion
                            + "; read the current configuration and retry");
        } else if (target.voters().isEmpty()) {
            refuse(changeId, Refusal.NO_QUORUM, "a group needs at least one voter");
        } else if (nobodyMayLead(target)) {
            refuse(changeId, Refusal.NO_QUORUM, "all voters have priority 0: no member could become the leader");
        } else if (isUnderWay()) {
            refuse(
                    changeId,
                    Refusal.TRANSFER_IN_PROGRESS,
                    "another membership change is in progress; wait until it" + " has finished");
        } else if (leadership.transfer().isPending()) {
            refuse(
                    changeId,
                    Refusal.TRANSFER_IN_PROGRESS,
                    "a leadership transfer is in progress; retry on the next" + " leader");
        } else if (!leadership.isReady()) {
            refuse(changeId, Refusal.NOT_LEADER, "the leader has not committed an entry of its term yet: try again");
        } else {
            String missing = missingQuorum(current.configuration(), target, now);
            if (missing != null) {
                refuse(changeId, Refusal.NO_QUORUM, missing);
            } else {
                begin(new Pending(changeId, current.configuration(), target), now);
            }
        }
    }

    private static boolean nobodyMayLead(Configuration target) {
        return target.members().stream()
                .noneMatch(member -> target.voters().contains(member.id()) && member.priority() > 0);
    }

    /** Returns whether a membership change is in progress, including one that a previous leader started. */
    boolean isUnderWay() {
        ConfigurationAt current = server.configurations.inForce();
        return pending != null || current.configuration().isJoint() || isOpen(current);
    }

    /** Returns whether a configuration is an uncommitted change. The initial configuration is not a change. */
    private boolean isOpen(ConfigurationAt at) {
        return at.id().index() > 1 && !isCommitted(at);
    }

    private boolean isCommitted(ConfigurationAt at) {
        return at.id().index() <= server.log.commitIndex();
    }

    /**
     * Returns an error message if the current or the target voters lack a responsive quorum, otherwise null. New
     * members are assumed to be responsive, because they must catch up before they vote.
     */
    private @Nullable String missingQuorum(Configuration current, Configuration target, long now) {
        String missing = missingQuorum(current.voters(), current, now);
        return missing != null ? missing : missingQuorum(target.voters(), current, now);
    }

    private @Nullable String missingQuorum(SortedSet<Long> voters, Configuration current, long now) {
        SortedSet<Long> silent = new TreeSet<>(voters);
        silent.removeIf(id -> id == server.settings.memberId() || !current.contains(id) || mayVote(id, now));
        return voters.size() - silent.size() >= voters.size() / 2 + 1
                ? null
                : "among the voters " + voters + ", members " + silent
                        + " have not responded for an election timeout or are in repair mode: without them there is no"
                        + " quorum, and the group would become unavailable";
    }

    private boolean mayVote(long id, long now) {
        return leadership.hasContact(id, now) && leadership.isWhole(id);
    }

    private void refuse(long change, Refusal refusal, String why) {
        server.outbox.changeEnded(change, refusal, why);
    }

    private void begin(Pending change, long now) {
        pending = change;
        for (Long newcomer : ConfigurationSteps.newVoters(change.before, change.target)) {
            change.newcomers.add(new CatchUp(newcomer, server.log.lastIndex(), now));
        }
        Configuration withLearners = ConfigurationSteps.withNewVotersAsLearners(change.before, change.target);
        if (!withLearners.learners().equals(change.before.learners())) {
            append(withLearners, now);
        }
        advance(now);
    }

    /** Promotes the new members to voters if all have caught up, or aborts the change if one of them has failed. */
    void advance(long now) {
        Pending change = pending;
        if (change == null || change.decided) {
            return;
        }
        long timeout = server.settings.electionTimeoutNanos();
        for (CatchUp newcomer : change.newcomers) {
            Progress progress = leadership.progressOf(newcomer.member);
            if (progress != null) {
                newcomer.look(progress.matchIndex(), server.log.lastIndex(), timeout, now);
            }
        }
        if (!isCommitted(server.configurations.inForce())) {
            return;
        }
        for (CatchUp newcomer : change.newcomers) {
            String why = givenUpBecause(newcomer, NEWCOMER_PATIENCE * timeout, now);
            if (why != null) {
                giveUp(change, newcomer + why, now);
                return;
            }
        }
        if (change.newcomers.stream().allMatch(each -> each.isDone() && leadership.isWhole(each.member))) {
            change.decided = true;
            append(ConfigurationSteps.firstStep(server.configuration(), change.target), now);
        }
    }

    /**
     * Returns the reason to stop waiting for a new member, or null. Members that have caught up are checked too,
     * because one that fails before its promotion could block the change forever.
     */
    private @Nullable String givenUpBecause(CatchUp newcomer, long patienceNanos, long now) {
        Progress progress = leadership.progressOf(newcomer.member);
        if (progress == null || now - progress.contactNanos > patienceNanos) {
            return " is not responding";
        }
        if (newcomer.isTooSlow()) {
            return " cannot keep up with the log";
        }
        return newcomer.isDone() && !progress.isWhole() && now - newcomer.doneAt() > patienceNanos
                ? " has the log but is still unable to vote; check whether its disk is slow"
                : null;
    }

    private void giveUp(Pending change, String why, long now) {
        pending = null;
        if (!server.configuration().equals(change.before)) {
            append(change.before, now);
        }
        refuse(change.id, Refusal.NO_QUORUM, why + "; the membership is unchanged");
    }

    private void append(Configuration next, long now) {
        Entry entry = Entry.proposal(EntryKind.CONFIGURATION, 0, 0, ByteBuffer.wrap(next.encode()));
        server.changes.append(entry.stamp(server.term(), server.log.lastIndex() + 1), now);
    }

    /**
     * Continues the membership change once the active configuration is committed (§6).
     *
     * <p>Leaving a joint configuration earlier would let C_old and C_new decide independently. A removed leader also
     * steps down only now, because until now it might be the only member that can be elected (dissertation §4.2.2).
     */
    void onCommitted(long now) {
        ConfigurationAt current = server.configurations.inForce();
        if (!isCommitted(current)) {
            return;
        }
        if (current.configuration().isJoint()) {
            if (current.configuration().autoLeave()) {
                append(ConfigurationSteps.leaveJoint(current.configuration()), now);
            }
            return;
        }
        Pending change = pending;
        if (change != null && !change.decided) {
            advance(now);
            return;
        }
        if (change != null) {
            pending = null;
            server.outbox.changeEnded(change.id, Refusal.NONE, "done");
        }
        if (!Successor.mayLead(current.configuration(), server.settings.memberId())) {
            server.roles.handOverAndStepDown(leadership, now);
        }
    }

    /** Returns a description of the membership change in progress, or null if there is none. */
    @Nullable String describe() {
        Configuration current = server.configuration();
        if (pending != null && !pending.decided) {
            return "catching up: " + pending.newcomers;
        }
        if (current.isJoint()) {
            return "joint configuration: voters " + current.outgoingVoters() + " become " + current.voters();
        }
        return isOpen(server.configurations.inForce())
                ? "not committed: members "
                        + current.members().stream().map(Member::id).toList()
                : null;
    }

    /** Fails the pending membership request when leadership is lost. The next leader may still complete the change. */
    void onLeadershipEnded() {
        Pending change = pending;
        pending = null;
        if (change != null) {
            refuse(change.id, Refusal.NOT_LEADER, "leadership was lost; check the configuration before you retry");
        }
    }
}
