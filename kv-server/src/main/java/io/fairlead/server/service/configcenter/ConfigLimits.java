package io.fairlead.server.service.configcenter;

import io.fairlead.server.limits.LimitGroup;

/** The limits of the config center. */
public final class ConfigLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Config center");

    private ConfigLimits() {}
}
