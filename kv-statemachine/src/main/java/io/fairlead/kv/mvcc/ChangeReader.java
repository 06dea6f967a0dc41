package io.fairlead.kv.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;

/**
 * Reads the history of key changes in revision order, for watchers. All members produce the same events, regardless of
 * how far their background compaction has progressed.
 *
 * <p><b>Threads:</b> one at a time. Several readers may share a view.
 */
public final class ChangeReader {
    private final KvDatabase db;
    private final ReadOptions readOptions;
    private final long compacted;
    private final ReadBuffers buffers = new ReadBuffers();
    private final StoredVersion change = new StoredVersion();

    /** Reads {@code view}; the caller holds a reference to it. */
    public ChangeReader(View view) {
        db = view.database();
        readOptions = view.readOptions();
        compacted = view.state().compactedRevision();
    }

    /**
     * Emits the events of a key range from revision {@code from}, which must not be compacted, up to the view's
     * revision. Stops at the end of the revision in which it has passed {@code maxChanges} changes of any keys.
     *
     * @param withPrevious whether each event includes the key's previous version, if that is still readable
     * @return that revision; {@link Long#MAX_VALUE} if no change follows it
     */
    public long read(KeyRange range, long from, boolean withPrevious, long maxChanges, Consumer<Event> events) {
        long passed = 0;
        long last = Long.MAX_VALUE;
        try (RocksIterator changes = db.iterator(Family.REV, readOptions)) {
            for (changes.seek(Records.revisionKey(from, 0)); db.isIteratorValid(changes); changes.next()) {
                if (++passed == maxChanges) {
                    last = Records.getLong(changes.key(), 0);
                } else if (passed > maxChanges && Records.getLong(changes.key(), 0) > last) {
                    return last;
                }
                byte[] record = changes.value();
                change.parseFrom(record, 0, record.length - Records.TRAILER_BYTES, 0, false);
                if (change.compareKey(range.from()) >= 0 && change.isKeyBeforeRangeEnd(range)) {
                    events.accept(toEvent(changes.key(), record, withPrevious));
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /**
     * Visits changes in order, up to the view's revision or until the visitor stops.
     *
     * @param main the first revision; if it is compacted, changes may be missing
     * @param sub the first sub-revision within that revision
     */
    public void read(long main, int sub, Visitor visitor) {
        try (RocksIterator changes = db.iterator(Family.REV, readOptions)) {
            for (changes.seek(Records.revisionKey(main, sub)); db.isIteratorValid(changes); changes.next()) {
                byte[] revision = changes.key();
                long changeMain = Records.getLong(revision, 0);
                int changeSub = (int) Records.getLong(revision, 9);
                if (!visitor.advanceTo(changeMain, changeSub)) {
                    return;
                }
                byte[] record = changes.value();
                int length = record.length - Records.TRAILER_BYTES;
                change.parseFrom(record, 0, length, 0, false);
                byte[] key = change.key();
                if (visitor.acceptsKey(key)) {
                    boolean isDeletion = revision.length == Records.TOMBSTONE_KEY_BYTES;
                    long previousRevision = Records.previousRevision(record, record.length);
                    int previousSubRevision = Records.previousSubRevision(record, record.length);
                    byte[] keyValue = Arrays.copyOf(record, length);
                    visitor.visit(
                            new Change(key, keyValue, changeMain, isDeletion, previousRevision, previousSubRevision),
                            changeSub);
                }
            }
        }
    }

    /** Reads the serialized version that a change replaced or deleted. That version must exist in the view. */
    public byte[] readPreviousVersion(Change successor) {
        buffers.readVersionAtRevision(
                db, readOptions, successor.previousRevision(), successor.previousSubRevision(), change);
        byte[] previous = change.toBytes();
        buffers.shrinkOversizedBuffers();
        return previous;
    }

    /** Receives key changes in revision order. */
    public interface Visitor {
        /** Returns false to stop reading before the change at this revision. */
        boolean advanceTo(long main, int sub);

        /** Returns whether changes of this key should be passed to {@link #visit}. */
        boolean acceptsKey(byte[] key);

        /** Receives a change of an accepted key, with its sub-revision. */
        void visit(Change change, int sub);
    }

    private Event toEvent(byte[] revision, byte[] record, boolean withPrevious) {
        long main = Records.getLong(revision, 0);
        Event.Builder event = Event.newBuilder();
        if (revision.length == Records.TOMBSTONE_KEY_BYTES) {
            event.setType(Event.EventType.DELETE);
            event.setKv(parseKeyValue(change).toBuilder().setModRevision(main));
        } else {
            event.setKv(parseKeyValue(change));
        }
        long previousRevision = Records.previousRevision(record, record.length);
        if (withPrevious && previousRevision != 0 && main - 1 >= compacted) {
            buffers.readVersionAtRevision(
                    db, readOptions, previousRevision, Records.previousSubRevision(record, record.length), change);
            event.setPrevKv(parseKeyValue(change));
        }
        return event.build();
    }

    private static KeyValue parseKeyValue(StoredVersion version) {
        try {
            return KeyValue.parseFrom(version.toBytes());
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("cannot parse a stored key change: " + e.getMessage());
        }
    }
}
