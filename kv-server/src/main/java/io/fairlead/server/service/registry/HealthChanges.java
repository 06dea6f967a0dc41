package io.fairlead.server.service.registry;

import java.util.Map;

/**
 * Recognizes the writes that no quota may refuse. They change only fields of a bounded size, so no series of them makes
 * a record grow without limit.
 */
final class HealthChanges {
    private static final int MAX_REASON_CHARS = 4096;

    /** Eureka stores a timestamp with a status. */
    private static final int MAX_NEW_EXTRAS_CHARS = 256;

    private static final ChangeInfo NO_CHANGE = new ChangeInfo(0, "", "");

    private HealthChanges() {}

    /** Whether the health or status differs, and nothing else does that could enlarge the record. */
    static boolean isOnlyHealth(Instance old, Instance after) {
        return differsInHealth(old, after)
                && reasonChars(after) <= Math.max(MAX_REASON_CHARS, reasonChars(old))
                && after.change().why().length() <= 2 * MAX_REASON_CHARS
                && extrasChars(after) <= Math.max(MAX_NEW_EXTRAS_CHARS, extrasChars(old))
                && withoutHealth(old).equals(withoutHealth(after));
    }

    private static boolean differsInHealth(Instance old, Instance after) {
        return old.status() != after.status()
                || old.override() != after.override()
                || old.healthy() != after.healthy()
                || old.nodeDown() != after.nodeDown()
                || old.silentState() != after.silentState()
                || old.isHeartbeatOverdue() != after.isHeartbeatOverdue()
                || !old.checks().equals(after.checks());
    }

    private static int reasonChars(Instance instance) {
        Overrides set = instance.overridesOrNone();
        return set.reason().length() + set.keptOn().length() + set.drainReason().length();
    }

    private static long extrasChars(Instance instance) {
        return instance.extras().entrySet().stream()
                .mapToLong(entry ->
                        (long) entry.getKey().length() + entry.getValue().length())
                .sum();
    }

    private static Instance withoutHealth(Instance instance) {
        return instance
                .withEachCheck(check -> check.withResult(CheckStatus.PASSING, "")
                        .withTimer(check.usesInstanceLease() ? check.timer() : 1))
                .withTimedOut(false)
                .toBuilder()
                .overrides(instance.overridesOrNone().withStatus(null).withDraining(false))
                .status(InstanceStatus.UP)
                .healthy(true)
                .nodeDown(false)
                .extras(Map.of())
                .registeredMillis(1)
                .upMillis(0)
                .change(NO_CHANGE)
                .build();
    }
}
