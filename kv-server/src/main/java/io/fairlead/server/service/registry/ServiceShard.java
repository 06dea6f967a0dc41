package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services of a {@link RegistrySnapshot} that have the same hash. Immutable. */
final class ServiceShard {
    static final ServiceShard EMPTY = new ServiceShard(Map.of());

    private final Map<ServiceKey, Service> services;

    /** In the order of the store. Only a filtered list needs it, so it is computed on first use. */
    private volatile @Nullable List<ServiceKey> sortedKeys;

    /** The sorted hashes of the services' domain names, also computed on first use. */
    private volatile int @Nullable [] nameHashes;

    private ServiceShard(Map<ServiceKey, Service> services) {
        this.services = services;
    }

    /** The next version of this shard, which takes ownership of the map. */
    ServiceShard with(Map<ServiceKey, Service> next) {
        ServiceShard shard = new ServiceShard(next);
        if ((sortedKeys != null || nameHashes != null) && next.keySet().equals(services.keySet())) {
            shard.sortedKeys = sortedKeys;
            shard.nameHashes = nameHashes;
        }
        return shard;
    }

    /** The services that have a {@linkplain DomainNameIndex#nameOf domain name}. */
    Stream<ServiceKey> named(String name) {
        int[] hashes = nameHashes;
        if (hashes == null) {
            hashes = services.keySet().stream()
                    .mapToInt(key -> DomainNameIndex.nameOf(key).hashCode())
                    .sorted()
                    .toArray();
            nameHashes = hashes;
        }
        return Arrays.binarySearch(hashes, name.hashCode()) < 0
                ? Stream.empty()
                : services.keySet().stream()
                        .filter(key -> DomainNameIndex.nameOf(key).equals(name));
    }

    Map<ServiceKey, Service> services() {
        return services;
    }

    /** At least the services that overlap some ranges, which must be disjoint and in order. */
    Collection<ServiceKey> candidates(List<KeyRange> ranges) {
        if (ranges.size() * 8L > services.size()) {
            return services.keySet(); // The searches would take longer than a visit to each service.
        }
        List<ServiceKey> sorted = sortedKeys();
        List<ServiceKey> found = new ArrayList<>();
        int next = 0;
        for (KeyRange range : ranges) {
            next = firstEndingAfter(sorted, next, range.from());
            while (next < sorted.size() && sorted.get(next).range().meets(range)) {
                found.add(sorted.get(next++));
            }
        }
        return found;
    }

    private static int firstEndingAfter(List<ServiceKey> sorted, int start, byte[] key) {
        int low = start;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).range().endsAfter(key, 0, key.length)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private List<ServiceKey> sortedKeys() {
        List<ServiceKey> sorted = sortedKeys;
        if (sorted == null) {
            sorted = services.keySet().stream()
                    .map(key -> Map.entry(key.range().from(), key))
                    .sorted(Map.Entry.comparingByKey(Arrays::compareUnsigned))
                    .map(Map.Entry::getValue)
                    .toList();
            sortedKeys = sorted;
        }
        return sorted;
    }
}
