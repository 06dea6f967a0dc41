package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps the stream IDs of one connection to in-flight calls. IDs increase and streams mostly end in order, so a ring
 * buffer indexed by the low bits has few collisions. The ring doubles on a collision.
 */
final class UnaryStreamTable {
    /** A call and the parts of its response that have arrived. */
    static final class Stream {
        int id;

        @Nullable Call call;

        boolean read;
        boolean found;
        boolean messageSeen;
        int httpStatus;
    }

    private Stream[] ring = createRingBuffer(64);
    private int size;

    private static Stream[] createRingBuffer(int length) {
        Stream[] ring = new Stream[length];
        for (int i = 0; i < length; i++) {
            ring[i] = new Stream();
        }
        return ring;
    }

    /** Adds a stream. */
    Stream add(int id, Call call, boolean read) {
        Stream slot = slotForStreamId(id);
        while (slot.call != null) {
            grow();
            slot = slotForStreamId(id);
        }
        slot.id = id;
        slot.call = call;
        slot.read = read;
        slot.found = false;
        slot.messageSeen = false;
        slot.httpStatus = 0;
        size++;
        return slot;
    }

    private void grow() {
        Stream[] old = ring;
        ring = createRingBuffer(old.length * 2);
        for (Stream stream : old) {
            if (stream.call != null) {
                ring[(stream.id >>> 1) & (ring.length - 1)] = stream;
            }
        }
    }

    private Stream slotForStreamId(int id) {
        return ring[(id >>> 1) & (ring.length - 1)];
    }

    /** Returns the stream with this ID, or null if it has ended. */
    @Nullable Stream get(int id) {
        Stream stream = slotForStreamId(id);
        return stream.call != null && stream.id == id ? stream : null;
    }

    /** Removes a stream and returns its call. */
    Call remove(Stream stream) {
        Call call = stream.call;
        if (call == null) {
            throw new IllegalStateException("stream " + stream.id + " has already ended");
        }
        stream.call = null;
        size--;
        return call;
    }

    int size() {
        return size;
    }

    /** Passes each open stream to the consumer, which may remove it. */
    void forEach(Consumer<Stream> consumer) {
        for (Stream stream : ring.clone()) {
            if (stream.call != null) {
                consumer.accept(stream);
            }
        }
    }
}
