package io.fairlead.server.service.registry;

import java.util.Collection;

/**
 * Counts of the instances of a service, and of their health checks.
 *
 * @param outOfService the instances that are unavailable {@linkplain Instance#wasTakenOutOfService on purpose}
 * @param offeredSilent those of the available instances that are {@linkplain SilentState#OFFERED silent}
 * @param withheld the silent instances that are {@linkplain SilentState#WITHHELD not offered}
 */
public record ServiceHealth(
        int instances,
        int available,
        int outOfService,
        int offeredSilent,
        int withheld,
        int passingChecks,
        int warningChecks,
        int criticalChecks) {
    /** Of a service without instances. */
    public static final ServiceHealth NONE = new ServiceHealth(0, 0, 0, 0, 0, 0, 0, 0);

    /** The available instances that are not silent. */
    public int live() {
        return available - offeredSilent;
    }

    static ServiceHealth of(Collection<RegisteredInstance> all) {
        int available = 0;
        int outOfService = 0;
        int offeredSilent = 0;
        int withheld = 0;
        int passing = 0;
        int warning = 0;
        int critical = 0;
        for (RegisteredInstance one : all) {
            boolean isAvailable = one.instance().isAvailable();
            available += isAvailable ? 1 : 0;
            offeredSilent += isAvailable && one.instance().silentState() == SilentState.OFFERED ? 1 : 0;
            withheld += one.instance().silentState() == SilentState.WITHHELD ? 1 : 0;
            outOfService += one.instance().wasTakenOutOfService() ? 1 : 0;
            for (Check check : one.instance().checks()) {
                passing += check.status() == CheckStatus.PASSING ? 1 : 0;
                warning += check.status() == CheckStatus.WARNING ? 1 : 0;
                critical += check.status() == CheckStatus.CRITICAL ? 1 : 0;
            }
        }
        return new ServiceHealth(
                all.size(), available, outOfService, offeredSilent, withheld, passing, warning, critical);
    }
}
