package io.fairlead.kv;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the operations of one member's store since it was opened. The counts are not replicated and have no effect on
 * the store.
 *
 * <p><b>Threads:</b> any.
 */
public final class StoreCounters {
    /** The operations that the store counts. */
    public enum Kind {
        /** Keys that were written. */
        PUTS,
        /** The size of the keys and values that were written. */
        PUT_BYTES,
        /** Deletions of a key or a range, and keys that were deleted with their lease. */
        DELETES,
        /** Reads of a key or a range outside of transactions. */
        RANGES,
        /** Transactions, including those that only read. */
        TXNS,
        /** Leases that were granted. */
        LEASES_GRANTED,
        /** Leases that were revoked or have expired. */
        LEASES_ENDED,
        /** Leases that have expired. */
        LEASES_EXPIRED,
        /** Lease renewals that this member has received from clients. */
        LEASE_RENEWALS,
        /** Snapshots that are being installed at present. */
        RESTORES_IN_PROGRESS
    }

    private final Map<Kind, LongAdder> counts = new EnumMap<>(Kind.class);

    /** Creates counters that are all 0. */
    public StoreCounters() {
        for (Kind kind : Kind.values()) {
            counts.put(kind, new LongAdder());
        }
    }

    /** Adds to a count. */
    public void add(Kind kind, long amount) {
        Objects.requireNonNull(counts.get(kind)).add(amount);
    }

    /** Returns a count. */
    public long get(Kind kind) {
        return Objects.requireNonNull(counts.get(kind)).sum();
    }
}
