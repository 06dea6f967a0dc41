package io.fairlead.kv.lease;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.Lease;
import io.fairlead.kv.LeaseChange;
import io.fairlead.kv.internal.StoredLease;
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
    private final LeaseClockDriver driver;
    private final LeaseRecorder recorder;
    private final LeaseExpiryProposer expiryProposer;
    private final LeadershipConfirmation confirmation;
    private final long term;
    private final long graceMillis;
    private final LeaseExpiryPolicy expiryPolicy;

    /** The leases with an idle-timeout write in flight. Their renewals wait until that write completes. */
    private final Set<Long> fenced = new HashSet<>();

    private boolean isStopped;

    /**
     * Starts the lease timers of a new leader. Each lease gets its remaining time plus slightly more than one election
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
        deadlines = new LeaseDeadlines(clock.nanoTime(), isClockAvailable());
        driver = new LeaseClockDriver(store.leaseClock(), leaseClock.millis());
        recorder = new LeaseRecorder(group, worker, leaseClock, driver, deadlines, term);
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
     * Confirms leadership, then proposes what is due. Ticks may overlap, so that even a distant quorum responds once per
     * tick.
     */
    private void confirmLeadershipAndExpire() {
        if (!isStopped) {
            worker.schedule(LeaseExpiryProposer.TICK_NANOS, this::confirmLeadershipAndExpire);
            // Read before the barrier, so that all grants from before the clock have been handled after it.
            boolean startsClock = isClockAvailable();
            confirmation.confirmLeadership(failure -> {
                if (failure == null && !isStopped && store.isOpen()) {
                    if (startsClock && !deadlines.usesClock()) {
                        deadlines.startUsingClock();
                    }
                    expiryPolicy.onTick(this);
                    expiryProposer.proposeDueExpiries();
                    recorder.onTick();
                }
            });
        }
    }

    private boolean isClockAvailable() {
        return Feature.LEASE_CLOCK.isAvailableAt(store.featureLevel());
    }

    /** Stops the lease timers when this member loses leadership. */
    void stop() {
        isStopped = true;
        confirmation.stop();
        expiryProposer.stop();
        recorder.stop();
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

    /** Records the time and all renewals for the next leader. See {@link LeaseKeeper#prepareToLeave}. */
    void prepareToLeave(CompletableFuture<Boolean> done) {
        if (deadlines.size() == 0) {
            done.complete(true);
            return;
        }
        // A leader without a quorum must not delay its member's shutdown.
        CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
        worker.schedule(2 * LeaseExpiryProposer.TICK_NANOS, () -> isConfirmed.complete(false));
        confirmation.confirmLeadership(failure -> isConfirmed.complete(failure == null));
        var unused = isConfirmed
                .thenCompose(hasQuorum -> hasQuorum ? recorder.recordAllRenewals() : isConfirmed)
                .handle((isRecorded, failure) -> done.complete(Boolean.TRUE.equals(isRecorded)));
    }

    private void loadLeases(long from) {
        if (isStopped) {
            return;
        }
        long[] last = {0};
        int[] count = {0};
        store.storedLeases(from, stored -> {
            last[0] = stored.lease().id();
            if (deadlines.findSlot(last[0]) < 0) {
                startTimer(stored);
            }
            return ++count[0] < LOAD_BATCH_SIZE;
        });
        if (count[0] == LOAD_BATCH_SIZE && last[0] != Long.MAX_VALUE) {
            worker.execute(() -> loadLeases(last[0] + 1));
        } else {
            driver.onAllLeasesSeen();
        }
    }

    /** Returns the slot of a lease, which is loaded if necessary; negative if the lease does not exist. */
    private int findOrLoad(long id) {
        int slot = deadlines.findSlot(id);
        return slot >= 0 ? slot : store.storedLease(id).map(this::startTimer).orElse(-1);
    }

    /**
     * Starts the timer of a stored lease and returns its slot. The grace period is not added to the deadline in the log,
     * so it does not add up over leader changes.
     */
    private int startTimer(StoredLease stored) {
        Lease lease = stored.lease();
        long now = clock.millis();
        long maxMillis = lease.isExpired() ? 0 : driver.takeOver(stored, now) + graceMillis;
        long remaining = Math.min(maxMillis, expiryPolicy.remainingMillis(lease.id()));
        return deadlines.put(
                lease.id(), lease.grantedSeconds(), Math.max(0, lease.checkpointSeconds()), now + remaining);
    }

    /** Starts the timers of granted leases and removes those of ended leases, in order. */
    void onLeaseChanges(List<LeaseChange> changes) {
        for (LeaseChange change : changes) {
            if (change.isEnd()) {
                deadlines.remove(change.id());
            } else {
                recorder.onGranted(change.id(), change.grantedSeconds());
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
        int slot = findOrLoad(id);
        if (slot < 0 || fenced.contains(id)) {
            result.complete(0L);
            return true;
        }
        long remaining = deadlines.renewedMillis(slot) - sinceMillis;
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
                        () -> unblockRenewalsAfterWrite(recorder.recordRenewals(List.of()), id, result));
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
            deadlines.renew(slot, now, now);
        }
    }

    private boolean hasExpired(int slot, long now) {
        return deadlines.isExpiryPending(slot) || deadlines.expiryMillis(slot) <= now;
    }

    private void respond(LeaseBatchRequest request, long receivedMillis, CompletableFuture<ByteBuffer> response) {
        List<Long> unrecorded = new ArrayList<>();
        ByteBuffer bytes = request.allocateResponse();
        for (int i = 0; i < request.size(); i++) {
            LeaseBatchRequest.writeTimeToLive(
                    bytes, renewOrQuery(request.leaseIdAt(i), request.isRenewal(i), receivedMillis, unrecorded));
        }
        bytes.flip();
        if (unrecorded.isEmpty()) {
            response.complete(bytes);
            return;
        }
        var unused = recorder.recordRenewals(unrecorded).handle((done, problem) -> {
            return problem == null ? response.complete(bytes) : response.completeExceptionally(problem);
        });
    }

    /** Renews or queries one lease. If the renewal must be in the log, adds the lease to {@code unrecorded}. */
    private TimeToLive renewOrQuery(long id, boolean isRenewal, long receivedMillis, List<Long> unrecorded) {
        int slot = findOrLoad(id);
        if (slot < 0) {
            return isRenewal ? new TimeToLive(0, 0) : TimeToLive.UNKNOWN;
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
        deadlines.renew(slot, receivedMillis, now);
        if (deadlines.state(slot) != LeaseDeadlines.State.OPEN) {
            unrecorded.add(id);
        }
        return new TimeToLive(granted, granted);
    }
}
