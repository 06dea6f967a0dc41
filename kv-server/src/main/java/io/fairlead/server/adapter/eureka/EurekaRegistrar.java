package io.fairlead.server.adapter.eureka;

import io.fairlead.server.eureka.EurekaRules;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies registrations, heartbeats and operator changes with Eureka's semantics. A client versions its data with a
 * timestamp from its own clock, {@code lastDirtyTimestamp}, and sends it with each message. If the stored copy is
 * older, the client is asked to re-register. A stale registration that arrives late changes nothing.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
record EurekaRegistrar(Registry registry, EurekaRules rules, RenewalTimes renewals) {
    /** The timestamp of a message that has no {@code lastDirtyTimestamp}. */
    static final long NO_TIMESTAMP = -1;

    /** Reads this member's snapshot of all instances. */
    CompletionStage<RegistrySnapshot> directory(Caller caller) {
        return registry.snapshot(caller, InstanceKey.ofNamespace(InstanceKey.DEFAULT_NAMESPACE), Freshness.LOCAL);
    }

    /** Finds an instance in this member's snapshot; null if it is absent. */
    CompletionStage<@Nullable RegisteredInstance> find(Caller caller, InstanceKey key) {
        return registry.snapshot(caller, key.range(), Freshness.LOCAL).thenApply(directory -> directory.find(key));
    }

    /** Registers an instance. A registration that arrives after a newer one is only treated as a heartbeat. */
    CompletionStage<Boolean> register(Caller caller, Instance instance) {
        return registry.register(
                        caller,
                        instance.key(),
                        known -> known != null && isStale(instance, known) ? known : withKeptStatus(instance, known))
                .thenApply(registered -> true);
    }

    /**
     * Registers an instance replicated from another server, unless the stored copy is at least as recent. A Eureka server
     * replicates an operator's change of metadata as a registration with an unchanged timestamp.
     */
    CompletionStage<Boolean> registerReplicated(Caller caller, Instance instance) {
        long dirty = dirtyMillisOf(instance);
        return registry.register(caller, instance.key(), known -> {
                    long knownDirty = known == null ? NO_TIMESTAMP : dirtyMillisOf(known);
                    if (known == null || dirty > knownDirty) {
                        return instance;
                    }
                    Instance renewed = known.withTimedOut(false);
                    return dirty == knownDirty && EurekaMetadata.isOfEureka(known)
                            ? renewed.withoutOverrides().toBuilder()
                                    .metadata(instance.metadata())
                                    .zone(instance.zone())
                                    .build()
                            : renewed;
                })
                .thenApply(registered -> true);
    }

    private Instance withKeptStatus(Instance instance, @Nullable Instance known) {
        InstanceStatus before = known == null
                ? InstanceStatus.UNKNOWN
                : known.withoutOverrides().status();
        return rules.keepsStatus() && isUpOrOutOfService(instance.status()) && isUpOrOutOfService(before)
                ? instance.toBuilder().status(before).build()
                : instance;
    }

    private static boolean isUpOrOutOfService(InstanceStatus status) {
        return status == InstanceStatus.UP || status == InstanceStatus.OUT_OF_SERVICE;
    }

    private static boolean isStale(Instance sent, Instance known) {
        long dirty = dirtyMillisOf(sent);
        return dirty != NO_TIMESTAMP && dirty < dirtyMillisOf(known);
    }

    /**
     * Renews an instance's lease.
     *
     * @param dirtyMillis the sender's {@code lastDirtyTimestamp}
     * @return false if the instance must re-register: it is not registered, the stored copy is outdated, or its status
     *     is {@code UNKNOWN}
     */
    CompletionStage<Boolean> renew(Caller caller, InstanceKey key, long dirtyMillis) {
        // The server reads, because no rate limit may refuse a heartbeat.
        return registry.authorizeWrite(caller, key)
                .thenCompose(allowed -> find(Caller.SERVER, key))
                .thenCompose(known -> {
                    if (known != null) {
                        long knownMillis = dirtyMillisOf(known.instance());
                        boolean isOutdated = knownMillis != NO_TIMESTAMP && dirtyMillis > knownMillis;
                        if (isOutdated || InstanceInfoJson.status(known.instance()) == InstanceStatus.UNKNOWN) {
                            return CompletableFuture.completedFuture(false);
                        }
                    }
                    return registry.renew(caller, key).thenApply(isKnown -> {
                        if (isKnown && known != null) {
                            renewals.onHeartbeat(known.lease());
                        }
                        return isKnown;
                    });
                });
    }

    CompletionStage<Boolean> cancel(Caller caller, InstanceKey key) {
        return registry.deregister(caller, key, "deregistered");
    }

    /** Sets a status override, which takes precedence over the status that the instance reports. */
    CompletionStage<Boolean> overrideStatus(Caller caller, InstanceKey key, InstanceStatus status, long dirtyMillis) {
        return status == InstanceStatus.UNKNOWN
                ? deleteStatusOverride(caller, key, status, dirtyMillis)
                : change(
                        caller,
                        key,
                        "status set to " + status,
                        old -> withDirtyTimestamp(status == InstanceStatus.UP ? old.undrained() : old, dirtyMillis)
                                .withOverrides(set -> set.withStatus(status)));
    }

    /**
     * Removes the status override.
     *
     * @param status the status to apply instead. With {@link InstanceStatus#UNKNOWN}, a Eureka client is asked to re-register
     *     at its next heartbeat, and an instance of another protocol keeps the status that it has reported
     */
    CompletionStage<Boolean> deleteStatusOverride(
            Caller caller, InstanceKey key, InstanceStatus status, long dirtyMillis) {
        return change(
                caller,
                key,
                "status override removed",
                old -> status == InstanceStatus.UNKNOWN && (old.override() == null || !EurekaMetadata.isOfEureka(old))
                        ? old.undrained().withOverrides(set -> set.withStatus(null))
                        : withDirtyTimestamp(old.undrained(), dirtyMillis).toBuilder()
                                .override(null)
                                .status(status)
                                .build());
    }

    CompletionStage<Boolean> addMetadata(Caller caller, InstanceKey key, Map<String, String> entries) {
        String zone = entries.get(InstanceMapping.ZONE);
        return change(
                caller,
                key,
                "metadata changed",
                old -> old.withOverrides(
                        set -> (zone == null ? set : set.withZone(zone)).mergeMetadata(entries, Set.of())));
    }

    private CompletionStage<Boolean> change(
            Caller caller, InstanceKey key, String why, UnaryOperator<Instance> change) {
        return registry.change(caller, key, why, change).thenApply(changed -> changed != null);
    }

    private static Instance withDirtyTimestamp(Instance instance, long dirtyMillis) {
        if (dirtyMillis <= dirtyMillisOf(instance)) {
            return instance;
        }
        Map<String, String> extras = new TreeMap<>(instance.extras());
        extras.put(EurekaMetadata.key(EurekaMetadata.DIRTY_TIMESTAMP), Long.toString(dirtyMillis));
        return instance.toBuilder().extras(extras).build();
    }

    /** Returns when the client last changed an instance, or {@link #NO_TIMESTAMP} if it has not said so. */
    static long dirtyMillisOf(Instance instance) {
        return EurekaMetadata.get(instance, EurekaMetadata.DIRTY_TIMESTAMP, NO_TIMESTAMP);
    }
}
