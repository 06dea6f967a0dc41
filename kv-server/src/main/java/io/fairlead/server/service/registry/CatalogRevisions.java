package io.fairlead.server.service.registry;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The revisions since which parts of the {@link Catalog} have not changed. Until a part changes, that is the revision at
 * which the member loaded the registry.
 *
 * @param any all of it
 * @param names the names and tags of the services
 * @param nodes the list of nodes, and their records
 */
public record CatalogRevisions(long any, long names, long nodes) {
    static CatalogRevisions at(long revision) {
        return new CatalogRevisions(revision, revision, revision);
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
                    ? new CatalogRevisions(revision, names, revision)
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
        return new CatalogRevisions(revision, keepsName ? names : revision, keepsNodes ? nodes : revision);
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
