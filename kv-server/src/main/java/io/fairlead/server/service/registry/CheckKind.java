package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** Where the status of a health check comes from. */
public enum CheckKind {
    /** A client sets the status, which lasts until it is set again. */
    NONE,
    /** A client reports the status, and must repeat that within a time to live. */
    TTL,
    /** A member sends an HTTP request. */
    HTTP,
    /** A member opens a TCP connection. */
    TCP,
    /** A member calls the gRPC health service. */
    GRPC;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** The name in lower case, as the APIs spell it. */
    @JsonValue
    public String text() {
        return text;
    }

    /** Whether the members run the check. */
    public boolean isProbed() {
        return this != NONE && this != TTL;
    }

    /**
     * Parses a name in lower case.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    @JsonCreator
    public static CheckKind of(String text) {
        for (CheckKind kind : values()) {
            if (kind.text.equals(text)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("the kind of a check must be 'http', 'tcp', 'grpc', 'ttl' or 'none'");
    }
}
