package io.fairlead.server.api.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP body that caches its compressed form. Reuse the instance to send the same body to many clients.
 *
 * <p><b>Threads:</b> any.
 */
public final class HttpBody {
    /** The empty body. */
    public static final HttpBody NONE = new HttpBody(new byte[0], null);

    private static final int MIN_COMPRESSION_BYTES = 1 << 10;

    private final byte[] plain;
    private final @Nullable BodySource source;
    private volatile byte @Nullable [] compressed;

    private HttpBody(byte[] plain, @Nullable BodySource source) {
        this.plain = plain;
        this.source = source;
    }

    /** A body that is produced while it is sent. It can be sent only once, and its {@link #plain} bytes are empty. */
    public static HttpBody streamed(BodySource source) {
        return new HttpBody(NONE.plain, source);
    }

    /** Returns the source of a {@linkplain #streamed streamed} body, otherwise null. */
    public @Nullable BodySource source() {
        return source;
    }

    /** Wraps bytes, which must not be modified afterwards. */
    public static HttpBody of(byte[] bytes) {
        return new HttpBody(bytes, null);
    }

    /** Wraps bytes that are compressed already. The body is only for clients that accept gzip. */
    public static HttpBody ofGzip(byte[] bytes) {
        HttpBody body = new HttpBody(bytes, null);
        body.compressed = bytes;
        return body;
    }

    /** A body of text in UTF-8. */
    public static HttpBody of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the uncompressed bytes, which must not be modified. */
    public byte[] plain() {
        return plain;
    }

    /** Returns whether the body is large enough to benefit from compression. */
    public boolean isWorthCompressing() {
        return plain.length >= MIN_COMPRESSION_BYTES || isCompressed();
    }

    /** Returns whether the compressed form is already cached. */
    public boolean isCompressed() {
        return compressed != null;
    }

    /** Returns the gzip-compressed bytes, which must not be modified. The first call is slow for a large body. */
    public byte[] compressed() {
        byte[] cached = compressed;
        if (cached == null) {
            ByteArrayOutputStream out = new ByteArrayOutputStream(plain.length / 8 + 64);
            try (OutputStream zip = gzip(out)) {
                zip.write(plain);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            cached = out.toByteArray();
            compressed = cached;
        }
        return cached;
    }

    /** Returns a stream that compresses into {@code out}, for speed rather than size. */
    public static OutputStream gzip(OutputStream out) throws IOException {
        return new GZIPOutputStream(out, 2 << 10) {
            {
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
    }
}
