package io.fairlead.server.service.registry;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last registration at each of the addresses that were registered most recently. Every member keeps these, so that
 * a new leader has them too.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class RecentRegistrations {
    private static final int MAX_ADDRESSES = 10_000;
    private static final long MAX_LOADED_AGE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** The oldest first. */
    private final Map<Address, Registration> byAddress = new LinkedHashMap<>();

    private record Address(String host, int port) {
        static Address of(Instance instance) {
            return new Address(instance.host(), instance.primaryPort());
        }
    }

    /** Who registered, and when by this member's monotonic clock. */
    record Registration(InstanceKey key, long nanos) {}

    /** The instances that have registered recently by the wall clock, the oldest first. */
    static List<Instance> recentIn(RegistrySnapshot snapshot, long wallMillis) {
        List<Instance> recent = snapshot.instances()
                .filter(one -> one.instance().registeredMillis() > wallMillis - MAX_LOADED_AGE_MILLIS)
                .sorted(Comparator.comparingLong(RegisteredInstance::createRevision))
                .map(RegisteredInstance::instance)
                .toList();
        return recent.subList(Math.max(0, recent.size() - MAX_ADDRESSES), recent.size());
    }

    /** Notes an instance that was read from the store, as after a restart. Only the wall clock can tell its age. */
    void onLoaded(Instance instance, long nanos, long wallMillis) {
        Registration known = atAddressOf(instance);
        if (known == null || !known.key().equals(instance.key())) {
            long ageMillis = Math.max(0, wallMillis - instance.registeredMillis());
            onWritten(null, instance, nanos - TimeUnit.MILLISECONDS.toNanos(ageMillis));
        }
    }

    /** Notes a write of an instance, if it is new or has a new address. */
    void onWritten(@Nullable Instance before, Instance after, long nanos) {
        Address address = Address.of(after);
        if (before == null || !Address.of(before).equals(address)) {
            byAddress.remove(address);
            byAddress.put(address, new Registration(after.key(), nanos));
            if (byAddress.size() > MAX_ADDRESSES) {
                byAddress.remove(byAddress.keySet().iterator().next());
            }
        }
    }

    /** Returns null if the last registration at the address of an instance is not a recent one. */
    @Nullable Registration atAddressOf(Instance instance) {
        return byAddress.get(Address.of(instance));
    }
}
