package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.HardState;
import io.fairlead.raft.message.RepairState;

/**
 * Checks that the durable term never decreases and the vote of a term never changes, even across crashes, and that the
 * commit and applied indexes never decrease within a process run. Also checks {@code first - 1 <= applied <= commit <=
 * last} and {@code durable <= last}.
 */
final class MonotonicState extends Invariant implements Invariant.StartObserver, Invariant.StepObserver {
    private static final class PreviousState {
        long term;
        long commit;
        long applied;
        HardState durable = HardState.INITIAL;
    }

    private final MemberMap<PreviousState> previousStates = new MemberMap<>(PreviousState::new);

    MonotonicState() {
        super("I8", "terms and indexes never decrease");
    }

    @Override
    public void onStarted(MemberView member) {
        RaftServer server = member.server();
        PreviousState before = previousStates.getOrCreate(member.id());
        if (server != null && server.repairState() != RepairState.INTACT) {
            // A member in repair mode may have lost its term and vote.
            before.durable = member.durableState().hardState();
        }
        checkAndRecordHardState(member, before);
        before.term = server == null ? 0 : server.term();
        before.commit = 0;
        before.applied = 0;
    }

    private void checkAndRecordHardState(MemberView member, PreviousState before) {
        HardState durable = member.durableState().hardState();
        if (durable.equals(before.durable)) {
            return;
        }
        if (durable.term() < before.durable.term()) {
            throw violation("member " + member.id() + " had " + before.durable + " on disk, now " + durable);
        }
        boolean sameTerm = durable.term() == before.durable.term();
        if (sameTerm && before.durable.votedFor() != 0 && durable.votedFor() != before.durable.votedFor()) {
            throw violation("member " + member.id() + " changed its vote from " + before.durable + " to " + durable);
        }
        before.durable = durable;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        PreviousState before = previousStates.getOrCreate(member.id());
        if (server == null) {
            return;
        }
        checkAndRecordHardState(member, before);
        if (server.term() < before.term
                || server.commitIndex() < before.commit
                || server.appliedIndex() < before.applied) {
            throw violation("member " + member.id() + " went back from term " + before.term + " commit " + before.commit
                    + " applied " + before.applied + " to " + server.term() + " " + server.commitIndex() + " "
                    + server.appliedIndex());
        }
        before.term = server.term();
        before.commit = server.commitIndex();
        before.applied = server.appliedIndex();
        boolean ordered = server.firstIndex() - 1 <= server.appliedIndex()
                && (server.appliedIndex() <= server.commitIndex()
                        || server.repairState().mayHaveLostEntries())
                && server.commitIndex() <= server.lastIndex()
                && server.durableIndex() <= server.lastIndex();
        if (!ordered) {
            throw violation(
                    "member " + member.id() + " first " + server.firstIndex() + " applied " + server.appliedIndex()
                            + " commit " + server.commitIndex() + " last " + server.lastIndex() + " durable "
                            + server.durableIndex());
        }
    }
}
