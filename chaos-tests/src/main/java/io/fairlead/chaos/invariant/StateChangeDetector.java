package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.HardState;

/** Caches the fields of one member that the invariants read, so that steps that change none of them can be skipped. */
final class StateChangeDetector {
    private int processRun;
    private String role = "";
    private boolean quiescent;
    private long term;
    private long votedFor;
    private long commit;
    private long applied;
    private long durableIndex;
    private long first;
    private EntryId last = EntryId.ZERO;
    private EntryId configuration = EntryId.ZERO;
    private HardState durable = HardState.INITIAL;

    /** Copies the member's current state, and returns whether it has changed since the last call. */
    boolean updateIfChanged(MemberView member, RaftServer server) {
        boolean same = processRun == member.processRun()
                && term == server.term()
                && votedFor == server.votedFor()
                && commit == server.commitIndex()
                && applied == server.appliedIndex()
                && durableIndex == server.durableIndex()
                && first == server.firstIndex()
                && last.index() == server.lastIndex()
                && quiescent == server.isQuiesced()
                && role.equals(server.role())
                && last.term() == server.termAt(last.index())
                && configuration.equals(server.configurationEntryId())
                && durable.equals(member.durableState().hardState());
        if (!same) {
            processRun = member.processRun();
            quiescent = server.isQuiesced();
            role = server.role();
            term = server.term();
            votedFor = server.votedFor();
            commit = server.commitIndex();
            applied = server.appliedIndex();
            durableIndex = server.durableIndex();
            first = server.firstIndex();
            last = server.entryId(server.lastIndex());
            configuration = server.configurationEntryId();
            durable = member.durableState().hardState();
        }
        return !same;
    }
}
