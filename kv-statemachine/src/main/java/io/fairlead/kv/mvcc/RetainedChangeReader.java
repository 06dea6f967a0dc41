package io.fairlead.kv.mvcc;

import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import java.io.IOException;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads the changes that etcd would retain, in etcd's format: all changes after the compacted revision, the versions
 * that were live at that revision, and deletions at exactly that revision, which watchers starting there need. The
 * result does not depend on the progress of background compaction.
 *
 * <p><b>Threads:</b> one at a time. <b>Memory:</b> the largest change.
 */
public final class RetainedChangeReader {
    private final View view;
    private final KvDatabase db;
    private final ReadOptions readOptions;
    private final long compacted;
    /** Whether background compaction has finished, in which case no records need to be filtered out. */
    private final boolean isCompactionDone;

    private final StoredVersion version = new StoredVersion();
    private byte[] next = Records.revisionKey(0, 0);
    private byte[] record = new byte[4 << 10];

    /** Reads {@code view} from its first change on; the caller holds a reference to it when it reads. */
    public RetainedChangeReader(View view) {
        this.view = view;
        db = view.database();
        readOptions = view.readOptions();
        compacted = view.state().compactedRevision();
        isCompactionDone = Compactor.readProgress(db, readOptions) >= compacted;
    }

    /** Receives the retained changes in revision order. */
    public interface Visitor {
        /**
         * Receives one change.
         *
         * @param revision the revision in etcd's encoding; the visitor may keep the array
         * @param keyValue begins with the serialized {@code mvccpb.KeyValue}; valid only during this call
         * @param length the length of the key-value
         */
        void visit(byte[] revision, byte[] keyValue, int length) throws IOException;
    }

    /**
     * Visits the next retained changes.
     *
     * @param maxBytes the size at which to stop; the last change may exceed it
     * @return whether more changes may follow
     */
    public boolean read(int maxBytes, Visitor visitor) throws IOException {
        long bytes = 0;
        try (RocksIterator changes = db.iterator(Family.REV, readOptions)) {
            for (changes.seek(next); db.isIteratorValid(changes); changes.next()) {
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
                if (survivesCompaction(revision, keyValueLength)) {
                    visitor.visit(revision, record, keyValueLength);
                }
            }
        }
        return false;
    }

    private boolean survivesCompaction(byte[] revision, int keyValueLength) {
        long main = Records.getLong(revision, 0);
        if (isCompactionDone || main > compacted) {
            return true;
        }
        if (revision.length == Records.TOMBSTONE_KEY_BYTES) {
            return main == compacted;
        }
        version.parseFrom(record, 0, keyValueLength, 0, false);
        return new ViewReader(view)
                .wasCurrentVersionAt(version.key(), main, (int) Records.getLong(revision, 9), compacted);
    }
}
