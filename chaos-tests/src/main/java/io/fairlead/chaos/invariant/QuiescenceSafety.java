package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RepairState;
import java.util.Map;

/**
 * Checks that a leader quiesces only when every member has all entries on disk. A quiescent group would never replicate
 * the missing entries.
 */
final class QuiescenceSafety extends Invariant implements Invariant.StepObserver {
    private final Map<Long, ? extends MemberView> members;
    private final MemberMap<Leader> leaders = new MemberMap<>(Leader::new);

    private static final class Leader {
        boolean quiescent;
    }

    QuiescenceSafety(Map<Long, ? extends MemberView> members) {
        super("I17", "only fully replicated groups quiesce");
        this.members = members;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        Leader leader = leaders.getOrCreate(member.id());
        boolean before = leader.quiescent;
        leader.quiescent = server != null && server.isQuiesced() && server.isLeader();
        if (server != null && leader.quiescent && !before) {
            checkAllMembersHaveLastEntry(server);
        }
    }

    private void checkAllMembersHaveLastEntry(RaftServer leader) {
        EntryId last = leader.entryId(leader.lastIndex());
        for (MemberView member : members.values()) {
            RaftServer server = member.server();
            boolean counts = server != null
                    && server.repairState() == RepairState.INTACT // A member in repair may have lost entries.
                    && leader.configuration().contains(member.id());
            if (counts && !member.durableState().containsEntry(last)) {
                throw violation("member " + leader.leader() + " quiesces as leader, but member " + member.id()
                        + " does not have " + last + " on disk: " + member.durableState());
            }
        }
    }
}
