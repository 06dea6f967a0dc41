package io.fairlead.server.transport;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.LimitGroup;
import io.fairlead.server.limits.MemoryLimits;
import io.fairlead.server.limits.WorkerPools;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of one HTTP request within the size limit, the deadline and the memory budget.
 *
 * <p><b>Threads:</b> the connection's event loop, unless stated otherwise.
 */
public final class HttpBodyReader implements RequestAdmission.Listener {
    /** How much Vert.x still reads after a request has been paused. */
    public static final int PAUSE_BUFFER_BYTES = 128 << 10;

    private static final byte[] EMPTY = {};

    private final HttpServerRequest request;
    private final Context context;
    private final RequestAdmission admission;
    private final int maxBytes;
    private final long announcedLength;
    private CompletableFuture<byte[]> body = new CompletableFuture<>();
    private volatile RequestAdmission.@Nullable Upload upload;
    private byte[] bytes = EMPTY;
    private int length;
    private boolean hasEnded;
    private boolean isPaused;

    HttpBodyReader(HttpServerRequest request, Context context, RequestAdmission admission, int maxBytes) {
        this.request = request;
        this.context = context;
        this.admission = admission;
        this.maxBytes = maxBytes;
        this.announcedLength = announcedLength(request);
    }

    /** Returns the Content-Length, or -1 if the length is unknown. */
    public static long announcedLength(HttpServerRequest request) {
        String length = request.getHeader("content-length");
        if (length != null) {
            return Long.parseLong(length.strip()); // Netty has already rejected invalid values
        }
        return request.version() == HttpVersion.HTTP_2 || request.getHeader("transfer-encoding") != null ? -1 : 0;
    }

    /** Whether a body may follow. */
    boolean expectsBody() {
        return announcedLength != 0 && !hasEnded;
    }

    /** Starts reading. The stage has the body as it was sent; it fails if the body is rejected. */
    CompletionStage<byte[]> read() {
        CompletableFuture<byte[]> result = body;
        if (announcedLength > maxBytes) {
            result.completeExceptionally(tooLarge());
        } else if (announcedLength != 0) {
            upload = admission.open(
                    request.connection(), announcedLength < 0 ? maxBytes : announcedLength, PAUSE_BUFFER_BYTES, this);
        }
        request.handler(this::onChunk).endHandler(end -> onEnd());
        return result;
    }

    private void onChunk(Buffer part) {
        RequestAdmission.Upload counted = upload;
        if (body.isDone() || counted == null) {
            return;
        }
        try {
            if ((long) length + part.length() > maxBytes) {
                throw tooLarge();
            }
            if (!counted.onReceived(part.length())) {
                isPaused = true;
                request.pause();
            }
        } catch (WebException | LimitExceededException e) {
            body.completeExceptionally(e);
            return;
        }
        if (length + part.length() > bytes.length) {
            long limit = announcedLength < 0 ? maxBytes : announcedLength;
            long wanted = announcedLength > 0 && counted.isAdmitted() ? limit : Math.min(limit, 2L * bytes.length);
            bytes = Arrays.copyOf(bytes, (int) Math.max(wanted, (long) length + part.length()));
        }
        part.getBytes(bytes, length);
        length += part.length();
    }

    private void onEnd() {
        hasEnded = true;
        RequestAdmission.Upload counted = upload;
        if (counted != null) {
            counted.complete();
        }
        byte[] whole = length == bytes.length ? bytes : Arrays.copyOf(bytes, Math.min(length, bytes.length));
        CompletableFuture<byte[]> result = body;
        bytes = EMPTY;
        body = CompletableFuture.completedFuture(EMPTY); // so that a long poll does not keep its body
        result.complete(whole);
    }

    @Override
    public void onAdmitted() {
        context.runOnContext(now -> resume());
    }

    @Override
    public void onAborted(LimitExceededException cause) {
        boolean isTimeout = cause.isAbout(TransportLimits.BODY_SECONDS) || cause.isAbout(MemoryLimits.SLOW_CLIENT);
        context.runOnContext(
                now -> body.completeExceptionally(isTimeout ? new WebException(408, cause.getMessage()) : cause));
    }

    private void resume() {
        if (isPaused && !hasEnded) {
            isPaused = false;
            request.resume();
        }
    }

    private WebException tooLarge() {
        return new WebException(
                413,
                "the request body is larger than the limit of " + maxBytes + " bytes: "
                        + TransportLimits.REQUEST
                                .tooLarge(LimitGroup.formatBytes(maxBytes) + " (--max-request-bytes)")
                                .getMessage());
    }

    /** Decompresses a complete body, if its Content-Encoding says so. */
    CompletionStage<byte[]> decode(byte[] sent) {
        String encoding = request.getHeader("content-encoding");
        if (encoding == null || encoding.equalsIgnoreCase("identity") || sent.length == 0) {
            return CompletableFuture.completedFuture(sent);
        }
        if (!encoding.equalsIgnoreCase("gzip")) {
            throw new WebException(415, "unsupported Content-Encoding " + encoding + "; use gzip or no compression");
        }
        byte[] start = sent.length > WorkerPools.INLINE_BYTES ? null : inflate(sent, WorkerPools.INLINE_BYTES);
        return start != null && start.length <= WorkerPools.INLINE_BYTES
                ? CompletableFuture.completedFuture(reserve(start))
                : WorkerPools.costly(maxBytes, () -> reserve(inflate(sent, maxBytes)));
    }

    /** <b>Threads:</b> any. */
    private byte[] reserve(byte[] inflated) {
        if (inflated.length > maxBytes) {
            throw tooLarge();
        }
        RequestAdmission.Upload counted = upload;
        if (counted != null) {
            counted.reserve(inflated.length);
        }
        return inflated;
    }

    /** Returns at most one byte more than {@code limit}. */
    private static byte[] inflate(byte[] compressed, int limit) {
        try (GZIPInputStream zip = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            return zip.readNBytes(limit + 1);
        } catch (IOException e) {
            throw new WebException(400, "the request body is not valid gzip: " + e.getMessage());
        }
    }

    /** Returns the memory of the body to the budget, and says how much that was. <b>Threads:</b> any. */
    long release() {
        RequestAdmission.Upload counted = upload;
        if (counted == null) {
            return 0;
        }
        long held = counted.bytes();
        counted.close();
        return held;
    }

    /** Drops the body. The rest of it is read and ignored, so that a client that is still sending sees the response. */
    void discard() {
        release();
        bytes = EMPTY;
        body.cancel(false);
        resume();
    }
}
