package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.spi.Command;

/**
 * An entry that a member applies, or counts as durable, is on its own disk. This finds a member that relies on an entry
 * too early even if it does not crash at that moment.
 */
public final class AppliedIsDurable extends Invariant implements Invariant.StepObserver, Invariant.CommandObserver {
    /** Creates the invariant for one group. */
    public AppliedIsDurable() {
        super("I21", "a member relies only on entries that it has synced");
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server != null && server.durableIndex() >= server.firstIndex()) {
            requireOnDisk(member, server.entryId(server.durableIndex()), "counts as durable");
        }
    }

    @Override
    public void onApplied(MemberView member, Command command) {
        requireOnDisk(member, new EntryId(command.term(), command.index()), "applies");
    }

    private void requireOnDisk(MemberView member, EntryId entry, String use) {
        if (!member.durableState().containsEntry(entry)) {
            throw violation(
                    "member " + member.id() + " " + use + " " + entry + ", its disk has " + member.durableState());
        }
    }
}
