package io.fairlead.kv.lease;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.internal.StoredLease;
import io.fairlead.kv.lease.LeaseDeadlines.State;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.LeaseClockRequest;
import io.fairlead.raft.NotAcceptedException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.message.Refusal;
import io.fairlead.raft.spi.Worker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the log what the next leader needs to know about time: the lease clock, and the {@link State} of leases
 * for which it has changed. Before the cluster has the clock, it writes remaining times instead.
 *
 * <p>One entry is in flight at a time, and is repeated until it is applied. The log therefore has the changes in the
 * order in which they were made.
 *
 * <p><b>Threads:</b> the lease worker thread only.
 */
final class LeaseRecorder {
    /** An entry takes no further leases once it has this many. Applying it takes a few milliseconds. */
    private static final int MAX_LEASES = 1_000;

    private final RaftGroup<KvResult> group;
    private final Worker worker;
    private final QuorumClock localClock;
    private final LeaseClockDriver driver;
    private final LeaseDeadlines deadlines;
    private final long term;
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private @Nullable Entry inFlight;
    private boolean mustRepeat;

    /** Set from {@link #recordAllRenewals} until its last entry is applied. No lease is opened in that time. */
    private @Nullable CompletableFuture<Boolean> allRecorded;

    private boolean isStopped;

    private record Waiter(List<Long> leases, CompletableFuture<Boolean> done) {}

    /** A proposal. It is complete if it leaves no change for a later one. */
    private static final class Entry {
        final Set<Long> leases = new LinkedHashSet<>();
        final List<Long> opened = new ArrayList<>();
        final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
        MessageLite request = CheckpointLeasesRequest.getDefaultInstance();
        boolean isComplete;
        boolean endsEpoch;
    }

    LeaseRecorder(
            RaftGroup<KvResult> group,
            Worker worker,
            QuorumClock localClock,
            LeaseClockDriver driver,
            LeaseDeadlines deadlines,
            long term) {
        this.group = group;
        this.worker = worker;
        this.localClock = localClock;
        this.driver = driver;
        this.deadlines = deadlines;
        this.term = term;
    }

    /** Writes what is due. Call it after each periodic confirmation of the leadership. */
    void onTick() {
        if (inFlight != null && mustRepeat) {
            propose(inFlight);
        } else if (deadlines.usesClock()
                ? driver.isEntryDue(localClock.confirmedMillis()) && (deadlines.needsClock() || deadlines.hasChanges())
                : deadlines.hasChanges()) {
            writeNextEntry();
        }
    }

    /** Starts the timer of a lease that has just been granted. */
    void onGranted(long id, long seconds) {
        // An entry about an earlier lease with this ID may be applied to the new one, and must then be corrected.
        boolean mustRecord = inFlight != null && inFlight.leases.contains(id);
        State state = State.OPEN;
        if (mustRecord || deadlines.usesClock()) {
            state = mustRecord || !StoredLease.isRenewalExpected(id) || allRecorded != null ? State.FIXED : State.NEW;
        }
        deadlines.grant(id, seconds, localClock.millis(), state, mustRecord);
    }

    /**
     * Records renewals. The stage completes when an entry that was proposed after this call has been applied, even if
     * there are no leases.
     */
    CompletionStage<Boolean> recordRenewals(List<Long> leases) {
        if (isStopped) {
            return CompletableFuture.failedFuture(notLeader());
        }
        if (allRecorded == null) {
            leases.forEach(deadlines::startOpening);
        }
        Waiter waiter = new Waiter(leases, new CompletableFuture<>());
        waiters.add(waiter);
        writeNextEntry();
        return waiter.done;
    }

    /** Records the clock and every renewal that the log lacks, so that the next leader need not assume any. */
    CompletionStage<Boolean> recordAllRenewals() {
        CompletableFuture<Boolean> done = allRecorded;
        if (done == null) {
            done = new CompletableFuture<>();
            allRecorded = done;
            deadlines.fixAll(localClock.confirmedMillis());
            writeNextEntry();
        }
        return done;
    }

    void stop() {
        isStopped = true;
        failWaiters(notLeader());
    }

    private void writeNextEntry() {
        if (inFlight != null || isStopped) {
            return;
        }
        Entry entry = new Entry();
        while (!waiters.isEmpty() && entry.leases.size() < MAX_LEASES) {
            Waiter waiter = waiters.remove();
            entry.leases.addAll(waiter.leases);
            entry.waiting.add(waiter.done);
        }
        deadlines.takeChanges(MAX_LEASES, entry.leases::add);
        entry.isComplete = !deadlines.hasChanges();
        entry.endsEpoch = entry.isComplete && allRecorded != null;
        describeLeases(entry, localClock.confirmedMillis());
        inFlight = entry;
        propose(entry);
    }

    private void describeLeases(Entry entry, long nowMillis) {
        LeaseClockRequest.Builder clock = driver.nextEntry(nowMillis);
        CheckpointLeasesRequest.Builder checkpoints = CheckpointLeasesRequest.newBuilder();
        for (long id : entry.leases) {
            int slot = deadlines.findSlot(id);
            if (slot < 0) {
                continue;
            }
            boolean isOpen = deadlines.prepareToRecord(slot);
            if (isOpen) {
                entry.opened.add(id);
            }
            if (!deadlines.usesClock()) {
                checkpoints
                        .addCheckpointsBuilder()
                        .setID(id)
                        .setRemainingTTL(isOpen ? 0 : deadlines.remainingSeconds(slot, nowMillis));
            } else if (!isOpen) {
                long remaining = deadlines.renewedMillis(slot) + deadlines.grantedSeconds(slot) * 1000 - nowMillis;
                clock.addFixedBuilder().setID(id).setDeadlineMillis(clock.getNowMillis() + remaining);
            }
        }
        if (!entry.isComplete) {
            clock.clearNowMillis(); // The clock must not pass the first window of a renewed lease that is not listed.
        }
        entry.request = deadlines.usesClock()
                ? clock.setTerm(term)
                        .addAllOpened(entry.opened)
                        .setEndsEpoch(entry.endsEpoch)
                        .build()
                : checkpoints.setTerm(term).build();
    }

    private void propose(Entry entry) {
        mustRepeat = false;
        KvCommand.Kind kind = entry.request instanceof LeaseClockRequest
                ? KvCommand.Kind.LEASE_CLOCK
                : KvCommand.Kind.LEASE_CHECKPOINT;
        var unused = group.propose(KvCommand.encode(kind, KvCommand.Origin.NONE, entry.request))
                .whenComplete((result, failure) -> worker.execute(() -> {
                    if (result != null && !result.isError()) {
                        onApplied(entry);
                    } else {
                        mustRepeat = true;
                        failWaiters(failure != null ? failure : notLeader());
                    }
                }));
    }

    private void onApplied(Entry entry) {
        inFlight = null;
        if (entry.request instanceof LeaseClockRequest clock) {
            driver.onApplied(clock, localClock.millis());
        }
        entry.opened.forEach(deadlines::finishOpening);
        entry.waiting.forEach(done -> done.complete(true));
        CompletableFuture<Boolean> done = allRecorded;
        if (entry.endsEpoch && done != null) {
            allRecorded = null;
            done.complete(true);
        }
        if (!entry.isComplete || !waiters.isEmpty() || allRecorded != null) {
            writeNextEntry();
        }
    }

    private void failWaiters(Throwable failure) {
        if (inFlight != null) {
            inFlight.waiting.forEach(done -> done.completeExceptionally(failure));
        }
        while (!waiters.isEmpty()) {
            waiters.remove().done.completeExceptionally(failure);
        }
        if (allRecorded != null) {
            allRecorded.completeExceptionally(failure);
        }
    }

    private NotAcceptedException notLeader() {
        return new NotAcceptedException(Refusal.NOT_LEADER, 0, "this member is no longer the leader of term " + term);
    }
}
