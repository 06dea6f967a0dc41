package io.fairlead.server.embedded;

import io.fairlead.kv.local.LocalLease;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that is renewed automatically until it is closed. Keys that are attached to it are deleted when it is closed,
 * or when its time to live (TTL) expires after the application has stopped or crashed.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class KvLease implements AutoCloseable {
    private final LocalLease lease;

    KvLease(LocalLease lease) {
        this.lease = lease;
    }

    /** Returns the lease ID. */
    public long id() {
        return lease.id();
    }

    /**
     * Returns a future that completes when the lease is closed or its member stops. It also completes before the lease
     * can expire, when no renewal has succeeded for 90% of the TTL, for example without a leader. From then on, the application must
     * assume that it no longer owns the attached keys.
     */
    public CompletableFuture<Void> ended() {
        return lease.ended();
    }

    /** Revokes the lease, which deletes the attached keys. Does not wait for the result. */
    @Override
    public void close() {
        lease.close();
    }
}
