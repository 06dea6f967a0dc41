package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * The instances of a namespace, or an evenly spread random choice if there are many.
 *
 * @param weight how many instances each key stands for
 * @param validUntilMillis until when it may be used. Drawing visits every service, so a large namespace keeps its sample
 */
record InstanceSample(List<InstanceKey> keys, double weight, long validUntilMillis) {
    static final InstanceSample NONE = new InstanceSample(List.of(), 1, Long.MIN_VALUE);

    /** Estimates a share of 15% to within about one percentage point. */
    private static final int MAX_SIZE = 5_000;

    private static final long MAX_AGE_MILLIS = 30_000;

    static InstanceSample draw(RegistrySnapshot snapshot, String namespace, long nowMillis) {
        List<Service> services = snapshot.names()
                .overlapping(List.of(InstanceKey.ofNamespace(namespace)))
                .map(snapshot::find)
                .filter(Objects::nonNull)
                .toList();
        long total = services.stream().mapToLong(one -> one.instances().size()).sum();
        long size = Math.min(total, MAX_SIZE);
        SplittableRandom random = new SplittableRandom(total);
        List<InstanceKey> keys = new ArrayList<>();
        int service = 0;
        long skipped = 0;
        for (long i = 0; i < size; i++) {
            long position = random.nextLong(i * total / size, (i + 1) * total / size);
            while (position - skipped >= services.get(service).instances().size()) {
                skipped += services.get(service++).instances().size();
            }
            keys.add(services.get(service)
                    .instanceAt((int) (position - skipped))
                    .instance()
                    .key());
        }
        return size == total
                ? new InstanceSample(keys, 1, nowMillis)
                : new InstanceSample(
                        keys, (double) total / size, nowMillis + Math.min(services.size(), MAX_AGE_MILLIS));
    }
}
