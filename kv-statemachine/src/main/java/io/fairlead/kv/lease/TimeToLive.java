package io.fairlead.kv.lease;

/**
 * The remaining and the granted time to live (TTL) of a lease.
 *
 * @param remainingSeconds whole seconds until the lease expires; -1 if it does not exist
 * @param grantedSeconds how long the lease lasts without a renewal; 0 if it does not exist
 */
public record TimeToLive(long remainingSeconds, long grantedSeconds) {
    static final TimeToLive UNKNOWN = new TimeToLive(-1, 0);

    /**
     * The leader's signal to retry a renewal: the lease's expiry, or a write triggered by its idle timeout, is not
     * applied yet.
     */
    static final TimeToLive ENDING = new TimeToLive(-2, 0);
}
