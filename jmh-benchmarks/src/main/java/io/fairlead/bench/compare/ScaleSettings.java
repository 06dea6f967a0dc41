package io.fairlead.bench.compare;

/**
 * The size of a run with many watches and leases.
 *
 * @param watchers the number of watches, each on its own key that is never written
 * @param leases the number of leases, each with one key
 * @param expiring the number of keys that expire together, first with one lease each and then with a shared lease
 * @param ttlSeconds the TTL of the expiring keys, which must all be written within this time
 * @param rate the writes per second during expiry and compaction
 * @param warmUpOps the number of warm-up writes
 * @param ops the number of measured writes, and of measured renewals
 */
record ScaleSettings(int watchers, long leases, int expiring, long ttlSeconds, double rate, long warmUpOps, long ops) {
    /** Checks that the counts, the TTL and the rate are positive. */
    ScaleSettings {
        if (watchers < 1 || leases < 1 || expiring < 1 || ttlSeconds < 1 || !(rate > 0) || ops < 1) {
            throw new IllegalArgumentException("watchers, leases, expiring, ttl, rate and ops must be at least 1");
        }
    }
}
