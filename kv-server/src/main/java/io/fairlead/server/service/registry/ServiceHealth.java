package io.fairlead.server.service.registry;

import java.util.Collection;

/**
 * Counts of the instances of a service, and of their health checks.
 *
 * @param outOfService the instances that are unavailable {@linkplain Instance#wasTakenOutOfService on purpose}
 */
public record ServiceHealth(
        int instances, int available, int outOfService, int passingChecks, int warningChecks, int criticalChecks) {
    /** Of a service without instances. */
    public static final ServiceHealth NONE = new ServiceHealth(0, 0, 0, 0, 0, 0);

    static ServiceHealth of(Collection<RegisteredInstance> all) {
        int available = 0;
        int outOfService = 0;
        int passing = 0;
        int warning = 0;
        int critical = 0;
        for (RegisteredInstance one : all) {
            available += one.instance().isAvailable() ? 1 : 0;
            outOfService += one.instance().wasTakenOutOfService() ? 1 : 0;
            for (Check check : one.instance().checks()) {
                passing += check.status() == CheckStatus.PASSING ? 1 : 0;
                warning += check.status() == CheckStatus.WARNING ? 1 : 0;
                critical += check.status() == CheckStatus.CRITICAL ? 1 : 0;
            }
        }
        return new ServiceHealth(all.size(), available, outOfService, passing, warning, critical);
    }
}
