package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The revisions since which parts of the catalog have not changed. Until a part changes, that is the last change
 * of any part before the member loaded the registry.
 */
public final class CatalogRevisions {
    /** Nodes that are gone leave no entry of their own, so that memory stays bounded. */
    private static final int REMOVAL_SLOTS = 256;

    /** For the same reason, further scopes share their revisions. The default scope always has its own. */
    private static final int MAX_SCOPES = 256;

    private static final Comparator<RegistryScope> BY_NAME =
            Comparator.comparing(RegistryScope::namespace).thenComparing(RegistryScope::group);

    private final Changes ofRecords;
    private final Changes ofDefault;
    private final RankedTree<Map.Entry<RegistryScope, Changes>> byScope;
    private final Changes ofOthers;

    /**
     * The last changes by the instances of a scope, or by the records of nodes.
     *
     * @param any of anything
     * @param names of the names and tags of the services
     * @param nodes of the list of nodes
     * @param removals the last time that a node lost an instance or its record, by the hash of its name
     */
    private record Changes(long any, long names, long nodes, List<Long> removals) {
        List<Long> removalsWith(String node, long revision) {
            List<Long> copy = new ArrayList<>(removals);
            copy.set(slotOf(node), revision);
            return copy;
        }
    }

    private CatalogRevisions(
            Changes ofRecords,
            Changes ofDefault,
            RankedTree<Map.Entry<RegistryScope, Changes>> byScope,
            Changes ofOthers) {
        this.ofRecords = ofRecords;
        this.ofDefault = ofDefault;
        this.byScope = byScope;
        this.ofOthers = ofOthers;
    }

    static CatalogRevisions at(long revision) {
        Changes all = new Changes(revision, revision, revision, Collections.nCopies(REMOVAL_SLOTS, revision));
        return new CatalogRevisions(all, all, new RankedTree<>(Map.Entry.comparingByKey(BY_NAME)), all);
    }

    private static int slotOf(String node) {
        return Math.floorMod(Node.folded(node).hashCode(), REMOVAL_SLOTS);
    }

    private @Nullable Changes ownOf(RegistryScope scope) {
        Map.Entry<RegistryScope, Changes> found = byScope.find(0, entry -> BY_NAME.compare(entry.getKey(), scope));
        return found == null ? null : found.getValue();
    }

    private Changes of(RegistryScope scope) {
        return scope.isDefault() ? ofDefault : Objects.requireNonNullElse(ownOf(scope), ofOthers);
    }

    private CatalogRevisions with(RegistryScope scope, Changes next) {
        if (scope.isDefault()) {
            return new CatalogRevisions(ofRecords, next, byScope, ofOthers);
        }
        if (byScope.size() == MAX_SCOPES && ownOf(scope) == null) {
            return new CatalogRevisions(ofRecords, ofDefault, byScope, next);
        }
        RankedTree<Map.Entry<RegistryScope, Changes>>.Editor editor = byScope.edit();
        editor.put(0, Map.entry(scope, next));
        return new CatalogRevisions(ofRecords, ofDefault, editor.build(), ofOthers);
    }

    /** The last change of an instance in a scope, or of a node's record. */
    public long any(RegistryScope scope) {
        return Math.max(ofRecords.any, of(scope).any);
    }

    /** The last change of the names and tags of the services in a scope. */
    public long names(RegistryScope scope) {
        return of(scope).names;
    }

    /** The last change of a scope's list of nodes, or of a node's record. */
    public long nodes(RegistryScope scope) {
        return Math.max(ofRecords.nodes, of(scope).nodes);
    }

    /** The last change of a node's record. */
    long nodes() {
        return ofRecords.nodes;
    }

    /** A revision since which a node has lost neither its record nor an instance in a scope. */
    public long removalFrom(String node, RegistryScope scope) {
        return Math.max(ofRecords.removals.get(slotOf(node)), of(scope).removals.get(slotOf(node)));
    }

    /** The revisions after the record of a node has changed. */
    CatalogRevisions afterNode(long revision, String name, boolean isRemoved) {
        List<Long> removals = isRemoved ? ofRecords.removalsWith(name, revision) : ofRecords.removals;
        return new CatalogRevisions(
                new Changes(revision, ofRecords.names, revision, removals), ofDefault, byScope, ofOthers);
    }

    /**
     * The revisions after an instance has changed.
     *
     * @param snapshot the registry before the change, or before earlier changes of its batch
     */
    CatalogRevisions afterInstance(
            long revision,
            RegistryScope scope,
            @Nullable RegisteredInstance before,
            @Nullable RegisteredInstance after,
            RegistrySnapshot snapshot) {
        Instance old = before == null ? null : before.instance();
        Instance now = after == null ? null : after.instance();
        boolean keepsName = old != null
                && now != null
                && InstanceMapping.serviceName(old).equals(InstanceMapping.serviceName(now))
                && Objects.equals(
                        old.extras().get(ConsulAttributes.TAGS), now.extras().get(ConsulAttributes.TAGS));
        boolean keepsPlace = old != null && now != null && isPlacedAlike(old, now);
        boolean keepsNodes = keepsPlace || (isRedundant(before, snapshot) && isRedundant(after, snapshot));
        Changes last = of(scope);
        List<Long> removals = old == null || (now != null && now.nodeName().equals(old.nodeName()))
                ? last.removals
                : last.removalsWith(old.nodeName(), revision);
        Changes next =
                new Changes(revision, keepsName ? last.names : revision, keepsNodes ? last.nodes : revision, removals);
        return with(scope, next);
    }

    private static boolean isPlacedAlike(Instance one, Instance other) {
        return one.namespace().equals(other.namespace())
                && one.group().equals(other.group())
                && one.nodeName().equals(other.nodeName())
                && Node.addressOf(one).equals(Node.addressOf(other))
                && Node.impliesAgent(one) == Node.impliesAgent(other);
    }

    /** Whether an instance adds nothing to what is known about its node. */
    private static boolean isRedundant(@Nullable RegisteredInstance registered, RegistrySnapshot snapshot) {
        if (registered == null) {
            return true;
        }
        Instance instance = registered.instance();
        return snapshot.nodes().find(instance.nodeName()) != null
                || (snapshot.hasTerm(CatalogTerms.all(instance.nodeName()))
                        && snapshot.instancesOn(instance.nodeName())
                                .limit(8)
                                .anyMatch(other -> RegisteredInstance.OLDEST_FIRST.compare(other, registered) < 0
                                        && isPlacedAlike(other.instance(), instance)));
    }
}
