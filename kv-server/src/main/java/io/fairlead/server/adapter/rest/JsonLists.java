package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.service.configcenter.CostlyWork;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object that ends with arrays. Their items are converted one at a time, so there is never a tree of the whole.
 *
 * <p><b>Threads:</b> any, once the arrays have been added. The items must not change.
 */
final class JsonLists implements BodySource.Writer {
    private final ObjectNode head;
    private final Map<String, Supplier<Iterator<? extends JsonNode>>> arrays = new LinkedHashMap<>();

    /** {@code head} has the fields that precede the arrays. */
    JsonLists(ObjectNode head) {
        this.head = head;
    }

    /** Adds an array. {@code toJson} returns null to leave an item out. */
    <T> JsonLists add(String name, Supplier<? extends Collection<T>> items, Function<T, @Nullable JsonNode> toJson) {
        arrays.put(
                name,
                () -> items.get().stream().map(toJson).filter(Objects::nonNull).iterator());
        return this;
    }

    @Override
    public BodySource.Step open(OutputStream out) throws IOException {
        JsonGenerator json = Json.MAPPER.createGenerator(new OutputStreamWriter(out, StandardCharsets.UTF_8));
        json.writeStartObject();
        for (Map.Entry<String, JsonNode> field : head.properties()) {
            json.writeFieldName(field.getKey());
            json.writeRawValue(RegistryJson.text(field.getValue()));
        }
        Iterator<String> names = arrays.keySet().iterator();
        return new BodySource.Step() {
            private Iterator<? extends JsonNode> items = Collections.emptyIterator();

            @Override
            public boolean writeNext() throws IOException {
                if (items.hasNext()) {
                    json.writeRawValue(RegistryJson.text(items.next()));
                    return true;
                }
                if (json.getOutputContext().inArray()) {
                    json.writeEndArray();
                }
                if (names.hasNext()) {
                    String name = names.next();
                    json.writeArrayFieldStart(name);
                    items = Objects.requireNonNull(arrays.get(name)).get();
                    return true;
                }
                json.writeEndObject();
                json.writeRaw('\n');
                json.flush();
                return false;
            }
        };
    }

    /** Returns the body if it is small enough to be rendered on any thread; otherwise empty. */
    Optional<HttpBody> renderIfSmall() {
        return render(new ByteArrayOutputStream(), BodySource.CHUNK_BYTES);
    }

    /** Renders the body within the memory budget. Throws if it is too large. */
    HttpBody render(MemoryBudget memory) {
        try (ResponseBuffer buffer = new ResponseBuffer(memory)) {
            return render(buffer, Integer.MAX_VALUE).orElseThrow();
        }
    }

    private Optional<HttpBody> render(ByteArrayOutputStream out, int maxBytes) {
        try {
            BodySource.Step step = open(out);
            while (step.writeNext()) {
                if (out.size() > maxBytes) {
                    return Optional.empty();
                }
            }
            return Optional.of(HttpBody.of(out.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Streams the body. Use it only for items that are in memory anyway, because a slow client keeps them. */
    HttpBody streamed() {
        return HttpBody.streamed(BodySource.of(this));
    }

    /** Responds with items that are in memory anyway. */
    WebResponse toResponse() {
        return RegistryJson.response(renderIfSmall().orElseGet(this::streamed));
    }

    /** Responds with items that were read for this request alone, which take about {@code heapBytes}. */
    CompletionStage<WebResponse> toResponse(MemoryBudget memory, long heapBytes) {
        return CostlyWork.render(memory, heapBytes, () -> RegistryJson.response(render(memory)));
    }
}
