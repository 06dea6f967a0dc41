package io.fairlead.server.api.http;

import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders one body in slices of limited size and time, so that a long list delays no other response. A body that ends
 * within its first slice is sent whole, and any other is streamed.
 *
 * <p><b>Threads:</b> one at a time.
 */
public final class BodyRenderer {
    private static final int FIRST_SLICE_BYTES = 256 << 10;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A short body is written in one slice even if the process pauses. */
    private static final int MIN_SLICE_STEPS = 32;

    private final BodySource.Writer writer;
    private final Output output = new Output();
    private BodySource.@Nullable Step step;
    private boolean hasPartOfFirstSlice;
    private boolean isDone;

    private static final class Output extends ByteArrayOutputStream {
        /** Also drops the buffer, which one large item may have grown. */
        byte[] take() {
            byte[] bytes = count == buf.length ? buf : toByteArray();
            buf = HttpBody.NONE.plain();
            count = 0;
            return bytes;
        }
    }

    /** Creates a renderer, which writes nothing yet. */
    public BodyRenderer(BodySource.Writer writer) {
        this.writer = writer;
    }

    private void fill(int maxBytes) {
        long start = System.nanoTime();
        try {
            BodySource.Step current = step == null ? writer.open(output) : step;
            step = current;
            for (int steps = 0;
                    !isDone
                            && output.size() < maxBytes
                            && (steps < MIN_SLICE_STEPS || System.nanoTime() - start < SLICE_NANOS);
                    steps++) {
                isDone = !current.writeNext();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    BodySource.Chunk nextSlice() {
        fill(hasPartOfFirstSlice ? FIRST_SLICE_BYTES : BodySource.CHUNK_BYTES);
        hasPartOfFirstSlice = false;
        return new BodySource.Chunk(output.take(), isDone);
    }

    /**
     * Writes the first slice on this thread, or only {@link WorkerPools#INLINE_BYTES} of it on an event loop. Returns the
     * body if that is all of it; otherwise null, and keeps what it has written.
     */
    public byte @Nullable [] renderIfSmall() {
        hasPartOfFirstSlice = CallerExecutor.isEventLoop();
        fill(hasPartOfFirstSlice ? WorkerPools.INLINE_BYTES : FIRST_SLICE_BYTES);
        return isDone ? output.take() : null;
    }

    /** Writes a small body on this thread, and the rest of any other on the render pool. A slow client keeps the writer's data in memory. */
    public HttpBody toBody() {
        return toBody(slice -> CompletableFuture.supplyAsync(slice, WorkerPools.RENDER));
    }

    /** Like {@link #toBody()}, but {@code runner} chooses the thread of each further slice. */
    public HttpBody toBody(Function<Supplier<BodySource.Chunk>, CompletionStage<BodySource.Chunk>> runner) {
        byte[] small = renderIfSmall();
        return small != null ? HttpBody.of(small) : HttpBody.streamed(() -> runner.apply(this::nextSlice));
    }

    /** Writes the whole body on this thread. It must have one item, or its memory must be reserved. */
    public HttpBody toWholeBody() {
        while (!isDone) {
            fill(Integer.MAX_VALUE);
        }
        return HttpBody.of(output.take());
    }

    /** Writes the whole body on this thread, in parts that are reserved in {@code account}. Throws if it is too large. */
    public List<byte[]> toParts(MemoryBudget memory, MemoryBudget.Account account) {
        List<byte[]> parts = new ArrayList<>();
        long size = 0;
        while (!isDone) {
            byte[] part = nextSlice().bytes();
            size += part.length;
            if (size > MemoryBudget.SMALL_BYTES) {
                memory.checkResponseSize(size);
                account.reserve(part.length);
            }
            parts.add(part);
        }
        return parts;
    }
}
