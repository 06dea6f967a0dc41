package io.fairlead.server.logging;

import io.fairlead.server.limits.LimitGroup;

/** The limits of the log. */
public final class LogLimits {
    /** The limits of this class. */
    public static final LimitGroup GROUP = new LimitGroup("Log");

    private LogLimits() {}
}
