package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** Goes through the fields of a protobuf message where it lies, without an object for any of them. Used again and again. */
final class ProtoReader {
    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int at;
    private int end;
    private int tag;
    private long value;

    /** Begins a message. */
    ProtoReader over(ByteBuf message, int from, int to) {
        in = message;
        at = from;
        end = to;
        return this;
    }

    /** Begins the message that is the field {@code outer} stands at. */
    ProtoReader into(ProtoReader outer) {
        return over(outer.in, outer.at - (int) outer.value, outer.at);
    }

    /**
     * Goes to the next field; false if there is none.
     *
     * @throws IllegalArgumentException if this is no protobuf
     */
    boolean next() {
        if (at >= end) {
            return false;
        }
        tag = (int) varint();
        switch (tag & 7) {
            case 0 -> value = varint();
            case 1 -> at += 8;
            case 2 -> {
                value = varint();
                at += (int) value;
            }
            case 5 -> at += 4;
            default -> throw new IllegalArgumentException("no protobuf: tag " + tag);
        }
        return true;
    }

    /** The number of the field. */
    int field() {
        return tag >>> 3;
    }

    /** The field's integer, or how many bytes it has. */
    long value() {
        return value;
    }

    /** The first eight bytes of a field that has them. */
    long firstLong() {
        return in.getLong(at - (int) value);
    }

    /** The field as text. */
    String text() {
        return in.toString(at - (int) value, (int) value, StandardCharsets.UTF_8);
    }

    private long varint() {
        long result = 0;
        for (int shift = 0; ; shift += 7) {
            byte b = in.getByte(at++);
            result |= (long) (b & 0x7f) << shift;
            if (b >= 0) {
                return result;
            }
        }
    }
}
