package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Compare;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Attaches the keys of lock requests to leases, and removes them again. <b>Threads:</b> the member's worker.
 */
public interface LockLeasing {
    /** Gives each request its own lease, and shares the queues with etcd's clients. */
    static LockLeasing dedicated(Backend member, Duration ttl) {
        return new DedicatedLeasing(member, ttl);
    }

    /** Attaches all requests to the member's lease. Keys with {@code guardPrefix} must have no other use. */
    static LockLeasing shared(Backend member, MemberLease lease, ByteString guardPrefix, String instance) {
        return new SharedLeasing(member, lease, guardPrefix, instance);
    }

    /** Returns the lease for a new key. */
    CompletionStage<LocalLease> lease();

    /** Returns whether only locks of this package write to the queues, and no prefix starts with another. */
    boolean ownsQueues();

    /** Chooses an unused key in a queue. */
    Ticket newTicket(ByteString prefix, LocalLease lease);

    /** A key that is written at most once, and then removed. */
    interface Ticket {
        /** Returns the key. */
        ByteString key();

        /** Returns the value of the key. */
        default ByteString value() {
            return ByteString.EMPTY;
        }

        /** Returns the conditions for the write, which keep it from taking effect after the removal. */
        List<Compare> guards();

        /** Removes the key, however many attempts that takes. The result completes normally after the first. */
        CompletionStage<Void> remove(Written written);

        /** Returns whether the first attempt to remove the key found it deleted already. <b>Threads:</b> any. */
        default boolean wasMissing() {
            return false;
        }
    }

    /** Whether the key of a ticket was written. */
    enum Written {
        NO,
        YES,
        /** The write has failed, and may still commit at any time. */
        UNKNOWN
    }
}
