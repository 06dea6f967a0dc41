package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The revisions since which parts of the {@link Catalog} have not changed. Until a part changes, that is the last change
 * of any part before the member loaded the registry.
 *
 * @param any all of it
 * @param names the names and tags of the services
 * @param nodes the list of nodes, and their records
 * @param removals the last time that a node lost an instance or its record, by the hash of its name
 */
public record CatalogRevisions(long any, long names, long nodes, List<Long> removals) {
    /** Nodes that are gone leave no entry of their own, so that memory stays bounded. */
    private static final int REMOVAL_SLOTS = 256;

    static CatalogRevisions at(long revision) {
        return new CatalogRevisions(revision, revision, revision, Collections.nCopies(REMOVAL_SLOTS, revision));
    }

    private static int slotOf(String node) {
        return Math.floorMod(Node.folded(node).hashCode(), REMOVAL_SLOTS);
    }

    /** The revision since which a node, its instances and their checks have not changed. */
    long ofNode(String name, RegistrySnapshot snapshot) {
        long written = Stream.concat(Stream.ofNullable(snapshot.nodeRecord(name)), snapshot.instancesOn(name))
                .mapToLong(RegisteredInstance::revision)
                .max()
                .orElse(0);
        return Math.max(written, removals.get(slotOf(name)));
    }

    private List<Long> removalsAfter(
            long revision, @Nullable RegisteredInstance before, @Nullable RegisteredInstance after) {
        if (before == null || (after != null && nodeName(after).equals(nodeName(before)))) {
            return removals;
        }
        List<Long> copy = new ArrayList<>(removals);
        copy.set(slotOf(nodeName(before)), revision);
        return copy;
    }

    private static String nodeName(RegisteredInstance registered) {
        Instance instance = registered.instance();
        return instance.key().isNode() ? instance.service() : instance.nodeName();
    }

    /**
     * The revisions after a record has changed.
     *
     * @param snapshot the registry before the change, or before earlier changes of its batch
     */
    CatalogRevisions after(
            long revision,
            @Nullable RegisteredInstance before,
            @Nullable RegisteredInstance after,
            RegistrySnapshot snapshot) {
        RegisteredInstance either = after == null ? before : after;
        if (either == null || !Catalog.includes(either.instance())) {
            return either != null && either.instance().key().isNode()
                    ? new CatalogRevisions(revision, names, revision, removalsAfter(revision, before, after))
                    : this;
        }
        Instance old = before == null ? null : before.instance();
        Instance now = after == null ? null : after.instance();
        boolean keepsName = old != null
                && now != null
                && old.service().equals(now.service())
                && Objects.equals(
                        old.extras().get(ConsulAttributes.TAGS), now.extras().get(ConsulAttributes.TAGS));
        boolean keepsPlace = old != null && now != null && isPlacedAlike(old, now);
        boolean keepsNodes = keepsPlace || (isRedundant(before, snapshot) && isRedundant(after, snapshot));
        return new CatalogRevisions(
                revision,
                keepsName ? names : revision,
                keepsNodes ? nodes : revision,
                removalsAfter(revision, before, after));
    }

    private static boolean isPlacedAlike(Instance one, Instance other) {
        return one.nodeName().equals(other.nodeName())
                && Catalog.nodeAddress(one).equals(Catalog.nodeAddress(other))
                && Catalog.hasAgent(one) == Catalog.hasAgent(other);
    }

    /** Whether an instance adds nothing to what is known about its node. */
    private static boolean isRedundant(@Nullable RegisteredInstance registered, RegistrySnapshot snapshot) {
        if (registered == null) {
            return true;
        }
        Instance instance = registered.instance();
        return snapshot.nodeRecord(instance.nodeName()) != null
                || snapshot.instancesOn(instance.nodeName())
                        .limit(8)
                        .anyMatch(other -> Catalog.OLDEST_FIRST.compare(other, registered) < 0
                                && isPlacedAlike(other.instance(), instance));
    }
}
