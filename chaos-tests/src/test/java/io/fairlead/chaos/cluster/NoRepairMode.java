package io.fairlead.chaos.cluster;

import io.fairlead.chaos.invariant.Invariant;
import io.fairlead.chaos.invariant.MemberView;
import io.fairlead.raft.core.RaftServer;

/**
 * Checks that no member starts in repair mode, in runs that inject no data loss. A repair would otherwise hide a bug
 * that loses synced data in a crash.
 */
final class NoRepairMode extends Invariant implements Invariant.StartObserver {
    NoRepairMode() {
        super("I24", "a crash alone needs no repair");
    }

    @Override
    public void onStarted(MemberView member) {
        RaftServer server = member.server();
        if (server != null && server.repairState().mayHaveLostEntries()) {
            throw violation("member " + member.id() + " starts as " + server.repairState());
        }
    }
}
