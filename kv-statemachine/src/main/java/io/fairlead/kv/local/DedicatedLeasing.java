package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.Compare;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Gives each request its own lease, as etcd's clients do. Revoking it removes the key and fails a late write. */
record DedicatedLeasing(Backend member, Duration ttl) implements LockLeasing {
    @Override
    public CompletionStage<LocalLease> lease() {
        return LocalLease.grant(member, ttl);
    }

    @Override
    public boolean ownsQueues() {
        return false;
    }

    @Override
    public Ticket newTicket(ByteString prefix, LocalLease lease) {
        return new LeaseTicket(LockKeys.keyOf(prefix, lease.id()), lease);
    }

    private record LeaseTicket(ByteString key, LocalLease lease) implements Ticket {
        @Override
        public List<Compare> guards() {
            return List.of();
        }

        @Override
        public CompletionStage<Void> remove(Written written) {
            return lease.isValid() ? lease.revoke() : CompletableFuture.completedFuture(null);
        }
    }
}
