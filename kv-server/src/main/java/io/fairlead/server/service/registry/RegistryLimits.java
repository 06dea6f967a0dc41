package io.fairlead.server.service.registry;

import io.fairlead.server.limits.LimitGroup;

/** The limits of the service registry. */
public final class RegistryLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Service registry");

    private RegistryLimits() {}
}
