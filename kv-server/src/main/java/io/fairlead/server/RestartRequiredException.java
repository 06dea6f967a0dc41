package io.fairlead.server;

/** A member without data has found its cluster only after it started, and needs a restart to take its IDs. */
public final class RestartRequiredException extends RuntimeException {
    static final String MESSAGE = "found the running cluster after the start; this member joins it at its next start";

    private static final long serialVersionUID = 1L;

    RestartRequiredException() {
        super(MESSAGE);
    }
}
