package io.fairlead.server.replica;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends waiting requests and streams when this member has lost its quorum or is stopping. Their clients could not
 * distinguish either from a lack of changes.
 *
 * <p>The quorum is lost when no read barrier has succeeded for several ticks. Counting ticks instead of time means that
 * a pause of this process ends nothing.
 *
 * <p><b>Threads:</b> any; one thread calls {@link #tick}.
 */
public final class QuorumMonitor {
    /** The time between calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(QuorumMonitor.class);
    private static final int MIN_GRACE_TICKS = 3;

    /** Enough for an election with a split vote. */
    private static final int GRACE_ELECTION_TIMEOUTS = 5;

    private final StaleReads staleReads;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicLong unconfirmedTicks = new AtomicLong();
    private volatile long graceTicks = MIN_GRACE_TICKS;
    private volatile boolean isStopping;

    private static final class Wait {
        final BooleanSupplier acceptsStale;
        final Consumer<ReplicaException> end;

        /** A wait outlasts its first tick, because the quorum may have returned just before it began. */
        boolean hasSeenTick;

        Wait(BooleanSupplier acceptsStale, Consumer<ReplicaException> end) {
            this.acceptsStale = acceptsStale;
            this.end = end;
        }
    }

    QuorumMonitor(StaleReads staleReads) {
        this.staleReads = staleReads;
    }

    /** Makes waits outlast an election with this timeout. */
    public void setElectionTimeout(Duration timeout) {
        graceTicks = Math.max(
                MIN_GRACE_TICKS, timeout.multipliedBy(GRACE_ELECTION_TIMEOUTS).dividedBy(TICK));
    }

    /** {@return whether this member has reached no quorum for longer than an election takes} */
    public boolean isLost() {
        return unconfirmedTicks.get() > graceTicks;
    }

    /** {@return whether this member has begun to stop} */
    public boolean isStopping() {
        return isStopping;
    }

    /** {@return whether a caller accepts this member's data at its present age} */
    public boolean acceptsStale(Caller caller) {
        return staleReads.isWithin(caller.maxStaleness());
    }

    /**
     * Registers a wait.
     *
     * @param acceptsStale whether the wait may go on without a quorum; asked at every tick without one
     * @param end receives the error at most once, on any thread and possibly during this call; must not block
     * @return the action that unregisters the wait
     */
    public Runnable register(BooleanSupplier acceptsStale, Consumer<ReplicaException> end) {
        Wait wait = new Wait(acceptsStale, end);
        waits.add(wait);
        if (isStopping) {
            end(wait);
        }
        return () -> waits.remove(wait);
    }

    /** {@return the number of registered waits} */
    public int waitCount() {
        return waits.size();
    }

    /** Records that a periodic read barrier is about to start, and ends the waits if too many have not succeeded. */
    public void tick() {
        if (unconfirmedTicks.incrementAndGet() < graceTicks) {
            return;
        }
        for (Wait wait : waits) {
            if (wait.hasSeenTick && isLost() && !wait.acceptsStale.getAsBoolean()) {
                end(wait);
            }
            wait.hasSeenTick = true;
        }
    }

    /** Records that a read barrier has succeeded. */
    void confirm() {
        unconfirmedTicks.set(0);
    }

    /** Ends all present and future waits. */
    public void stop() {
        isStopping = true;
        waits.forEach(this::end);
    }

    private void end(Wait wait) {
        if (!waits.remove(wait)) {
            return;
        }
        try {
            wait.end.accept(
                    isStopping
                            ? ReplicaException.stopped("this member is stopping")
                            : new ReplicaException(
                                    ReplicaException.Reason.NO_LEADER, true, "this member cannot reach a quorum"));
        } catch (RuntimeException e) {
            LOG.warn("cannot end a waiting request", e);
        }
    }
}
