package io.fairlead.kv;

/**
 * How much memory the store may use, and how it cleans up.
 *
 * @param blockCacheBytes cache of uncompressed blocks of files
 * @param memtableBytes size of a memory table of each of the two large column families; a flush starts when one is full
 * @param keyCacheBytes memory for what puts must know of keys that were written lately, 40 bytes each
 * @param compactionBatch how many versions are deleted at a time behind a compaction
 * @param compactionPauseMillis how long to rest after each batch; up to ten times as long after a slow one
 */
public record KvOptions(
        long blockCacheBytes, long memtableBytes, long keyCacheBytes, int compactionBatch, int compactionPauseMillis) {
    /** All members compact at the same moment: in small steps, which a write that meets one hardly feels. */
    private static final int COMPACTION_BATCH = 200;

    private static final int COMPACTION_PAUSE_MILLIS = 2;

    /** Suits a server that has 600 MiB for a million keys. */
    public static KvOptions defaults() {
        return new KvOptions(64L << 20, 16L << 20, 64L << 20, COMPACTION_BATCH, COMPACTION_PAUSE_MILLIS);
    }

    /**
     * Suits a server whose heap may have so many bytes, and whose machine has about four times as many; with 256 MiB these
     * are the {@linkplain #defaults defaults}.
     */
    public static KvOptions forHeap(long maxBytes) {
        return new KvOptions(
                maxBytes / 4,
                Math.max(4L << 20, Math.min(maxBytes / 16, 16L << 20)), // larger ones are slower to write into
                Math.min(maxBytes / 4, 256L << 20),
                COMPACTION_BATCH,
                COMPACTION_PAUSE_MILLIS);
    }
}
