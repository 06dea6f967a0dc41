package io.fairlead.store.shedlock;

import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreMap;
import io.fairlead.store.shedlock.entry.JobLock;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Keeps ShedLock's locks in the map {@code shedlock} of an embedded or connected store.
 *
 * <p>A lock does not end with its process. {@code lockAtLeastFor} counts from when the lock is granted, and outlasts a
 * shutdown. After a crash, the lock stays for {@code lockAtMostFor}. The request itself can use up 10% of that time, or 1
 * second if that is more.
 *
 * <p><b>Clocks:</b> the holder writes a deadline, which the others compare with their own wall clocks. A clock that is
 * ahead sees the lock end early by that much, so the difference must be less than the time by which {@code lockAtMostFor}
 * exceeds the job. It must also be less than a minute: the store removes a lock that long after its end, by elapsed time,
 * so that a wrong clock cannot block a job for longer. The wall clocks of servers do not matter.
 *
 * <p><b>Failure:</b> an empty result means that the lock was busy. Any failure, such as a missing majority, is a {@link
 * LockException}. A lock that a failed call may have left is released in the background while the store is open.
 *
 * <p><b>Threads:</b> any.
 */
public final class FairleadLockProvider implements ExtensibleLockProvider {
    private final StoreMap<JobLock> locks;
    private final String instanceName;

    /**
     * Creates a provider that records the host name as the holder.
     *
     * @param store the store, which the caller closes after its jobs have finished
     */
    public FairleadLockProvider(FairleadStore store) {
        this(store, Utils.getHostname());
    }

    /**
     * Creates a provider.
     *
     * @param store the store, which the caller closes after its jobs have finished
     * @param instanceName the holder that operators see; it need not be unique
     */
    public FairleadLockProvider(FairleadStore store, String instanceName) {
        this.locks = JobLock.mapOf(store);
        this.instanceName = Objects.requireNonNull(instanceName, "instanceName");
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Claim claim = new Claim(locks, configuration.getName(), instanceName);
        return claim.acquire(configuration.getLockAtMostFor()).map(until -> new HeldLock(configuration, claim, until));
    }

    private static final class HeldLock extends AbstractSimpleLock {
        private final Claim claim;
        private final Instant atLeastUntil;
        private final Instant atMostUntil;

        HeldLock(LockConfiguration configuration, Claim claim, Instant atMostUntil) {
            super(configuration);
            this.claim = claim;
            // Counted from the request, it could have passed before a job starts that has waited for an election.
            this.atLeastUntil = ClockProvider.now().plus(configuration.getLockAtLeastFor());
            this.atMostUntil = atMostUntil;
        }

        @Override
        protected void doUnlock() {
            claim.release(atLeastUntil.isBefore(atMostUntil) ? atLeastUntil : atMostUntil);
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration next) {
            return ClockProvider.now().isBefore(atMostUntil)
                    ? claim.extend(next.getLockAtMostFor()).map(until -> new HeldLock(next, claim, until))
                    : Optional.empty();
        }
    }
}
