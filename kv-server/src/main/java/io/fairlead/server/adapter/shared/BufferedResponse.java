package io.fairlead.server.adapter.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.limits.WorkerPools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** A response in a {@link ResponseCache}. One that is only compressed is unpacked for a client that does not accept gzip. */
record BufferedResponse(WebResponse response, boolean isOnlyCompressed) implements ResponseCache.Source {
    /** Reads a streamed body into memory. Fails with a {@link LimitExceededException} if it does not fit. */
    static CompletionStage<BufferedResponse> of(WebResponse response, MemoryBudget memory) {
        BodySource source = response.content().source();
        if (source == null) {
            return completedFuture(new BufferedResponse(response, false));
        }
        Collector collector = new Collector(source, memory);
        collector.requestChunk();
        return collector
                .result
                .whenComplete((body, failure) -> collector.buffer.close())
                .thenApply(body -> new BufferedResponse(response.withContent(body), collector.zip != null));
    }

    /** A compressed form that is added later is at most as large as the plain one. */
    long heapBytes() {
        HttpBody body = response.content();
        return (isOnlyCompressed ? 0L : body.plain().length)
                + (body.isCompressed() ? body.compressed() : body.plain()).length;
    }

    @Override
    public CompletionStage<WebResponse> open(@Nullable WebRequest client) {
        boolean needsUnpacking = isOnlyCompressed
                && (client == null
                        || !client.headers().find("accept-encoding").orElse("").contains("gzip"));
        return (needsUnpacking ? response.withContent(HttpBody.streamed(BodySource.of(this::unpack))) : response)
                .toFuture();
    }

    /** If the client disconnects, the garbage collector frees the decompressor. */
    private BodySource.Step unpack(OutputStream out) throws IOException {
        InputStream in =
                new GZIPInputStream(new ByteArrayInputStream(response.content().compressed()), 8 << 10);
        return () -> {
            byte[] part = in.readNBytes(BodySource.CHUNK_BYTES);
            out.write(part);
            if (part.length == 0) {
                in.close();
            }
            return part.length > 0;
        };
    }

    /** Collects the chunks of a source, and compresses them once they are too large. */
    private static final class Collector {
        private final CompletableFuture<HttpBody> result = new CompletableFuture<>();
        private final BodySource source;
        private final MemoryBudget memory;
        private ResponseBuffer buffer;
        private @Nullable OutputStream zip;

        Collector(BodySource source, MemoryBudget memory) {
            this.source = source;
            this.memory = memory;
            this.buffer = new ResponseBuffer(memory);
        }

        void requestChunk() {
            var unused = completedFuture(source)
                    .thenCompose(BodySource::next)
                    .thenAcceptAsync(this::add, WorkerPools.RENDER)
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        private void add(BodySource.Chunk chunk) {
            try {
                if (zip == null && buffer.size() + chunk.bytes().length > memory.maxResponseBytes() / 2) {
                    try (ResponseBuffer plain = buffer) {
                        buffer = new ResponseBuffer(memory);
                        zip = HttpBody.gzip(buffer);
                        plain.writeTo(zip);
                    }
                }
                (zip == null ? buffer : zip).write(chunk.bytes());
                if (!chunk.isLast()) {
                    requestChunk();
                } else if (zip != null) {
                    zip.close();
                    result.complete(HttpBody.ofGzip(buffer.toByteArray()));
                } else {
                    HttpBody body = HttpBody.of(buffer.toByteArray());
                    if (body.isWorthCompressing()) {
                        body.compressed();
                    }
                    result.complete(body);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
