package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonGenerator;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a JSON document of any size, a slice at a time, without building a tree of it.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class JsonStream {
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** A short document is written in one slice even if the process pauses. */
    private static final int MIN_SLICE_PARTS = 32;

    private final Iterator<Part> parts;

    private final JsonGenerator json;
    private final Output output = new Output();

    /** A small piece of a document. It may write nothing. */
    interface Part {
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** Writes one item of a list, or nothing. */
    interface ItemWriter<T> {
        void write(JsonGenerator json, T item) throws IOException;
    }

    private static final class Output extends ByteArrayOutputStream {
        /** Also drops the buffer, which one large item may have grown. */
        byte[] take() {
            byte[] bytes = toByteArray();
            buf = new byte[0];
            count = 0;
            return bytes;
        }
    }

    JsonStream(Stream<Part> parts) {
        this.parts = parts.iterator();
        try {
            json = Json.MAPPER.createGenerator(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <T> Stream<Part> array(Stream<T> items, ItemWriter<T> writer) {
        return between(JsonGenerator::writeStartArray, parts(items, writer), JsonGenerator::writeEndArray);
    }

    static <T> Stream<Part> object(Stream<T> items, ItemWriter<T> writer) {
        return between(JsonGenerator::writeStartObject, parts(items, writer), JsonGenerator::writeEndObject);
    }

    static <T> Stream<Part> parts(Stream<T> items, ItemWriter<T> writer) {
        return items.map(item -> json -> writer.write(json, item));
    }

    static Stream<Part> between(Part first, Stream<Part> middle, Part last) {
        return Stream.concat(Stream.of(first), Stream.concat(middle, Stream.of(last)));
    }

    /** The items that {@code next} returns before its first null. */
    static <T> Stream<T> untilNull(Supplier<@Nullable T> next) {
        return Stream.generate(() -> Optional.ofNullable(next.get()))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow);
    }

    /** Writes the next slice on this thread. */
    BodySource.Chunk nextSlice() {
        long start = System.nanoTime();
        try {
            for (int count = 1; parts.hasNext(); count++) {
                parts.next().writeTo(json);
                if (output.size() >= BodySource.CHUNK_BYTES
                        || (count >= MIN_SLICE_PARTS && System.nanoTime() - start > SLICE_NANOS)) {
                    return new BodySource.Chunk(output.take(), false);
                }
            }
            json.close();
            return new BodySource.Chunk(output.take(), true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the first slice on this thread. If more follows, the body is streamed. */
    HttpBody toBody() {
        BodySource.Chunk first = nextSlice();
        if (first.isLast()) {
            return HttpBody.of(first.bytes());
        }
        Deque<BodySource.Chunk> unsent = new ArrayDeque<>(List.of(first));
        return HttpBody.streamed(() -> unsent.isEmpty()
                ? CompletableFuture.supplyAsync(this::nextSlice, WorkerPools.RENDER)
                : completedFuture(unsent.remove()));
    }

    /** Writes the whole document on this thread, if it has one entry or its memory is reserved. */
    HttpBody toWholeBody() {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        BodySource.Chunk slice;
        do {
            slice = nextSlice();
            whole.writeBytes(slice.bytes());
        } while (!slice.isLast());
        return HttpBody.of(whole.toByteArray());
    }
}
