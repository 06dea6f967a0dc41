package io.fairlead.kv.table;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.StoreComparison;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.nio.charset.StandardCharsets;

/**
 * Stores the hashes that members reported in the latest corruption check, as one record.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class ComparisonTable {
    private static final byte[] KEY = "comparison".getBytes(StandardCharsets.US_ASCII);

    private final BatchBuffer batch;
    private StoreComparison newest;

    /** Loads the latest corruption check from the database. Changes are written to {@code batch}. */
    public ComparisonTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        try {
            newest = record == null ? StoreComparison.getDefaultInstance() : StoreComparison.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException(
                    "cannot parse the stored result of the last corruption check: " + e.getMessage());
        }
    }

    public StoreComparison latestComparison() {
        return newest;
    }

    public void set(StoreComparison comparison) {
        newest = comparison;
        batch.put(Family.META, KEY, comparison.toByteArray());
    }
}
