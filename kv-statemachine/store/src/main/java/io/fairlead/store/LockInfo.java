package io.fairlead.store;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The queue of a lock at one point in time.
 *
 * @param name the name of the lock or singleton task
 * @param holder the request that holds it
 * @param waiters the other requests, in the order in which they get it
 */
public record LockInfo(String name, Request holder, List<Request> waiters) {
    /**
     * A request for a lock.
     *
     * @param instance the {@code instanceName} of the process; empty if it runs a release that does not record one
     * @param requestedAt the time of the request, on the clock of that process; empty in the same case
     * @param revision the revision at which the request was queued, which identifies it
     */
    public record Request(String instance, Optional<Instant> requestedAt, long revision) {}
}
