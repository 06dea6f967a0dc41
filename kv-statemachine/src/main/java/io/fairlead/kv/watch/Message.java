package io.fairlead.kv.watch;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.mvcc.Change;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.WatchResponse;
import io.fairlead.kv.wire.ProtoWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Events in the form in which they travel.
 *
 * <p><b>Threads:</b> any; immutable, save that the events are parsed when somebody asks for them.
 */
final class Message implements WatchEvents {
    private static final int EVENTS = 11;
    private static final int TYPE = 1;
    private static final int KEY_VALUE = 2;
    private static final int PREVIOUS = 3;
    private static final int MOD_REVISION = 3;

    private final long revision;
    private final boolean cut;
    private final byte[] encoded;
    private volatile @Nullable List<Event> events;

    private Message(long revision, boolean cut, byte[] encoded) {
        this.revision = revision;
        this.cut = cut;
        this.encoded = encoded;
    }

    /** A message with {@code changes}. */
    static Message of(List<WatchedChange> changes, boolean withPrevious, long revision, boolean cut) {
        long bytes = 0;
        for (WatchedChange change : changes) {
            bytes += ProtoWriter.messageSize(EVENTS, sizeOf(change.change(), withPrevious ? change.previous() : null));
        }
        ProtoWriter out = new ProtoWriter(Math.toIntExact(bytes));
        for (WatchedChange change : changes) {
            write(out, change.change(), withPrevious ? change.previous() : null);
        }
        return new Message(revision, cut, out.finish());
    }

    private static int sizeOf(Change change, byte @Nullable [] previous) {
        return ProtoWriter.int64Size(TYPE, typeOf(change))
                + ProtoWriter.bytesSize(KEY_VALUE, keyValueSizeOf(change))
                + (previous == null ? 0 : ProtoWriter.bytesSize(PREVIOUS, previous.length));
    }

    private static int typeOf(Change change) {
        return change.isDeletion() ? Event.EventType.DELETE_VALUE : Event.EventType.PUT_VALUE;
    }

    private static int keyValueSizeOf(Change change) {
        return change.keyValue().length + ProtoWriter.int64Size(MOD_REVISION, missingRevisionOf(change));
    }

    /** A put has it in its key-value. */
    private static long missingRevisionOf(Change change) {
        return change.isDeletion() ? change.revision() : 0;
    }

    private static void write(ProtoWriter out, Change change, byte @Nullable [] previous) {
        out.header(EVENTS, sizeOf(change, previous));
        out.int64(TYPE, typeOf(change));
        out.header(KEY_VALUE, keyValueSizeOf(change));
        out.raw(change.keyValue(), 0, change.keyValue().length);
        out.int64(MOD_REVISION, missingRevisionOf(change));
        if (previous != null) {
            out.message(PREVIOUS, previous, 0, previous.length);
        }
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public boolean isCut() {
        return cut;
    }

    @Override
    public byte[] encoded() {
        return encoded;
    }

    @Override
    public List<Event> events() {
        List<Event> parsed = events;
        if (parsed == null) {
            try {
                parsed = WatchResponse.parseFrom(encoded).getEventsList();
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("what was just written cannot be read", e);
            }
            events = parsed;
        }
        return parsed;
    }
}
