package io.fairlead.server.service.registry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the common form of a stored instance several times faster than Jackson's data binding, and without its warm-up.
 * Every member parses every registration, and all instances when it starts.
 *
 * <p>It accepts only what it is sure to read as Jackson does: ASCII without white space, and no checks, overrides or
 * node. For anything else, including every error, it returns null, and {@link InstanceJson} uses Jackson.
 */
final class CompactInstanceParser {
    /** Far below Jackson's limits for names and strings. */
    private static final int MAX_BYTES = 32 << 10;

    private static final int MAX_DIGITS = 15;
    private static final InstanceStatus[] STATUSES = InstanceStatus.values();

    /** In the order in which the server writes them. */
    private static final String[] FIELDS = {
        "namespace",
        "group",
        "service",
        "id",
        "host",
        "port",
        "securePort",
        "status",
        "healthy",
        "weight",
        "zone",
        "metadata",
        "ttlSeconds",
        "silence",
        "extras",
        "registeredMillis",
        "upMillis",
        "change"
    };

    private final byte[] json;
    private int nextField;
    private int next;
    private boolean isSupported = true;

    private CompactInstanceParser(byte[] json) {
        this.json = json;
    }

    /** Returns null if the text does not have the supported form. */
    static @Nullable Instance parse(byte[] json) {
        if (json.length > MAX_BYTES) {
            return null;
        }
        CompactInstanceParser parser = new CompactInstanceParser(json);
        InstanceBuilder builder = new InstanceBuilder();
        parser.expect("{");
        do {
            parser.readField(parser.fieldName(), builder);
        } while (parser.skip(","));
        parser.expect("}");
        return parser.isSupported && parser.next == json.length ? builder.build() : null;
    }

    /** Returns a constant, because allocating and hashing the names would take a third of the time. */
    private String fieldName() {
        require(skipQuote());
        for (int i = 0; i < FIELDS.length; i++) {
            String name = FIELDS[nextField++ % FIELDS.length];
            if (skip(name)) {
                expect("\":");
                return name;
            }
        }
        return "";
    }

    private void readField(String name, InstanceBuilder builder) {
        switch (name) {
            case "namespace" -> builder.namespace(text());
            case "group" -> builder.group(text());
            case "service" -> builder.service(text());
            case "id" -> builder.id(text());
            case "host" -> builder.host(text());
            case "port" -> builder.port(port());
            case "securePort" -> builder.securePort(port());
            case "status" -> builder.status(status());
            case "healthy" -> builder.healthy(bool());
            case "weight" -> builder.weight(weight());
            case "zone" -> builder.zone(text());
            case "metadata" -> builder.metadata(map());
            case "extras" -> builder.extras(map());
            case "ttlSeconds" -> builder.ttlSeconds(number());
            case "registeredMillis" -> builder.registeredMillis(number());
            case "upMillis" -> builder.upMillis(number());
            case "silence" -> builder.silence(silence());
            case "change" -> builder.change(change());
            default -> require(false);
        }
    }

    private @Nullable HeartbeatTimeout silence() {
        expect("{\"afterSeconds\":");
        long seconds = number();
        expect(",\"isOver\":");
        boolean isOver = bool();
        expect("}");
        require(seconds > 0);
        return isSupported ? new HeartbeatTimeout(seconds, isOver) : null;
    }

    private ChangeInfo change() {
        expect("{\"atMillis\":");
        long atMillis = number();
        expect(",\"why\":");
        String why = text();
        expect(",\"by\":");
        String by = text();
        expect("}");
        return new ChangeInfo(atMillis, why, by);
    }

    /** The server writes the names in order, but clients do not. */
    private Map<String, String> map() {
        List<String> parts = new ArrayList<>();
        boolean isSorted = true;
        expect("{");
        do {
            String name = text();
            expect(":");
            isSorted &= parts.isEmpty() || parts.get(parts.size() - 2).compareTo(name) < 0;
            parts.add(name);
            parts.add(text());
        } while (skip(","));
        expect("}");
        if (isSorted) {
            return PackedMap.ofSorted(parts);
        }
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i < parts.size(); i += 2) {
            entries.put(parts.get(i), parts.get(i + 1));
        }
        return entries;
    }

    private InstanceStatus status() {
        String name = text();
        for (InstanceStatus status : STATUSES) {
            if (status.name().equals(name)) {
                return status;
            }
        }
        require(false);
        return InstanceStatus.UP;
    }

    private boolean bool() {
        boolean isTrue = skip("true");
        require(isTrue || skip("false"));
        return isTrue;
    }

    private int port() {
        long number = number();
        require(number <= Integer.MAX_VALUE);
        return (int) number;
    }

    private double weight() {
        int start = next;
        long whole = number();
        if (!skip(".")) {
            return (double) whole;
        }
        long fraction = digits();
        return !isSupported || fraction == 0
                ? (double) whole
                : Double.parseDouble(new String(json, start, next - start, StandardCharsets.ISO_8859_1));
    }

    private long number() {
        int start = next;
        long value = digits();
        require(isSupported && (json[start] != '0' || next == start + 1));
        return value;
    }

    private long digits() {
        int start = next;
        long value = 0;
        while (next < json.length && json[next] >= '0' && json[next] <= '9') {
            value = 10 * value + (json[next++] - '0');
        }
        require(next > start && next - start <= MAX_DIGITS);
        return value;
    }

    private String text() {
        require(skipQuote());
        String plain = plainText();
        if (skipQuote() || !isSupported) {
            return plain;
        }
        StringBuilder text = new StringBuilder(plain);
        while (isSupported && !skipQuote()) {
            boolean isQuote = skip("\\\"");
            require(isQuote || skip("\\\\"));
            text.append(isQuote ? '"' : '\\').append(plainText());
        }
        return text.toString();
    }

    /** Up to the next quote, backslash, control character or byte that is not ASCII. */
    private String plainText() {
        int start = next;
        int end = start;
        while (end < json.length && json[end] >= ' ' && json[end] != '"' && json[end] != '\\') {
            end++;
        }
        next = end;
        return end == start ? "" : new String(json, start, end - start, StandardCharsets.ISO_8859_1);
    }

    private void expect(String token) {
        require(skip(token));
    }

    private boolean skipQuote() {
        boolean matches = next < json.length && json[next] == '"';
        next += matches ? 1 : 0;
        return matches;
    }

    private boolean skip(String token) {
        boolean matches = isSupported && next + token.length() <= json.length;
        for (int i = 0; matches && i < token.length(); i++) {
            matches = json[next + i] == token.charAt(i);
        }
        next += matches ? token.length() : 0;
        return matches;
    }

    /** After a failure, {@link #skip} matches nothing, so all loops end. */
    private void require(boolean condition) {
        isSupported &= condition;
    }
}
