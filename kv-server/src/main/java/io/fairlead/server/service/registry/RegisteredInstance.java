package io.fairlead.server.service.registry;

import java.util.Comparator;
import java.util.stream.Stream;

/**
 * An instance with its lease and revision in the store.
 *
 * @param instance the instance's data
 * @param lease the lease id; 0 if the instance needs no heartbeats
 * @param revision the revision of its last change
 * @param createRevision the revision at which it registered
 */
public record RegisteredInstance(Instance instance, long lease, long revision, long createRevision) {
    /** The order of instances with the same id on a node: the one that registered first keeps it. */
    public static final Comparator<RegisteredInstance> OLDEST_FIRST = Comparator.<RegisteredInstance>comparingLong(
                    one -> one.instance().registeredMillis())
            .thenComparing(one -> one.instance().service())
            .thenComparing(one -> one.instance().id());

    /** An instance that has not changed since it registered, or whose first revision does not matter. */
    public RegisteredInstance(Instance instance, long lease, long revision) {
        this(instance, lease, revision, revision);
    }

    /** {@return an estimate of the heap that this instance uses} */
    public long heapBytes() {
        return 400
                + instance.checks().stream().mapToLong(HeapSizes::of).sum()
                + Stream.of(instance.metadata(), instance.extras())
                        .flatMap(entries -> entries.entrySet().stream())
                        .mapToLong(entry ->
                                16L + entry.getKey().length() + entry.getValue().length())
                        .sum();
    }
}
