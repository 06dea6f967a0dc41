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

/**
 * Runs the timers of all leases during one term of leadership, and serves renewals and TTL queries. Leases are loaded
 * from the store in batches; a lease that is requested earlier is loaded on demand.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeaseLeader {
    /** The number of leases loaded per batch. One batch delays renewals by about 1 ms. */
    private static final int LOADED_AT_ONCE = 1_000;

    /** A leadership confirmation counts as recent for the election timeout divided by this number. */
    private static final int RECENT_PARTS = 8;

    private final KvStore store;
    private final Worker worker;
    private final QuorumClock clock;
    private final LeaseTimes times;
    private final LeaseEnds ends;
    private final Confirmation confirmation;
    private final long graceMillis;
    private final LeaseBrake brake;

    /** The leases with an idle-timeout write in flight. Their renewals wait until that write completes. */
    private final Set<Long> fenced = new HashSet<>();

    private boolean over;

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
            LeaseBrake brake) {
        this.store = store;
        this.worker = worker;
        this.clock = leaseClock;
        times = new LeaseTimes(clock.nanoTime());
        long recentMillis = electionMillis / RECENT_PARTS;
        confirmation = new Confirmation(group, worker, clock, leaseClock, term, recentMillis * 1_000_000);
        graceMillis = electionMillis + recentMillis;
        this.brake = brake;
        ends = new LeaseEnds(group, store, worker, clock, this.clock, times, term, brake);
        load(Long.MIN_VALUE);
        tick();
    }

    /**
     * Confirms leadership, then proposes due expiries. Ticks may overlap, so that even a distant quorum responds once
     * per tick.
     */
    private void tick() {
        if (!over) {
            worker.schedule(LeaseEnds.TICK_NANOS, this::tick);
            confirmation.renew(failure -> {
                if (failure == null) {
                    ends.writeDue();
                }
            });
        }
    }

    /** Stops the lease timers when this member loses leadership. */
    void end() {
        over = true;
        confirmation.end();
        ends.stop();
    }

    /** Checkpoints the remaining TTL of leases that were not renewed recently, for the next leader. */
    CompletionStage<Boolean> noteSilent() {
        return ends.noteSilent();
    }

    private void load(long from) {
        if (over) {
            return;
        }
        long[] last = {0};
        int[] count = {0};
        store.leases(from, lease -> {
            if (times.find(lease.id()) < 0) {
                add(lease);
            }
            last[0] = lease.id();
            return ++count[0] < LOADED_AT_ONCE;
        });
        if (count[0] == LOADED_AT_ONCE && last[0] != Long.MAX_VALUE) {
            worker.execute(() -> load(last[0] + 1));
        }
    }

    /**
     * Starts the timer of a stored lease and returns its slot. Assumes that the previous leader may have renewed the
     * lease just now.
     */
    private int add(Lease lease) {
        long most = lease.isExpired() ? 0 : lease.remainingSeconds() * 1000 + graceMillis;
        long left = Math.min(most, brake.leftMillis(lease.id()));
        long noted = Math.max(0, lease.checkpointSeconds());
        return times.put(lease.id(), lease.grantedSeconds(), noted, clock.millis() + left);
    }

    /** Starts the timers of granted leases and removes those of ended leases, in order. */
    void onChanges(List<LeaseChange> changes) {
        for (LeaseChange change : changes) {
            if (change.isEnd()) {
                times.remove(change.id());
            } else {
                long seconds = change.grantedSeconds();
                times.put(change.id(), seconds, 0, clock.millis() + seconds * 1000);
            }
        }
    }

    /** Performs a write if a lease has not been renewed for {@code idleMillis}. See {@link LeaseKeeper#ifIdle}. */
    void ifIdle(long id, long idleMillis, Supplier<CompletionStage<?>> write, CompletableFuture<Long> result) {
        if (completeUnlessIdle(id, clock.millis() - idleMillis, result)) {
            return;
        }
        confirmation.renew(failure -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!completeUnlessIdle(id, clock.confirmedMillis() - idleMillis, result)) {
                fenced.add(id);
                unfenceAfter(CompletableFuture.completedFuture(id).thenCompose(any -> write.get()), id, result);
            }
        });
    }

    /**
     * Returns false if the lease has been idle since {@code sinceMillis} and the caller should start its write.
     * Otherwise completes {@code result} and returns true.
     */
    private boolean completeUnlessIdle(long id, long sinceMillis, CompletableFuture<Long> result) {
        int slot = times.find(id);
        if (slot < 0) {
            slot = store.lease(id).map(this::add).orElse(-1);
        }
        if (slot < 0 || fenced.contains(id)) {
            result.complete(0L);
            return true;
        }
        long renewedMillis = times.expiryMillis(slot) - times.grantedSeconds(slot) * 1000;
        long left = renewedMillis - sinceMillis;
        if (left > 0) {
            // While the clock is stopped, a short remainder would make the caller poll in a tight loop.
            result.complete(clock.isRunning() ? left : Math.max(left, LeaseEnds.TICK_NANOS / 1_000_000));
        }
        return left > 0;
    }

    /**
     * Unblocks renewals once the outcome of {@code write} is final. A failed write may still commit, until a later
     * entry of this term is applied.
     */
    private void unfenceAfter(CompletionStage<?> write, long id, CompletableFuture<Long> result) {
        var unused = write.whenComplete((any, failure) -> worker.execute(() -> {
            if (failure == null || over) {
                fenced.remove(id);
                result.complete(0L);
            } else {
                worker.schedule(LeaseEnds.TICK_NANOS, () -> unfenceAfter(ends.clearNotes(List.of()), id, result));
            }
        }));
    }

    /** Returns whether leadership was confirmed recently enough to serve renewals without contacting other members. */
    boolean isConfirmed() {
        return confirmation.isRecent();
    }

    /**
     * Responds to a lease request once a quorum has confirmed that this member was the leader when it arrived. A recent
     * earlier confirmation suffices if the request only renews known leases.
     */
    void answer(Question question, CompletableFuture<ByteBuffer> answer) {
        long now = clock.millis();
        boolean onlyRenews = true;
        for (int i = 0; i < question.size(); i++) {
            int slot = question.isRenewal(i) ? times.find(question.lease(i)) : -1;
            if (slot >= 0) {
                renew(slot, now);
            } else {
                onlyRenews = false;
            }
        }
        if (onlyRenews && confirmation.isRecent()) {
            // Queued, so that pending revocations are seen first.
            worker.execute(() -> answerNow(question, now, answer));
            return;
        }
        confirmation.renew(failure -> {
            if (failure == null) {
                answerNow(question, now, answer);
            } else {
                answer.completeExceptionally(failure);
            }
        });
    }

    private void renew(int slot, long now) {
        if (!hasExpired(slot, now)) {
            times.extend(slot, now + times.grantedSeconds(slot) * 1000);
        }
    }

    private boolean hasExpired(int slot, long now) {
        return times.isEnding(slot) || times.expiryMillis(slot) <= now;
    }

    private void answerNow(Question question, long asked, CompletableFuture<ByteBuffer> answer) {
        List<LeaseCheckpoint> obsolete = new ArrayList<>();
        ByteBuffer bytes = question.newAnswer();
        for (int i = 0; i < question.size(); i++) {
            Question.answer(bytes, answer(question.lease(i), question.isRenewal(i), asked, obsolete));
        }
        bytes.flip();
        if (obsolete.isEmpty()) {
            answer.complete(bytes);
            return;
        }
        var unused = ends.clearNotes(obsolete).handle((done, problem) -> {
            return problem == null ? answer.complete(bytes) : answer.completeExceptionally(problem);
        });
    }

    /** Renews or queries one lease. If a renewed lease has a TTL checkpoint, adds it to {@code obsolete}. */
    private TimeToLive answer(long id, boolean isRenewal, long asked, List<LeaseCheckpoint> obsolete) {
        int slot = times.find(id);
        if (slot < 0) {
            Lease lease = store.lease(id).orElse(null);
            if (lease == null) {
                return isRenewal ? new TimeToLive(0, 0) : TimeToLive.UNKNOWN;
            }
            slot = add(lease);
        }
        long granted = times.grantedSeconds(slot);
        long now = clock.millis();
        if (!isRenewal) {
            long left = hasExpired(slot, now) ? 0 : (times.expiryMillis(slot) - now) / 1000;
            return new TimeToLive(Math.min(left, granted), granted);
        }
        if (hasExpired(slot, now) || fenced.contains(id)) {
            return TimeToLive.ENDING;
        }
        // Renew again: on arrival the lease may have been unloaded, or expired and not yet suspended.
        renew(slot, asked);
        long noted = times.notedSeconds(slot);
        if (noted != 0) {
            obsolete.add(LeaseCheckpoint.newBuilder()
                    .setID(id)
                    .setRemainingTTL(noted)
                    .build());
        }
        return new TimeToLive(granted, granted);
    }
}
