package io.fairlead.raft.runtime;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The kinds of buffer in which a caller or a transport can pass the same bytes. Other bytes surround the content. */
public enum BufferLayout {
    NONZERO_POSITION,
    NONZERO_ARRAY_OFFSET,
    READ_ONLY,
    DIRECT;

    private static final int PADDING_BYTES = 11;

    /** Returns a buffer with this layout whose remaining bytes equal those of {@code content}. */
    public ByteBuffer copyOf(ByteBuffer content) {
        byte[] filler = new byte[content.remaining() + 2 * PADDING_BYTES];
        Arrays.fill(filler, (byte) 0x5A);
        ByteBuffer buffer =
                this == DIRECT ? ByteBuffer.allocateDirect(filler.length).put(filler) : ByteBuffer.wrap(filler);
        buffer.position(PADDING_BYTES).put(content.duplicate()).flip().position(PADDING_BYTES);
        return switch (this) {
            case NONZERO_POSITION, DIRECT -> buffer;
            case NONZERO_ARRAY_OFFSET -> buffer.slice();
            case READ_ONLY -> buffer.asReadOnlyBuffer();
        };
    }
}
