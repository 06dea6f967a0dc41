package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The status of a health check, from best to worst. */
public enum CheckStatus {
    /** The check succeeds. */
    PASSING,
    /** The instance has a problem, but stays available. */
    WARNING,
    /** The instance is not available. */
    CRITICAL;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** The name in lower case, as the APIs spell it. */
    @JsonValue
    public String text() {
        return text;
    }

    /** The worse of the two. */
    public CheckStatus worst(CheckStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /**
     * Parses a name in lower case.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    @JsonCreator
    public static CheckStatus of(String text) {
        for (CheckStatus status : values()) {
            if (status.text.equals(text)) {
                return status;
            }
        }
        throw new IllegalArgumentException("the status of a check must be 'passing', 'warning' or 'critical'");
    }
}
