package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.RestoredRevisions;
import io.fairlead.kv.auth.Rights;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All instances at one revision. Immutable, so a reader never sees a partial change. */
public final class RegistrySnapshot {
    /** A change copies only the shards of the services that it concerns. */
    private static final int SHARDS = 128;

    static final RegistrySnapshot EMPTY = new RegistrySnapshot(0, Collections.nCopies(SHARDS, Map.of()), 0);

    private final long revision;
    private final List<Map<ServiceKey, Service>> shards;
    private final long heapBytes;

    private RegistrySnapshot(long revision, List<Map<ServiceKey, Service>> shards, long heapBytes) {
        this.revision = revision;
        this.shards = shards;
        this.heapBytes = heapBytes;
    }

    /** Uses other bits of the hash than the maps do. */
    private static int shardOf(ServiceKey key) {
        return ((key.hashCode() * 0x9E37_79B9) >>> 16) % SHARDS;
    }

    private Stream<Service> unsortedServices() {
        return shards.stream().flatMap(shard -> shard.values().stream());
    }

    /** See {@link HeapSizes}. */
    long heapBytes() {
        return heapBytes;
    }

    /** The revision that this snapshot reflects. */
    public long revision() {
        return revision;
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
        return shards.stream().mapToInt(Map::size).sum();
    }

    /** A service; null if it has no instances. */
    public @Nullable Service find(ServiceKey key) {
        return shards.get(shardOf(key)).get(key);
    }

    /** An instance; null if there is none. */
    public @Nullable RegisteredInstance find(InstanceKey key) {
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

    /** The instances of a range that a user may read. This snapshot itself if the user may read the whole range. */
    public RegistrySnapshot readableBy(Rights rights, KeyRange range) {
        if (rights.mayRead(range)) {
            return this;
        }
        List<Map<ServiceKey, Service>> filtered = new ArrayList<>(SHARDS);
        for (Map<ServiceKey, Service> shard : shards) {
            Map<ServiceKey, Service> kept = new HashMap<>();
            shard.forEach((key, service) -> {
                KeyRange keys = InstanceKey.ofService(key.namespace(), key.group(), key.service());
                if (keys.meets(range) && rights.mayReadAny(keys)) {
                    Service part = rights.mayRead(keys) ? service : readablePart(service, rights);
                    if (!part.instances().isEmpty()) {
                        kept.put(key, part);
                    }
                }
            });
            filtered.add(kept);
        }
        return new RegistrySnapshot(revision, filtered, heapBytes);
    }

    /** A permission on a key prefix can cover some instances of a service. */
    private static Service readablePart(Service service, Rights rights) {
        SortedMap<String, @Nullable RegisteredInstance> hidden = new TreeMap<>();
        for (RegisteredInstance one : service.instances()) {
            if (!rights.mayRead(KeyRange.of(one.instance().key().storeKeyBytes()))) {
                hidden.put(one.instance().id(), null);
            }
        }
        return service.with(hidden);
    }

    /** Builds the next snapshot from an existing one, sharing the unmodified services. <b>Threads:</b> one. */
    static final class Builder {
        private static final int REFERENCE_BYTES = 4;
        private static final int MAP_ENTRY_BYTES = 40;

        private final RegistrySnapshot before;
        private final Map<ServiceKey, Changes> modified = new HashMap<>();
        private long revision;
        private long heapBytes;
        private long replacedBytes;
        private long copiedBytes;

        /** The new values of a service's instances; null for those that are removed. */
        private record Changes(Service before, SortedMap<String, @Nullable RegisteredInstance> byId) {}

        Builder(RegistrySnapshot before) {
            this.before = before;
            revision = before.revision;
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
            Instance compact =
                    parsed.instance().sharingNames(changesOf(key).before.key());
            RegisteredInstance kept = new RegisteredInstance(compact, parsed.lease(), parsed.revision());
            addShared(key, kept);
            return kept;
        }

        /** Adds an instance of another snapshot. */
        void addShared(InstanceKey key, RegisteredInstance instance) {
            revision = Math.max(revision, instance.revision());
            changesOf(key).byId.put(instance.instance().id(), instance);
            heapBytes += HeapSizes.of(instance);
        }

        /** Removes an instance. Returns its previous value, or null if there was none. */
        @Nullable
        RegisteredInstance remove(InstanceKey key, long atRevision) {
            revision = Math.max(revision, atRevision);
            Changes changes = changesOf(key);
            RegisteredInstance old =
                    changes.byId.containsKey(key.id()) ? changes.byId.get(key.id()) : changes.before.find(key.id());
            changes.byId.put(key.id(), null);
            long oldBytes = HeapSizes.of(old);
            heapBytes -= oldBytes;
            replacedBytes += oldBytes;
            return old;
        }

        /** Records that there are no other changes up to this revision. */
        void advanceTo(long atRevision) {
            revision = Math.max(revision, atRevision);
        }

        /** The size of the instances and services that have been removed or replaced. Valid after {@link #build}. */
        long replacedBytes() {
            return replacedBytes;
        }

        /** The size of the arrays and maps that {@link #build} has copied. */
        long copiedBytes() {
            return copiedBytes;
        }

        RegistrySnapshot build() {
            List<Map<ServiceKey, Service>> shards = new ArrayList<>(before.shards);
            BitSet copied = new BitSet(SHARDS);
            long bytes = heapBytes;
            for (Changes changes : modified.values()) {
                Service service = changes.before.with(changes.byId);
                int shard = shardOf(service.key());
                copiedBytes +=
                        (long) REFERENCE_BYTES * changes.before.instances().size();
                if (!copied.get(shard)) {
                    copiedBytes += (long) MAP_ENTRY_BYTES * shards.get(shard).size();
                    copied.set(shard);
                    shards.set(shard, new HashMap<>(shards.get(shard)));
                }
                if (service.instances().isEmpty()) {
                    shards.get(shard).remove(service.key());
                    bytes -= HeapSizes.of(service.key());
                    replacedBytes += HeapSizes.of(service.key());
                } else {
                    shards.get(shard).put(service.key(), service);
                }
            }
            return new RegistrySnapshot(revision, shards, bytes);
        }
    }
}
