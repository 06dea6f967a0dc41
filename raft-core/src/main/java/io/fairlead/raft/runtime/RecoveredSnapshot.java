package io.fairlead.raft.runtime;

import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.SnapshotMeta;
import io.fairlead.raft.spi.LogStore;
import io.fairlead.raft.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that a member starts from.
 *
 * @param meta the newest usable snapshot, or null if there is none
 * @param isRedundant whether the state machine has all of its commands. Its contents are then not read, and may be gone
 */
record RecoveredSnapshot(@Nullable SnapshotMeta meta, boolean isRedundant) {
    private static final int SCAN_BYTES = 64 << 10;

    /** Finds the newest snapshot that is either redundant or intact. */
    static RecoveredSnapshot find(SnapshotStore store, LogStore log, LogStore.Recovered recovered, long durableIndex)
            throws IOException {
        SnapshotMeta snapshot = store.latest().orElse(null);
        while (snapshot != null) {
            boolean redundant = durableIndex > 0
                    && (durableIndex >= SnapshotIds.lastCommandIndex(snapshot)
                            || logShowsNoCommandAfter(durableIndex, snapshot, log, recovered));
            if (redundant || store.verify(snapshot)) {
                return new RecoveredSnapshot(snapshot, redundant);
            }
            snapshot = nextOlder(store, snapshot);
        }
        return new RecoveredSnapshot(null, false);
    }

    /** Finds the newest snapshot without a state machine. Skips a corrupt one that would replace the log. */
    static @Nullable SnapshotMeta findOffline(SnapshotStore store, LogStore.Recovered recovered) throws IOException {
        SnapshotMeta snapshot = store.latest().orElse(null);
        while (snapshot != null
                && !Recovery.logCoversEntry(recovered, snapshot.lastIncluded())
                && store.hasContents(snapshot)
                && !store.verify(snapshot)) {
            snapshot = nextOlder(store, snapshot);
        }
        return snapshot;
    }

    private static @Nullable SnapshotMeta nextOlder(SnapshotStore store, SnapshotMeta unusable) {
        return store.latest().filter(older -> older.id() != unusable.id()).orElse(null);
    }

    /** Consults the log, because not every snapshot's ID names its last command. */
    private static boolean logShowsNoCommandAfter(
            long index, SnapshotMeta snapshot, LogStore log, LogStore.Recovered recovered) {
        if (recovered.corruption() != null
                || index < recovered.beforeFirst().index()
                || !Recovery.logCoversEntry(recovered, snapshot.lastIncluded())) {
            return false;
        }
        long end = snapshot.lastIncluded().index() + 1;
        long next = index + 1;
        while (next < end) {
            List<Entry> entries;
            try {
                entries = log.read(next, end, SCAN_BYTES);
            } catch (IOException e) {
                return false; // The snapshot replaces the unreadable entries.
            }
            if (entries.isEmpty() || entries.stream().anyMatch(entry -> entry.kind() == EntryKind.COMMAND)) {
                return false;
            }
            next += entries.size();
        }
        return true;
    }
}
