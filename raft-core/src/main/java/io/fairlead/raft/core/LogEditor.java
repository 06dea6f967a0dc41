package io.fairlead.raft.core;

import static io.fairlead.raft.core.Invariant.check;
import static io.fairlead.raft.core.Invariant.checkAtMost;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.SnapshotMeta;
import java.nio.ByteBuffer;

/** Appends to, truncates and resets the log, and keeps the active configuration consistent with it. */
final class LogEditor {
    private final RaftServer server;
    private final ReplicatedLog log;
    private final ConfigurationHistory configurations;
    private final PersistentState persistent;
    /** The index of the newest configuration that was reported as committed. */
    private long reportedIndex;

    LogEditor(RaftServer server) {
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
        checkAtMost("term of the appended entry", entry.term(), "current term", server.term());
        check(
                !server.isLeader() || entry.term() == server.term(),
                "a leader may append only entries of its term (§5.3)");
        log.append(entry);
        server.repair.recordIfRepairMarker(entry);

        if (entry.kind() == EntryKind.CONFIGURATION) {
            configurations.append(entry.id(), Configuration.decode(entry.payload()));
            onConfigurationChanged(now);
        }
    }

    /** Appends a configuration as the leader. */
    void appendConfiguration(Configuration configuration, long now) {
        Entry entry = Terms.leaderEntry(
                EntryKind.CONFIGURATION, server.history.ownTermId(), ByteBuffer.wrap(configuration.encode()));
        append(entry.stamp(server.term(), log.lastIndex() + 1), now);
    }

    /**
     * Removes the entries from {@code index} on, and rolls back the configurations among them. Otherwise this member
     * would count majorities in a configuration that the group never adopted (dissertation §4.1).
     */
    void truncateFrom(long index, long now) {
        check(!server.isLeader(), "a leader must not truncate its log (Leader Append-Only, §5.3)");
        log.truncateFrom(index);
        server.repair.onTruncated(index - 1);
        persistent.onTruncated(index);
        if (configurations.truncateFrom(index)) {
            onConfigurationChanged(now);
        }
    }

    /**
     * Restarts the log after an installed snapshot. The configuration is taken from the snapshot, because this member
     * will never receive the membership changes that the snapshot replaces (§7).
     */
    void resetToSnapshot(SnapshotMeta snapshot, long now) {
        check(!server.isLeader(), "a leader must not replace its log (Leader Append-Only, §5.3)");
        check(!log.contains(snapshot.lastIncluded()), "a log that matches the snapshot must be kept (figure 13)");
        checkAtMost("term of the snapshot", snapshot.lastIncluded().term(), "current term", server.term());
        log.resetToSnapshot(snapshot.lastIncluded(), snapshot.terms());
        server.repair.onLogReset();
        persistent.queueLogReset(snapshot.lastIncluded());
        long configurationTerm =
                snapshot.configurationIndex() == 0 ? 0 : snapshot.lastIncluded().term();
        configurations.reset(new EntryId(configurationTerm, snapshot.configurationIndex()), snapshot.configuration());
        onConfigurationChanged(now);
    }

    /** Reports the active configuration as committed, once, when the commit index reaches it. */
    void reportConfigurationIfCommitted() {
        ConfigurationAt active = configurations.activeConfiguration();
        if (active.id().index() > reportedIndex && active.id().index() <= log.commitIndex()) {
            reportedIndex = active.id().index();
            server.outbox.onConfigurationChanged(active.configuration(), active.id(), true);
        }
    }

    private void onConfigurationChanged(long now) {
        ConfigurationAt active = configurations.activeConfiguration();
        server.eligibility.onConfigurationChanged();
        Leadership leadership = server.leadership();
        if (leadership != null) {
            leadership.onConfigurationChanged(now);
            leadership.leadershipTransfer().onConfigurationChanged();
            leadership.advanceCommit(now);
            leadership.readHandler().completeConfirmedReads(now);
        } else {
            server.timer.reset(now);
        }
        server.outbox.onConfigurationChanged(
                active.configuration(), active.id(), active.id().index() <= log.commitIndex());
    }
}
