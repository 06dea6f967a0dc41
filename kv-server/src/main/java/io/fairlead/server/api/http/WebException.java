package io.fairlead.server.api.http;

import java.util.function.Supplier;

/** Fails a request with an HTTP status and an error message. */
public final class WebException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    /** Creates an exception with an HTTP status and a human-readable message. */
    public WebException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /** Runs a parser of the client's input, and reports its {@link IllegalArgumentException} with the status 400. */
    public static <T> T validated(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new WebException(400, String.valueOf(e.getMessage()));
        }
    }
}
