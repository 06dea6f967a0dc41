package io.fairlead.server;

import java.time.Duration;

/**
 * Settings of the service registry. The leader's settings apply to the whole cluster.
 *
 * @param selfPreservation whether automatic removal is suspended when many instances go missing together
 * @param thresholdPercent self-preservation starts when more than this percentage of a namespace is lost
 * @param minInstances the number of lost instances in a namespace that never starts it
 * @param window the time over which losses are counted together
 * @param maxDuration the maximum time for which removal is suspended
 * @param overrideRetention how long an operator's overrides are kept after their instance has expired or disconnected
 */
public record RegistryRules(
        boolean selfPreservation,
        int thresholdPercent,
        int minInstances,
        Duration window,
        Duration maxDuration,
        Duration overrideRetention) {
    /** The default settings. */
    public static final RegistryRules DEFAULTS =
            new RegistryRules(true, 15, 3, Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofMinutes(10));
}
