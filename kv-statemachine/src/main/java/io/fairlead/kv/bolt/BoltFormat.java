package io.fairlead.kv.bolt;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The bbolt file format. Each page starts with its ID (8 bytes), flags (2), element count (2) and number of overflow
 * pages (4). The elements follow, 16 bytes each, and then their keys and values. All integers are little-endian.
 */
final class BoltFormat {
    /** The page size of the files that this package writes. Files that it reads may use another size. */
    static final int PAGE_BYTES = 4096;

    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;

    static final int BRANCH = 1;
    static final int LEAF = 2;
    static final int META = 4;
    static final int FREE_LIST = 16;

    /** Marks a leaf element whose value is a bucket header: the root page ID (8 bytes) and a sequence number (8). */
    static final int IS_BUCKET = 1;

    static final int BUCKET_BYTES = 16;

    static final int MAX_KEY_BYTES = 32_768;

    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private BoltFormat() {}

    static void putHeader(byte[] target, long id, int flags, int count, int overflow) {
        putLong(target, 0, id);
        SHORT.set(target, 8, (short) flags);
        SHORT.set(target, 10, (short) count);
        putInt(target, 12, overflow);
    }

    static int getShort(byte[] source, int offset) {
        return Short.toUnsignedInt((short) SHORT.get(source, offset));
    }

    static int getInt(byte[] source, int offset) {
        return (int) INT.get(source, offset);
    }

    static long getLong(byte[] source, int offset) {
        return (long) LONG.get(source, offset);
    }

    static void putInt(byte[] target, int offset, int value) {
        INT.set(target, offset, value);
    }

    static void putLong(byte[] target, int offset, long value) {
        LONG.set(target, offset, value);
    }
}
