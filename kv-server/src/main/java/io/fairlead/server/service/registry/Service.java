package io.fairlead.server.service.registry;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service and its instances at one revision. A service exists only while it has instances. Immutable, apart from
 * what it remembers of its own history. */
public final class Service {
    private final ServiceKey key;

    /** Sorted by id. */
    private final RegisteredInstance[] instances;

    /** The revision of the last change, including removals; 0 until it is known. */
    private volatile long lastChange;

    /** Remembers {@link #unlinked}; null until it is known. */
    private volatile @Nullable Boolean hasUnlinked;

    /** Remembers {@link #lastNodeChange}, because it visits every instance. */
    private volatile @Nullable NodeChange nodeChange;

    /** Remembers {@link #health}, because every scrape of the metrics asks for it. */
    private volatile @Nullable ServiceHealth health;

    /** Remembers {@link #weights}, because every lookup needs it. */
    private volatile @Nullable ServiceWeights weights;

    private record NodeChange(long nodesRevision, long revision) {}

    Service(ServiceKey key, Collection<RegisteredInstance> sortedById) {
        this(key, sortedById.toArray(new RegisteredInstance[0]));
    }

    private Service(ServiceKey key, RegisteredInstance[] instances) {
        this.key = key;
        this.instances = instances;
    }

    /** The key that identifies this service. */
    public ServiceKey key() {
        return key;
    }

    /** The service name, in the case that its first instance uses. */
    public String name() {
        return InstanceMapping.serviceName(instances[0].instance());
    }

    /** The instances, by id. */
    public Collection<RegisteredInstance> instances() {
        return Collections.unmodifiableList(Arrays.asList(instances));
    }

    RegisteredInstance instanceAt(int index) {
        return instances[index];
    }

    /** An instance; null if there is none of this id. */
    public @Nullable RegisteredInstance find(String id) {
        int index = indexOf(id);
        return index < 0 ? null : instances[index];
    }

    /** How its weights are translated. */
    public ServiceWeights weights() {
        ServiceWeights known = weights;
        if (known == null) {
            known = ServiceWeights.of(instances());
            weights = known;
        }
        return known;
    }

    /** Counts its instances by their state. */
    public ServiceHealth health() {
        ServiceHealth known = health;
        if (known == null) {
            known = ServiceHealth.of(instances());
            health = known;
        }
        return known;
    }

    /** The instances that have no link to a node. */
    public Stream<RegisteredInstance> unlinked() {
        Boolean known = hasUnlinked;
        if (known == null) {
            known = Arrays.stream(instances).anyMatch(one -> one.instance().node() == null);
            hasUnlinked = known;
        }
        return known ? Arrays.stream(instances).filter(one -> one.instance().node() == null) : Stream.empty();
    }

    long lastChange() {
        return lastChange;
    }

    void setLastChange(long revision) {
        lastChange = revision;
    }

    /** The revision of the newest record among the nodes of the instances, in a snapshot that has this service. */
    long lastNodeChange(RegistrySnapshot snapshot) {
        NodeChange known = nodeChange;
        if (known == null || known.nodesRevision != snapshot.catalogRevisions().nodes()) {
            long revision = 0;
            for (RegisteredInstance one : instances) {
                RegisteredInstance record = snapshot.nodes().find(one.instance().nodeName());
                revision = Math.max(revision, record == null ? 0 : record.revision());
            }
            known = new NodeChange(snapshot.catalogRevisions().nodes(), revision);
            nodeChange = known;
        }
        return known.revision;
    }

    /** The position of an id, with the convention of {@link Arrays#binarySearch(int[], int)}. */
    private int indexOf(String id) {
        int low = 0;
        int high = instances.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = instances[middle].instance().id().compareTo(id);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** The service after some changes, in which null removes an instance. */
    Service with(SortedMap<String, @Nullable RegisteredInstance> changes) {
        RegisteredInstance[] after = new RegisteredInstance[instances.length + changes.size()];
        int size = 0;
        int copied = 0;
        for (Map.Entry<String, @Nullable RegisteredInstance> change : changes.entrySet()) {
            int index = indexOf(change.getKey());
            int unchanged = (index < 0 ? -index - 1 : index) - copied;
            System.arraycopy(instances, copied, after, size, unchanged);
            size += unchanged;
            copied += index < 0 ? unchanged : unchanged + 1;
            if (change.getValue() != null) {
                after[size++] = change.getValue();
            }
        }
        System.arraycopy(instances, copied, after, size, instances.length - copied);
        return new Service(key, Arrays.copyOf(after, size + instances.length - copied));
    }
}
