package io.fairlead.kv.lease;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.ExpireLeasesResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import org.jspecify.annotations.Nullable;

/**
 * Proposes lease expiries on the leader. One batch is in flight at a time, and takes about 1 ms to apply. Each batch is
 * followed by a pause as long as it took, or up to three times as long while clients are writing, so that a mass expiry
 * cannot starve other writes.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeaseExpiryProposer implements LeaseDeadlines.Visitor {
    /** The interval at which the leader checks lease deadlines. */
    static final long TICK_NANOS = 250_000_000;

    /**
     * Shortens a suspension of expiry slightly, so that the lease is due at the next tick even if that tick comes
     * early.
     */
    private static final long JITTER_MILLIS = 20;

    private static final long RETRY_NANOS = 500_000_000;
    /**
     * Caps the extra pause between expiry batches. Longer batch latencies come from the network or the disks, not from
     * competing writes.
     */
    private static final long MAX_EXTRA_PAUSE_NANOS = 10_000_000;

    private static final int MAX_EXPIRED = 50;

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Worker worker;
    private final Clock clock;
    private final QuorumClock leaseClock;
    private final LeaseDeadlines deadlines;
    private final long term;
    private final LeaseExpiryPolicy expiryPolicy;
    private ExpireLeasesRequest.Builder expired = ExpireLeasesRequest.newBuilder();
    /** The applied index to expect if no client has written since the last batch. */
    private long expectedIndex;

    private boolean inFlight;
    private boolean isStopped;

    LeaseExpiryProposer(
            RaftGroup<KvResult> group,
            KvStore store,
            Worker worker,
            Clock clock,
            QuorumClock leaseClock,
            LeaseDeadlines deadlines,
            long term,
            LeaseExpiryPolicy expiryPolicy) {
        this.group = group;
        this.store = store;
        this.worker = worker;
        this.clock = clock;
        this.leaseClock = leaseClock;
        this.deadlines = deadlines;
        this.term = term;
        this.expiryPolicy = expiryPolicy;
    }

    /** Proposes the expiries that are due, unless a batch is in flight. */
    void proposeDueExpiries() {
        if (!isStopped && !inFlight && store.isOpen()) {
            proposeBatch(leaseClock.confirmedMillis());
        }
    }

    void stop() {
        isStopped = true;
    }

    private void proposeBatch(long nowMillis) {
        expired = ExpireLeasesRequest.newBuilder().setTerm(term);
        deadlines.visitDueLeases(nowMillis, this);
        ExpireLeasesRequest expiries = expired.build();
        if (expiries.getIDsCount() > 0) {
            inFlight = true;
            expectedIndex++;
            long startNanos = clock.nanoTime();
            KvCommand.Origin origin = new KvCommand.Origin(0, clock.wallMillis(), "", 0);
            var unused = group.propose(KvCommand.encode(KvCommand.Kind.LEASE_EXPIRE, origin, expiries))
                    .handle((result, failure) -> {
                        worker.execute(() -> onBatchCompleted(expiries, result, clock.nanoTime() - startNanos));
                        return true;
                    });
        }
    }

    private void onBatchCompleted(ExpireLeasesRequest expiries, @Nullable KvResult result, long elapsedNanos) {
        if (!store.isOpen()) {
            stop(); // The group has stopped, which also fails the proposals that were in flight.
            return;
        }
        boolean isDone = result != null && !result.isError();
        int expiredCount = isDone ? parseExpiredCount(result) : 0;
        expiries.getIDsList().subList(expiredCount, expiries.getIDsCount()).forEach(deadlines::retryExpiry);
        long applied = store.appliedIndex();
        long pauseNanos =
                elapsedNanos + (applied > expectedIndex ? Math.min(2 * elapsedNanos, MAX_EXTRA_PAUSE_NANOS) : 0);
        expectedIndex = applied;
        worker.schedule(isDone ? pauseNanos : RETRY_NANOS, () -> {
            inFlight = false;
            proposeDueExpiries();
        });
    }

    private static int parseExpiredCount(@Nullable KvResult result) {
        return result == null
                ? 0
                : (int) result.toMessage(ResponseHeader.getDefaultInstance(), ExpireLeasesResponse.parser())
                        .getExpired();
    }

    @Override
    public void onExpired(long id) {
        if (expiryPolicy.suspendsExpiry(id)) {
            deadlines.suspendExpiry(id, leaseClock.confirmedMillis() + LeaseExpiryPolicy.HOLD_MILLIS - JITTER_MILLIS);
        } else {
            expired.addIDs(id);
        }
    }

    @Override
    public boolean hasCapacity() {
        return expired.getIDsCount() < MAX_EXPIRED;
    }
}
