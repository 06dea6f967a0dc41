package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;
import static io.fairlead.raft.core.Invariant.checkOrder;

import io.fairlead.raft.core.Restored.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.SnapshotMeta;

/** Appends to, truncates and resets the log, and keeps the active configuration consistent with it. */
final class LogChanges {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final ConfigurationHistory configurations;
    private final PersistentState persistent;
    /** The index of the newest configuration that was reported as committed. */
    private long reported;

    LogChanges(RaftServer server) {
        this.server = server;
        this.log = server.log;
        this.configurations = server.configurations;
        this.persistent = server.persistent;
    }

    /**
     * Appends an entry. A configuration takes effect immediately (§6). If it took effect only on commit, the leader
     * could not tell when a majority has stopped using the old one, and so when the next change is safe (dissertation
     * §4.1).
     */
    void append(Entry entry, long now) {
        checkOrder("term of the appended entry", entry.term(), "current term", server.term());
        check(!server.leads() || entry.term() == server.term(), "a leader may append only entries of its term (§5.3)");
        log.append(entry);
        server.repair.onAppended(entry);
        if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.append(entry.id(), Configuration.decode(entry.payload()));
            configurationChanged(now);
        }
    }

    /**
     * Removes the entries from {@code index} on, and rolls back the configurations among them. Otherwise this member
     * would count majorities in a configuration that the group never adopted (dissertation §4.1).
     */
    void truncateFrom(long index, long now) {
        check(!server.leads(), "a leader must not truncate its log (Leader Append-Only, §5.3)");
        log.truncateFrom(index);
        server.repair.onCut(index - 1);
        persistent.truncated(index);
        if (configurations.truncateFrom(index)) {
            configurationChanged(now);
        }
    }

    /**
     * Restarts the log after an installed snapshot. The configuration is taken from the snapshot, because this member
     * will never receive the membership changes that the snapshot replaces (§7).
     */
    void reset(SnapshotMeta snapshot, long now) {
        check(!server.leads(), "a leader must not replace its log (Leader Append-Only, §5.3)");
        check(!log.contains(snapshot.lastIncluded()), "a log that matches the snapshot must be kept (figure 13)");
        checkOrder("term of the snapshot", snapshot.lastIncluded().term(), "current term", server.term());
        log.reset(snapshot.lastIncluded());
        server.repair.onReset();
        persistent.reset(snapshot.lastIncluded());
        long configurationTerm =
                snapshot.configurationIndex() == 0 ? 0 : snapshot.lastIncluded().term();
        configurations.reset(new EntryId(configurationTerm, snapshot.configurationIndex()), snapshot.configuration());
        configurationChanged(now);
    }

    /** Reports the active configuration as committed, once, when the commit index reaches it. */
    void onCommitted() {
        ConfigurationAt inForce = configurations.inForce();
        if (inForce.id().index() > reported && inForce.id().index() <= log.commitIndex()) {
            reported = inForce.id().index();
            server.outbox.configurationChanged(inForce.configuration(), inForce.id(), true);
        }
    }

    private void configurationChanged(long now) {
        ConfigurationAt inForce = configurations.inForce();
        server.candidacy.configurationChanged();
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.configurationChanged(now);
            leadership.transfer().onConfigurationChanged();
            leadership.advanceCommit(now);
            leadership.reads().release(now);
        } else {
            server.timer.reset(now);
        }
        server.outbox.configurationChanged(
                inForce.configuration(), inForce.id(), inForce.id().index() <= log.commitIndex());
    }
}
