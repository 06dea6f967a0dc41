package io.fairlead.bench.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the status from the response headers of one connection. Servers repeat the same header blocks, and a block
 * that has only HPACK table references cannot change the table. Such blocks are cached by their bytes, so that only the
 * others are decoded.
 */
final class ResponseHeaders {
    /** The value for a header that is not present. */
    static final int ABSENT = -1;

    private static final int SLOTS = 8;

    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final long[] keys = new long[SLOTS];
    private final @Nullable Status[] cache = new @Nullable Status[SLOTS];
    private int nextSlot;
    private int decoded;

    /**
     * The status fields of a header block.
     *
     * @param httpStatus the HTTP status, or {@link #ABSENT}
     * @param grpcStatus the gRPC status, or {@link #ABSENT}
     * @param message the server's error message, which may be empty
     */
    record Status(int httpStatus, int grpcStatus, String message) {}

    /** Reads the header block between the given buffer offsets. */
    Status readStatus(ByteBuf buffer, int from, int to) throws Http2Exception {
        long key = cacheKey(buffer, from, to);
        if (key != 0) {
            for (int i = 0; i < SLOTS; i++) {
                Status known = cache[i];
                if (keys[i] == key && known != null) {
                    return known;
                }
            }
        }
        Status result = decode(buffer.slice(from, to - from));
        if (key == 0) {
            Arrays.fill(cache, null); // Clear the cache, because the HPACK table may have changed.
        } else {
            keys[nextSlot] = key;
            cache[nextSlot] = result;
            nextSlot = (nextSlot + 1) % SLOTS;
        }
        return result;
    }

    /** Returns the number of header blocks that missed the cache and were decoded. */
    int cacheMissCount() {
        return decoded;
    }

    /**
     * Returns the cache key for a header block of up to seven one-byte table references, or 0 if the block cannot be
     * cached.
     */
    private static long cacheKey(ByteBuf buffer, int from, int to) {
        int length = to - from;
        if (length < 1 || length > 7) {
            return 0;
        }
        long key = length;
        for (int i = from; i < to; i++) {
            int b = buffer.getByte(i) & 0xff;
            if (b < 0x80 || b == 0xff) {
                return 0;
            }
            key = (key << 8) | b;
        }
        return key;
    }

    private Status decode(ByteBuf block) throws Http2Exception {
        decoded++;
        Http2Headers headers = decoder.decodeHeaders(0, block);
        CharSequence message = headers.get("grpc-message");
        return new Status(
                parseStatus(headers.get(":status")),
                parseStatus(headers.get("grpc-status")),
                message == null ? "" : message.toString());
    }

    private static int parseStatus(@Nullable CharSequence text) {
        return text == null ? ABSENT : Integer.parseInt(text.toString());
    }
}
