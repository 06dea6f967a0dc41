package io.fairlead.server.api.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The decoded name-value pairs of a request: its headers or its query parameters. */
public interface RequestFields {
    /** {@return the first value for a name, or null} */
    @Nullable String get(String name);

    /** {@return all pairs in order; a name may occur more than once} */
    List<Map.Entry<String, String>> all();

    /** {@return all values for a name, which is compared without case} */
    default Stream<String> getAll(String name) {
        return all().stream()
                .filter(field -> field.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue);
    }

    /** {@return the first value for a name, stripped, unless it is missing or blank} */
    default Optional<String> find(String name) {
        String value = get(name);
        return value == null || value.isBlank() ? Optional.empty() : Optional.of(value.strip());
    }

    /** {@return whether a flag is set: {@code ?pretty}, {@code ?pretty=true}, {@code ?pretty=1}} */
    default boolean isEnabled(String name) {
        String value = get(name);
        return value != null && !value.equalsIgnoreCase("false") && !value.equals("0");
    }

    /**
     * Parses an integer field.
     *
     * @param defaultValue the result if the field is missing or blank
     * @throws WebException if the value is not an integer or is out of range
     */
    default long number(String name, long defaultValue, long min, long max) {
        Optional<String> text = find(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            long value = Long.parseLong(text.get());
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a value that is out of range.
        }
        throw new WebException(
                400, name + " must be an integer from " + min + " to " + max + ", not '" + text.get() + "'");
    }
}
