package io.fairlead.store;

import io.fairlead.kv.local.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    /**
     * {@return a codec whose functions may throw checked exceptions, as Jackson's do} An {@link IOException} is wrapped in an
     * {@link UncheckedIOException}, and any other checked one in an {@link IllegalArgumentException}.
     *
     * @param <V> the type of the values
     * @param encode converts a value to bytes
     * @param decode converts bytes to a value
     */
    static <V> Codec<V> ofChecked(Conversion<V, byte[]> encode, Conversion<byte[], V> decode) {
        return of(
                unchecked(Objects.requireNonNull(encode, "encode")),
                unchecked(Objects.requireNonNull(decode, "decode")));
    }

    private static <T, R> Function<T, R> unchecked(Conversion<T, R> conversion) {
        return input -> {
            try {
                return conversion.apply(input);
            } catch (RuntimeException e) {
                throw e;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (Exception e) {
                throw new IllegalArgumentException("the codec has failed: " + e, e);
            }
        };
    }

    /**
     * A function that may throw a checked exception.
     *
     * @param <T> the type of the input
     * @param <R> the type of the result
     */
    @FunctionalInterface
    interface Conversion<T, R> {
        /**
         * {@return the converted input, never null}
         *
         * @param input a value, or its bytes
         * @throws Exception if it cannot be converted
         */
        R apply(T input) throws Exception;
    }
}
