package io.fairlead.server.service.registry;

import org.jspecify.annotations.Nullable;

/**
 * What decides an instance's health, apart from its list of checks. The instances of a fleet share one object.
 *
 * @param ttlSeconds how long it stays registered without a heartbeat; 0 for no limit, or if a TTL check decides that
 * @param timeout how long it stays healthy without a heartbeat; null until it expires, or if a TTL check decides that
 * @param probe a probe that follows the instance's own address; its results are in the list of checks
 * @param isMarkedUnhealthy whether a client has declared an instance without checks unhealthy
 * @param isNodeDown whether its node has a critical check or is in maintenance mode
 * @param silentState whether callers get it while it is silent
 */
record Liveness(
        long ttlSeconds,
        @Nullable HeartbeatTimeout timeout,
        @Nullable HealthCheck probe,
        boolean isMarkedUnhealthy,
        boolean isNodeDown,
        SilentState silentState) {
    private static final Interner<Liveness> SHARED = new Interner<>();

    Liveness {
        if (ttlSeconds < 0) {
            throw new IllegalArgumentException("ttlSeconds must be positive, or 0 for no expiry, not " + ttlSeconds);
        }
    }

    Liveness withSilentState(SilentState state) {
        return new Liveness(ttlSeconds, timeout, probe, isMarkedUnhealthy, isNodeDown, state);
    }

    /** An equal object that other instances use, or this one. */
    Liveness shared() {
        return probe != null && !probe.further().isEmpty()
                ? this
                : SHARED.share(
                        this, hashCode(), probe == null ? 0 : probe.path().length());
    }
}
