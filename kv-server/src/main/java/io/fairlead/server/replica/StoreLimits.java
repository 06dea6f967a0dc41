package io.fairlead.server.replica;

import io.fairlead.server.limits.LimitGroup;

/** The limits of the store and the cluster. */
public final class StoreLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Keys, leases and users");

    private StoreLimits() {}
}
