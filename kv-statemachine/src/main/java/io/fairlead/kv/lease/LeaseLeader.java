package io.fairlead.kv.lease;

import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.Lease;
import io.fairlead.kv.LeaseChange;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the timers of all leases during one term of leadership, and serves renewals and TTL queries. Leases are loaded
 * from the store in batches; a lease that is requested earlier is loaded on demand.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeaseLeader implements LeaseTimers {
    /** The number of leases loaded per batch. One batch delays renewals by about 1 ms. */
    private static final int LOAD_BATCH_SIZE = 1_000;

    /** A leadership confirmation counts as recent for the election timeout divided by this number. */
    private static final int RECENT_DIVISOR = 8;

    private final KvStore store;
    private final Worker worker;
    private final QuorumClock clock;
    private final LeaseDeadlines deadlines;
    private final LeaseExpiryProposer expiryProposer;
    private final LeadershipConfirmation confirmation;
    private final long term;
    private final long graceMillis;
    private final LeaseExpiryPolicy expiryPolicy;

    /** The leases with an idle-timeout write in flight. Their renewals wait until that write completes. */
    private final Set<Long> fenced = new HashSet<>();

    private boolean isStopped;

    /**
     * Starts the lease timers of a new leader. Each lease gets its remaining TTL plus slightly more than one election
     * timeout.
     */
    LeaseLeader(
            RaftGroup<KvResult> group,
            KvStore store,
            Worker worker,
            Clock clock,
            QuorumClock leaseClock,
            long term,
            long electionMillis,
            LeaseExpiryPolicy expiryPolicy) {
        this.store = store;
        this.worker = worker;
        this.clock = leaseClock;
        deadlines = new LeaseDeadlines(clock.nanoTime());
        long recentMillis = electionMillis / RECENT_DIVISOR;
        confirmation = new LeadershipConfirmation(group, worker, clock, leaseClock, term, recentMillis * 1_000_000);
        graceMillis = electionMillis + recentMillis;
        this.expiryPolicy = expiryPolicy;
        this.term = term;
        expiryProposer =
                new LeaseExpiryProposer(group, store, worker, clock, this.clock, deadlines, term, expiryPolicy);
        loadLeases(Long.MIN_VALUE);
        confirmLeadershipAndExpire();
    }

    /**
     * Confirms leadership, then proposes due expiries. Ticks may overlap, so that even a distant quorum responds once
     * per tick.
     */
    private void confirmLeadershipAndExpire() {
        if (!isStopped) {
            worker.schedule(LeaseExpiryProposer.TICK_NANOS, this::confirmLeadershipAndExpire);
            confirmation.confirmLeadership(failure -> {
                if (failure == null && !isStopped && store.isOpen()) {
                    expiryPolicy.onTick(this);
                    expiryProposer.proposeDueExpiries();
                }
            });
        }
    }

    /** Stops the lease timers when this member loses leadership. */
    void stop() {
        isStopped = true;
        confirmation.stop();
        expiryProposer.stop();
        expiryPolicy.onLeadershipLost();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long nowMillis() {
        return clock.confirmedMillis();
    }

    @Override
    public @Nullable Timer find(long lease) {
        int slot = deadlines.findSlot(lease);
        return slot < 0 ? null : deadlines.timer(slot);
    }

    /** Checkpoints the remaining TTL of leases that were not renewed recently, for the next leader. */
    CompletionStage<Boolean> checkpointIdleLeases() {
        return expiryProposer.checkpointIdleLeases();
    }

    private void loadLeases(long from) {
        if (isStopped) {
            return;
        }
        long[] last = {0};
        int[] count = {0};
        store.leases(from, lease -> {
            if (deadlines.findSlot(lease.id()) < 0) {
                startTimer(lease);
            }
            last[0] = lease.id();
            return ++count[0] < LOAD_BATCH_SIZE;
        });
        if (count[0] == LOAD_BATCH_SIZE && last[0] != Long.MAX_VALUE) {
            worker.execute(() -> loadLeases(last[0] + 1));
        }
    }

    /**
     * Starts the timer of a stored lease and returns its slot. Assumes that the previous leader may have renewed the
     * lease just now.
     */
    private int startTimer(Lease lease) {
        long maxMillis = lease.isExpired() ? 0 : lease.remainingSeconds() * 1000 + graceMillis;
        long remaining = Math.min(maxMillis, expiryPolicy.remainingMillis(lease.id()));
        long checkpointSeconds = Math.max(0, lease.checkpointSeconds());
        return deadlines.put(lease.id(), lease.grantedSeconds(), checkpointSeconds, clock.millis() + remaining);
    }

    /** Starts the timers of granted leases and removes those of ended leases, in order. */
    void onLeaseChanges(List<LeaseChange> changes) {
        for (LeaseChange change : changes) {
            if (change.isEnd()) {
                deadlines.remove(change.id());
            } else {
                long seconds = change.grantedSeconds();
                long expiryMillis = clock.millis() + seconds * 1000;
                // A grant counts as the first renewal.
                deadlines.extendExpiry(deadlines.put(change.id(), seconds, 0, expiryMillis), expiryMillis);
            }
        }
    }

    /** Performs a write if a lease has not been renewed for {@code idleMillis}. See {@link LeaseKeeper#ifIdle}. */
    void writeIfIdle(long id, long idleMillis, Supplier<CompletionStage<?>> write, CompletableFuture<Long> result) {
        if (completeUnlessLeaseIdle(id, clock.millis() - idleMillis, result)) {
            return;
        }
        confirmation.confirmLeadership(failure -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!completeUnlessLeaseIdle(id, clock.confirmedMillis() - idleMillis, result)) {
                fenced.add(id);
                unblockRenewalsAfterWrite(
                        CompletableFuture.completedFuture(id).thenCompose(any -> write.get()), id, result);
            }
        });
    }

    /**
     * Returns false if the lease has been idle since {@code sinceMillis} and the caller should start its write.
     * Otherwise completes {@code result} and returns true.
     */
    private boolean completeUnlessLeaseIdle(long id, long sinceMillis, CompletableFuture<Long> result) {
        int slot = deadlines.findSlot(id);
        if (slot < 0) {
            slot = store.lease(id).map(this::startTimer).orElse(-1);
        }
        if (slot < 0 || fenced.contains(id)) {
            result.complete(0L);
            return true;
        }
        long renewedMillis = deadlines.expiryMillis(slot) - deadlines.grantedSeconds(slot) * 1000;
        long remaining = renewedMillis - sinceMillis;
        if (remaining > 0) {
            // While the clock is stopped, a short remainder would make the caller poll in a tight loop.
            result.complete(
                    clock.isRunning() ? remaining : Math.max(remaining, LeaseExpiryProposer.TICK_NANOS / 1_000_000));
        }
        return remaining > 0;
    }

    /**
     * Unblocks renewals once the outcome of {@code write} is final. A failed write may still commit, until a later
     * entry of this term is applied.
     */
    private void unblockRenewalsAfterWrite(CompletionStage<?> write, long id, CompletableFuture<Long> result) {
        var unused = write.whenComplete((any, failure) -> worker.execute(() -> {
            if (failure == null || isStopped) {
                fenced.remove(id);
                result.complete(0L);
            } else {
                worker.schedule(
                        LeaseExpiryProposer.TICK_NANOS,
                        () -> unblockRenewalsAfterWrite(expiryProposer.clearCheckpoints(List.of()), id, result));
            }
        }));
    }

    /** Returns whether leadership was confirmed recently enough to serve renewals without contacting other members. */
    boolean isLeadershipConfirmed() {
        return confirmation.isRecentlyConfirmed();
    }

    /**
     * Responds to a lease request once a quorum has confirmed that this member was the leader when it arrived. A recent
     * earlier confirmation suffices if the request only renews known leases.
     */
    void handleRequest(LeaseBatchRequest request, CompletableFuture<ByteBuffer> response) {
        long now = clock.millis();
        boolean onlyRenews = true;
        for (int i = 0; i < request.size(); i++) {
            int slot = request.isRenewal(i) ? deadlines.findSlot(request.leaseIdAt(i)) : -1;
            if (slot >= 0) {
                renew(slot, now);
            } else {
                onlyRenews = false;
            }
        }
        if (onlyRenews && confirmation.isRecentlyConfirmed()) {
            // Queued, so that pending revocations are seen first.
            worker.execute(() -> respond(request, now, response));
            return;
        }
        confirmation.confirmLeadership(failure -> {
            if (failure == null) {
                respond(request, now, response);
            } else {
                response.completeExceptionally(failure);
            }
        });
    }

    private void renew(int slot, long now) {
        if (!hasExpired(slot, now)) {
            deadlines.extendExpiry(slot, now + deadlines.grantedSeconds(slot) * 1000);
        }
    }

    private boolean hasExpired(int slot, long now) {
        return deadlines.isExpiryPending(slot) || deadlines.expiryMillis(slot) <= now;
    }

    private void respond(LeaseBatchRequest request, long receivedMillis, CompletableFuture<ByteBuffer> response) {
        List<LeaseCheckpoint> obsolete = new ArrayList<>();
        ByteBuffer bytes = request.allocateResponse();
        for (int i = 0; i < request.size(); i++) {
            LeaseBatchRequest.writeTimeToLive(
                    bytes, renewOrQuery(request.leaseIdAt(i), request.isRenewal(i), receivedMillis, obsolete));
        }
        bytes.flip();
        if (obsolete.isEmpty()) {
            response.complete(bytes);
            return;
        }
        var unused = expiryProposer.clearCheckpoints(obsolete).handle((done, problem) -> {
            return problem == null ? response.complete(bytes) : response.completeExceptionally(problem);
        });
    }

    /** Renews or queries one lease. If a renewed lease has a TTL checkpoint, adds it to {@code obsolete}. */
    private TimeToLive renewOrQuery(long id, boolean isRenewal, long receivedMillis, List<LeaseCheckpoint> obsolete) {
        int slot = deadlines.findSlot(id);
        if (slot < 0) {
            Lease lease = store.lease(id).orElse(null);
            if (lease == null) {
                return isRenewal ? new TimeToLive(0, 0) : TimeToLive.UNKNOWN;
            }
            slot = startTimer(lease);
        }
        long granted = deadlines.grantedSeconds(slot);
        long now = clock.millis();
        if (!isRenewal) {
            long remaining = hasExpired(slot, now) ? 0 : (deadlines.expiryMillis(slot) - now) / 1000;
            return new TimeToLive(Math.min(remaining, granted), granted);
        }
        if (hasExpired(slot, now) || fenced.contains(id)) {
            return TimeToLive.ENDING;
        }
        // Renew again: when the request arrived, the lease may not have been loaded yet, or its expiry not yet
        // suspended. It may also have looked expired by time that the clock has since discarded as an outage.
        deadlines.extendExpiry(slot, receivedMillis + granted * 1000);
        long checkpointSeconds = deadlines.checkpointSeconds(slot);
        if (checkpointSeconds != 0) {
            obsolete.add(LeaseCheckpoint.newBuilder()
                    .setID(id)
                    .setRemainingTTL(checkpointSeconds)
                    .build());
        }
        return new TimeToLive(granted, granted);
    }
}
