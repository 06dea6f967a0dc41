package io.fairlead.server.bootstrap;

import io.fairlead.server.StartException;

/** The member must not run with its data directory and options. A restart does not help until the operator has acted. */
public final class RefusedStartException extends StartException {
    private static final long serialVersionUID = 1L;

    RefusedStartException(String message) {
        super(message);
    }

    RefusedStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
