package io.fairlead.server.transport;

import io.fairlead.server.limits.LimitGroup;

/** The limits of ports, connections and requests. */
public final class TransportLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Connections and requests");

    private TransportLimits() {}
}
