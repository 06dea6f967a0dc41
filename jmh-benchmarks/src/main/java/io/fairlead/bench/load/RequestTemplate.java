package io.fairlead.bench.load;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * An encoded request with placeholders for keys and values, which are overwritten in place for each request. It is
 * confined to one event loop.
 */
public final class RequestTemplate {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int POOL_BYTES = 1 << 16;
    private static final String ALPHABET = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_";

    /** The placeholder for a lease ID. Its varint has nine bytes, like that of every generated lease ID. */
    public static final long LEASE_PLACEHOLDER = 0x7edc_ba98_7654_3210L;

    /** The lease ID for key 0. */
    public static final long FIRST_LEASE = 1L << 60;

    private static final int LEASE_BYTES = 9;

    private final byte[] bytes;
    private final long keysPerLease;
    private final int[] leaseOffsets;
    private final int keyBytes;
    private final int valueBytes;
    private final int[] keyOffsets;
    private final int[] valueOffsets;
    private final byte[] pool;
    private int poolPosition;

    /**
     * Creates a template with one lease per key.
     *
     * @param encoded a request whose keys and values are {@link #keyPlaceholder} and {@link #valuePlaceholder}
     * @param keyBytes the length of a key
     * @param valueBytes the length of a value
     */
    public RequestTemplate(byte[] encoded, int keyBytes, int valueBytes) {
        this(encoded, keyBytes, valueBytes, 1);
    }

    /**
     * Creates a template in which keys can share a lease.
     *
     * @param keysPerLease the number of consecutive keys that share a lease
     */
    public RequestTemplate(byte[] encoded, int keyBytes, int valueBytes, long keysPerLease) {
        this.bytes = encoded.clone();
        this.keyBytes = keyBytes;
        this.valueBytes = valueBytes;
        this.keyOffsets = findPlaceholderOffsets(encoded, keyPlaceholder(keyBytes));
        this.valueOffsets =
                valueBytes == 0 ? new int[0] : findPlaceholderOffsets(encoded, valuePlaceholder(valueBytes));
        this.pool = createValuePool(valueBytes);
        this.keysPerLease = keysPerLease;
        this.leaseOffsets = findPlaceholderOffsets(encoded, encodeLeaseId(LEASE_PLACEHOLDER));
        for (int offset : keyOffsets) {
            Arrays.fill(bytes, offset, offset + keyBytes, (byte) '0');
            bytes[offset] = 'k';
        }
    }

    /** Returns the placeholder bytes for a key. */
    public static byte[] keyPlaceholder(int keyBytes) {
        byte[] placeholder = new byte[keyBytes];
        Arrays.fill(placeholder, (byte) 0xfe);
        return placeholder;
    }

    /** Returns the placeholder bytes for a value. */
    public static byte[] valuePlaceholder(int valueBytes) {
        byte[] placeholder = new byte[valueBytes];
        Arrays.fill(placeholder, (byte) 0xfd);
        return placeholder;
    }

    private static byte[] encodeLeaseId(long number) {
        byte[] varint = new byte[LEASE_BYTES];
        writeLeaseId(number, varint, 0);
        return varint;
    }

    private static void writeLeaseId(long number, byte[] target, int offset) {
        for (int i = 0; i < LEASE_BYTES; i++) {
            target[offset + i] = (byte) (number >>> (7 * i) | 0x80);
        }
        target[offset + LEASE_BYTES - 1] &= 0x7f;
    }

    private static int[] findPlaceholderOffsets(byte[] encoded, byte[] placeholder) {
        int[] offsets = new int[8];
        int count = 0;
        int at = 0;
        while (at + placeholder.length <= encoded.length) {
            if (Arrays.equals(encoded, at, at + placeholder.length, placeholder, 0, placeholder.length)) {
                offsets[count++] = at;
                at += placeholder.length;
            } else {
                at++;
            }
        }
        return Arrays.copyOf(offsets, count);
    }

    private static byte[] createValuePool(int valueBytes) {
        byte[] pool = new byte[POOL_BYTES + valueBytes];
        long state = 0x9e3779b97f4a7c15L;
        for (int i = 0; i < pool.length; i++) {
            state ^= state << 13;
            state ^= state >>> 7;
            state ^= state << 17;
            pool[i] = (byte) ALPHABET.charAt((int) (state >>> 58));
        }
        return pool;
    }

    /** Fills in the key, its lease ID and a new value. The returned request is valid until the next call. */
    public byte[] fillPlaceholders(long key) {
        for (int offset : keyOffsets) {
            long left = key;
            for (int at = offset + keyBytes - 1; at > offset; at--) {
                bytes[at] = (byte) ('0' + left % 10);
                left /= 10;
            }
        }
        for (int offset : leaseOffsets) {
            writeLeaseId(FIRST_LEASE + key - key % keysPerLease, bytes, offset);
        }
        if (valueOffsets.length > 0) {
            poolPosition = (poolPosition + 7919) & (POOL_BYTES - 1);
            for (int offset : valueOffsets) {
                System.arraycopy(pool, poolPosition, bytes, offset, valueBytes);
            }
        }
        return bytes;
    }

    /**
     * Fills in the template, and stores {@code sentNanos} at the start of each value of at least eight bytes, so that
     * watchers can measure the delivery delay.
     */
    public byte[] fillPlaceholders(long key, long sentNanos) {
        fillPlaceholders(key);
        if (valueBytes >= Long.BYTES) {
            for (int offset : valueOffsets) {
                LONG.set(bytes, offset, sentNanos);
            }
        }
        return bytes;
    }
}
