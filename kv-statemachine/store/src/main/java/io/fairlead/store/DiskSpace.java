package io.fairlead.store;

import io.fairlead.kv.rocks.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Fits the log and the history into the free space of a member's volume. <b>Threads:</b> any; measuring blocks briefly. */
final class DiskSpace {
    static final String NEARLY_FULL = "the disk of this member is nearly full: remove entries, or free or add space";

    private static final long MIN_LOG_BYTES = 2 << 20;
    private static final long MAX_LOG_BYTES = 128 << 20;
    private static final int SPACE_PER_LOG_BYTE = 24;

    /** What RocksDB may have to flush before the log can be cut. */
    private static final long WRITE_BUFFER_BYTES = 16 << 20;

    /**
     * History is compacted at 80% of what the store may have beyond its live data. With this divisor, that is up to a fifth of
     * the space that live data leaves, and RocksDB has the rest to rewrite its files.
     */
    private static final int SPACE_PER_GROWTH_BYTE = 16;

    /** RocksDB rewrites a store of up to this size at once. Without space for that, even a removal frees nothing. */
    private static final long MAX_REWRITTEN_BYTES = 256 << 20;

    private final Path directory;
    private volatile long logBytes = MIN_LOG_BYTES;
    private volatile long freeBytes;

    DiskSpace(Path directory) {
        this.directory = directory;
        measureFreeBytes();
    }

    /** Chooses how much the log grows between two snapshots, from the space that is free now. */
    long measureLogBytes() {
        logBytes = Math.max(MIN_LOG_BYTES, Math.min(MAX_LOG_BYTES, measureFreeBytes() / SPACE_PER_LOG_BYTE));
        return logBytes;
    }

    /** Measures by how much the store may grow before it must measure again, or compact. */
    long allowedGrowthBytes(long storeBytes) {
        long spare = measureFreeBytes() - reservedBytes() - Math.min(storeBytes, MAX_REWRITTEN_BYTES);
        return Math.max(0, spare) / SPACE_PER_GROWTH_BYTE;
    }

    /** Keeps removals and locks working when nothing can be added. */
    private long reservedBytes() {
        return WRITE_BUFFER_BYTES + logBytes / 2;
    }

    long lastFreeBytes() {
        return freeBytes;
    }

    /** Returns whether writes are about to be refused, or RocksDB may lack the space to rewrite the store. */
    boolean isNearlyFull(long storeBytes) {
        return freeBytes < 2 * reservedBytes() + storeBytes;
    }

    /** Returns whether there is enough space to try a start. */
    boolean allowsStart() {
        return measureFreeBytes() >= 2 * MIN_LOG_BYTES;
    }

    /** Returns whether a failure is due to a full disk. The messages are translated on some systems. */
    boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (Stream.of("No space left", "quota exceeded", "not enough space").anyMatch(message::contains)
                    || ((cause instanceof IOException || cause instanceof StorageException) && !allowsStart())) {
                return true;
            }
        }
        return false;
    }

    /** A file system that reports no size counts as large. */
    private long measureFreeBytes() {
        long usable = directory.toFile().getUsableSpace();
        freeBytes = usable <= 0 && directory.toFile().getTotalSpace() <= 0 ? Long.MAX_VALUE : usable;
        return freeBytes;
    }
}
