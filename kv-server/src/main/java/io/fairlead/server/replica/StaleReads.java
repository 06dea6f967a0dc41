package io.fairlead.server.replica;

import io.fairlead.raft.RaftException;
import io.fairlead.server.common.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets chosen requests read this member's data when no quorum is reachable.
 *
 * <p>The age of the data is the time since the start of the last read barrier that succeeded: every write that was
 * acknowledged before then is included. The time since the last message from a leader would not do, because a member
 * that is far behind also receives those.
 *
 * <p><b>Threads:</b> any.
 */
public final class StaleReads {
    private static final Logger LOG = LoggerFactory.getLogger(StaleReads.class);

    private final LongSupplier nanoTime;
    private final BooleanSupplier hasLeader;
    private final LongAdder served = new LongAdder();
    private final QuorumMonitor quorum = new QuorumMonitor(this);
    private volatile Duration defaultMaxAge = Duration.ZERO;
    private volatile Duration apiTokenMaxAge = Duration.ZERO;
    private volatile @Nullable Long confirmedNanos;
    private volatile boolean hasBarrierFailed;
    private volatile boolean hasWarned;

    StaleReads(LongSupplier nanoTime, BooleanSupplier hasLeader) {
        this.nanoTime = nanoTime;
        this.hasLeader = hasLeader;
    }

    /** {@return the monitor that ends waiting requests when the confirmations stop} */
    public QuorumMonitor quorum() {
        return quorum;
    }

    /** Sets the age that is accepted for clients that cannot choose one. To be called before clients are served. */
    public void setDefaultMaxAge(Duration maxAge) {
        defaultMaxAge = maxAge;
    }

    /** {@return the age that is accepted for clients that cannot choose one; zero if they get no stale data} */
    public Duration defaultMaxAge() {
        return defaultMaxAge;
    }

    /** Sets the age beyond which API tokens cannot read; zero for no limit. To be called before clients are served. */
    public void setApiTokenMaxAge(Duration maxAge) {
        apiTokenMaxAge = maxAge;
    }

    /** The age is unknown after a start, until the first barrier succeeds. */
    boolean isTooOldForApiTokens() {
        return !apiTokenMaxAge.isZero() && !isWithin(apiTokenMaxAge);
    }

    /** Records that the store has all writes that were acknowledged before a time of the monotonic clock. */
    public synchronized void confirm(long nanos) {
        Long before = confirmedNanos;
        if (before == null || nanos - before > 0) {
            confirmedNanos = nanos;
        }
        quorum.confirm();
        hasBarrierFailed = false;
        hasWarned = false;
    }

    /** Records that a read barrier has failed. Until the next one succeeds, requests do not wait for an election. */
    public void noteFailedBarrier() {
        hasBarrierFailed = true;
    }

    /** {@return the age of this member's data; empty if it is unknown} */
    public Optional<Duration> age() {
        return Optional.ofNullable(confirmedNanos).map(since -> Duration.ofNanos(nanoTime.getAsLong() - since));
    }

    /** {@return whether this member's data is known to be at most so old} False for zero. */
    public boolean isWithin(Duration maxAge) {
        return !maxAge.isZero()
                && age().filter(age -> age.compareTo(maxAge) <= 0).isPresent();
    }

    /** {@return whether this member has found no quorum, and serves clients that cannot choose an age from its own data} */
    public boolean isServing() {
        return hasBarrierFailed && !hasLeader.getAsBoolean() && isWithin(defaultMaxAge);
    }

    /** {@return the number of requests that have read without a quorum} */
    public long served() {
        return served.sum();
    }

    /** Wraps the caller of a request that writes nothing. A write would rely on reads that may be stale. */
    public Reader reader(Caller caller, Duration maxAge) {
        return new Reader(caller, maxAge);
    }

    /** A caller whose linearizable reads, including those of its password and permissions, fall back to local data. */
    public final class Reader extends ForwardingCaller {
        private final Duration maxAge;
        private volatile @Nullable Duration ageRead;

        private Reader(Caller caller, Duration maxAge) {
            super(caller);
            this.maxAge = maxAge;
        }

        /** {@return the age of what this caller read last, in seconds and rounded up; empty if it was consistent} */
        public Optional<Long> staleSeconds() {
            return Optional.ofNullable(ageRead).map(age -> age.toSeconds() + 1);
        }

        @Override
        public Duration maxStaleness() {
            return maxAge;
        }

        @Override
        public void afterReadBarrier(Barriers barriers, Consumer<@Nullable Throwable> then) {
            if (hasBarrierFailed && !hasLeader.getAsBoolean() && readsLocally()) {
                then.accept(null);
                return;
            }
            long start = nanoTime.getAsLong();
            super.afterReadBarrier(barriers, failure -> {
                if (failure == null) {
                    confirm(start);
                    ageRead = null;
                    then.accept(null);
                } else if (!isLackOfQuorum(failure)) {
                    then.accept(failure);
                } else {
                    noteFailedBarrier();
                    then.accept(readsLocally() ? null : tooOld());
                }
            });
        }

        private boolean readsLocally() {
            Duration age = age().orElse(null);
            if (age == null || age.compareTo(maxAge) > 0) {
                return false;
            }
            if (ageRead == null) {
                served.increment();
            }
            ageRead = age;
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("serving configuration without a quorum; it may be stale: age_ms={}", age.toMillis());
            }
            return true;
        }

        private ReplicaException tooOld() {
            return new ReplicaException(
                    ReplicaException.Reason.TIMED_OUT,
                    true,
                    "no quorum is reachable from this member, and "
                            + age().map(age -> "this member's data is " + (age.toSeconds() + 1)
                                            + " s old, more than the accepted " + maxAge.toSeconds() + " s")
                                    .orElse("the age of this member's data is unknown")
                            + "; retry later or on another member");
        }
    }

    private static boolean isLackOfQuorum(Throwable failure) {
        return Failures.unwrap(failure) instanceof RaftException raft
                && switch (ReplicaException.of(raft).reason()) {
                    case NO_LEADER, LEADER_CHANGED, TIMED_OUT -> true;
                    default -> false;
                };
    }
}
