package io.fairlead.kv.table;

import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.internal.StoreHistory;
import io.fairlead.kv.internal.StoreHistory.Origin;
import io.fairlead.kv.mvcc.SkippedRevisions;
import io.fairlead.kv.mvcc.StoreState;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Stores the history ID, and how the history began. Earlier releases ignore the record, and no hash includes it.
 *
 * <p>The record has the ID (8 bytes) and the beginning (1): 1 empty, 2 by a restore or forced recovery, 3 without an
 * ID. A backup has the ID as {@code fairleadHistoryId} in its bucket {@code meta}; a restore drops it.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class HistoryTable {
    /** The log index of the store that a seeded cluster starts with. No command has this index. */
    public static final long SEED_INDEX = 1;

    private static final byte[] KEY = "history".getBytes(StandardCharsets.US_ASCII);

    /** The position in this list is stored. */
    private static final List<Origin> ORIGINS =
            List.of(Origin.UNKNOWN, Origin.EMPTY, Origin.RESTORED, Origin.EARLIER_RELEASE);

    private final BatchBuffer batch;
    private Stored current;

    /** The immutable record that a read view holds. */
    public record Stored(long id, Origin origin) {
        private static final Stored NONE = new Stored(0, Origin.UNKNOWN);

        /** Returns the history of a store that has this record and the given state. */
        public StoreHistory describe(StoreState state) {
            Origin known = origin;
            if (origin == Origin.UNKNOWN && state.appliedIndex() > SEED_INDEX) {
                known = Origin.EARLIER_RELEASE;
            } else if (origin == Origin.EMPTY && !state.skipped().equals(SkippedRevisions.NONE)) {
                known = Origin.RESTORED;
            }
            return new StoreHistory(
                    id, known, RestoredRevisions.restoreMillis(state.skipped().last()));
        }
    }

    /** Reads the record from {@code db}; changes go to {@code batch}. */
    public HistoryTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        current = record == null
                ? Stored.NONE
                : new Stored(ByteBuffer.wrap(record).getLong(), ORIGINS.get(record[Long.BYTES]));
    }

    /** Returns the record, including changes that are not written to RocksDB yet. */
    public Stored current() {
        return current;
    }

    /** Sets the ID. The state in which a store gets its first ID shows how the history began. */
    public void setId(long id, StoreState state) {
        Origin origin = current.origin;
        if (id != 0 && origin == Origin.UNKNOWN) {
            Origin ofNewCluster = state.revision() > StoreState.FRESH.revision() ? Origin.RESTORED : Origin.EMPTY;
            origin = state.appliedIndex() > SEED_INDEX ? Origin.EARLIER_RELEASE : ofNewCluster;
        } else if (id != 0 && current.id != 0 && id != current.id) {
            origin = Origin.RESTORED;
        }
        current = new Stored(id, origin);
        batch.put(
                Family.META,
                KEY,
                ByteBuffer.allocate(Long.BYTES + 1)
                        .putLong(id)
                        .put((byte) ORIGINS.indexOf(origin))
                        .array());
    }

    /** Deletes the record. */
    public void clear() {
        current = Stored.NONE;
        batch.delete(Family.META, KEY, KEY.length);
    }
}
