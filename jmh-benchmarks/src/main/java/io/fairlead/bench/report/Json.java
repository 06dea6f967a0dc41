package io.fairlead.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes and parses JSON as maps, lists, strings, numbers, booleans and null. It is a minimal implementation, meant
 * only for benchmark result files.
 */
public final class Json {
    private final String text;
    private int position;

    private Json(String text) {
        this.text = text;
    }

    /** Writes a value, indented. Numbers that are not finite become null. */
    public static String write(@Nullable Object value) {
        StringBuilder out = new StringBuilder();
        write(value, "", out);
        return out.append('\n').toString();
    }

    private static void write(@Nullable Object value, String indent, StringBuilder out) {
        if (value instanceof Map<?, ?> map) {
            writeMap(map, indent, out);
        } else if (value instanceof List<?> list) {
            writeList(list, indent, out);
        } else if (value instanceof Double number) {
            out.append(Double.isFinite(number) ? formatNumber(number) : "null");
        } else if (value instanceof Number || value instanceof Boolean || value == null) {
            out.append(value);
        } else {
            writeQuotedString(value.toString(), out);
        }
    }

    private static String formatNumber(double number) {
        double rounded = Math.rint(number * 1000) / 1000;
        return rounded == Math.rint(rounded) && Math.abs(rounded) < 1e15
                ? Long.toString((long) rounded)
                : Double.toString(rounded);
    }

    private static void writeMap(Map<?, ?> map, String indent, StringBuilder out) {
        if (map.isEmpty()) {
            out.append("{}");
            return;
        }
        String inner = indent + "  ";
        String separator = "{\n";
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.append(separator).append(inner);
            writeQuotedString(String.valueOf(entry.getKey()), out);
            out.append(": ");
            write(entry.getValue(), inner, out);
            separator = ",\n";
        }
        out.append('\n').append(indent).append('}');
    }

    private static void writeList(List<?> list, String indent, StringBuilder out) {
        boolean flat = list.stream().noneMatch(element -> element instanceof Map || element instanceof List);
        String inner = indent + "  ";
        String separator = "[";
        for (Object element : list) {
            out.append(separator).append(flat ? "" : "\n" + inner);
            write(element, inner, out);
            separator = flat ? ", " : ",";
        }
        out.append(list.isEmpty() ? "[" : flat ? "" : "\n" + indent).append(']');
    }

    private static void writeQuotedString(String string, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ') {
                out.append(String.format("\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /**
     * Parses a JSON value.
     *
     * @throws IllegalArgumentException if the text is invalid; the message gives the position
     */
    public static @Nullable Object parse(String text) {
        Json json = new Json(text);
        Object value = json.parseValue();
        json.skipWhitespace();
        if (json.position < text.length()) {
            throw json.syntaxError("unexpected text after the value");
        }
        return value;
    }

    /** Parses a JSON object. */
    @SuppressWarnings("unchecked") // Parsed objects always have string keys.
    public static Map<String, @Nullable Object> parseObject(String text) {
        if (parse(text) instanceof Map<?, ?> map) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new IllegalArgumentException("not an object");
    }

    private @Nullable Object parseValue() {
        skipWhitespace();
        char c = peek();
        if (c == '{') {
            return parseMap();
        } else if (c == '[') {
            return parseArray();
        } else if (c == '"') {
            return parseString();
        }
        int from = position;
        while (position < text.length() && ",]} \n\r\t".indexOf(text.charAt(position)) < 0) {
            position++;
        }
        return parseScalar(text.substring(from, position));
    }

    private @Nullable Object parseScalar(String word) {
        return switch (word) {
            case "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> parseNumber(word);
        };
    }

    private Double parseNumber(String word) {
        try {
            return Double.valueOf(word);
        } catch (NumberFormatException e) {
            throw syntaxError("'" + word + "' is not a valid value");
        }
    }

    private Map<String, @Nullable Object> parseMap() {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        position++;
        skipWhitespace();
        while (peek() != '}') {
            String key = parseString();
            skipWhitespace();
            consumeExpectedChar(':');
            map.put(key, parseValue());
            skipWhitespace();
            if (peek() == ',') {
                position++;
                skipWhitespace();
            } else if (peek() != '}') {
                throw syntaxError("expected , or }");
            }
        }
        position++;
        return map;
    }

    private List<@Nullable Object> parseArray() {
        List<@Nullable Object> list = new ArrayList<>();
        position++;
        skipWhitespace();
        while (peek() != ']') {
            list.add(parseValue());
            skipWhitespace();
            if (peek() == ',') {
                position++;
            } else if (peek() != ']') {
                throw syntaxError("expected , or ]");
            }
            skipWhitespace();
        }
        position++;
        return list;
    }

    private String parseString() {
        consumeExpectedChar('"');
        StringBuilder out = new StringBuilder();
        while (peek() != '"') {
            char c = text.charAt(position++);
            out.append(c == '\\' ? parseEscape() : c);
        }
        position++;
        return out.toString();
    }

    private char parseEscape() {
        char c = peek();
        position++;
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'u' -> {
                position += 4;
                yield (char) Integer.parseInt(text.substring(position - 4, position), 16);
            }
            default -> c;
        };
    }

    private void consumeExpectedChar(char c) {
        if (peek() != c) {
            throw syntaxError("expected " + c);
        }
        position++;
    }

    private char peek() {
        if (position >= text.length()) {
            throw syntaxError("unexpected end");
        }
        return text.charAt(position);
    }

    private void skipWhitespace() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
    }

    private IllegalArgumentException syntaxError(String message) {
        return new IllegalArgumentException(message + " at position " + position);
    }
}
