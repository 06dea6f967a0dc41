package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;

/** Checks that a newly elected leader has every entry that was committed in earlier terms (§5.4). */
final class LeaderCompleteness extends Invariant implements Invariant.StepObserver {
    private final ClusterLog logs;
    private final MemberMap<CheckedTerm> checked = new MemberMap<>(CheckedTerm::new);

    private static final class CheckedTerm {
        long term;
    }

    LeaderCompleteness(ClusterLog logs) {
        super("I4", "leader completeness");
        this.logs = logs;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null || !server.isLeader()) {
            return;
        }
        CheckedTerm before = checked.getOrCreate(member.id());
        if (before.term == server.term()) {
            return;
        }
        before.term = server.term();
        long committed = logs.commitIndexBeforeTerm(server.term());
        if (!logs.hasCommittedPrefix(member, committed)) {
            throw violation("member " + member.id() + " leads term " + server.term() + " without the committed "
                    + logs.committedEntryIdAt(committed) + "; its log ends at " + server.entryId(server.lastIndex()));
        }
    }
}
