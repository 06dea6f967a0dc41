package io.fairlead.kv.table;

import io.fairlead.kv.Feature;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Stores what is added to a revision to make a fencing token, so that the tokens of a new cluster start at the time in
 * microseconds, above those of a cluster that it replaces. A cluster that has served store clients at feature level 4
 * has no base, because its clients would not all learn of one at the same moment.
 *
 * <p>The record has the time in milliseconds and the offset, with 8 bytes each. No hash or backup includes it.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class TokenBaseTable {
    private static final byte[] KEY = "token-base".getBytes(StandardCharsets.US_ASCII);
    private static final long PENDING = -1;
    private static final long TOKENS_PER_MILLI = 1_000;

    private final BatchBuffer batch;
    private Base current;

    /** The immutable record that a read view holds. */
    public record Base(long startMillis, long offset) {
        /** Returns whether the next command with a time sets the base. */
        public boolean isPending() {
            return startMillis == PENDING;
        }
    }

    /** Reads the record from {@code db}; changes go to {@code batch}. */
    public TokenBaseTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        ByteBuffer record =
                ByteBuffer.wrap(Objects.requireNonNullElse(db.get(Family.META, KEY), new byte[2 * Long.BYTES]));
        current = new Base(record.getLong(), record.getLong());
    }

    /** Returns the record, including changes that are not written to RocksDB yet. */
    public Base current() {
        return current;
    }

    /** Called before the feature level rises. */
    public void onLevelRaised(int from, int to) {
        if (!Feature.STORE_CLIENTS.isAvailableAt(from) && Feature.TIME_BASED_TOKENS.isAvailableAt(to)) {
            store(new Base(PENDING, 0));
        }
    }

    /** Called before each command, with its time or 0. */
    public void onCommand(long clockMillis, long revision) {
        if (current.isPending() && clockMillis > 0) {
            store(new Base(clockMillis, Math.max(0, clockMillis * TOKENS_PER_MILLI - revision)));
        }
    }

    private void store(Base base) {
        current = base;
        batch.put(
                Family.META,
                KEY,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(base.startMillis)
                        .putLong(base.offset)
                        .array());
    }
}
