package io.fairlead.store.shedlock;

import io.fairlead.store.Entry;
import io.fairlead.store.Lifetime;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreException.Reason;
import io.fairlead.store.StoreMap;
import io.fairlead.store.shedlock.entry.JobLock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request for the lock of a job, from its first write to its release.
 *
 * <p>Each write requires the revision that was read just before, and a release keeps the entry. So a write with an unknown
 * outcome is resolved by reading and writing again: it has either left this claim's ID, or can no longer be applied.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class Claim {
    private static final Logger LOG = LoggerFactory.getLogger(Claim.class);
    private static final Set<Reason> TEMPORARY = Set.of(Reason.UNAVAILABLE, Reason.OVERLOADED);
    private static final int MAX_ATTEMPTS = 5;
    private static final long RETRY_MILLIS = 200;

    /** How long an entry outlasts its lock, to refuse delayed writes and instances whose clock is behind. */
    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final StoreMap<JobLock> locks;
    private final String name;
    private final String instance;
    private final UUID id = UUID.randomUUID();

    /** The lock must be free at this time. Otherwise a request that a failover delays would repeat a finished job. */
    private final Instant requestedAt = ClockProvider.now();

    private boolean mayHaveWritten;
    private boolean wasGranted;

    Claim(StoreMap<JobLock> locks, String name, String instance) {
        this.locks = locks;
        this.name = name;
        this.instance = instance;
    }

    /** Returns when the lock ends; empty if it is busy. */
    Optional<Instant> acquire(Duration duration) {
        try {
            return hold("acquire", duration);
        } catch (LockException e) {
            if (mayHaveWritten) {
                releaseInBackground(requestedAt);
            }
            throw e;
        }
    }

    /** Returns when the lock ends; empty if it was lost. */
    Optional<Instant> extend(Duration duration) {
        return hold("extend", duration);
    }

    private Optional<Instant> hold(String action, Duration duration) {
        Duration allowedDelay = Collections.max(List.of(Duration.ofSeconds(1), duration.dividedBy(10)));
        try {
            // After a slow write, too little time may remain for the job, so the deadline is written again.
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                Instant start = ClockProvider.now();
                Instant until = start.plus(duration);
                if (!write(until)) {
                    return Optional.empty();
                }
                if (ClockProvider.now().isBefore(start.plus(allowedDelay))) {
                    wasGranted = true;
                    return Optional.of(until);
                }
            }
        } catch (StoreException e) {
            throw new LockException(cannot(action) + e.getMessage(), e);
        }
        throw new LockException(cannot(action) + "each write took over " + allowedDelay.toMillis()
                + " ms; check the store, or raise lockAtMostFor");
    }

    /** Makes the lock end at a time, unless another claim has it. */
    void release(Instant until) {
        // A job that was interrupted must still release its lock.
        boolean wasInterrupted = Thread.interrupted();
        try {
            write(until);
        } catch (StoreException e) {
            releaseInBackground(until);
            throw new LockException(cannot("release") + e.getMessage(), e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** These threads do not accumulate in an outage, because later claims fail at their first read. */
    private void releaseInBackground(Instant until) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!tryRelease(until)) {
                            Thread.sleep(RETRY_MILLIS);
                        }
                    } catch (StoreException | InterruptedException e) {
                        LOG.warn("job lock may stay until lockAtMostFor: name={} cause={}", name, e.getMessage());
                    }
                },
                "fairlead-shedlock-release");
        thread.setDaemon(true);
        thread.start();
    }

    private boolean tryRelease(Instant until) {
        try {
            write(until);
            return true;
        } catch (StoreException e) {
            if (TEMPORARY.contains(e.reason())) {
                return false;
            }
            throw e;
        }
    }

    /** Sets the end of the lock. Returns false if the lock is not available to this claim. */
    private boolean write(Instant until) {
        JobLock lock = new JobLock(until, id, instance);
        Duration remaining = Duration.between(ClockProvider.now(), until);
        StoreMap<JobLock> expiring =
                locks.withLifetime(Lifetime.of(remaining.isNegative() ? RETENTION : remaining.plus(RETENTION)));
        for (int attempt = 1; ; attempt++) {
            Entry<JobLock> seen = locks.getEntry(name).orElse(null);
            boolean isOwn = seen != null && seen.value().claimId().equals(id);
            boolean isFree = seen == null || !seen.value().isHeldAt(requestedAt);
            if (!isOwn && (wasGranted || !isFree)) {
                return false;
            }
            try {
                if (seen == null ? expiring.putIfAbsent(name, lock) : expiring.replace(seen, lock)) {
                    mayHaveWritten = true;
                    return true;
                }
            } catch (StoreException e) {
                mayHaveWritten |= e.isOutcomeUnknown();
                if (!e.isOutcomeUnknown() || attempt >= MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private String cannot(String action) {
        return "cannot " + action + " the lock of the job \"" + name + "\": ";
    }
}
