package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.auth.Rights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All instances at one revision. Immutable, so a reader never sees a partial change. The records of {@linkplain Node
 * nodes} are in {@link #nodes}, apart from the services and instances.
 */
public final class RegistrySnapshot {
    private static final Comparator<Instance> BY_SERVICE = Comparator.<Instance, String>comparing(
                    one -> one.service().toLowerCase(Locale.ROOT))
            .thenComparing(Instance::namespace)
            .thenComparing(Instance::group);
    private static final Comparator<RegisteredInstance> BY_KEY = (one, other) -> {
        int order = one.instance().id().compareTo(other.instance().id());
        return order != 0 ? order : BY_SERVICE.compare(one.instance(), other.instance());
    };

    static final RegistrySnapshot EMPTY = new RegistrySnapshot(
            0,
            new RankedTree<>(Comparator.comparing(Service::key)),
            ServiceNames.EMPTY,
            new RankedTree<>(BY_KEY),
            NodeRecords.EMPTY,
            CatalogRevisions.at(0),
            0,
            null);

    private final long revision;

    /** Ranked by the hash of the key. */
    private final RankedTree<Service> services;

    private final ServiceNames names;

    /** Each instance, once for each of its {@link CatalogTerms}. */
    private final RankedTree<RegisteredInstance> terms;

    private final NodeRecords nodes;
    private final CatalogRevisions catalogRevisions;
    private final long heapBytes;
    private final @Nullable Filter filter;

    /** Makes a snapshot a view of those instances in a range of {@code source} that a user may read. */
    private record Filter(RegistrySnapshot source, Rights rights, KeyRange range) {
        boolean includes(InstanceKey key) {
            return ServiceKey.of(key).range().overlaps(range) && rights.mayRead(key.range());
        }

        @Nullable Service find(ServiceKey key) {
            Service service = source.find(key);
            KeyRange keys = key.range();
            if (service == null || !keys.overlaps(range) || !rights.mayReadAny(keys)) {
                return null;
            }
            if (rights.mayRead(keys)) {
                return service;
            }
            // A permission on a key prefix can cover some instances of a service.
            List<RegisteredInstance> readable = service.instances().stream()
                    .filter(one -> rights.mayRead(one.instance().key().range()))
                    .toList();
            return readable.isEmpty() ? null : new Service(key, readable);
        }
    }

    private RegistrySnapshot(
            long revision,
            RankedTree<Service> services,
            ServiceNames names,
            RankedTree<RegisteredInstance> terms,
            NodeRecords nodes,
            CatalogRevisions catalogRevisions,
            long heapBytes,
            @Nullable Filter filter) {
        this.revision = revision;
        this.services = services;
        this.names = names;
        this.terms = terms;
        this.nodes = nodes;
        this.catalogRevisions = catalogRevisions;
        this.heapBytes = heapBytes;
        this.filter = filter;
    }

    /** The services, in no order. */
    public Stream<Service> unsortedServices() {
        return filter == null
                ? services.stream()
                : names.overlapping(filter.rights.readable(filter.range))
                        .map(filter::find)
                        .filter(Objects::nonNull);
    }

    /** See {@link HeapSizes}. */
    long heapBytes() {
        return heapBytes;
    }

    /** The revision that this snapshot reflects. */
    public long revision() {
        return revision;
    }

    /** Since when the parts of the catalog have not changed. */
    public CatalogRevisions catalogRevisions() {
        return catalogRevisions;
    }

    /** The approximate time of the store's last restore, in epoch milliseconds; 0 if it was never restored. */
    public long restoredMillis() {
        return RestoredRevisions.restoreMillis(revision);
    }

    /** The services, ordered by namespace and name. */
    public List<Service> services() {
        return unsortedServices().sorted(Comparator.comparing(Service::key)).toList();
    }

    /** How many services there are. */
    public int size() {
        return filter == null ? services.size() : (int) unsortedServices().count();
    }

    /** A service; null if it has no instances. */
    public @Nullable Service find(ServiceKey key) {
        return filter == null ? services.find(key.hashCode(), one -> one.key().compareTo(key)) : filter.find(key);
    }

    /** The keys of the services, regardless of permissions. */
    ServiceNames names() {
        return names;
    }

    /** What is stored under a key, which can also be that of a node; null if there is nothing. */
    public @Nullable RegisteredInstance find(InstanceKey key) {
        if (key.isNode()) {
            return filter == null || filter.includes(key) ? nodes.find(key.service()) : null;
        }
        Service service = find(ServiceKey.of(key));
        return service == null ? null : service.find(key.id());
    }

    /** The instances of a service, by id. */
    public Collection<RegisteredInstance> instances(ServiceKey key) {
        Service service = find(key);
        return service == null ? List.of() : service.instances();
    }

    /** All instances, in no order. */
    public Stream<RegisteredInstance> instances() {
        return unsortedServices().flatMap(service -> service.instances().stream());
    }

    /** The records of the nodes, regardless of permissions. */
    public NodeRecords nodes() {
        return nodes;
    }

    /** The instances of all scopes on a node, in no order. */
    public Stream<RegisteredInstance> instancesOn(String node) {
        String name = Node.folded(node);
        return search(CatalogTerms.all(node))
                .filter(one -> Node.folded(one.instance().nodeName()).equals(name));
    }

    /** Whether any instance may have one of {@link CatalogTerms}. It is much cheaper than an empty {@link #search}. */
    public boolean hasTerm(int term) {
        return terms.find(term, any -> 0) != null;
    }

    /** The instances that have one of {@link CatalogTerms}, and possibly others. */
    public Stream<RegisteredInstance> search(int term) {
        Stream<RegisteredInstance> found = terms.stream(term, any -> 1);
        return filter == null
                ? found
                : found.filter(one -> filter.includes(one.instance().key()));
    }

    /**
     * The instances of a range that a user may read; this snapshot itself if that is the whole range. The result is a
     * view that copies nothing, and listing it visits only the readable services.
     */
    public RegistrySnapshot readableBy(Rights rights, KeyRange range) {
        return rights.mayRead(range)
                ? this
                : new RegistrySnapshot(
                        revision,
                        services,
                        names,
                        terms,
                        nodes,
                        catalogRevisions,
                        heapBytes,
                        new Filter(this, rights, range));
    }

    /** The snapshot that this is a view of, for shared indexes whose results are filtered again. */
    public RegistrySnapshot unfiltered() {
        return filter == null ? this : filter.source.unfiltered();
    }

    /** Whether another view of the same range is filtered by the same permissions, or neither is filtered. */
    public boolean isFilteredLike(RegistrySnapshot other) {
        return (filter == null || other.filter == null)
                ? filter == null && other.filter == null
                : filter.rights.revision() == other.filter.rights.revision()
                        && filter.rights.user().equals(other.filter.rights.user());
    }

    /** The permissions that this view is filtered by. Null for a whole snapshot, the only kind to share among users. */
    public @Nullable Rights filteredBy() {
        return filter == null ? null : filter.rights;
    }

    /** Builds the next snapshot from an existing one, sharing the unmodified services. <b>Threads:</b> one. */
    static final class Builder {
        private static final int REFERENCE_BYTES = 4;

        private final RegistrySnapshot before;
        private final RankedTree<RegisteredInstance>.Editor terms;
        private final Map<ServiceKey, Changes> modified = new LinkedHashMap<>();
        private final Map<ServiceKey, Long> lastChanges = new HashMap<>();
        private NodeRecords nodes;
        private CatalogRevisions catalogRevisions;
        private long revision;
        private long heapBytes;
        private long replacedBytes;
        private long copiedBytes;

        /** The new values of a service's instances; null for those that are removed. */
        private record Changes(Service before, SortedMap<String, @Nullable RegisteredInstance> byId) {}

        Builder(RegistrySnapshot before) {
            this.before = before;
            terms = before.terms.edit();
            nodes = before.nodes;
            revision = before.revision;
            catalogRevisions = before.catalogRevisions;
            heapBytes = before.heapBytes;
        }

        private Changes changesOf(InstanceKey key) {
            return modified.computeIfAbsent(ServiceKey.of(key), name -> {
                Service service = before.find(name);
                heapBytes += service == null ? HeapSizes.of(name) : 0;
                return new Changes(service == null ? new Service(name, List.of()) : service, new TreeMap<>());
            });
        }

        /** Adds an instance that was just parsed and is not in the snapshot. Returns the copy that is kept. */
        RegisteredInstance add(InstanceKey key, RegisteredInstance parsed) {
            Instance compact = key.isNode()
                    ? parsed.instance()
                    : parsed.instance().sharingNames(changesOf(key).before.key());
            RegisteredInstance kept =
                    new RegisteredInstance(compact, parsed.lease(), parsed.revision(), parsed.createRevision());
            addShared(key, kept);
            return kept;
        }

        /** Adds an instance of another snapshot. */
        void addShared(InstanceKey key, RegisteredInstance instance) {
            revision = Math.max(revision, instance.revision());
            if (key.isNode()) {
                var unused = replaceNode(key, instance);
                return;
            }
            changesOf(key).byId.put(instance.instance().id(), instance);
            for (int term : CatalogTerms.of(instance)) {
                terms.add(term, instance);
                copiedBytes += RankedTree.COPIED_BYTES;
            }
            heapBytes += HeapSizes.of(instance);
        }

        /** Removes an instance. Returns its previous value, or null if there was none. */
        @Nullable RegisteredInstance remove(InstanceKey key, long atRevision) {
            revision = Math.max(revision, atRevision);
            if (key.isNode()) {
                return replaceNode(key, null);
            }
            Changes changes = changesOf(key);
            RegisteredInstance old =
                    changes.byId.containsKey(key.id()) ? changes.byId.get(key.id()) : changes.before.find(key.id());
            changes.byId.put(key.id(), null);
            if (old != null) {
                for (int term : CatalogTerms.of(old)) {
                    terms.remove(term, old);
                    copiedBytes += RankedTree.COPIED_BYTES;
                }
            }
            long oldBytes = HeapSizes.of(old);
            heapBytes -= oldBytes;
            replacedBytes += oldBytes;
            return old;
        }

        /** Returns the previous record. A node counts as a service with one instance, as it does while it is loaded. */
        private @Nullable RegisteredInstance replaceNode(InstanceKey key, @Nullable RegisteredInstance record) {
            RegisteredInstance old = nodes.find(key.service());
            nodes = nodes.with(key.service(), record);
            long nameBytes = HeapSizes.of(ServiceKey.of(key));
            long oldBytes = old == null ? 0 : nameBytes + HeapSizes.of(old);
            heapBytes += (record == null ? 0 : nameBytes + HeapSizes.of(record)) - oldBytes;
            replacedBytes += oldBytes;
            copiedBytes += NodeRecords.COPIED_BYTES;
            return old;
        }

        /** Records when an instance was replaced; null means that there is none. */
        void noteChange(
                InstanceKey key, long atRevision, @Nullable RegisteredInstance old, @Nullable RegisteredInstance now) {
            lastChanges.put(ServiceKey.of(key), atRevision);
            if (old != null || now != null) {
                catalogRevisions = key.isNode()
                        ? catalogRevisions.afterNode(atRevision, key.service(), now == null)
                        : catalogRevisions.afterInstance(atRevision, RegistryScope.of(key), old, now, before);
            }
        }

        /** Records the revision at which the instances were loaded, and one since which the catalog has not changed. */
        void advanceTo(long atRevision, long catalogRevision) {
            catalogRevisions = CatalogRevisions.at(Math.min(atRevision, catalogRevision));
            revision = Math.max(revision, atRevision);
        }

        /** The size of the instances and services that have been removed or replaced. Valid after {@link #build}. */
        long replacedBytes() {
            return replacedBytes;
        }

        /** The size of the arrays and tree nodes that have been copied. Valid after {@link #build}. */
        long copiedBytes() {
            return copiedBytes;
        }

        RegistrySnapshot build() {
            RankedTree<Service>.Editor services = before.services.edit();
            List<ServiceKey> added = new ArrayList<>();
            List<ServiceKey> removed = new ArrayList<>();
            long bytes = heapBytes;
            for (Changes changes : modified.values()) {
                Service service = changes.before.with(changes.byId);
                ServiceKey key = service.key();
                int oldSize = changes.before.instances().size();
                service.setLastChange(lastChanges.getOrDefault(key, 0L));
                copiedBytes += RankedTree.COPIED_BYTES + (long) REFERENCE_BYTES * oldSize;
                if (service.instances().isEmpty()) {
                    services.remove(key.hashCode(), service);
                    removed.add(key);
                    bytes -= HeapSizes.of(key);
                    replacedBytes += HeapSizes.of(key);
                } else if (oldSize == 0) {
                    services.add(key.hashCode(), service);
                    added.add(key);
                } else {
                    services.put(key.hashCode(), service);
                }
            }
            return new RegistrySnapshot(
                    revision,
                    services.build(),
                    before.names.with(added, removed),
                    terms.build(),
                    nodes,
                    catalogRevisions,
                    bytes,
                    null);
        }
    }
}
