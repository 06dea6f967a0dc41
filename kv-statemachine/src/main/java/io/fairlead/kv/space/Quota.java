package io.fairlead.kv.space;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.space.QuotaCompaction.Progress;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the store within its quota. A write that does not fit is rejected before it enters the log, and the NOSPACE
 * alarm makes all members reject such writes. Deletes and compactions are always accepted. If this quota compacts
 * history, a write that does not fit waits for that, and is rejected only if live data fills the store.
 *
 * <p>The size is an estimate of what the store would take without obsolete records. It is measured every second and
 * before a rejection; writes in between are added to it.
 *
 * <p><b>Threads:</b> any may call; the state belongs to a worker of its own.
 */
public final class Quota implements AutoCloseable {
    /** The default quota, which is etcd's. */
    public static final long DEFAULT_BYTES = 2L << 30;

    private static final long UNLIMITED = Long.MAX_VALUE / 4;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** How long after a defragmentation the alarm is not cleared automatically. */
    private static final long DISARM_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MAX_WAITING_BYTES = Runtime.getRuntime().maxMemory() / 4;
    /** The storage overhead of one write, as etcd estimates it. */
    private static final int RECORD_BYTES = 256;
    /** Above this fraction of the quota, the disk space of compacted versions is reclaimed eagerly. */
    private static final double RECLAIM_THRESHOLD = 0.9;
    /** The store size is measured early whenever writes add up to the quota divided by this number. */
    private static final int CHECKS_PER_QUOTA = 32;

    /** The result of waiting for free space under the quota. */
    public enum Outcome {
        /** The write can be proposed. */
        ADMITTED,
        /** No space can be freed: {@linkplain #raiseAlarmAndReject reject} the write. */
        FULL,
        /** Space is not freed fast enough. The write can be retried. */
        OVERLOADED
    }

    private record Waiter(long estimateBytes, CompletableFuture<Outcome> outcome, Worker.Timer timeout) {}

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Worker worker;
    private final long bytes;
    private final long configuredLimit;
    private final QuotaAlarm alarm;
    private final Reserve reserve;
    private final AtomicLong bytesAwaitingReserve = new AtomicLong();
    private final @Nullable QuotaCompaction compaction;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger alarmHolds = new AtomicInteger();
    private final AtomicBoolean isCheckRequested = new AtomicBoolean();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private volatile long checkAtBytes;
    private volatile long limit;
    private volatile LongUnaryOperator allowedGrowth = size -> UNLIMITED;
    private Worker.@Nullable Timer nextCheck;
    private boolean isReclaiming;

    /** Creates a quota that never compacts history, like etcd's. */
    public Quota(RaftGroup<KvResult> group, KvStore store, Workers workers, long bytes) {
        this(group, store, workers, bytes, false);
    }

    /**
     * Creates the quota and starts enforcing it.
     *
     * @param bytes the maximum store size: 0 for {@link #DEFAULT_BYTES}, negative for no limit
     * @param compactsHistory whether the oldest history is compacted when the store approaches the quota
     */
    public Quota(RaftGroup<KvResult> group, KvStore store, Workers workers, long bytes, boolean compactsHistory) {
        this.group = group;
        this.store = store;
        this.bytes = bytes == 0 ? DEFAULT_BYTES : bytes;
        configuredLimit = bytes < 0 ? UNLIMITED : Math.min(this.bytes, UNLIMITED);
        limit = configuredLimit;
        alarm = new QuotaAlarm(group, store, limit);
        reserve = new Reserve(limit);
        worker = workers.start("quota");
        compaction = compactsHistory ? new QuotaCompaction(group, store, worker, limit, this::requestUsageCheck) : null;
        used.set(store.dbSizeInUseBytes());
        requestUsageCheck();
    }

    /** Lowers the quota to the size of the store plus the growth that a function of that size allows. */
    public void limitGrowth(LongUnaryOperator allowedBytes) {
        allowedGrowth = allowedBytes;
        requestUsageCheck();
    }

    /** Returns whether {@link #limitGrowth} has currently lowered the quota. */
    public boolean isGrowthLimited() {
        return limit < configuredLimit;
    }

    /** How large the store may grow; negative for no limit. */
    public long quotaBytes() {
        return bytes;
    }

    /**
     * Counts a command toward the quota, and returns whether it can be proposed now. If not, call {@link #awaitSpace}.
     */
    public boolean tryAdmit(KvCommand.Kind kind, MessageLite request) {
        if (!KvCommand.grows(kind, request)) {
            return true;
        }
        if (compaction != null && (waitingBytes.get() > 0 || store.hasAlarm(AlarmType.NOSPACE))) {
            return false;
        }
        long cost = estimateBytes(request);
        long expected = used.addAndGet(cost);
        if (compaction != null) {
            if (expected >= checkAtBytes) {
                requestUsageCheck();
            }
            return expected < limit;
        }
        if (expected < limit) {
            return true;
        }
        long usedBytes = store.dbSizeInUseBytes(); // Measure again: space may just have been freed.
        used.set(usedBytes);
        return usedBytes + cost < limit;
    }

    /**
     * Returns whether the log replay at startup may still raise an old NOSPACE alarm, which a compaction could clear.
     */
    public boolean isReplayingLog() {
        return compaction != null && alarm.isReplayingLog();
    }

    private static long estimateBytes(MessageLite request) {
        return (long) request.getSerializedSize() + RECORD_BYTES;
    }

    /** Waits until there is space for a request that was not admitted, or until it is clear that there will be none. */
    public CompletionStage<Outcome> awaitSpace(MessageLite request) {
        return awaitSpace(estimateBytes(request));
    }

    /** Like {@link #awaitSpace(MessageLite)}, for writes that add {@code cost} bytes together. */
    public CompletionStage<Outcome> awaitSpace(long cost) {
        if (compaction == null) {
            return CompletableFuture.completedFuture(Outcome.FULL);
        }
        if (waitingBytes.getAndAdd(cost) > MAX_WAITING_BYTES) {
            waitingBytes.addAndGet(-cost);
            return CompletableFuture.completedFuture(Outcome.OVERLOADED);
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        worker.execute(() -> {
            // All waiters have the same timeout, so the one that times out is at the head of the queue.
            waiters.add(new Waiter(
                    cost, outcome, worker.schedule(MAX_WAIT_NANOS, () -> completeFirstWaiter(Outcome.OVERLOADED))));
            requestUsageCheck();
        });
        return outcome;
    }

    /**
     * Waits until a write leaves 10% of the quota free, or until it is clear that it will not. It still needs
     * {@link #tryAdmit}.
     *
     * @param done completes when the write is applied or has failed
     */
    public CompletionStage<Outcome> awaitSpaceBelowReserve(long cost, CompletionStage<?> done) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Reserve.Request request = new Reserve.Request(cost + RECORD_BYTES, done, outcome);
        if (reserve.tryAdmit(request, store::dbSizeInUseBytes)) {
            return outcome;
        }
        if (compaction == null) {
            return CompletableFuture.completedFuture(Outcome.FULL);
        }
        if (bytesAwaitingReserve.getAndAdd(cost) > MAX_WAITING_BYTES) {
            outcome.complete(Outcome.OVERLOADED);
        } else {
            worker.execute(() -> {
                Worker.Timer timeout = worker.schedule(MAX_WAIT_NANOS, () -> outcome.complete(Outcome.OVERLOADED));
                var unused = outcome.thenRun(timeout::cancel);
                reserve.enqueue(request);
                requestUsageCheck();
            });
        }
        return outcome.whenComplete((any, failure) -> bytesAwaitingReserve.addAndGet(-cost));
    }

    private void completeFirstWaiter(Outcome outcome) {
        Waiter first = waiters.remove();
        first.timeout.cancel();
        waitingBytes.addAndGet(-first.estimateBytes);
        first.outcome.complete(outcome);
    }

    /** Raises the NOSPACE alarm, and then completes with the error for a command that does not fit. */
    public CompletionStage<KvResult> raiseAlarmAndReject(MessageLite request) {
        CompletableFuture<KvResult> rejected = new CompletableFuture<>();
        worker.execute(() -> {
            var unused = alarm.raise(used.get(), estimateBytes(request))
                    .handle((done, failure) -> rejected.complete(KvResult.failed(KvError.NO_SPACE)));
        });
        return rejected;
    }

    /**
     * Frees the space of all compacted versions. Completes when the quota no longer counts them, which requires a
     * leader, and that reads which began before the compaction have ended.
     */
    public CompletionStage<Void> reclaimSpace() {
        delayAlarmClearing();
        return QuotaCompaction.reclaimSpace(group, store).thenRun(this::delayAlarmClearing);
    }

    /**
     * Delays clearing the alarm after a defragmentation. In etcd's runbook, {@code alarm disarm} comes next, and
     * scripts expect its response to list the alarm.
     */
    private void delayAlarmClearing() {
        if (compaction == null) {
            alarmHolds.incrementAndGet();
            worker.execute(() -> worker.schedule(DISARM_NANOS, alarmHolds::decrementAndGet));
        }
    }

    private void requestUsageCheck() {
        if (!isCheckRequested.get() && isCheckRequested.compareAndSet(false, true)) {
            worker.execute(() -> {
                isCheckRequested.set(false);
                measureAndEnforce();
            });
        }
    }

    private void measureAndEnforce() {
        try {
            long usedBytes = store.dbSizeInUseBytes();
            used.set(usedBytes);
            if (compaction != null && !compaction.isWorking()) {
                // A limit that rose with each step would let fast writers outrun the compaction.
                limit = Math.min(
                        isReclaiming ? limit : configuredLimit, usedBytes + allowedGrowth.applyAsLong(usedBytes));
                compaction.setQuota(limit);
            }
            checkAtBytes = usedBytes + limit / CHECKS_PER_QUOTA;
            long missing = alarmHolds.get() > 0 ? 0 : alarm.clearIfSpaceAvailable(usedBytes);
            if (compaction != null) {
                freeSpaceAndAdmitWaiters(compaction, usedBytes, missing);
            } else if (usedBytes >= limit * RECLAIM_THRESHOLD || alarm.isRaised()) {
                store.startDefragmentation();
                if (alarm.isRaised()) {
                    store.abortSlowReads();
                }
            }
        } finally {
            if (nextCheck != null) {
                nextCheck.cancel();
            }
            nextCheck = worker.schedule(
                    waiters.isEmpty() && !alarm.isReplayingLog() && !reserve.hasWaiters()
                            ? PAUSE_NANOS
                            : SHORT_PAUSE_NANOS,
                    this::measureAndEnforce);
        }
    }

    private void freeSpaceAndAdmitWaiters(QuotaCompaction compaction, long usedBytes, long missingForAlarm) {
        if (store.hasAlarm(AlarmType.CORRUPT)) { // Compaction is impossible; let writes fail with CORRUPT.
            reserve.rejectWaiters(Outcome.FULL);
            while (!waiters.isEmpty()) {
                completeFirstWaiter(Outcome.ADMITTED);
            }
            return;
        }
        long missing = missingForAlarm;
        if (!alarm.isRaised() && !waiters.isEmpty()) {
            missing = usedBytes + waiters.element().estimateBytes + 1 - limit;
            while (!waiters.isEmpty() && used.get() + waiters.element().estimateBytes < limit) {
                used.addAndGet(waiters.element().estimateBytes);
                completeFirstWaiter(Outcome.ADMITTED);
            }
        }
        long missingBelowReserve = reserve.admitWaiters(store::dbSizeInUseBytes);
        Progress progress = compaction.startNextStepIfDue(usedBytes, missing > 0 ? missing : missingBelowReserve);
        if (progress == Progress.IDLE && isReclaiming) {
            isReclaiming = false;
            requestUsageCheck(); // The limit may rise now, so nothing is rejected yet.
            return;
        }
        isReclaiming |= progress == Progress.WORKING && isGrowthLimited();
        if (progress == Progress.IDLE && missingBelowReserve > 0) {
            reserve.rejectWaiters(Outcome.FULL);
        }
        if (progress == Progress.MEASURING) {
            requestUsageCheck();
        }
        while (progress == Progress.IDLE && missing > 0 && !waiters.isEmpty()) {
            completeFirstWaiter(Outcome.FULL);
        }
    }

    @Override
    public void close() {
        worker.close();
        reserve.rejectWaiters(Outcome.OVERLOADED);
        waiters.forEach(waiter -> waiter.outcome.complete(Outcome.OVERLOADED));
    }
}
