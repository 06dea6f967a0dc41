package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The store's log position and revisions, written with every batch.
 *
 * <p>The last byte of the record {@code state} is 1, or 2 until the first command after a restore.
 *
 * @param appliedIndex the index of the last applied log entry
 * @param appliedTerm that entry's term
 * @param revision the latest revision; 1 in a new store
 * @param compactedRevision the oldest readable revision; -1 if nothing was compacted
 * @param skipped the revisions that were skipped after a restore
 */
public record StoreState(
        long appliedIndex, long appliedTerm, long revision, long compactedRevision, SkippedRevisions skipped) {
    /** The state of a new, empty store. */
    public static final StoreState FRESH = new StoreState(0, 0, 1, -1, SkippedRevisions.NONE);

    private static final byte[] KEY = "state".getBytes(StandardCharsets.US_ASCII);

    private static final int BYTES = 32;
    private static final int BYTES_IF_SKIPPED = BYTES + 16;

    /**
     * A final marker byte which means that the history index may omit versions. Older builds would misread past
     * revisions, and reject the record because of this extra byte.
     */
    private static final byte SPARSE_HISTORY = 1;
    /**
     * Replaces the {@link #SPARSE_HISTORY} marker while the skipped revisions are provisional. Builds that cannot
     * extend them reject the record.
     */
    private static final byte PROVISIONAL_SKIP = 2;

    /** Reads the state after the last written batch. */
    public static StoreState read(KvDatabase db) {
        return decode(db.get(Family.META, KEY));
    }

    /** Reads the state that is flushed to disk, and so would survive a crash. */
    public static StoreState readPersisted(KvDatabase db) {
        return decode(db.getPersisted(Family.META, KEY));
    }

    /** Puts the state into a batch. */
    public void writeTo(BatchBuffer batch) {
        batch.put(Family.META, KEY, toBytes());
    }

    byte[] toBytes() {
        boolean hasSkipped = !skipped.equals(SkippedRevisions.NONE);
        ByteBuffer out = ByteBuffer.allocate((hasSkipped ? BYTES_IF_SKIPPED : BYTES) + 1)
                .putLong(appliedIndex)
                .putLong(appliedTerm)
                .putLong(revision)
                .putLong(compactedRevision);
        if (hasSkipped) {
            out.putLong(skipped.after()).putLong(skipped.last());
        }
        return out.put(skipped.isProvisional() ? PROVISIONAL_SKIP : SPARSE_HISTORY)
                .array();
    }

    private static StoreState decode(byte @Nullable [] bytes) {
        if (bytes == null) {
            return FRESH;
        }
        byte mark = bytes.length % 2 == 1 ? bytes[bytes.length - 1] : 0;
        int length = mark == SPARSE_HISTORY || mark == PROVISIONAL_SKIP ? bytes.length - 1 : bytes.length;
        if (length != BYTES && length != BYTES_IF_SKIPPED) {
            throw new StorageException(
                    "the state record of " + bytes.length + " bytes is corrupt or was written by a newer release");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
        return new StoreState(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.hasRemaining()
                        ? new SkippedRevisions(in.getLong(), in.getLong(), mark == PROVISIONAL_SKIP)
                        : SkippedRevisions.NONE);
    }
}
