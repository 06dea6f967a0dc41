package io.fairlead.server.service.registry;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last registration at each of the addresses that were registered most recently. Every member keeps these, so that
 * a new leader has them too.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class RecentRegistrations {
    private static final int MAX_ADDRESSES = 10_000;

    /** The oldest first. */
    private final Map<Address, Registration> byAddress = new LinkedHashMap<>();

    private record Address(String host, int port) {
        static Address of(Instance instance) {
            return new Address(instance.host(), instance.primaryPort());
        }
    }

    /** Who registered, and when by this member's monotonic clock. */
    record Registration(InstanceKey key, long nanos) {}

    /** Notes a write of an instance, if it is new or has a new address. */
    void onWritten(InstanceKey key, @Nullable Instance before, Instance after, long nanos) {
        Address address = Address.of(after);
        if (before == null || !Address.of(before).equals(address)) {
            byAddress.remove(address);
            byAddress.put(address, new Registration(key, nanos));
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
