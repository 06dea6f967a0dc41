package io.fairlead.server.service.registry;

/**
 * How long an instance stays healthy without a heartbeat, if that is shorter than its TTL. Clients of some registries
 * expect an instance to be listed as unhealthy for a while before it expires.
 *
 * @param afterSeconds the timeout
 * @param isOver whether the timeout has passed and no heartbeat has arrived since
 */
public record HeartbeatTimeout(long afterSeconds, boolean isOver) {
    /** Validates the timeout. */
    public HeartbeatTimeout {
        if (afterSeconds < 1) {
            throw new IllegalArgumentException("the heartbeat timeout must be at least 1 second, not " + afterSeconds);
        }
    }

    /** The timeout, limited so that sums of times do not overflow. */
    public long afterMillis() {
        return Math.min(afterSeconds, Integer.MAX_VALUE) * 1000;
    }

    /** The same timeout, marked as elapsed or not. */
    HeartbeatTimeout withElapsed(boolean isElapsed) {
        return new HeartbeatTimeout(afterSeconds, isElapsed);
    }
}
