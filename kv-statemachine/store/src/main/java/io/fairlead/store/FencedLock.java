package io.fairlead.store;

import io.fairlead.kv.local.Backend;
import io.fairlead.kv.local.LockClaim;
import io.fairlead.kv.proto.Compare;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that this member has acquired. It is held until it is closed, the store is closed, or the member loses its
 * lease. An operator can also {@linkplain FairleadStore#forceUnlock(String) release} it.
 * It belongs to this object and not to a thread, so any thread may close it.
 *
 * <p>A member that cannot reach the leader gives up its locks at 90% of the lease's time to live, counted from when it
 * sent its last successful renewal. No other member can acquire them before 100%. The difference, 1 second by default,
 * covers clock drift and the holder's reaction. A process that is paused for longer can still act after it has lost the
 * lock, so protect writes with the {@linkplain #token token}, or with {@code Transaction.ifHeld}.
 *
 * <p><b>Threads:</b> thread-safe.
 */
public final class FencedLock implements AutoCloseable {
    private final Backend member;
    private final Calls calls;
    private final LockClaim claim;
    private final long token;

    FencedLock(StoreBackend member, Calls calls, LockClaim claim) {
        token = claim.token() + member.tokenOffset();
        this.member = member;
        this.calls = calls;
        this.claim = claim;
    }

    /**
     * {@return the fencing token, which is greater for each later holder of the lock} The protected resource should
     * reject a write whose token is smaller than one that it has seen.
     */
    public long token() {
        return token;
    }

    /**
     * {@return whether the lock is certainly still held} This only reads the clock, and is correct directly after a
     * pause. Once false, it stays false.
     */
    public boolean isHeld() {
        return claim.isHeld();
    }

    /**
     * {@return a new future that completes when the lock is released or may be lost} Other callbacks cannot delay it. To
     * poll, use {@link #isHeld}.
     */
    public CompletableFuture<Void> lost() {
        return claim.lost();
    }

    /**
     * Releases the lock, and waits for that up to the request timeout, unless the thread is interrupted. It never fails:
     * the store repeats a failed release in the background. Further calls have no effect.
     */
    @Override
    public void close() {
        try {
            calls.await(claim.release(), true);
        } catch (StoreException interrupted) {
            // The release continues, and the thread keeps its interrupt flag.
        }
    }

    /**
     * Works like {@link #close}, and reports if the work under the lock was not protected to its end.
     *
     * @throws IllegalMonitorStateException if the lock was lost or already released
     */
    public void closeOrThrow() {
        boolean wasHeld = isHeld();
        close();
        if (!wasHeld || claim.wasRemovedByOthers()) {
            throw new IllegalMonitorStateException("the lock with the token " + token + " was lost before its release");
        }
    }

    /**
     * Releases the lock without blocking.
     *
     * @return completes when {@link #close} would return
     */
    public CompletableFuture<Void> closeAsync() {
        return calls.asyncVoid(claim.release(), released -> {});
    }

    Compare heldCondition() {
        return claim.heldCondition();
    }

    Backend member() {
        return member;
    }

    LockClaim claim() {
        return claim;
    }

    @Override
    public String toString() {
        return "FencedLock[token=" + token() + ", held=" + isHeld() + "]";
    }
}
