package io.fairlead.chaos.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;

/**
 * Parses a model's requests and responses from the lines of a history file. An invalid line causes an
 * {@link IllegalArgumentException}.
 */
interface HistoryFormat<I, O> {
    /** Parses the request in a line of type {@code invoke}. */
    I parseRequest(JsonNode line);

    /** Parses the response in a line of type {@code ok}. */
    O parseResponse(I input, JsonNode line);

    /** Returns a JSON field, or throws if it is missing. */
    static JsonNode requireField(JsonNode line, String name) {
        JsonNode value = line.get(name);
        if (value == null) {
            throw new IllegalArgumentException("\"" + name + "\" is missing");
        }
        return value;
    }

    /** Returns a JSON field that must be an integer. */
    static long requireLong(JsonNode line, String name) {
        JsonNode value = requireField(line, name);
        if (!value.canConvertToLong() || !value.isIntegralNumber()) {
            throw new IllegalArgumentException("\"" + name + "\" is not an integer: " + value);
        }
        return value.longValue();
    }

    /** Returns a JSON field that must be a boolean. */
    static boolean requireBoolean(JsonNode line, String name) {
        JsonNode value = requireField(line, name);
        if (!value.isBoolean()) {
            throw new IllegalArgumentException("\"" + name + "\" is neither true nor false: " + value);
        }
        return value.booleanValue();
    }

    /** Returns the enum constant whose lower-case name is the value of a JSON field. */
    static <E extends Enum<E>> E requireEnum(Class<E> type, JsonNode line, String name) {
        String text = requireField(line, name).asText();
        StringBuilder known = new StringBuilder();
        for (E constant : type.getEnumConstants()) {
            String each = constant.name().toLowerCase(Locale.ROOT);
            if (each.equals(text)) {
                return constant;
            }
            known.append(known.isEmpty() ? "" : ", ").append(each);
        }
        throw new IllegalArgumentException("\"" + name + "\" is \"" + text + "\", must be one of: " + known);
    }
}
