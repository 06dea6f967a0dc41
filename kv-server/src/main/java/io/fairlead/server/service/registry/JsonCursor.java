package io.fairlead.server.service.registry;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of JSON objects in sequence. Null reads as the default of its type. A value of another type, such as a
 * number in quotes, is converted as {@link Json#MAPPER} does it, because clients may have stored such values.
 */
final class JsonCursor {
    private final JsonParser parser;
    private final Map<String, SerializedString> usualSuccessors;
    private String name = "";

    /** Reads the value at the cursor. */
    interface ValueReader<T> {
        T read() throws IOException;
    }

    /** {@code usualSuccessors} is from {@link #successorsIn}. */
    JsonCursor(JsonParser parser, Map<String, SerializedString> usualSuccessors) {
        this.parser = parser;
        this.usualSuccessors = usualSuccessors;
    }

    /** Maps each name to the one that usually follows it. The parser matches an expected name without allocating it. */
    static Map<String, SerializedString> successorsIn(String usualOrder) {
        Map<String, SerializedString> successors = new HashMap<>();
        String previous = "";
        for (String next : usualOrder.split(" ", -1)) {
            successors.put(previous, new SerializedString(next));
            previous = next;
        }
        return successors;
    }

    /** Requires the present value to be an object. */
    void beginObject() {
        if (!parser.isExpectedStartObjectToken()) {
            throw mustBe("an object");
        }
    }

    /** Moves to the value of the next field. Returns false at the end of the object. */
    boolean nextField() throws IOException {
        SerializedString expected = usualSuccessors.get(name);
        if (expected == null) {
            parser.nextToken();
        } else {
            parser.nextFieldName(expected);
        }
        if (!parser.hasToken(JsonToken.FIELD_NAME)) {
            return false;
        }
        name = parser.currentName();
        parser.nextToken();
        return true;
    }

    String name() {
        return name;
    }

    boolean isNull() {
        return parser.hasToken(JsonToken.VALUE_NULL);
    }

    void skip() throws IOException {
        parser.skipChildren();
    }

    String text() throws IOException {
        if (parser.currentToken().isStructStart()) {
            throw mustBe("a string");
        }
        return isNull() ? "" : parser.getText();
    }

    int intValue() throws IOException {
        return parser.isExpectedNumberIntToken() ? parser.getIntValue() : convert(int.class, "a number");
    }

    long longValue() throws IOException {
        return parser.isExpectedNumberIntToken() ? parser.getLongValue() : convert(long.class, "a number");
    }

    double doubleValue() throws IOException {
        if (parser.getText().equals(InstanceJsonWriter.DEFAULT_WEIGHT)) {
            return 1;
        }
        return parser.currentToken().isNumeric() ? parser.getDoubleValue() : convert(double.class, "a number");
    }

    @Nullable Double doubleOrNull() throws IOException {
        return convert(Double.class, "a number");
    }

    boolean booleanValue() throws IOException {
        return parser.currentToken().isBoolean() ? parser.getBooleanValue() : convert(boolean.class, "true or false");
    }

    /** One of {@code constants}. The value must not be null. */
    <E extends Enum<E>> E constant(E[] constants) throws IOException {
        String text = parser.getText();
        for (E constant : constants) {
            if (constant.name().equals(text)) {
                return constant;
            }
        }
        return convert(constants[0].getDeclaringClass(), "one of " + Arrays.toString(constants));
    }

    <T> List<T> list(ValueReader<T> element) throws IOException {
        if (isNull()) {
            return List.of();
        }
        if (!parser.isExpectedStartArrayToken()) {
            throw mustBe("a list");
        }
        List<T> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(element.read());
        }
        return elements;
    }

    /** A map of strings, without the entries whose value is null. The server writes the names in order, but clients do not. */
    Map<String, String> textMap() throws IOException {
        if (isNull()) {
            return Map.of();
        }
        beginObject();
        List<String> parts = new ArrayList<>();
        boolean isSorted = true;
        while (nextField()) {
            if (!isNull()) {
                isSorted &= parts.isEmpty() || parts.get(parts.size() - 2).compareTo(name) < 0;
                parts.add(name);
                parts.add(text());
            }
        }
        if (isSorted) {
            return PackedMap.ofSorted(parts);
        }
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i < parts.size(); i += 2) {
            entries.put(parts.get(i), parts.get(i + 1));
        }
        return PackedMap.of(entries);
    }

    private <T> T convert(Class<T> type, String expected) throws IOException {
        try {
            return Json.MAPPER
                    .readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readValue(parser);
        } catch (MismatchedInputException e) {
            throw mustBe(expected);
        }
    }

    IllegalArgumentException unknownField() {
        return new IllegalArgumentException("unknown field '" + path() + "'");
    }

    private IllegalArgumentException mustBe(String expected) {
        return new IllegalArgumentException("'" + path() + "' must be " + expected);
    }

    private String path() {
        List<String> names = new ArrayList<>();
        for (JsonStreamContext at = parser.getParsingContext(); at != null; at = at.getParent()) {
            if (at.hasCurrentName()) {
                names.add(0, at.getCurrentName());
            }
        }
        return String.join(".", names);
    }
}
