package io.fairlead.server;

/** Exists for compatibility. A {@link Server} does not report it, because it restarts itself to take its cluster's IDs. */
public final class RestartRequiredException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private RestartRequiredException() {}
}
