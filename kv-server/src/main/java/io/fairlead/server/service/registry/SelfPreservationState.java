package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.server.common.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The namespaces in which {@link SelfPreservation} is active. The store and the HTTP API use the same JSON.
 *
 * @param holds ordered by namespace
 */
public record SelfPreservationState(List<Hold> holds) {
    static final SelfPreservationState INACTIVE = new SelfPreservationState(List.of());

    /** Further namespaces are held too, but appear only in the totals. */
    private static final int MAX_LISTED_CHARS = 128 << 10;

    /**
     * Self-preservation in one namespace.
     *
     * @param namespace empty if a leader of an earlier release holds all namespaces
     * @param held how many missing instances are kept
     * @param total how many instances can be removed automatically
     * @param sinceMillis when it became active, since 1970
     * @param activeSeconds for how long it has been active
     * @param isEnded whether a user has asked the leader to end it
     */
    public record Hold(String namespace, int held, int total, long sinceMillis, long activeSeconds, boolean isEnded) {}

    /** The number of kept instances in all namespaces. */
    public int held() {
        return holds.stream().mapToInt(Hold::held).sum();
    }

    boolean has(String namespace) {
        return holds.stream().anyMatch(hold -> hold.namespace.equals(namespace));
    }

    SelfPreservationState filter(Predicate<Hold> condition) {
        return new SelfPreservationState(holds.stream().filter(condition).toList());
    }

    SelfPreservationState withEnded(String namespace) {
        return new SelfPreservationState(holds.stream()
                .map(one -> one.namespace.equals(namespace)
                        ? new Hold(namespace, one.held, one.total, one.sinceMillis, one.activeSeconds, true)
                        : one)
                .toList());
    }

    /** Durations are rounded down to a multiple of {@code precisionSeconds}. */
    String toJson(long precisionSeconds) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        if (holds.isEmpty()) {
            return json.put("held", 0).toString();
        }
        Hold oldest = Collections.max(holds, Comparator.comparingLong(Hold::activeSeconds));
        ArrayNode list = write(json, oldest, precisionSeconds)
                .put("held", held())
                .put("of", holds.stream().mapToInt(Hold::total).sum())
                .putArray("namespaces");
        int chars = 0;
        for (Hold hold : holds) {
            if (!hold.namespace.isEmpty() && chars < MAX_LISTED_CHARS) {
                ObjectNode entry = write(list.addObject().put("namespace", hold.namespace), hold, precisionSeconds);
                chars += entry.toString().length();
                if (hold.isEnded) {
                    entry.put("ended", true);
                }
            }
        }
        return json.toString();
    }

    private static ObjectNode write(ObjectNode json, Hold hold, long precisionSeconds) {
        return json.put("held", hold.held)
                .put("of", hold.total)
                .put("sinceMillis", hold.sinceMillis)
                .put("activeSeconds", hold.activeSeconds / precisionSeconds * precisionSeconds);
    }

    /** Throws an {@link IllegalArgumentException} if the value is malformed. */
    static SelfPreservationState parse(ByteString value) {
        if (value.size() > 4 * MAX_LISTED_CHARS) {
            throw new IllegalArgumentException("the value is too long");
        }
        try {
            JsonNode json = Json.MAPPER.readTree(value.toStringUtf8());
            List<Hold> holds = new ArrayList<>();
            json.path("namespaces").forEach(entry -> holds.add(parseHold(entry)));
            return new SelfPreservationState(holds.isEmpty() ? List.of(parseHold(json)) : holds);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the value is not JSON", e);
        }
    }

    private static Hold parseHold(JsonNode json) {
        long seconds = json.path("activeSeconds").asLong();
        if (!json.isObject() || seconds < 0 || seconds > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("the value is not a JSON object with a valid 'activeSeconds'");
        }
        return new Hold(
                json.path("namespace").asText(),
                json.path("held").asInt(),
                json.path("of").asInt(),
                json.path("sinceMillis").asLong(),
                seconds,
                json.path("ended").asBoolean());
    }
}
