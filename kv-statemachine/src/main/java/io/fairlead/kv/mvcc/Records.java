package io.fairlead.kv.mvcc;

import com.google.protobuf.ByteString;
import io.fairlead.kv.wire.ProtoWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes the keys and values of the MVCC column families. Integers are big-endian, so that byte order equals numeric
 * order.
 */
final class Records {
    /**
     * A revision key is the main revision (8 bytes), an underscore, the sub-revision (8), and a final {@code t} for a
     * tombstone. This is etcd's format, because HashKV covers these bytes.
     */
    static final int REVISION_KEY_BYTES = 17;

    static final int TOMBSTONE_KEY_BYTES = 18;

    /**
     * A change record ends with the main revision (8 bytes) and sub-revision (4) of the key's previous version, or
     * zeros for a new key.
     */
    static final int TRAILER_BYTES = 12;

    /** The record of a key's latest version starts with its sub-revision (4 bytes) and flags (1). */
    static final int LATEST_HEADER_BYTES = 5;

    /** Values above this size are stored only in the change record, and not copied into the key index. */
    static final int MAX_INLINE_VALUE_BYTES = 1024;

    static final byte VALUE_ELSEWHERE = 1;

    /**
     * A history key is the escaped key, then a terminator (2 bytes) and the inverted main revision (8) and sub-revision
     * (4).
     */
    static final int HISTORY_SUFFIX_BYTES = 14;

    /** Set in a trailer's sub-revision if the previous version is not in the history index. */
    private static final int NOT_INDEXED = Integer.MIN_VALUE;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final byte ESCAPE = 0;
    private static final byte ESCAPED_ZERO = (byte) 0xFF;
    private static final byte TERMINATOR = 1;
    private static final byte AFTER_TERMINATOR = 2;

    private Records() {}

    static void revisionKey(byte[] target, long main, int sub) {
        putLong(target, 0, main);
        target[8] = '_';
        putLong(target, 9, sub);
    }

    static byte[] revisionKey(long main, int sub) {
        byte[] key = new byte[REVISION_KEY_BYTES];
        revisionKey(key, main, sub);
        return key;
    }

    static void writeTrailer(byte[] target, long previousRevision, int previousSubRevision, boolean isIndexed) {
        putLong(target, 0, previousRevision);
        putInt(target, 8, isIndexed || previousRevision == 0 ? previousSubRevision : previousSubRevision | NOT_INDEXED);
    }

    /** Returns the revision of the version that a change replaced or deleted; 0 if the key did not exist. */
    static long previousRevision(byte[] change, int length) {
        return getLong(change, length - TRAILER_BYTES);
    }

    static int previousSubRevision(byte[] change, int length) {
        return getInt(change, length - Integer.BYTES) & ~NOT_INDEXED;
    }

    /** Returns whether the version that a change replaced or deleted is in the history index. */
    static boolean isPreviousIndexed(byte[] change, int length) {
        return (getInt(change, length - Integer.BYTES) & NOT_INDEXED) == 0;
    }

    /** Returns the history index key of a version. Newer versions of a key sort first. */
    static byte[] historyKey(byte[] key, long main, int sub) {
        byte[] escaped = escapeZeroBytes(key, HISTORY_SUFFIX_BYTES);
        int end = escaped.length - HISTORY_SUFFIX_BYTES;
        escaped[end] = ESCAPE;
        escaped[end + 1] = TERMINATOR;
        putLong(escaped, end + 2, ~main);
        putInt(escaped, end + 10, ~sub);
        return escaped;
    }

    /** Returns a lower bound for the history entries of {@code key} and all greater keys. */
    static byte[] historyLowerBound(byte[] key) {
        return escapeZeroBytes(key, 0);
    }

    /** Returns a bound that sorts after the history entries of {@code key}, and before those of all greater keys. */
    static byte[] historyUpperBound(byte[] key) {
        byte[] escaped = escapeZeroBytes(key, 2);
        escaped[escaped.length - 2] = ESCAPE;
        escaped[escaped.length - 1] = AFTER_TERMINATOR;
        return escaped;
    }

    /** Extracts the user key from a history index key. */
    static byte[] userKeyOfHistoryKey(byte[] historyKey, int length) {
        int escapedLength = length - HISTORY_SUFFIX_BYTES;
        byte[] key = new byte[escapedLength];
        int size = 0;
        for (int i = 0; i < escapedLength; i++) {
            key[size++] = historyKey[i];
            if (historyKey[i] == ESCAPE) {
                i++; // Skip the second byte of an escaped zero.
            }
        }
        return size == escapedLength ? key : Arrays.copyOf(key, size);
    }

    static long mainRevisionOfHistoryKey(byte[] historyKey, int length) {
        return ~getLong(historyKey, length - 12);
    }

    static int subRevisionOfHistoryKey(byte[] historyKey, int length) {
        return ~getInt(historyKey, length - 4);
    }

    /** Serializes an {@code mvccpb.KeyValue}. */
    static byte[] encodeKeyValue(byte[] key, long create, long mod, long version, ByteString value, long lease) {
        ProtoWriter out = new ProtoWriter(ProtoWriter.bytesSize(StoredVersion.KEY_FIELD, key.length)
                + ProtoWriter.int64Size(StoredVersion.CREATE_FIELD, create)
                + ProtoWriter.int64Size(StoredVersion.MOD_FIELD, mod)
                + ProtoWriter.int64Size(StoredVersion.VERSION_FIELD, version)
                + ProtoWriter.bytesSize(StoredVersion.VALUE_FIELD, value.size())
                + ProtoWriter.int64Size(StoredVersion.LEASE_FIELD, lease));
        out.writeBytes(StoredVersion.KEY_FIELD, key);
        out.writeInt64(StoredVersion.CREATE_FIELD, create);
        out.writeInt64(StoredVersion.MOD_FIELD, mod);
        out.writeInt64(StoredVersion.VERSION_FIELD, version);
        out.writeBytes(StoredVersion.VALUE_FIELD, value);
        out.writeInt64(StoredVersion.LEASE_FIELD, lease);
        return out.finish();
    }

    static byte[] encodeLong(long value) {
        byte[] bytes = new byte[8];
        putLong(bytes, 0, value);
        return bytes;
    }

    static long getLong(byte[] source, int offset) {
        return (long) LONG.get(source, offset);
    }

    static int getInt(byte[] source, int offset) {
        return (int) INT.get(source, offset);
    }

    static void putLong(byte[] target, int offset, long value) {
        LONG.set(target, offset, value);
    }

    static void putInt(byte[] target, int offset, int value) {
        INT.set(target, offset, value);
    }

    /** Replaces each zero byte by 00 FF, so that a terminator of 00 01 sorts before every continuation of the key. */
    private static byte[] escapeZeroBytes(byte[] key, int suffixBytes) {
        int zeros = 0;
        for (byte b : key) {
            if (b == ESCAPE) {
                zeros++;
            }
        }
        byte[] escaped = new byte[key.length + zeros + suffixBytes];
        if (zeros == 0) {
            System.arraycopy(key, 0, escaped, 0, key.length);
            return escaped;
        }
        int size = 0;
        for (byte b : key) {
            escaped[size++] = b;
            if (b == ESCAPE) {
                escaped[size++] = ESCAPED_ZERO;
            }
        }
        return escaped;
    }
}
