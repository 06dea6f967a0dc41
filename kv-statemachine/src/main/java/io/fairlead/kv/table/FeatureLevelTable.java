package io.fairlead.kv.table;

import io.fairlead.kv.Feature;
import io.fairlead.kv.FeatureLevel;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Stores the cluster's {@link FeatureLevel}.
 *
 * <p>The record has 4 bytes, and is absent at level 1.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class FeatureLevelTable {
    private static final byte[] KEY = "feature-level".getBytes(StandardCharsets.US_ASCII);

    private final BatchBuffer batch;
    private Level current;

    /** The immutable feature level that a read view holds. */
    public record Level(int number) {
        byte[] toBytes() {
            return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        }
    }

    /** Reads the level from {@code db}; changes go to {@code batch}. */
    public FeatureLevelTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        current = new Level(
                record == null ? FeatureLevel.INITIAL : ByteBuffer.wrap(record).getInt());
    }

    /** Returns the feature level after all applied commands, including those not yet written to RocksDB. */
    public Level current() {
        return current;
    }

    /** Whether the next command may use a feature. */
    public boolean supports(Feature feature) {
        return feature.isAvailableAt(current.number);
    }

    /** Raises the level; does nothing if it is that high already. */
    public void raise(int level) {
        if (level > current.number) {
            current = new Level(level);
            batch.put(Family.META, KEY, current.toBytes());
        }
    }
}
