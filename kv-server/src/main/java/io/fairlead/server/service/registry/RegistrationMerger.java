package io.fairlead.server.service.registry;

import org.jspecify.annotations.Nullable;

/** Decides what a registration replaces and what it keeps. */
final class RegistrationMerger {
    private RegistrationMerger() {}

    /** The record after {@code reported} has registered. {@code retained} applies if there is no {@code old} record. */
    static Instance merge(
            @Nullable Instance old,
            Overrides retained,
            Instance reported,
            ChangeInfo change,
            RegistrySnapshot registry) {
        // Many hosts use a service's name as its id, so what is retained for that id may be meant for another host.
        boolean isSharedId = reported.node() != null && reported.id().equalsIgnoreCase(reported.service());
        Overrides own = retained.keptOn().equals(reported.host()) ? retained.afterDeregistration() : Overrides.NONE;
        return registry.nodes().applyTo(merge(old, isSharedId ? own : retained, reported, change));
    }

    private static Instance merge(@Nullable Instance old, Overrides retained, Instance reported, ChangeInfo change) {
        long upMillis = reported.status() == InstanceStatus.UP ? change.atMillis() : 0;
        InstanceBuilder merged = (old == null ? reported : keepingResults(old, reported))
                .toBuilder().change(change);
        if (old == null) {
            // Eureka's clients and servers pass on a status override that they have seen elsewhere.
            return merged.overrides(retained.isEmpty() ? reported.overridesOrNone() : retained)
                    .registeredMillis(change.atMillis())
                    .upMillis(upMillis)
                    .build();
        }
        return merged.overrides(old.overridesOrNone())
                .healthy(true)
                .silence(heartbeatTimeout(old, reported))
                .silentState(old.silentState())
                .registeredMillis(old.registeredMillis())
                .upMillis(old.upMillis() != 0 ? old.upMillis() : upMillis)
                .build();
    }

    private static Instance keepingResults(Instance old, Instance reported) {
        return reported.withEachCheck(check -> {
            Check before = old.findCheck(check.id());
            return before == null || (before.status() != check.status() && old.hasReportedStatusOf(before))
                    ? check
                    : check.replacing(before);
        });
    }

    /** A registration ends a heartbeat timeout, unless the instance is to be unhealthy until its first heartbeat. */
    private static @Nullable HeartbeatTimeout heartbeatTimeout(Instance old, Instance reported) {
        HeartbeatTimeout wanted = reported.silence();
        return wanted == null || !wanted.isOver() || old.silence() == null
                ? wanted
                : wanted.withElapsed(old.isHeartbeatOverdue());
    }
}
