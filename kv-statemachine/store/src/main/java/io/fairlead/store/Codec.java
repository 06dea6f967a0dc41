package io.fairlead.store;

import io.fairlead.kv.local.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/**
 * Converts the values of a {@link StoreMap} to bytes and back.
 *
 * <p>Conditional writes compare encoded values, so they need a codec that encodes equal values as equal bytes. With
 * another codec, use the methods that take an {@link Entry}.
 *
 * <p>If a codec throws an exception, the operation fails with that exception, and a watch ends with it.
 *
 * <p><b>Threads:</b> must be thread-safe. It runs on the calling thread or on a callback thread, never on a thread that
 * the store needs.
 *
 * @param <V> the type of the values
 */
public interface Codec<V> {
    /** Stores strings as UTF-8. A string with an unpaired surrogate is refused. */
    Codec<String> STRING = of(
            text -> Utf8.encode(text, "value", Integer.MAX_VALUE), bytes -> new String(bytes, StandardCharsets.UTF_8));

    /** Stores byte arrays as they are. The store keeps a copy. */
    Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes);

    /** Stores numbers as eight bytes, big-endian. */
    Codec<Long> LONG =
            of(number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array(), bytes -> {
                if (bytes.length != Long.BYTES) {
                    throw new IllegalArgumentException("a long has 8 bytes, but the stored value has " + bytes.length);
                }
                return ByteBuffer.wrap(bytes).getLong();
            });

    /**
     * {@return the bytes to store, never null}
     *
     * @param value the value to store
     */
    byte[] encode(V value);

    /**
     * {@return the value, never null}
     *
     * @param bytes the stored bytes, which the codec may keep
     */
    V decode(byte[] bytes);

    /**
     * {@return a codec that uses two functions, for example those of a JSON mapper}
     *
     * @param <V> the type of the values
     * @param encode converts a value to bytes
     * @param decode converts bytes to a value
     */
    static <V> Codec<V> of(Function<V, byte[]> encode, Function<byte[], V> decode) {
        Objects.requireNonNull(encode, "encode");
        Objects.requireNonNull(decode, "decode");
        return new Codec<>() {
            @Override
            public byte[] encode(V value) {
                return encode.apply(value);
            }

            @Override
            public V decode(byte[] bytes) {
                return decode.apply(bytes);
            }
        };
    }
}
