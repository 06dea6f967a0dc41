package io.fairlead.kv;

import java.time.Duration;

/**
 * The memory and compaction settings of the store.
 *
 * @param blockCacheBytes the size of RocksDB's cache of uncompressed blocks
 * @param memtableBytes the size of one memtable in each of the two large column families; a flush starts when a
 *     memtable is full
 * @param keyCacheBytes the size of the cache of recently written keys' metadata, which puts need; 40 bytes per key
 * @param compactionBatch the number of obsolete versions that are deleted per batch after a compaction
 * @param compactionPauseMillis the pause after each batch; after a slow batch it is up to 10 times as long
 */
public record KvOptions(
        long blockCacheBytes, long memtableBytes, long keyCacheBytes, int compactionBatch, int compactionPauseMillis) {
    /** All members compact at the same time, so batches are small to keep write latency low. */
    private static final int COMPACTION_BATCH = 200;

    private static final int COMPACTION_PAUSE_MILLIS = 2;

    /** Returns settings for a server with 600 MiB of memory and 1 million keys. */
    public static KvOptions defaults() {
        return new KvOptions(64L << 20, 16L << 20, 64L << 20, COMPACTION_BATCH, COMPACTION_PAUSE_MILLIS);
    }

    /**
     * Returns settings for a maximum heap size of {@code maxBytes}, on a machine with about four times that much
     * memory. For 256 MiB the result equals the {@linkplain #defaults defaults}.
     */
    public static KvOptions forHeap(long maxBytes) {
        return new KvOptions(
                maxBytes / 4,
                Math.max(4L << 20, Math.min(maxBytes / 16, 16L << 20)), // Inserts into larger memtables are slower.
                Math.min(maxBytes / 4, 256L << 20),
                COMPACTION_BATCH,
                COMPACTION_PAUSE_MILLIS);
    }

    /** Returns these settings with another batch size and pause for compactions. Zero keeps the current value. */
    public KvOptions withCompaction(int batch, Duration pause) {
        long millis = Math.max(1, Math.min(pause.toMillis(), Duration.ofDays(1).toMillis()));
        return new KvOptions(
                blockCacheBytes,
                memtableBytes,
                keyCacheBytes,
                batch == 0 ? compactionBatch : batch,
                pause.isZero() ? compactionPauseMillis : (int) millis);
    }
}
