package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.BodySource.Chunk;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.RetainedVersions;
import io.fairlead.server.limits.WorkerPools;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one HTTP response, a piece at a time and only as fast as the client reads. Everything that waits to be read is
 * charged to the memory budget.
 *
 * <p><b>Threads:</b> the connection's event loop.
 */
final class HttpResponseWriter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpResponseWriter.class);
    /** Netty copies what it is given to direct memory, so a larger body is written in pieces of this size. */
    private static final int PIECE_BYTES = 128 << 10;
    /** Bodies of this size or more are compressed on a worker thread, to avoid blocking the event loop. */
    private static final int ASYNC_COMPRESSION_BYTES = 64 << 10;
    /** What the source of a streamed body and its compressor are assumed to hold between chunks. */
    private static final int SOURCE_BYTES = 384 << 10;

    private static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("x-content-type-options");
    private static final AsciiString NOSNIFF = AsciiString.cached("nosniff");

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final ClientMemory memory;
    private final UnreadResponses.Client unread;
    private final long stallMillis;
    private SharedPayloads.@Nullable Hold hold;
    private RetainedVersions.@Nullable Hold versionHold;
    private @Nullable GzipChunks gzip;
    private long stallTimer = -1;
    private Runnable onClosed = () -> {};
    private boolean hasProgressed;
    private boolean isClosed;

    HttpResponseWriter(HttpServerRequest request, Context context, ClientMemory memory) {
        this(request, context, memory, TimeUnit.SECONDS.toMillis(TransportLimits.UNREAD_SECONDS.max()));
    }

    /** A client that reads nothing for {@code stallMillis} is disconnected. */
    HttpResponseWriter(HttpServerRequest request, Context context, ClientMemory memory, long stallMillis) {
        this.stallMillis = stallMillis;
        this.request = request;
        this.response = request.response();
        this.context = context;
        this.memory = memory;
        this.unread = memory.responses().open(this::disconnect);
    }

    /** The accounting of what the client has not read. Any thread may use it. */
    UnreadResponses.Client unread() {
        return unread;
    }

    /** Sets the action for when the response has been written, or the client has disconnected. */
    void whenClosed(Runnable action) {
        onClosed = action;
    }

    /** Charges the budget for a version of an index that the response is streamed from, until the response ends. */
    void retain(RetainedVersions.@Nullable Version version) {
        if (version != null && !isClosed) {
            versionHold = version.hold(this::disconnect);
        }
    }

    /** Ends the response abruptly. <b>Threads:</b> any. */
    void disconnect() {
        ConnectionLimiter.close(VertxInternals.channel(request));
    }

    static void writeHead(HttpServerResponse response, WebResponse webResponse) {
        response.setStatusCode(webResponse.status());
        webResponse.headers().forEach(response::putHeader);
        if (!webResponse.contentType().isEmpty()) {
            response.putHeader(HttpHeaderNames.CONTENT_TYPE, webResponse.contentType())
                    .putHeader(CONTENT_TYPE_OPTIONS, NOSNIFF);
        }
    }

    /** Writes a response. If a streamed body fails before its first chunk, {@code onFailure} may write another. */
    void write(WebResponse webResponse, Consumer<Throwable> onFailure) {
        BodySource source = webResponse.content().source();
        if (source == null) {
            writeWhole(webResponse, webResponse.content());
            return;
        }
        pull(source, (first, failure) -> {
            if (first == null) {
                onFailure.accept(Failures.unwrap(requireNonNull(failure)));
            } else if (first.isLast()) {
                writeWhole(webResponse, HttpBody.of(first.bytes()));
            } else {
                startStreaming(webResponse, source, first);
            }
        });
    }

    private boolean acceptsGzip() {
        String encodings = request.getHeader("accept-encoding");
        return encodings != null && encodings.contains("gzip");
    }

    private void writeWhole(WebResponse webResponse, HttpBody content) {
        writeHead(response, webResponse);
        if (!acceptsGzip() || !content.isWorthCompressing()) {
            writeWhole(content.plain());
            return;
        }
        response.putHeader("content-encoding", "gzip").headers().add("vary", "accept-encoding");
        if (content.isCompressed() || content.plain().length < ASYNC_COMPRESSION_BYTES) {
            writeWhole(content.compressed());
            return;
        }
        hold = memory.sharedPayloads().hold(content.plain(), this::disconnect);
        var unused = CompletableFuture.supplyAsync(content::compressed, WorkerPools.RENDER)
                .thenAccept(bytes -> context.runOnContext(now -> writeWhole(bytes)));
    }

    private void writeWhole(byte[] bytes) {
        if (isClosed) {
            return;
        }
        if (request.method().equals(HttpMethod.HEAD)) {
            response.putHeader("content-length", String.valueOf(bytes.length)).end();
            close();
        } else if (bytes.length < UnreadResponses.MIN_COUNTED_BYTES) {
            Future<Void> unused = bytes.length == 0 ? response.end() : response.end(wrap(bytes, 0, bytes.length));
            close();
        } else {
            response.putHeader("content-length", String.valueOf(bytes.length));
            writeBytes(bytes, true, this::close);
        }
    }

    private void startStreaming(WebResponse webResponse, BodySource source, Chunk first) {
        writeHead(response, webResponse);
        if (request.method().equals(HttpMethod.HEAD)) {
            response.end();
            close();
            return;
        }
        if (request.version() == HttpVersion.HTTP_1_0) {
            response.putHeader("connection", "close"); // It has no chunks: the end of the connection ends the body.
        }
        response.setChunked(true);
        unread.add(SOURCE_BYTES);
        if (!acceptsGzip()) {
            stream(source, first);
            return;
        }
        response.putHeader("content-encoding", "gzip").headers().add("vary", "accept-encoding");
        GzipChunks compressor = new GzipChunks();
        gzip = compressor;
        BodySource compressed = () -> source.next().thenApplyAsync(compressor::compress, WorkerPools.RENDER);
        pull(
                () -> CompletableFuture.supplyAsync(() -> compressor.compress(first), WorkerPools.RENDER),
                (chunk, failure) -> streamOrAbort(compressed, chunk, failure));
    }

    private void stream(BodySource source, Chunk chunk) {
        writeBytes(chunk.bytes(), chunk.isLast(), () -> {
            if (!chunk.isLast()) {
                pull(source, (next, failure) -> streamOrAbort(source, next, failure));
                return;
            }
            close();
            if (request.version() == HttpVersion.HTTP_1_0) {
                request.connection().close();
            }
        });
    }

    private void streamOrAbort(BodySource source, @Nullable Chunk chunk, @Nullable Throwable failure) {
        if (chunk != null) {
            stream(source, chunk);
            return;
        }
        LOG.warn("aborted a response after its first part: path={} cause={}", request.path(), String.valueOf(failure));
        response.reset();
        close();
    }

    private void pull(BodySource source, BiConsumer<@Nullable Chunk, @Nullable Throwable> next) {
        unread.setPreparing(true);
        CompletionStage<Chunk> stage;
        try {
            stage = source.next();
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedFuture(e);
        }
        var unused = stage.whenComplete((chunk, failure) -> context.runOnContext(now -> {
            unread.setPreparing(false);
            if (!isClosed) {
                next.accept(chunk, failure);
            }
        }));
    }

    private void writeBytes(byte[] bytes, boolean isLast, Runnable then) {
        releaseHold();
        if (bytes.length > PIECE_BYTES) {
            hold = memory.sharedPayloads().hold(bytes, this::disconnect);
        }
        writePiece(bytes, 0, isLast, then);
    }

    private void writePiece(byte[] bytes, int offset, boolean isLast, Runnable then) {
        int length = Math.min(PIECE_BYTES, bytes.length - offset);
        boolean hasMore = offset + length < bytes.length;
        Buffer piece = wrap(bytes, offset, length);
        unread.add(length);
        Future<Void> written = isLast && !hasMore ? response.end(piece) : response.write(piece);
        if (!written.isComplete()) {
            watchForStall();
        }
        written.onComplete(outcome -> {
            unread.markProgress(length);
            unread.remove(length);
            hasProgressed = true;
            if (hold != null) {
                hold.markProgress(length);
            }
            if (versionHold != null) {
                versionHold.markProgress(length);
            }
            if (outcome.failed() || isClosed) {
                close();
            } else if (hasMore) {
                // Not at once, so that a fast client does not keep the event loop from the others.
                context.runOnContext(now -> {
                    if (!isClosed) {
                        writePiece(bytes, offset + length, isLast, then);
                    }
                });
            } else {
                releaseHold();
                then.run();
            }
        });
    }

    private static Buffer wrap(byte[] bytes, int offset, int length) {
        return VertxInternals.wrap(Unpooled.wrappedBuffer(bytes, offset, length)); // never modified, so not copied
    }

    private void watchForStall() {
        if (stallTimer < 0 && !isClosed) {
            hasProgressed = false;
            stallTimer = context.owner().setPeriodic(stallMillis, id -> {
                if (!hasProgressed) {
                    TransportLimits.UNREAD_SECONDS.count();
                    disconnect();
                }
                hasProgressed = false;
            });
        }
    }

    private void releaseHold() {
        if (hold != null) {
            hold.close();
            hold = null;
        }
    }

    /** Releases everything, because the response has been written or the client has disconnected. */
    void close() {
        isClosed = true;
        releaseHold();
        if (versionHold != null) {
            versionHold.close();
        }
        unread.end();
        onClosed.run();
        if (gzip != null) {
            gzip.close();
        }
        if (stallTimer >= 0) {
            context.owner().cancelTimer(stallTimer);
        }
    }
}
