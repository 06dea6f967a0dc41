package io.fairlead.kv;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A contiguous range of keys in unsigned byte order: a single key, an interval, or all keys from a given key on.
 *
 * <p><b>Memory:</b> the arrays are not copied and must not be modified.
 */
public final class KeyRange {
    private static final byte[] NOTHING = {};

    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean single;

    private KeyRange(byte[] from, byte @Nullable [] to, boolean single) {
        this.from = from;
        this.to = to;
        this.single = single;
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(NOTHING, null, false);
    }

    /** Returns the range that contains only {@code key}. */
    public static KeyRange of(byte[] key) {
        return new KeyRange(key, smallestKeyAfter(key), true);
    }

    /**
     * Returns the range for etcd's {@code key} and {@code range_end} fields. An empty end selects a single key. An end
     * of one zero byte selects all keys from {@code key} on. Any other end is an exclusive upper bound.
     */
    public static KeyRange of(byte[] key, byte[] end) {
        if (end.length == 0) {
            return of(key);
        }
        return new KeyRange(key, end.length == 1 && end[0] == 0 ? null : end, false);
    }

    /** Returns the range between {@code from} (inclusive) and {@code to} (exclusive; null for no upper bound). */
    public static KeyRange between(byte[] from, byte @Nullable [] to) {
        return new KeyRange(from, to, false);
    }

    /** Returns the part of this range after {@code key}, which must be in the range. */
    public KeyRange after(byte[] key) {
        return new KeyRange(smallestKeyAfter(key), to, false);
    }

    /** @deprecated Use {@link #after(byte[])}. */
    @Deprecated
    public KeyRange behind(byte[] key) {
        return after(key);
    }

    /** Returns the range of all keys that start with {@code prefix}. */
    public static KeyRange ofPrefix(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(prefix, i + 1);
                end[i]++;
                return new KeyRange(prefix, end, false);
            }
        }
        return new KeyRange(prefix, null, false);
    }

    /** Returns the inclusive lower bound. */
    public byte[] from() {
        return from;
    }

    /** Returns the exclusive upper bound, or null if there is none. */
    public byte @Nullable [] to() {
        return to;
    }

    /** Returns whether the range was created from a single key. */
    public boolean isSingle() {
        return single;
    }

    /** Returns whether the range cannot contain any key. */
    public boolean isEmpty() {
        return to != null && Arrays.compareUnsigned(from, to) >= 0;
    }

    /** Returns whether the given key is below the upper bound. The lower bound is not checked. */
    public boolean endsAfter(byte[] bytes, int offset, int length) {
        return to == null || Arrays.compareUnsigned(bytes, offset, offset + length, to, 0, to.length) < 0;
    }

    /** Returns whether the range contains the key. */
    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && endsAfter(key, 0, key.length);
    }

    /** Returns whether this range overlaps {@code other}. */
    public boolean overlaps(KeyRange other) {
        return startsBefore(other.to) && other.startsBefore(to);
    }

    /** @deprecated Use {@link #overlaps(KeyRange)}. */
    @Deprecated
    public boolean meets(KeyRange other) {
        return overlaps(other);
    }

    private boolean startsBefore(byte @Nullable [] end) {
        return end == null || Arrays.compareUnsigned(from, end) < 0;
    }

    private static byte[] smallestKeyAfter(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
