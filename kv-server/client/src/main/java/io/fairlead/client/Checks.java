package io.fairlead.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Argument checks whose messages name the setting. */
final class Checks {
    private Checks() {}

    static String notBlank(String setting, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException("the " + setting + " must not be empty");
        }
        return value;
    }

    static Duration between(String setting, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException("the " + setting + " must be from " + min.toSeconds() + " to "
                    + max.toSeconds() + " seconds, not " + value.toMillis() + " ms");
        }
        return value;
    }
}
