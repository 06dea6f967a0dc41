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
import io.fairlead.kv.table.LeaseTable;
import io.fairlead.kv.table.LimitTable;
import io.fairlead.kv.table.MemberTable;
import java.util.List;

/**
 * Everything that commands change: the keys and the tables beside them. What changes from one {@link #commit} to the next
 * becomes one write batch, with the log entry that it comes from, and one view.
 *
 * <p><b>Threads:</b> the applier.
 */
public final class StoreWriter {
    private final KvDatabase db;
    private final BatchBuffer batch;
    private final MvccWriter keys;
    private final LeaseTable leases;
    private final AlarmTable alarms;
    private final MemberTable members;
    private final ComparisonTable comparisons;
    private final AuthTable auth;
    private final FeatureLevelTable featureLevel;
    private final LimitTable limits;
    private final RevisionTimes times;
    private long appliedIndex;
    private long appliedTerm;

    /** Goes on where the database ends. */
    public StoreWriter(KvDatabase db, KvOptions options) {
        this.db = db;
        batch = db.newBatch();
        featureLevel = new FeatureLevelTable(db, batch);
        limits = new LimitTable(db, batch, featureLevel);
        leases = new LeaseTable(db, batch, limits);
        alarms = new AlarmTable(db, batch);
        members = new MemberTable(db, batch);
        comparisons = new ComparisonTable(db, batch);
        auth = new AuthTable(db, batch);
        times = new RevisionTimes(db, batch);
        StoreState state = StoreState.read(db);
        appliedIndex = state.appliedIndex();
        appliedTerm = state.appliedTerm();
        keys = new MvccWriter(db, options, state, batch, leases, limits, tables());
        try {
            keys.takeBackUnfinished();
            limits.load(keys, leases::countCommitted);
        } catch (RuntimeException e) {
            keys.committed().release();
            throw e;
        }
    }

    /** The versions of keys. */
    public MvccWriter keys() {
        return keys;
    }

    /** The leases, and which keys are attached to them. */
    public LeaseTable leases() {
        return leases;
    }

    /** The raised alarms. */
    public AlarmTable alarms() {
        return alarms;
    }

    /** What members say about themselves. */
    public MemberTable members() {
        return members;
    }

    /** What members have said of their stores. */
    public ComparisonTable comparisons() {
        return comparisons;
    }

    /** Users and roles. */
    public AuthTable auth() {
        return auth;
    }

    /** The cluster's feature level. */
    public FeatureLevelTable featureLevel() {
        return featureLevel;
    }

    /** How much there may be, and is. */
    public LimitTable limits() {
        return limits;
    }

    /** When revisions were made. */
    public RevisionTimes times() {
        return times;
    }

    /** The last log entry whose changes are here, committed or not. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Notes which log entry the changes so far come from. */
    public void applied(long index, long term) {
        appliedIndex = index;
        appliedTerm = term;
    }

    /** Bytes that wait for the next commit, about. */
    public int uncommittedBytes() {
        return batch.sizeBytes();
    }

    /** Tells if something waits for the next commit. */
    public boolean hasUncommitted() {
        return batch.count() > 0 || keys.hasUncommitted();
    }

    /** The state after the last commit, for publication. */
    public View committed() {
        return keys.committed();
    }

    /** Writes everything since the last commit as one batch. Returns the view of it, which is yet to be published. */
    public View commit() {
        keys.write();
        limits.write();
        StoreState state =
                new StoreState(appliedIndex, appliedTerm, keys.revision(), keys.compactedRevision(), keys.skipped());
        state.writeTo(batch);
        db.write(batch);
        batch.clear();
        leases.committed();
        return keys.freeze(state, tables());
    }

    /** What was changed up to the last {@link #commit} since this was asked before. */
    public ChangeBatch takeChanges() {
        return keys.takeChanges();
    }

    /** Which leases were granted and ended since this was asked before, in their order. */
    public List<LeaseChange> takeLeaseChanges() {
        return leases.takeChanges();
    }

    /** What tables hold in memory, for the next view. Leases are on disk, where the view finds them. */
    private List<Object> tables() {
        return List.of(alarms.raised(), members.named(), comparisons.newest(), featureLevel.current());
    }
}
