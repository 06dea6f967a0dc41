package io.fairlead.raft.netty.codec;

/**
 * The body of one frame. The object is reused, so it is valid only during the callback that receives it.
 *
 * <p>The decoder may keep the backing array, unless the array is {@linkplain #usesReusedArray() reused for the next
 * frame}.
 */
public final class Frame {
    private byte[] array = new byte[0];
    private int offset;
    private int length;
    private int crc32c;
    private boolean borrowed;

    Frame() {}

    Frame wrapBody(byte[] array, int offset, int length, int crc32c, boolean borrowed) {
        this.array = array;
        this.offset = offset;
        this.length = length;
        this.crc32c = crc32c;
        this.borrowed = borrowed;
        return this;
    }

    byte[] array() {
        return array;
    }

    int offset() {
        return offset;
    }

    int endOffset() {
        return offset + length;
    }

    /** Returns the length of the body in bytes. */
    public int length() {
        return length;
    }

    /** Returns the checksum from the frame header. */
    int crc32c() {
        return crc32c;
    }

    /** Returns whether the next frame may overwrite the backing array. */
    boolean usesReusedArray() {
        return borrowed;
    }
}
