package io.fairlead.server.api.http;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Collects the warnings about one request, which its response carries as {@code Warning: 299 - "text"}.
 *
 * <p><b>Threads:</b> any.
 */
public final class Warnings {
    // Proxies commonly limit all headers of a response to 4 KiB.
    private static final int MAX_WARNINGS = 5;
    private static final int MAX_CHARS = 250;

    private final List<String> values = new ArrayList<>();

    /** Adds a warning, unless it is a duplicate. The text may contain client input: it is escaped and truncated. */
    public void add(String text) {
        addValue(format(text));
    }

    /** Adds the warnings of a result that several requests share. */
    public void addAll(Warnings other) {
        other.values().forEach(this::addValue);
    }

    /** {@return whether there is no warning} */
    public synchronized boolean isEmpty() {
        return values.isEmpty();
    }

    private synchronized List<String> values() {
        return List.copyOf(values);
    }

    private synchronized void addValue(String value) {
        if (values.size() <= MAX_WARNINGS && !values.contains(value)) {
            values.add(values.size() < MAX_WARNINGS ? value : format("more warnings are omitted"));
        }
    }

    /** Returns the response with the warnings so far. */
    public synchronized WebResponse addTo(WebResponse response) {
        return values.isEmpty() ? response : response.withHeader("warning", String.join(", ", values));
    }

    private static String format(String text) {
        StringBuilder escaped = new StringBuilder();
        for (byte b : text.substring(0, Math.min(text.length(), MAX_CHARS + 1)).getBytes(StandardCharsets.UTF_8)) {
            if (escaped.length() >= MAX_CHARS) {
                escaped.append("...");
                break;
            }
            if (b < ' ' || b > '~' || b == '"' || b == '\\') {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            } else {
                escaped.append((char) b);
            }
        }
        return "299 - \"" + escaped + "\"";
    }
}
