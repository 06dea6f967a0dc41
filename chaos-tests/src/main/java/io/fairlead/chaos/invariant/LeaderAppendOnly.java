package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;

/** A leader never overwrites or deletes entries in its log while it leads (§5.3). */
final class LeaderAppendOnly extends Invariant implements Invariant.StartObserver, Invariant.StepObserver {
    private final ClusterLog logs;
    private final MemberMap<LeaderTerm> leaderTerms = new MemberMap<>(LeaderTerm::new);

    /** The term in which a member was leader after its last step; 0 if it was not a leader. */
    private static final class LeaderTerm {
        long term;
    }

    LeaderAppendOnly(ClusterLog logs) {
        super("I2", "leader append-only");
        this.logs = logs;
    }

    @Override
    public void onStarted(MemberView member) {
        leaderTerms.getOrCreate(member.id()).term = 0;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null || !server.isLeader()) {
            leaderTerms.getOrCreate(member.id()).term = 0;
            return;
        }
        LeaderTerm before = leaderTerms.getOrCreate(member.id());
        boolean ledBefore = before.term == server.term();
        before.term = server.term();
        if (ledBefore && logs.logMirrorOf(member.id()).shrunk) {
            throw violation("member " + member.id() + " removed entries while it led term " + server.term());
        }
    }
}
