package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/** A reusable cursor over the fields of a protobuf message, which reads in place without allocating. */
final class ProtoReader {
    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private int position;
    private int end;
    private int tag;
    private long value;

    /** Starts reading the message between the given buffer offsets. */
    ProtoReader wrap(ByteBuf message, int from, int to) {
        in = message;
        position = from;
        end = to;
        return this;
    }

    /** Starts reading the nested message in the current field of {@code outer}. */
    ProtoReader wrapNestedMessage(ProtoReader outer) {
        return wrap(outer.in, outer.position - (int) outer.value, outer.position);
    }

    /**
     * Advances to the next field. Returns false at the end of the message.
     *
     * @throws IllegalArgumentException if the wire type is invalid
     */
    boolean nextField() {
        if (position >= end) {
            return false;
        }
        tag = (int) readVarint();
        switch (tag & 7) {
            case 0 -> value = readVarint();
            case 1 -> position += 8;
            case 2 -> {
                value = readVarint();
                position += (int) value;
            }
            case 5 -> position += 4;
            default -> throw new IllegalArgumentException("invalid protobuf tag " + tag);
        }
        return true;
    }

    /** Returns the number of the current field. */
    int fieldNumber() {
        return tag >>> 3;
    }

    /** Returns the value of a varint field, or the length of a bytes field. */
    long value() {
        return value;
    }

    /** Returns the first eight bytes of the current field, which must be at least that long. */
    long firstEightBytesAsLong() {
        return in.getLong(position - (int) value);
    }

    /** Returns the current field as a UTF-8 string. */
    String fieldAsString() {
        return in.toString(position - (int) value, (int) value, StandardCharsets.UTF_8);
    }

    private long readVarint() {
        long result = 0;
        for (int shift = 0; ; shift += 7) {
            byte b = in.getByte(position++);
            result |= (long) (b & 0x7f) << shift;
            if (b >= 0) {
                return result;
            }
        }
    }
}
