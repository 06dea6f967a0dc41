package io.fairlead.server.adapter.eureka;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.common.Failures;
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
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A response body for many clients, in the form that the memory budget allows: plain and compressed, only compressed,
 * or rendered again for each client.
 */
interface SharedBody {
    /** Returns the body for one client. */
    HttpBody forClient(boolean acceptsGzip);

    /** The heap that the body uses. */
    long bytes();

    /** Renders a body a chunk at a time, so that a large one does not hold up other responses. */
    static CompletionStage<SharedBody> render(Supplier<BodySource> source, MemoryBudget memory) {
        Renderer renderer = new Renderer(source.get(), memory);
        renderer.requestChunk();
        return renderer.result.exceptionallyCompose(
                failure -> Failures.unwrap(failure) instanceof LimitExceededException
                        ? completedFuture(new Unbuffered(source))
                        : failedFuture(failure));
    }

    /** A body that is kept in both forms. */
    record Plain(HttpBody body) implements SharedBody {
        @Override
        public HttpBody forClient(boolean acceptsGzip) {
            return body;
        }

        @Override
        public long bytes() {
            return (long) body.plain().length + (body.isWorthCompressing() ? body.compressed().length : 0);
        }
    }

    /** A body that is unpacked while it is sent to a client that does not accept gzip. */
    record Compressed(HttpBody gzip) implements SharedBody {
        @Override
        public HttpBody forClient(boolean acceptsGzip) {
            return acceptsGzip
                    ? gzip
                    : HttpBody.streamed(BodySource.of(out -> {
                        // If the client disconnects, the garbage collector frees the decompressor.
                        InputStream in = new GZIPInputStream(new ByteArrayInputStream(gzip.compressed()), 8 << 10);
                        return () -> {
                            byte[] part = in.readNBytes(BodySource.CHUNK_BYTES);
                            out.write(part);
                            if (part.length == 0) {
                                in.close();
                            }
                            return part.length > 0;
                        };
                    }));
        }

        @Override
        public long bytes() {
            return gzip.compressed().length;
        }
    }

    /** A body for which there is no memory. It refers to a snapshot of the registry, so no cache may keep it. */
    record Unbuffered(Supplier<BodySource> source) implements SharedBody {
        @Override
        public HttpBody forClient(boolean acceptsGzip) {
            return HttpBody.streamed(source.get());
        }

        @Override
        public long bytes() {
            return Integer.MAX_VALUE * 1024L;
        }
    }

    /** Collects the chunks of a source, and drops the plain form if it becomes too large. */
    final class Renderer {
        private final CompletableFuture<SharedBody> result = new CompletableFuture<>();
        private final BodySource source;
        private final long maxPlainBytes;
        private final ResponseBuffer compressed;
        private @Nullable ResponseBuffer plain;
        private @Nullable OutputStream zip;

        private Renderer(BodySource source, MemoryBudget memory) {
            this.source = source;
            this.maxPlainBytes = memory.maxResponseBytes() / 2;
            this.compressed = new ResponseBuffer(memory);
            this.plain = new ResponseBuffer(memory);
        }

        private void requestChunk() {
            var unused = source.next()
                    .thenAcceptAsync(this::add, WorkerPools.RENDER)
                    .whenComplete((none, failure) -> {
                        if (failure != null) {
                            release();
                            result.completeExceptionally(failure);
                        }
                    });
        }

        private void add(BodySource.Chunk chunk) {
            try {
                ResponseBuffer small = plain;
                if (small != null && small.size() + chunk.bytes().length > maxPlainBytes) {
                    zip = new GZIPOutputStream(compressed, 8 << 10) {
                        {
                            def.setLevel(Deflater.BEST_SPEED);
                        }
                    };
                    small.writeTo(zip);
                    small.close();
                    plain = null;
                }
                requireNonNull(plain == null ? zip : plain).write(chunk.bytes());
                if (chunk.isLast()) {
                    SharedBody body = finish();
                    release();
                    result.complete(body);
                } else {
                    requestChunk();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private SharedBody finish() throws IOException {
            if (plain == null) {
                requireNonNull(zip).close();
                return new Compressed(HttpBody.ofGzip(compressed.toByteArray()));
            }
            HttpBody body = HttpBody.of(plain.toByteArray());
            if (body.isWorthCompressing()) {
                body.compressed();
            }
            return new Plain(body);
        }

        private void release() {
            compressed.close();
            if (plain != null) {
                plain.close();
            }
        }
    }
}
