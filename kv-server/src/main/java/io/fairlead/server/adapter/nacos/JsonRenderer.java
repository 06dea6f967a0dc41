package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes a JSON tree a piece at a time. The items of its {@linkplain #lazy lazy lists} never exist all at once. */
final class JsonRenderer implements BodySource.Step {
    /** Lists beyond this size are written off the calling thread. */
    private static final int MAX_INLINE_BYTES = 256 << 10;

    private final JsonGenerator json;
    private final Deque<Iterator<?>> open = new ArrayDeque<>();
    private int openLists;

    JsonRenderer(Object value, OutputStream out) throws IOException {
        json = Json.MAPPER.createGenerator(out).disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
        open.push(List.of(value).iterator());
    }

    /** Returns a list for {@code putPOJO} whose items are converted while they are written. */
    static <T> Iterable<Object> lazy(Collection<T> items, Function<T, Object> view) {
        return () -> items.stream().map(view).iterator();
    }

    @Override
    public boolean writeNext() throws IOException {
        if (open.element().hasNext()) {
            write(open.element().next());
            return true;
        }
        open.pop();
        if (open.isEmpty()) {
            json.close();
        } else if (json.getOutputContext().inArray()) {
            json.writeEndArray();
            openLists--;
        } else {
            json.writeEndObject();
        }
        return !open.isEmpty();
    }

    private void write(@Nullable Object value) throws IOException {
        if (value instanceof Map.Entry<?, ?> field) {
            json.writeFieldName(String.valueOf(field.getKey()));
            write(field.getValue());
        } else if (value instanceof POJONode wrapper) {
            write(wrapper.getPojo());
        } else if (value instanceof ObjectNode object && openLists == 0) {
            json.writeStartObject();
            open.push(object.properties().iterator());
        } else if (value instanceof Iterable<?> list && (value instanceof ArrayNode || !(value instanceof JsonNode))) {
            json.writeStartArray();
            open.push(list.iterator());
            openLists++;
        } else {
            json.writeObject(value);
        }
    }

    /** Returns the text of a value; null if it contains a long list. */
    static byte @Nullable [] renderIfSmall(Object value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try {
            JsonRenderer renderer = new JsonRenderer(value, out);
            while (renderer.writeNext()) {
                if (renderer.openLists > 0 && out.size() > MAX_INLINE_BYTES) {
                    return null;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** Returns an HTTP body, which is streamed if it is large. */
    static HttpBody toBody(Object value) {
        byte[] small = renderIfSmall(value);
        return small != null
                ? HttpBody.of(small)
                : HttpBody.streamed(BodySource.of(out -> new JsonRenderer(value, out)));
    }

    /** Returns the text of a value in parts, which are reserved in {@code account}. Slow for a large value. */
    static List<byte[]> render(Object value, MemoryBudget memory, MemoryBudget.Account account) {
        List<byte[]> parts = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try {
            JsonRenderer renderer = new JsonRenderer(value, out);
            long size = 0;
            for (boolean hasMore = true; hasMore; ) {
                hasMore = renderer.writeNext();
                if (!hasMore || out.size() >= BodySource.CHUNK_BYTES) {
                    size += out.size();
                    if (size > MemoryBudget.SMALL_BYTES) {
                        memory.checkResponseSize(size);
                        account.reserve(out.size());
                    }
                    parts.add(out.toByteArray());
                    out.reset();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return parts;
    }
}
