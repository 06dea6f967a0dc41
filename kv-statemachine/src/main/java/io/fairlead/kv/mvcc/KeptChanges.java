package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.io.IOException;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads the changes that etcd would still have, in its own form: all behind the compacted revision, and of those before it
 * the versions that were live there, and deletions at the very revision, for watchers that begin with it. It makes no
 * difference how far our compaction has come.
 *
 * <p><b>Threads:</b> one at a time. <b>Memory:</b> the longest change.
 */
public final class KeptChanges {
    private final View view;
    private final KvDatabase db;
    private final ReadOptions at;
    private final long compacted;
    /** Nothing has to be sorted out if the compaction is done. */
    private final boolean isCompactionDone;

    private final StoredVersion version = new StoredVersion();
    private byte[] next = Records.revisionKey(0, 0);
    private byte[] record = new byte[4 << 10];

    /** Reads {@code view} from its first change on; the caller holds a reference to it when it reads. */
    public KeptChanges(View view) {
        this.view = view;
        db = view.database();
        at = view.readOptions();
        compacted = view.state().compactedRevision();
        isCompactionDone = Compactor.progress(db, at) >= compacted;
    }

    /** Sees one change after the other. */
    public interface Visitor {
        /**
         * Takes a change.
         *
         * @param revision its revision as etcd writes it; belongs to the visitor
         * @param keyValue begins with the serialized {@code mvccpb.KeyValue}; valid until this returns
         * @param length how long that is
         */
        void visit(byte[] revision, byte[] keyValue, int length) throws IOException;
    }

    /**
     * Shows the next changes.
     *
     * @param maxBytes after how much to stop: the last one may exceed it
     * @return whether there may be more
     */
    public boolean read(int maxBytes, Visitor visitor) throws IOException {
        long bytes = 0;
        try (RocksIterator changes = db.iterator(Family.REV, at)) {
            for (changes.seek(next); db.isValid(changes); changes.next()) {
                byte[] revision = changes.key();
                if (bytes >= maxBytes) {
                    next = revision;
                    return true;
                }
                int length = changes.value(record);
                if (length > record.length) {
                    record = new byte[length];
                    length = changes.value(record);
                }
                bytes += revision.length + length;
                int keyValueLength = length - Records.TRAILER_BYTES;
                if (isKept(revision, keyValueLength)) {
                    visitor.visit(revision, record, keyValueLength);
                }
            }
        }
        return false;
    }

    private boolean isKept(byte[] revision, int keyValueLength) {
        long main = Records.getLong(revision, 0);
        if (isCompactionDone || main > compacted) {
            return true;
        }
        if (revision.length == Records.TOMBSTONE_KEY_BYTES) {
            return main == compacted;
        }
        version.read(record, 0, keyValueLength, 0, false);
        return new ViewReader(view).wasLive(version.key(), main, (int) Records.getLong(revision, 9), compacted);
    }
}
