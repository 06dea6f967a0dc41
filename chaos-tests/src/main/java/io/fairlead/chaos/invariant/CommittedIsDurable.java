package io.fairlead.chaos.invariant;

import static java.util.Objects.requireNonNullElse;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.message.RepairState;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a newly committed entry is on the disks of a quorum, which in a joint configuration means both
 * majorities. A leader may commit and then change the configuration in one step, so the configuration before or after
 * the step is accepted.
 *
 * <p>A member that acknowledged the entry and then lost its disk still counts until it is repaired. Until then it
 * neither votes nor campaigns, even across restarts, so it cannot help elect a leader that lacks the entry (ADR 0008).
 * After the repair it has the entry again.
 */
final class CommittedIsDurable extends Invariant implements Invariant.StepObserver, Invariant.MessageObserver {
    private final ClusterLog logs;
    private final Map<Long, ? extends MemberView> members;
    private final MemberMap<LastStep> lastSteps = new MemberMap<>(LastStep::new);
    private long checked;

    private static final class LastStep {
        @Nullable Configuration configuration;
    }

    CommittedIsDurable(ClusterLog logs, Map<Long, ? extends MemberView> members) {
        super("I6", "committed entries are durable on a quorum");
        this.logs = logs;
        this.members = members;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null) {
            return;
        }
        Configuration after = server.configuration();
        LastStep last = lastSteps.getOrCreate(member.id());
        Configuration before = last.configuration;
        last.configuration = after;
        if (logs.commitIndex() > checked) {
            checked = logs.commitIndex();
            checkEntryIsDurableOnQuorum(logs.committedEntryIdAt(checked), before == null ? after : before, after);
        }
    }

    /**
     * Checks a new commit index as soon as the leader sends a message. The leader may crash before its step ends, and a
     * follower that learns of the commit may not know which configuration the leader used.
     */
    @Override
    public void onSend(MemberView from, RaftMessage message) {
        RaftServer server = from.server();
        if (server != null && server.isLeader() && server.commitIndex() > checked) {
            checked = server.commitIndex();
            checkEntryIsDurableOnQuorum(
                    server.entryId(checked),
                    requireNonNullElse(lastSteps.getOrCreate(from.id()).configuration, server.configuration()),
                    server.configuration());
        }
    }

    private void checkEntryIsDurableOnQuorum(EntryId id, Configuration before, Configuration after) {
        if (!isHeldByQuorum(id, after) && !isHeldByQuorum(id, before)) {
            throw violation(id + " is committed, but no quorum has it on disk; " + after
                    + (before.equals(after) ? "" : ", before this step " + before));
        }
    }

    private boolean isHeldByQuorum(EntryId id, Configuration configuration) {
        return isHeldByMajority(id, configuration.voters()) && isHeldByMajority(id, configuration.outgoingVoters());
    }

    private boolean isHeldByMajority(EntryId id, SortedSet<Long> voters) {
        int holders = 0;
        for (Long voter : voters) {
            MemberView member = members.get(voter);
            if (member != null && (member.durableState().containsEntry(id) || hadEntryBeforeDataLoss(member, id))) {
                holders++;
            }
        }
        return voters.isEmpty() || holders >= voters.size() / 2 + 1;
    }

    private static boolean hadEntryBeforeDataLoss(MemberView member, EntryId id) {
        RaftServer server = member.server();
        return (server == null || server.repairState() != RepairState.INTACT)
                && member.durableState().containedBeforeDataLoss(id);
    }
}
