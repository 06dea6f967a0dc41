package io.fairlead.server.service.backup;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.backup.BackupLabel;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.internal.StoreHistory.Origin;
import java.time.Instant;

/** Decides which backups belong to the history of a store. */
record BackupOwner(StoreHistory history, long appliedIndex) {
    static BackupOwner of(KvStore store) {
        return new BackupOwner(store.history(), store.appliedIndex());
    }

    /** Whether a backup that is taken now could be recognized later. A new cluster first has to get its ID. */
    boolean isKnown() {
        return history.id() != 0 || history.origin() == Origin.EARLIER_RELEASE;
    }

    /**
     * A backup without an ID can only be from a cluster that has run without one. It is not if the store has never
     * reached its index, or has been restored or recovered since.
     */
    boolean owns(BackupLabel backup, Instant taken) {
        if (backup.historyId() != 0) {
            return backup.historyId() == history.id();
        }
        return history.origin() == Origin.EARLIER_RELEASE
                && backup.appliedIndex() <= appliedIndex
                && taken.toEpochMilli() >= history.restoredMillis();
    }

    /** Whether backups of another history suggest that this cluster has replaced one by mistake. */
    boolean startedEmpty() {
        return history.origin() == Origin.EMPTY;
    }
}
