package io.fairlead.chaos.invariant;

import io.fairlead.raft.core.RaftServer;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.RepairState;
import java.util.ArrayList;
import java.util.List;

/**
 * A member uses the newest configuration of its log (§6), also after truncation, compaction, a snapshot or a restart.
 * Members in repair mode are exempt.
 */
public final class ConfigurationMatchesLog extends Invariant implements Invariant.StepObserver {
    private final ClusterLog logs;

    /** The configuration entries that any member has used. */
    private final List<EntryId> entries = new ArrayList<>();

    /** Creates the invariant for the group with these logs. */
    public ConfigurationMatchesLog(ClusterLog logs) {
        super("I20", "the configuration matches the log");
        this.logs = logs;
    }

    @Override
    public void afterStep(MemberView member) {
        RaftServer server = member.server();
        if (server == null || server.repairState() != RepairState.INTACT) {
            return;
        }
        EntryId inUse = server.configurationEntryId();
        long commit = Math.min(server.commitIndex(), server.lastIndex());
        // A configuration from a snapshot has the snapshot's term, so only uncommitted ones are compared by term.
        if (inUse.index() > server.commitIndex()) {
            if (inUse.index() > server.lastIndex() || server.termAt(inUse.index()) != inUse.term()) {
                throw violation("member " + member.id() + " uses configuration " + inUse + ", which is not in its log");
            }
            if (!entries.contains(inUse)) {
                entries.add(inUse);
            }
        }
        for (int i = 0; i < entries.size(); i++) {
            EntryId entry = entries.get(i);
            if (entry.index() > inUse.index()
                    && entry.index() <= Math.min(commit, logs.commitIndex())
                    && logs.committedEntryIdAt(entry.index()).equals(entry)) {
                throw violation(
                        "member " + member.id() + " has committed configuration " + entry + ", but uses " + inUse);
            }
        }
    }
}
