package io.fairlead.server.logging;

import io.fairlead.server.limits.Limit;
import java.util.HexFormat;

/** Makes text that may come from a client safe for a log. <b>Threads:</b> any. */
final class LogText {
    static final String TRUNCATED = "...[truncated]";

    private LogText() {}

    /** Returns the text on one line, without credentials, and within the limit. */
    static String clean(CharSequence text, Limit limit) {
        return cut(escape(Secrets.redact(cut(text, limit))), limit);
    }

    /** Truncates text to the limit, without copying the rest. */
    static String cut(CharSequence text, Limit limit) {
        if (!limit.isExceededBy(text.length())) {
            return text.toString();
        }
        String start = text.subSequence(0, limit.maxInt() - TRUNCATED.length()).toString();
        // If the cut is in a URL's password, the @ that identifies it is gone.
        int authority = start.lastIndexOf("://") + "://".length();
        boolean endsInAuthority =
                authority >= "://".length() && start.indexOf('/', authority) < 0 && start.indexOf(' ', authority) < 0;
        return (endsInAuthority ? start.substring(0, authority) : start) + TRUNCATED;
    }

    /** Escapes the characters with which client input could forge log lines or control a terminal. */
    static String escape(String text) {
        if (text.codePoints().noneMatch(LogText::needsEscape)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(codePoint -> append(escaped, codePoint));
        return escaped.toString();
    }

    /** Appends a character, if necessary as an escape sequence that is also valid in JSON. */
    static void append(StringBuilder line, int codePoint) {
        if (!needsEscape(codePoint)) {
            line.appendCodePoint(codePoint);
            return;
        }
        for (char unit : Character.toChars(codePoint)) {
            line.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
    }

    /** The format characters include the bidirectional controls. */
    private static boolean needsEscape(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL -> codePoint != '\t';
            case Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE -> true;
            default -> false;
        };
    }
}
