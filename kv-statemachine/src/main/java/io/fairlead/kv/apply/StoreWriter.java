package io.fairlead.kv.apply;

import io.fairlead.kv.KvOptions;
import io.fairlead.kv.LeaseChange;
import io.fairlead.kv.mvcc.ChangeBatch;
import io.fairlead.kv.mvcc.MvccWriter;
import io.fairlead.kv.mvcc.RevisionTimes;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.mvcc.View;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.table.AlarmTable;
import io.fairlead.kv.table.AuthTable;
import io.fairlead.kv.table.ComparisonTable;
import io.fairlead.kv.table.FeatureLevelTable;
import io.fairlead.kv.table.HistoryTable;
import io.fairlead.kv.table.LeaseClockTable;
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.table.MemberTable;
import io.fairlead.kv.table.TokenBaseTable;
import io.fairlead.kv.table.WriteSessionTable;
import java.util.List;

/**
 * Holds all state that commands change: the keys and the unversioned tables. Each {@link #writeBatch} writes the
 * pending changes and the applied index as one RocksDB batch, and creates a new read view.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class StoreWriter {
    private final KvDatabase db;
    private final BatchBuffer batch;
    private final MvccWriter keys;
    private final LeaseClockTable leaseClock;
    private final LeaseTable leases;
    private final AlarmTable alarms;
    private final MemberTable members;
    private final ComparisonTable comparisons;
    private final AuthTable auth;
    private final FeatureLevelTable featureLevel;
    private final HistoryTable history;
    private final LimitTable limits;
    private final WriteSessionTable writeSessions;
    private final TokenBaseTable tokenBase;
    private final RevisionTimes revisionTimes;
    private long appliedIndex;
    private long appliedTerm;

    /** Creates a writer that continues from the state stored in the database. */
    public StoreWriter(KvDatabase db, KvOptions options) {
        this.db = db;
        batch = db.newBatch();
        featureLevel = new FeatureLevelTable(db, batch);
        history = new HistoryTable(db, batch);
        limits = new LimitTable(db, batch, featureLevel);
        leaseClock = new LeaseClockTable(db, batch);
        leases = new LeaseTable(db, batch, limits, featureLevel, leaseClock);
        alarms = new AlarmTable(db, batch);
        members = new MemberTable(db, batch);
        comparisons = new ComparisonTable(db, batch);
        auth = new AuthTable(db, batch);
        auth.accounts().setFeatureLevel(featureLevel.current().number());
        writeSessions = new WriteSessionTable(db, batch);
        tokenBase = new TokenBaseTable(db, batch);
        revisionTimes = new RevisionTimes(db, batch);
        StoreState state = StoreState.read(db);
        appliedIndex = state.appliedIndex();
        appliedTerm = state.appliedTerm();
        keys = new MvccWriter(db, options, state, batch, leases, limits, inMemoryTablesForView());
        try {
            keys.rollBackUnfinishedWrite();
            limits.load(keys, leases::countStoredLeases);
        } catch (RuntimeException e) {
            keys.lastWrittenView().release();
            throw e;
        }
    }

    public MvccWriter mvccWriter() {
        return keys;
    }

    public LeaseTable leases() {
        return leases;
    }

    public LeaseClockTable leaseClock() {
        return leaseClock;
    }

    public AlarmTable alarms() {
        return alarms;
    }

    /** Returns the table of the names and client URLs that members have published. */
    public MemberTable members() {
        return members;
    }

    /** Returns the table of the store hashes that members have reported. */
    public ComparisonTable comparisonTable() {
        return comparisons;
    }

    public AuthTable auth() {
        return auth;
    }

    /** The cluster's feature level. */
    public FeatureLevelTable featureLevel() {
        return featureLevel;
    }

    /** Raises the feature level, and starts what the new level enables. */
    public void raiseFeatureLevel(int level) {
        tokenBase.onLevelRaised(featureLevel.current().number(), level);
        featureLevel.raise(level);
        auth.accounts().setFeatureLevel(featureLevel.current().number());
        limits.startCountingNamespaces(keys);
    }

    public WriteSessionTable writeSessions() {
        return writeSessions;
    }

    public TokenBaseTable tokenBase() {
        return tokenBase;
    }

    /** Returns the table of the history ID. */
    public HistoryTable history() {
        return history;
    }

    /** Returns the table of limits and their current usage. */
    public LimitTable limits() {
        return limits;
    }

    /** Returns the table of the creation times of revisions. */
    public RevisionTimes revisionTimes() {
        return revisionTimes;
    }

    /** Returns the index of the last applied log entry, whose changes may not be written to RocksDB yet. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Records the index and term of the last applied log entry. */
    public void markApplied(long index, long term) {
        appliedIndex = index;
        appliedTerm = term;
    }

    /** Returns the approximate size of the changes that are not written to RocksDB yet. */
    public int pendingBatchBytes() {
        return batch.sizeBytes();
    }

    public boolean hasPendingChanges() {
        return batch.count() > 0 || keys.hasPendingChanges() || writeSessions.hasChanges();
    }

    /** Returns the read view as of the last batch that was written to RocksDB. */
    public View lastWrittenView() {
        return keys.lastWrittenView();
    }

    /**
     * Writes all pending changes to RocksDB as one batch. Returns the new view, which the caller must publish to
     * readers.
     */
    public View writeBatch() {
        keys.writePendingToBatch();
        limits.writeUsage();
        writeSessions.writeChanges();
        StoreState state = new StoreState(
                appliedIndex, appliedTerm, keys.revision(), keys.compactedRevision(), keys.skippedRevisions());
        state.writeTo(batch);
        db.write(batch);
        batch.clear();
        leases.clearPendingChanges();
        return keys.finishBatchAndCreateView(state, inMemoryTablesForView());
    }

    /** Returns and clears the key changes that were written to RocksDB since the last call. */
    public ChangeBatch takeChanges() {
        return keys.takeChanges();
    }

    /** Returns and clears the lease grants and removals since the last call, in order. */
    public List<LeaseChange> takeLeaseChanges() {
        return leases.takeChanges();
    }

    /** Returns the in-memory tables for the next view. Leases are not included, because views read them from disk. */
    private List<Object> inMemoryTablesForView() {
        return List.of(
                alarms.activeAlarms(),
                members.publishedMembers(),
                comparisons.latestComparison(),
                featureLevel.current(),
                leaseClock.current(),
                writeSessions.count(),
                tokenBase.current(),
                history.current());
    }
}
