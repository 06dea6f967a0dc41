package io.fairlead.chaos.invariant;

import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.SnapshotMeta;

/**
 * Checks that a snapshot covers only committed entries (§7), and that its configuration is not newer than its last
 * entry.
 */
final class SnapshotSafety extends Invariant implements Invariant.SnapshotObserver {
    private final ClusterLog logs;

    SnapshotSafety(ClusterLog logs) {
        super("I12", "snapshots cover only committed entries");
        this.logs = logs;
    }

    @Override
    public void onSnapshot(MemberView member, SnapshotMeta snapshot) {
        EntryId included = snapshot.lastIncluded();
        if (included.index() > logs.commitIndex()) {
            throw violation("member " + member.id() + " has a snapshot at " + included + ", but the commit index is "
                    + logs.commitIndex());
        }
        if (included.index() > 0 && !logs.committedEntryIdAt(included.index()).equals(included)) {
            throw violation("member " + member.id() + " has a snapshot at " + included + ", but the committed entry is "
                    + logs.committedEntryIdAt(included.index()));
        }
        if (snapshot.configurationIndex() > included.index()) {
            throw violation(
                    "snapshot at " + included + " carries the configuration of " + snapshot.configurationIndex());
        }
    }
}
