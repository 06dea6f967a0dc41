package io.fairlead.server.service.registry;

import io.fairlead.kv.KvStore;

/**
 * Distinguishes the leases that the registry grants for instances from those of etcd clients, which may store an
 * instance with a lease of their own. Half of an ID that the registry chooses is a checksum of the other half and of the
 * instance's key, so ownership needs no stored field.
 */
final class InstanceLeases {
    /** An instance that never expires needs a lease if it has a heartbeat timeout: the lease records its last heartbeat. */
    static final long FOREVER_SECONDS = 100L * 366 * 24 * 3600;

    private static final long RANDOM_BITS = 0x7FFF_FFFF_0000_0000L;

    private InstanceLeases() {}

    /** A positive lease ID for an instance. Only the upper half of {@code random} is used. */
    static long idFor(InstanceKey key, long random) {
        long upper = random & RANDOM_BITS;
        long checksum = ((Fingerprints.of(key.path()) ^ upper) * 0x9E37_79B9_7F4A_7C15L) >>> Integer.SIZE;
        return upper | checksum | 1;
    }

    /**
     * Whether the registry has granted a lease. Those of earlier releases have no checksum and are left to expire,
     * except for the ones that never would.
     */
    static boolean isOwn(KvStore store, InstanceKey key, long lease) {
        return lease != 0
                && (lease == idFor(key, lease)
                        || store.lease(lease)
                                .filter(found -> found.grantedSeconds() == FOREVER_SECONDS)
                                .isPresent());
    }
}
