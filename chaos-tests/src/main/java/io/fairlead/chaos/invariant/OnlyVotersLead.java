package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;

/**
 * Only a voter campaigns or leads, or a former voter whose removal is not known to be committed (dissertation §4.2.2).
 */
public final class OnlyVotersLead extends Invariant implements Invariant.StepObserver {
    /** Creates the invariant for one group. */
    public OnlyVotersLead() {
        super("I22", "only voters campaign or lead");
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null
                || server.configuration().isVoter(member.id())
                || !(server.isLeader() || server.role().endsWith("CANDIDATE"))) {
            return;
        }
        long index = server.configurationEntryId().index();
        boolean isBeingRemoved = index > server.commitIndex()
                && server.configurationAt(index - 1).configuration().isVoter(member.id());
        if (!isBeingRemoved) {
            throw violation("member " + member.id() + " is " + server.role() + " in " + server.configuration());
        }
    }
}
