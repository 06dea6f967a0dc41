package io.fairlead.kv.table;

import io.fairlead.kv.Feature;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.limit.Usage;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Maintains the usage of each {@link DefaultLimit}, so that no write has to count keys. From feature level 2 it is
 * stored with the data that it describes. Below that level an earlier release may still change the data, so it is
 * counted when the store opens.
 *
 * <p>A record has the number of keys and their size, with 8 bytes each.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
final class UsageTable {
    private final KvDatabase db;
    private final BatchBuffer batch;
    private final Limits limits;
    private final Set<DefaultLimit> unwritten = EnumSet.noneOf(DefaultLimit.class);

    /** Publishes the usage in {@code limits}; changes go to {@code batch}. */
    UsageTable(KvDatabase db, BatchBuffer batch, Limits limits) {
        this.db = db;
        this.batch = batch;
        this.limits = limits;
    }

    /** Reads the stored usage, and calls {@code count} where there is none. */
    void load(Function<DefaultLimit, Usage> count) {
        for (DefaultLimit limit : DefaultLimit.values()) {
            byte[] record = db.get(Family.META, recordKey(limit));
            if (record == null) {
                limits.setUsage(limit, count.apply(limit));
                unwritten.add(limit);
            } else {
                ByteBuffer in = ByteBuffer.wrap(record);
                limits.setUsage(limit, new Usage(in.getLong(), in.getLong()));
            }
        }
    }

    void add(DefaultLimit limit, long keys, long bytes) {
        if (keys != 0 || bytes != 0) {
            limits.setUsage(limit, limits.usage(limit).plus(keys, bytes));
            unwritten.add(limit);
        }
    }

    /**
     * Writes the changed usage counts. Call it only for a batch that completes a command, because the rollback of a
     * partial write does not restore them.
     */
    void writeChangedUsage(int featureLevel) {
        if (Feature.DEFAULT_LIMITS.isAvailableAt(featureLevel) && !unwritten.isEmpty()) {
            for (DefaultLimit limit : unwritten) {
                Usage usage = limits.usage(limit);
                ByteBuffer record = ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(usage.keys())
                        .putLong(usage.bytes());
                batch.put(Family.META, recordKey(limit), record.array());
            }
            unwritten.clear();
        }
    }

    private static byte[] recordKey(DefaultLimit limit) {
        return ("usage/" + limit.key()).getBytes(StandardCharsets.UTF_8);
    }
}
