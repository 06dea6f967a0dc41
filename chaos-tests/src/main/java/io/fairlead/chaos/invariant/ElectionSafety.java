package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that at most one leader is elected per term (§5.2), and that a leader does not continue its term after a
 * restart.
 */
final class ElectionSafety extends Invariant implements Invariant.StepObserver {
    private record Leader(long member, int processRun) {}

    private final Map<Long, Leader> leaders = new HashMap<>();

    private Leader last = new Leader(0, 0);
    private long lastTerm;

    ElectionSafety() {
        super("I1", "election safety");
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null || !server.isLeader()) {
            return;
        }
        if (server.term() == lastTerm && member.id() == last.member && member.processRun() == last.processRun) {
            return; // Fast path: the leader and term are unchanged.
        }
        Leader leader = new Leader(member.id(), member.processRun());
        Leader other = leaders.putIfAbsent(server.term(), leader);
        if (other != null && !other.equals(leader)) {
            throw violation("term " + server.term() + " is led by " + other + " and " + leader);
        }
        last = leader;
        lastTerm = server.term();
    }
}
