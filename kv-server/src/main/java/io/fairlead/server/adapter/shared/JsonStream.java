package io.fairlead.server.adapter.shared;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.service.configcenter.CostlyWork;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a JSON document of any size, one list item at a time, so that its items never exist all at once. The document
 * is a tree with {@linkplain #lazy lazy lists}, or a stream of {@link Part}s, which can be written only once.
 *
 * <p><b>Threads:</b> any, once the lists have been added. Their items must not change.
 */
public final class JsonStream implements BodySource.Writer {
    private final Object document;
    private final boolean isText;

    /** A small piece of a document. */
    public interface Part {
        /** Writes the piece, which may be empty. */
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** Writes the items of a list. */
    public interface ItemWriter<T> {
        /** Writes one item, or nothing. */
        void write(JsonGenerator json, T item) throws IOException;
    }

    private JsonStream(Object document, boolean isText) {
        this.document = document;
        this.isText = isText;
    }

    /** A document from a tree, a list or a stream of parts. */
    public static JsonStream of(Object document) {
        return new JsonStream(document, false);
    }

    /** An object that people also read: it ends with a line break, and emoji are not escaped. */
    public static JsonStream text(ObjectNode head) {
        return new JsonStream(head, true);
    }

    /** Adds a list to a document that is an object. {@code toJson} returns null to leave an item out. */
    public <T> JsonStream add(
            String name, Supplier<? extends Collection<T>> items, Function<T, @Nullable JsonNode> toJson) {
        // An omitted item is a step too, so that a selective filter also ends its time slice.
        Iterable<Part> list = () -> parts(items.get().stream(), (json, item) -> {
                    JsonNode converted = toJson.apply(item);
                    if (converted != null) {
                        json.writeObject(converted);
                    }
                })
                .iterator();
        ((ObjectNode) document).putPOJO(name, list);
        return this;
    }

    /** A list for {@code putPOJO} whose items are converted while they are written. */
    public static <T> Iterable<Object> lazy(Collection<T> items, Function<T, Object> view) {
        return () -> items.stream().map(view).iterator();
    }

    /** The parts of an array. */
    public static <T> Stream<Part> array(Stream<T> items, ItemWriter<T> writer) {
        return between(JsonGenerator::writeStartArray, parts(items, writer), JsonGenerator::writeEndArray);
    }

    /** The parts of an object, whose fields {@code writer} writes. */
    public static <T> Stream<Part> object(Stream<T> items, ItemWriter<T> writer) {
        return between(JsonGenerator::writeStartObject, parts(items, writer), JsonGenerator::writeEndObject);
    }

    /** One part for each item. */
    public static <T> Stream<Part> parts(Stream<T> items, ItemWriter<T> writer) {
        return items.map(item -> json -> writer.write(json, item));
    }

    /** Joins parts. */
    public static Stream<Part> between(Part first, Stream<Part> middle, Part last) {
        return Stream.concat(Stream.of(first), Stream.concat(middle, Stream.of(last)));
    }

    /** The items that {@code next} returns before its first null. */
    public static <T> Stream<T> untilNull(Supplier<@Nullable T> next) {
        return Stream.generate(() -> Optional.ofNullable(next.get()))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow);
    }

    /** Responds with items that are in memory anyway, because a slow client keeps them. */
    public WebResponse toResponse() {
        return WebResponse.of(200, WebResponse.JSON, renderer().toBody());
    }

    /** Responds with items that were read for this request alone, which take about {@code heapBytes}. */
    public CompletionStage<WebResponse> toResponse(MemoryBudget memory, long heapBytes) {
        return CostlyWork.render(memory, heapBytes, () -> WebResponse.of(200, WebResponse.JSON, render(memory)));
    }

    /** Renders the whole body on this thread, within the memory budget. Throws if it is too large. */
    public HttpBody render(MemoryBudget memory) {
        try (MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES)) {
            List<byte[]> parts = renderer().toParts(memory, account);
            ByteBuffer whole = ByteBuffer.allocate(
                    parts.stream().mapToInt(part -> part.length).sum());
            parts.forEach(whole::put);
            return HttpBody.of(whole.array());
        }
    }

    @Override
    public BodySource.Step open(OutputStream out) throws IOException {
        return new Traversal(
                isText
                        ? Json.MAPPER.createGenerator(new OutputStreamWriter(out, StandardCharsets.UTF_8))
                        : Json.MAPPER.createGenerator(out));
    }

    private final class Traversal implements BodySource.Step {
        private final JsonGenerator json;
        private final Deque<Iterator<?>> open = new ArrayDeque<>();
        private int openLists;

        Traversal(JsonGenerator json) {
            this.json = json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
            open.push(
                    document instanceof Stream<?> parts
                            ? parts.iterator()
                            : List.of(document).iterator());
            openLists = document instanceof Stream<?> ? 1 : 0;
        }

        /** A step ends only within a list, so a document without lists is never streamed. */
        @Override
        public boolean writeNext() throws IOException {
            do {
                if (open.element().hasNext()) {
                    write(open.element().next());
                } else {
                    end();
                }
            } while (openLists == 0 && !open.isEmpty());
            return !open.isEmpty();
        }

        private void write(@Nullable Object value) throws IOException {
            if (value instanceof Part part) {
                part.writeTo(json);
            } else if (value instanceof Map.Entry<?, ?> field) {
                json.writeFieldName(String.valueOf(field.getKey()));
                write(field.getValue());
            } else if (value instanceof POJONode wrapper) {
                write(wrapper.getPojo());
            } else if (value instanceof ObjectNode object && openLists == 0) {
                json.writeStartObject();
                open.push(object.properties().iterator());
            } else if (value instanceof Iterable<?> list
                    && (value instanceof ArrayNode || !(value instanceof JsonNode))) {
                json.writeStartArray();
                open.push(list.iterator());
                openLists++;
            } else {
                json.writeObject(value);
            }
        }

        private void end() throws IOException {
            open.pop();
            if (open.isEmpty()) {
                if (isText) {
                    json.writeRaw('\n');
                }
                json.close();
            } else if (json.getOutputContext().inArray()) {
                json.writeEndArray();
                openLists--;
            } else {
                json.writeEndObject();
            }
        }
    }
}
