package io.fairlead.kv.watch;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.fairlead.kv.mvcc.Change;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.wire.ProtoWriter;
import io.fairlead.kv.wire.ZeroCopyParser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of one watch response, as bytes for clients or as objects for the server's own watchers. Each form is
 * built on first use, and the objects share their keys and values with the changes.
 *
 * <p><b>Threads:</b> any. Concurrent callers may build the same form twice, which is harmless.
 */
final class WatchMessage implements WatchEvents {
    private static final int EVENTS = 11;
    private static final int TYPE = 1;
    private static final int KEY_VALUE = 2;
    private static final int PREVIOUS = 3;
    private static final int MOD_REVISION = 3;

    private final long revision;
    private final boolean isFragment;
    private final List<Item> items;
    private volatile byte @Nullable [] encoded;
    private volatile @Nullable List<Event> events;

    private WatchMessage(long revision, boolean isFragment, List<Item> items) {
        this.revision = revision;
        this.isFragment = isFragment;
        this.items = items;
    }

    static WatchMessage of(List<WatchedChange> changes, boolean withPrevious, long revision, boolean isFragment) {
        List<Item> items = new ArrayList<>(changes.size());
        for (WatchedChange change : changes) {
            items.add(new Item(change.change(), withPrevious ? change.previousKeyValue() : null));
        }
        return new WatchMessage(revision, isFragment, items);
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public boolean isFragment() {
        return isFragment;
    }

    /** @deprecated Use {@link #isFragment}. */
    @Deprecated
    @Override
    public boolean isCut() {
        return isFragment();
    }

    @Override
    public byte[] encoded() {
        byte[] bytes = encoded;
        if (bytes == null) {
            long length = 0;
            for (Item item : items) {
                length += ProtoWriter.messageSize(EVENTS, item.serializedSize());
            }
            ProtoWriter out = new ProtoWriter(Math.toIntExact(length));
            for (Item item : items) {
                item.writeTo(out);
            }
            bytes = out.finish();
            encoded = bytes;
        }
        return bytes;
    }

    @Override
    public List<Event> events() {
        List<Event> cached = events;
        if (cached == null) {
            List<Event> all = new ArrayList<>(items.size());
            for (Item item : items) {
                all.add(item.toEvent());
            }
            cached = Collections.unmodifiableList(all);
            events = cached;
        }
        return cached;
    }

    /** One watch event: a change and, if requested, the key's previous version. */
    private static final class Item {
        private final Change change;
        private final byte @Nullable [] previous;

        Item(Change change, byte @Nullable [] previous) {
            this.change = change;
            this.previous = previous;
        }

        int serializedSize() {
            return ProtoWriter.int64Size(TYPE, eventTypeNumber())
                    + ProtoWriter.bytesSize(KEY_VALUE, keyValueSize())
                    + (previous == null ? 0 : ProtoWriter.bytesSize(PREVIOUS, previous.length));
        }

        void writeTo(ProtoWriter out) {
            out.writeMessageHeader(EVENTS, serializedSize());
            out.writeInt64(TYPE, eventTypeNumber());
            out.writeMessageHeader(KEY_VALUE, keyValueSize());
            out.writeRaw(change.keyValue(), 0, change.keyValue().length);
            out.writeInt64(MOD_REVISION, deletionRevision());
            if (previous != null) {
                out.writeMessage(PREVIOUS, previous, 0, previous.length);
            }
        }

        Event toEvent() {
            KeyValue current = parseKeyValue(change.keyValue());
            Event.Builder event = Event.newBuilder()
                    .setTypeValue(eventTypeNumber())
                    .setKv(
                            change.isDeletion()
                                    ? current.toBuilder()
                                            .setModRevision(change.revision())
                                            .build()
                                    : current);
            return (previous == null ? event : event.setPrevKv(parseKeyValue(previous))).build();
        }

        private int eventTypeNumber() {
            return change.isDeletion() ? Event.EventType.DELETE_VALUE : Event.EventType.PUT_VALUE;
        }

        private int keyValueSize() {
            return change.keyValue().length + ProtoWriter.int64Size(MOD_REVISION, deletionRevision());
        }

        /** Returns the mod revision to append to a deletion's key-value, or 0 for a put, which already contains it. */
        private long deletionRevision() {
            return change.isDeletion() ? change.revision() : 0;
        }

        private static KeyValue parseKeyValue(byte[] keyValue) {
            try {
                return ZeroCopyParser.parse(KeyValue.parser(), UnsafeByteOperations.unsafeWrap(keyValue));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot parse a stored key-value record", e);
            }
        }
    }
}
