package io.fairlead.kv;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The ways in which a buffer can hold the same bytes. In all of them, unrelated bytes surround the contents. */
public enum BufferLayout {
    NONZERO_POSITION,
    ARRAY_OFFSET,
    ARRAY_OFFSET_AND_POSITION,
    READ_ONLY,
    DIRECT,
    LITTLE_ENDIAN;

    /** Returns a buffer of this layout with the remaining bytes of {@code contents}. */
    public ByteBuffer copyOf(ByteBuffer contents) {
        int length = contents.remaining();
        ByteBuffer buffer = this == DIRECT ? ByteBuffer.allocateDirect(length + 20) : ByteBuffer.allocate(length + 20);
        while (buffer.hasRemaining()) {
            buffer.put((byte) 0x7F);
        }
        buffer.position(7).put(contents.duplicate()).flip().position(7);
        return switch (this) {
            case NONZERO_POSITION, DIRECT -> buffer;
            case ARRAY_OFFSET -> buffer.slice();
            case ARRAY_OFFSET_AND_POSITION -> buffer.position(3).slice().position(4);
            case READ_ONLY -> buffer.asReadOnlyBuffer();
            case LITTLE_ENDIAN -> buffer.order(ByteOrder.LITTLE_ENDIAN);
        };
    }
}
