package io.fairlead.server.embedded;

import io.fairlead.kv.local.LockClaim;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed lock that is held until it is closed or its lease expires.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class KvLock implements AutoCloseable {
    private final LockClaim claim;

    KvLock(LockClaim claim) {
        this.claim = claim;
    }

    /**
     * Returns the fencing token, a number that is greater for each later holder of the lock. A holder can lose the lock
     * without noticing, for example during a long pause. The protected resource should therefore reject writes whose
     * token is smaller than one that it has already seen.
     */
    public long fencingToken() {
        return claim.token();
    }

    /** @deprecated Use {@link #fencingToken()}. */
    @Deprecated
    public long fence() {
        return fencingToken();
    }

    /** Returns whether the lock is certainly still held. This reads the clock, so it is correct after a pause. */
    public boolean isHeld() {
        return claim.isHeld();
    }

    /** Returns a future that completes when the lock is released or may be lost. If its lease cannot be renewed, that is 10% of the TTL before another client can acquire the lock. */
    public CompletableFuture<Void> lost() {
        return claim.lost();
    }

    /** Releases the lock. Does not wait for the result. */
    @Override
    public void close() {
        var unused = claim.release();
    }
}
