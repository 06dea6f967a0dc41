package io.fairlead.server.adapter.springconfig;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replaces <code>${name}</code> and <code>${name:default}</code> as Spring does. Names, defaults and values can contain
 * further placeholders. One without a value is kept, because the client may know it.
 *
 * <p><b>Threads:</b> one.
 */
final class Placeholders {
    private final Function<String, @Nullable Object> values;
    private final ExpansionMeter meter;
    private final Consumer<String> warn;
    private final Set<String> resolving = new HashSet<>();

    private static final class CycleException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CycleException(String name) {
            super("the placeholder ${" + name + "} refers to itself", null, false, false);
        }
    }

    /** {@code warn} is told of a placeholder that refers to itself. The text that contains it stays unchanged. */
    Placeholders(Function<String, @Nullable Object> values, ExpansionMeter meter, Consumer<String> warn) {
        this.warn = warn;
        this.values = values;
        this.meter = meter;
    }

    String resolve(String text) {
        try {
            return resolve(text, 0);
        } catch (CycleException e) {
            resolving.clear();
            warn.accept(String.valueOf(e.getMessage()));
            return text;
        }
    }

    private String resolve(String text, int depth) {
        int start = text.indexOf("${");
        if (start < 0) {
            return text;
        }
        SpringLimits.PLACEHOLDER_DEPTH.check(depth);
        meter.addText(text.length());
        int[] closing = closingBraces(text);
        StringBuilder result = new StringBuilder();
        int copied = 0;
        while (start >= 0) {
            int end = closing[start + 1];
            if (start > copied && text.charAt(start - 1) == '\\') {
                // JSON doubles the backslash that escapes a placeholder.
                boolean isDoubled = start - 1 > copied && text.charAt(start - 2) == '\\';
                result.append(text, copied, start - (isDoubled ? 2 : 1));
                copied = start;
            } else if (end > 0) {
                String value = valueOf(text.substring(start + 2, end), depth + 1);
                meter.addText(value.length());
                result.append(text, copied, start).append(value);
                copied = end + 1;
                start = end - 1;
            }
            start = text.indexOf("${", start + 2);
        }
        return result.append(text, copied, text.length()).toString();
    }

    /** For each opening brace, the index of the one that closes it; not positive if there is none. */
    private static int[] closingBraces(String text) {
        int[] closing = new int[text.length()];
        int open = -1; // Each open brace links to the enclosing one, as a number that is not positive.
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '{') {
                closing[i] = -open - 1;
                open = i;
            } else if (text.charAt(i) == '}' && open >= 0) {
                int enclosing = -closing[open] - 1;
                closing[open] = i;
                open = enclosing;
            }
        }
        return closing;
    }

    private String valueOf(String placeholder, int depth) {
        int separator = separatorIn(placeholder);
        if (separator < 0) {
            String name = resolve(placeholder, depth);
            return Objects.requireNonNullElse(lookUp(name, depth), "${" + name + "}");
        }
        String value = lookUp(placeholder, depth); // A name can contain a colon.
        if (value == null) {
            value = lookUp(resolve(placeholder.substring(0, separator), depth).replace("\\:", ":"), depth);
        }
        return value == null ? resolve(placeholder.substring(separator + 1), depth) : value;
    }

    private static int separatorIn(String placeholder) {
        int nesting = 0;
        for (int i = 0; i < placeholder.length(); i++) {
            char next = placeholder.charAt(i);
            if (next == ':' && nesting == 0 && (i == 0 || placeholder.charAt(i - 1) != '\\')) {
                return i;
            }
            nesting += next == '{' ? 1 : next == '}' ? -1 : 0;
        }
        return -1;
    }

    private @Nullable String lookUp(String name, int depth) {
        Object value = values.apply(name);
        if (value == null) {
            return null;
        }
        if (!resolving.add(name)) {
            throw new CycleException(name);
        }
        String resolved = resolve(value.toString(), depth);
        resolving.remove(name);
        return resolved;
    }
}
