package io.fairlead.server.service.registry;

import io.fairlead.kv.lease.LeaseTimers;
import io.fairlead.server.service.registry.SilentInstance.Capacity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides for {@link SelfPreservation}, during one term, which silent instances callers get. A silent instance is
 * <i>offered</i> while its service has too few live instances and there is a sign that it may be alive: it accepts
 * connections, or more instances are missing than usually fail together. It is <i>released</i> once it is known to be
 * gone, and <i>withheld</i> otherwise. Times are milliseconds of the leader's lease clock.
 *
 * <p>The decisions are written to the instances' records. Every protocol therefore applies them to its lookups and
 * reports them to its watchers, like any other change of health.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class SilentInstances {
    /** An instance that is removed within this time of its expiry needs no write before that. */
    private static final long REMOVAL_MILLIS = 1_000;
    /** A lease or timeout that has not been reported as due for this long is no longer due. */
    private static final long DUE_MILLIS = 5_000;
    /** Limits the load on the lease thread. */
    private static final int REVIEWED_PER_TICK = 20_000;

    private final Function<Instance, CompletionStage<Reachability>> connector;
    private final Function<String, NamespaceGuard> guards;
    private final int minInstances;
    private final long window;

    /** The service that has waited longest for a review is first. */
    private final Map<ServiceKey, Group> groups = new LinkedHashMap<>();
    /** The reasons for the release of the silent instances that are still registered. */
    private final Map<InstanceKey, String> released = new HashMap<>();
    /** By service, the instances that have replaced another one. */
    private final Map<ServiceKey, Map<String, Long>> replacements = new HashMap<>();

    private final Map<String, Integer> missingByNamespace = new HashMap<>();
    private final Map<InstanceKey, Decision> decisions = new LinkedHashMap<>();
    private int reviewBudget;

    /** The silent instances of one service. */
    private static final class Group {
        final Map<String, SilentInstance> byId = new TreeMap<>();
        int missing;
    }

    /**
     * A change of the record that was reviewed.
     *
     * @param state null if the instance has sent a heartbeat again
     */
    record Decision(RegisteredInstance reviewed, @Nullable SilentState state, String reason) {
        Instance applyTo(Instance old) {
            if (state == null) {
                return old.withTimedOut(false);
            }
            return old.isSilent() ? old.toBuilder().silentState(state).build() : old.silenced(old.withTtlOver(), state);
        }
    }

    SilentInstances(
            Function<Instance, CompletionStage<Reachability>> connector,
            Function<String, NamespaceGuard> guards,
            int minInstances,
            long window) {
        this.connector = connector;
        this.guards = guards;
        this.minInstances = minInstances;
        this.window = window;
    }

    /** Returns null for an instance that is not known to be silent. */
    @Nullable SilentInstance find(InstanceKey key) {
        Group group = groups.get(ServiceKey.of(key));
        return group == null ? null : group.byId.get(key.id());
    }

    /** Starts to track an instance, unless it is tracked already. See {@link SilentInstance} for the arguments. */
    SilentInstance track(RegisteredInstance record, long now, long timeoutMillis, boolean isTimeoutExact) {
        InstanceKey key = record.instance().key();
        return groups.computeIfAbsent(ServiceKey.of(key), any -> new Group())
                .byId
                .computeIfAbsent(key.id(), any -> {
                    SilentInstance added = new SilentInstance(record, now, timeoutMillis, isTimeoutExact);
                    added.releaseReason = released.get(key);
                    added.testConnection(connector, now);
                    return added;
                });
    }

    /** Whether an instance is known to be gone, so that its loss is no sign of a network failure. */
    boolean isReleased(InstanceKey key) {
        SilentInstance silent = find(key);
        return silent == null ? released.containsKey(key) : silent.releaseReason != null;
    }

    /** The record of an instance has changed; null means that there is none. */
    void onChanged(InstanceKey key, @Nullable RegisteredInstance after) {
        if (!released.isEmpty() && (after == null || !after.instance().isSilent())) {
            released.remove(key);
        }
        if (after == null && !replacements.isEmpty()) {
            replacements.computeIfPresent(ServiceKey.of(key), (service, ids) -> {
                ids.remove(key.id());
                return ids.isEmpty() ? null : ids;
            });
        }
    }

    /** Reviews the services that have silent instances, as many as one tick allows. */
    void review(ServiceReview review) {
        reviewBudget = Math.min(reviewBudget, 0) + REVIEWED_PER_TICK;
        for (int left = groups.size(); left > 0 && reviewBudget > 0; left--) {
            ServiceKey key = groups.keySet().iterator().next();
            Group group = Objects.requireNonNull(groups.remove(key));
            Service service = review.snapshot().find(key);
            group.byId.values().removeIf(silent -> !refresh(silent, service, review));
            if (service != null && !group.byId.isEmpty()) {
                Map<String, Long> ids = replacements.getOrDefault(key, new HashMap<>());
                group.missing = review.review(service, group.byId, ids);
                if (!ids.isEmpty()) {
                    replacements.put(key, ids);
                }
                groups.put(key, group);
                reviewBudget -= service.instances().size();
            }
        }
        missingByNamespace.clear();
        Map<String, List<SilentInstance>> unexplained = new TreeMap<>();
        groups.forEach((key, group) -> {
            missingByNamespace.merge(key.namespace(), group.missing, Integer::sum);
            group.byId.values().stream()
                    .filter(silent -> silent.isReviewed(review.now()) && silent.canBeOffered())
                    .forEach(unexplained.computeIfAbsent(key.namespace(), any -> new ArrayList<>())::add);
        });
        unexplained.forEach((namespace, silent) -> lookForMassLoss(namespace, silent, review));
    }

    /**
     * Instances that are cut off together time out one after another, so the first ones need the late instances of other
     * services as evidence. Those may still turn out to refuse connections, so only silent ones count permanently.
     */
    private void lookForMassLoss(String namespace, List<SilentInstance> silent, ServiceReview review) {
        long processes = silent.stream()
                .mapToLong(one -> review.processOf().applyAsLong(one.record))
                .distinct()
                .limit(minInstances + 1L)
                .count();
        if (processes + guards.apply(namespace).removedCount() > minInstances) {
            silent.forEach(one -> one.isPartOfMassLoss = true);
        } else if (silent.stream()
                .anyMatch(one -> one.capacity == Capacity.TOO_FEW && review.now() - one.since < one.timeoutMillis)) {
            missingByNamespace.merge(
                    namespace, (int) review.countLate(namespace, key -> !groups.containsKey(key)), Integer::sum);
        }
    }

    /** Takes the present record of an instance. Returns false if there is nothing more to decide about it. */
    private boolean refresh(SilentInstance silent, @Nullable Service service, ServiceReview review) {
        InstanceKey key = silent.record.instance().key();
        RegisteredInstance record = service == null ? null : service.find(key.id());
        decisions.remove(key);
        if (record == null || record.lease() != silent.record.lease()) {
            return false;
        }
        silent.record = record;
        Instance instance = record.instance();
        if (silent.isCheckDue && !silent.isLeaseDue && instance.checkStatus() != CheckStatus.CRITICAL) {
            return false;
        }
        LeaseTimers.Timer timer = record.lease() == 0 ? null : review.timers().find(record.lease());
        // A renewal counts from its arrival, which can be before the instance was found silent.
        if (timer != null && timer.renewedMillis() > silent.missingAt()) {
            if (instance.isTtlOver()) {
                // A member that had not applied the record yet has only renewed the lease.
                decisions.put(key, new Decision(record, null, Registry.HEARTBEATS_RESUMED));
                silent.capacity = null;
                return true;
            }
            silent.isLeaseDue = false;
            silent.dueAt = silent.isCheckDue ? silent.dueAt : Long.MIN_VALUE;
        }
        if (instance.silentState() == SilentState.NONE && silent.dueAt < review.now() - DUE_MILLIS) {
            if (silent.releaseReason != null && instance.isSilent()) {
                released.put(key, silent.releaseReason);
            }
            return false;
        }
        silent.testConnection(connector, review.now());
        return true;
    }

    /** Whether the service of an instance needs it, so that it is kept and offered. */
    boolean isNeeded(SilentInstance silent, long now) {
        String namespace = silent.record.instance().namespace();
        NamespaceGuard guard = guards.apply(namespace);
        return silent.capacity == Capacity.TOO_FEW
                && silent.isReviewed(now)
                && silent.canBeOffered()
                && guard.mayKeep(silent.since, now)
                && (silent.acceptsConnections()
                        || silent.isPartOfMassLoss
                        || guard.suspectsNetwork()
                        || missingByNamespace.getOrDefault(namespace, 0) > minInstances);
    }

    /** The state that a silent instance should have; null if that is not known yet. */
    @Nullable SilentState stateOf(SilentInstance silent, long now) {
        if (silent.capacity == null || (silent.capacity == Capacity.TOO_FEW && !silent.isReviewed(now))) {
            return null;
        }
        if (isNeeded(silent, now)) {
            return SilentState.OFFERED;
        }
        // An instance that stays registered without heartbeats must not count for ever.
        boolean isRecent =
                silent.isPartOfMassLoss || now - silent.neededAt < window || silent.dueAt >= now - DUE_MILLIS;
        boolean mayKeep = guards.apply(silent.record.instance().namespace()).mayKeep(silent.since, now);
        return silent.releaseReason == null && isRecent && mayKeep ? SilentState.WITHHELD : SilentState.NONE;
    }

    /** Decides on the changes of records, and returns for each namespace how many instances their services need. */
    Map<String, Integer> decide(long now) {
        Map<String, Integer> needed = new TreeMap<>();
        groups.forEach((key, group) -> group.byId.values().forEach(silent -> {
            SilentState state = stateOf(silent, now);
            if (state == SilentState.OFFERED) {
                silent.neededAt = now;
                needed.merge(key.namespace(), 1, Integer::sum);
            }
            if (state != null && needsWrite(silent, state, now)) {
                decisions.put(
                        silent.record.instance().key(), new Decision(silent.record, state, reason(silent, state)));
            }
        }));
        return needed;
    }

    private static boolean needsWrite(SilentInstance silent, SilentState state, long now) {
        Instance instance = silent.record.instance();
        if (instance.isSilent()) {
            boolean awaitsRemoval = silent.isLeaseDue && state == SilentState.NONE;
            return instance.silentState() == SilentState.OFFERED
                    ? state != SilentState.OFFERED
                    : instance.silentState() == SilentState.WITHHELD && state != SilentState.WITHHELD && !awaitsRemoval;
        }
        // The monitor of a heartbeat timeout writes the first state itself.
        return silent.isLeaseDue && (state == SilentState.OFFERED || now - silent.since >= REMOVAL_MILLIS);
    }

    private static String reason(SilentInstance silent, SilentState state) {
        if (silent.releaseReason != null) {
            return "silent, and " + silent.releaseReason;
        }
        return switch (state) {
            case OFFERED -> "silent, but offered because the service has too few live instances";
            case WITHHELD -> "silent, and not offered";
            case NONE -> "silent, and not offered again until it returns";
        };
    }

    boolean hasDecisions() {
        return !decisions.isEmpty();
    }

    /** Removes and returns the oldest decisions. One that is not written is made again. */
    List<Decision> takeDecisions(int max) {
        List<Decision> taken = new ArrayList<>();
        for (Iterator<Decision> all = decisions.values().iterator(); all.hasNext() && taken.size() < max; ) {
            taken.add(all.next());
            all.remove();
        }
        return taken;
    }
}
