package io.fairlead.kv;

/**
 * The replicated state of a lease. Only the leader tracks when it expires.
 *
 * @param id the lease ID, never 0
 * @param grantedSeconds the time to live (TTL): how long the lease lasts without a renewal
 * @param checkpointSeconds the remaining time according to the log; 0 if that is the whole TTL, for example because the
 *     lease is renewed regularly. It is negative while the remaining keys of an expired lease with many keys are being
 *     deleted
 * @param owner the user to whom the lease was granted; empty if authentication was disabled
 */
public record Lease(long id, long grantedSeconds, long checkpointSeconds, String owner) {
    /** The maximum time to live, in seconds. */
    public static final long MAX_SECONDS = 9_000_000_000L;

    /** Creates a lease without an owner. */
    public Lease(long id, long grantedSeconds, long checkpointSeconds) {
        this(id, grantedSeconds, checkpointSeconds, "");
    }

    /** {@return a copy of this lease with a different {@link #checkpointSeconds}} */
    public Lease withCheckpoint(long seconds) {
        return new Lease(id, grantedSeconds, seconds, owner);
    }

    /** {@return an upper bound of the remaining time in seconds without a renewal, which a new leader starts from} */
    public long remainingSeconds() {
        return checkpointSeconds == 0 ? grantedSeconds : Math.max(0, checkpointSeconds);
    }

    /** {@return whether the lease has expired and exists only until its keys are deleted} */
    public boolean isExpired() {
        return checkpointSeconds < 0;
    }
}
