package io.fairlead.server.service.registry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows about one silent instance. Times are milliseconds of its lease clock.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class SilentInstance {
    /** A decision waits this long for the first connection attempt. */
    private static final long MAX_CONNECTION_WAIT_MILLIS = 700;

    private static final long CONNECTION_INTERVAL_MILLIS = 2_000;

    /** When this leader found it silent. */
    final long since;
    /** For how long it had been without a sign of life by then. */
    final long timeoutMillis;
    /** Whether this leader has received its last heartbeat. Otherwise that may have been earlier. */
    final boolean isTimeoutExact;

    /** Its record, as of the last review of its service. */
    RegisteredInstance record;
    /** When the leader last tried to let it expire or time out. */
    long dueAt = Long.MIN_VALUE;
    /** Whether its lease has run out, and not only its heartbeat timeout. */
    boolean isLeaseDue;
    /** Whether a check has been critical for long enough to remove it. */
    boolean isCheckDue;
    /** When it was found silent, or was last offered. */
    long neededAt;
    /** Its service's state at the last review; null before the first. */
    @Nullable Capacity capacity;
    /** Whether more instances than usually fail together have been silent or removed while it was silent. */
    boolean isPartOfMassLoss;
    /** Why it is known to be gone; null if it may still be running. */
    @Nullable String releaseReason;

    private CompletableFuture<Reachability> attempt = CompletableFuture.completedFuture(Reachability.UNKNOWN);
    private long nextAttemptAt = Long.MIN_VALUE;
    private @Nullable Reachability reachability;

    /** Whether a service has enough live instances. */
    enum Capacity {
        ENOUGH,
        /** Enough only with the instances whose first heartbeat to this leader is not due yet. */
        UNCONFIRMED,
        TOO_FEW
    }

    SilentInstance(RegisteredInstance record, long since, long timeoutMillis, boolean isTimeoutExact) {
        this.record = record;
        this.since = since;
        this.timeoutMillis = timeoutMillis;
        this.isTimeoutExact = isTimeoutExact;
        neededAt = since;
    }

    long aliveAt() {
        return since - timeoutMillis;
    }

    /** The earliest time of its last heartbeat. A new leader assumes one at its election. */
    long earliestAliveAt() {
        return isTimeoutExact ? aliveAt() : aliveAt() - timeoutMillis - SelfPreservation.TAKEOVER_MILLIS;
    }

    /** By this time, a running instance would have sent another heartbeat. */
    long missingAt() {
        return since - timeoutMillis / 2;
    }

    /** Takes the result of the last connection attempt, and starts the next one if it is due. */
    void testConnection(Function<Instance, CompletionStage<Reachability>> connector, long now) {
        if (releaseReason != null || !attempt.isDone()) {
            return;
        }
        if (nextAttemptAt != Long.MIN_VALUE) {
            reachability = attempt.join();
        }
        if (reachability == Reachability.REFUSED) {
            releaseReason = "its address refuses connections";
        } else if (now >= nextAttemptAt) {
            attempt = connector.apply(record.instance()).toCompletableFuture();
            nextAttemptAt = now + CONNECTION_INTERVAL_MILLIS;
        }
    }

    boolean acceptsConnections() {
        return reachability == Reachability.CONNECTED;
    }

    /** Whether the facts for a decision are there. */
    boolean isReviewed(long now) {
        return capacity != null
                && (releaseReason != null || reachability != null || now - since >= MAX_CONNECTION_WAIT_MILLIS);
    }

    /** Whether only its silence keeps it from being available. */
    boolean canBeOffered() {
        return releaseReason == null && record.instance().canBeOffered();
    }
}
