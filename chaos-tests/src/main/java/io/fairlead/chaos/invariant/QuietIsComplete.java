package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Standing;
import java.util.Map;

/**
 * Checks that a leader quiesces only when every member has all entries on disk. A quiescent group would never replicate
 * the missing entries.
 */
final class QuietIsComplete extends Invariant implements Invariant.SeesSteps {
    private final Map<Long, ? extends MemberView> members;
    private final PerMember<Leader> leaders = new PerMember<>(Leader::new);

    private static final class Leader {
        boolean quiet;
    }

    QuietIsComplete(Map<Long, ? extends MemberView> members) {
        super("I17", "only fully replicated groups quiesce");
        this.members = members;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        Leader leader = leaders.of(member.id());
        boolean before = leader.quiet;
        leader.quiet = server != null && server.isQuiet() && server.leads();
        if (server != null && leader.quiet && !before) {
            check(server);
        }
    }

    private void check(RaftServer leader) {
        EntryId last = leader.entryId(leader.lastIndex());
        for (MemberView each : members.values()) {
            RaftServer server = each.server();
            boolean counts = server != null
                    && server.standing() == Standing.WHOLE // A member in repair may have lost entries.
                    && leader.configuration().contains(each.id());
            if (counts && !each.durable().holds(last)) {
                throw violation("member " + leader.leader() + " quiesces as leader, but member " + each.id()
                        + " does not have " + last + " on disk: " + each.durable());
            }
        }
    }
}
