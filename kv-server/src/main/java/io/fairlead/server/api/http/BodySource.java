package io.fairlead.server.api.http;

import io.fairlead.server.limits.WorkerPools;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Produces a response body in chunks, as fast as the client reads it, so that a list of any length needs little memory.
 * The transport stops asking when the client disconnects, so a source must hold nothing that needs closing.
 *
 * <p><b>Threads:</b> {@link #next} is called on an event loop, after the previous stage has completed.
 */
@FunctionalInterface
public interface BodySource {
    /** The size that a chunk should have. It may be larger by one item. */
    int CHUNK_BYTES = 64 << 10;

    /** A part of the body, which may be empty. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Chunk(byte[] bytes, boolean isLast) {}

    /** Returns the next chunk. A failure of the first becomes an error response; a later one aborts the response. */
    CompletionStage<Chunk> next();

    /** Writes a body a few items at a time. */
    @FunctionalInterface
    interface Step {
        /** Writes the next item, and returns whether more follows. The last step flushes all buffers. */
        boolean writeNext() throws IOException;
    }

    /** Starts a body. */
    @FunctionalInterface
    interface Writer {
        /** Returns the step that writes to {@code out}. */
        Step open(OutputStream out) throws IOException;

        /** Returns a renderer for one body. */
        default BodyRenderer renderer() {
            return new BodyRenderer(this);
        }
    }

    /** A source for data that is in memory and immutable. The writer runs on {@link WorkerPools#RENDER}. */
    static BodySource of(Writer writer) {
        BodyRenderer renderer = writer.renderer();
        return () -> CompletableFuture.supplyAsync(renderer::nextSlice, WorkerPools.RENDER);
    }
}
