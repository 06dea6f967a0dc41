package io.fairlead.server.service.registry;

/** The result of an attempt to connect to an instance. */
public enum Reachability {
    /** The connection was accepted. */
    CONNECTED,
    /** The host is reachable, and nothing listens on the port. */
    REFUSED,
    /** There was no response, or no attempt. The instance may be dead, or only cut off from this member. */
    UNKNOWN
}
