package io.fairlead.kv.space;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AlarmRequest;
import io.fairlead.kv.proto.CompactionRequest;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.spi.Worker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the oldest history when the store approaches its quota. History may fill 80% of the space that live data
 * leaves, and is then cut to 50% of that space. More is compacted only for a write that needs it.
 *
 * <p>Any member can propose the compaction. Followers start later than the leader, so that normally only the leader
 * does.
 *
 * <p><b>Threads:</b> the quota's worker.
 */
final class QuotaCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaCompaction.class);
    /** Below this share of the quota, history is not even measured. */
    private static final double MEASURED_FROM = 0.7;

    private static final double LEADER_LIMIT = 0.8;
    private static final double FOLLOWER_LIMIT = 0.9;
    /** Less than this share of the quota is not worth rewriting the store's files. */
    private static final double SMALLEST_STEP = 0.01;
    /** Indexes and file formats make history larger on disk than its records are. */
    private static final double MAX_OVERHEAD = 1.5;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The state of space reclamation, which determines whether a blocked write keeps waiting. */
    enum Progress {
        /** No space needs to be freed, or none can be freed. */
        IDLE,
        /** More history has to be measured; call again at once. */
        MEASURING,
        /** Space is being freed. */
        WORKING
    }

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Worker worker;
    private final Runnable onDone;
    private final HistorySize history;
    private long quotaBytes;
    private long smallestStep;
    private boolean isWorking;
    private long maxFreeBytes;
    private long reclaimedRevision = -1;
    private long reclaimedSize;

    /** {@code onDone} runs on the worker when space may have been freed. */
    QuotaCompaction(RaftGroup<KvResult> group, KvStore store, Worker worker, long quotaBytes, Runnable onDone) {
        this.group = group;
        this.store = store;
        this.worker = worker;
        this.onDone = onDone;
        history = new HistorySize(store);
        setQuota(quotaBytes);
    }

    void setQuota(long bytes) {
        quotaBytes = bytes;
        smallestStep = Math.max(1, (long) (bytes * SMALLEST_STEP));
        history.setQuota(bytes);
    }

    boolean isWorking() {
        return isWorking;
    }

    /**
     * Starts the next step of freeing space, if one is due: measuring history, compacting it, or rewriting files.
     *
     * @param used the size of the store
     * @param missing how many bytes must be freed before writes can continue; 0 or less if none
     */
    Progress startNextStepIfDue(long used, long missing) {
        if (isWorking) {
            // Rewriting the files takes time, so it must be able to start before the space is used up.
            maxFreeBytes = Math.max(maxFreeBytes, quotaBytes - used);
            if (missing > 0 || quotaBytes - used < maxFreeBytes / 4) {
                store.abortSlowReads();
            }
            return Progress.WORKING;
        }
        maxFreeBytes = quotaBytes - used;
        reclaimedSize = Math.min(reclaimedSize, used);
        if (missing <= 0 && used < quotaBytes * MEASURED_FROM) {
            return Progress.IDLE;
        }
        boolean isMeasured = history.measureNextRevisions();
        long historyBytes = history.obsoleteBytes();
        // If a write is blocked, proceed as soon as enough history is measured: measuring gigabytes takes too long.
        if (!isMeasured && (missing <= 0 || historyBytes < missing + 10 * smallestStep)) {
            return Progress.MEASURING;
        }
        long available = historyBytes + quotaBytes - used;
        double limit = group.status().role() == Role.LEADER ? LEADER_LIMIT : FOLLOWER_LIMIT;
        boolean isDue = historyBytes >= 2 * smallestStep && historyBytes >= available * limit;
        if (!isDue && missing <= 0) {
            return Progress.IDLE;
        }
        if (store.compactedRevision() != reclaimedRevision || used > reclaimedSize + 2 * smallestStep) {
            // The size may include versions that are already compacted, or overwritten records in memory.
            return trackReclaim(reclaimSpace());
        }
        boolean helps = historyBytes >= smallestStep && (used >= quotaBytes || historyBytes * MAX_OVERHEAD >= missing);
        if (!isDue && !helps) {
            return Progress.IDLE;
        }
        long wanted = Math.max(Math.min(historyBytes - available / 2, historyBytes / 2), missing + smallestStep);
        return trackReclaim(
                proposeCompaction(history.findRevisionThatFrees(wanted), used).thenCompose(any -> reclaimSpace()));
    }

    private CompletionStage<KvResult> proposeCompaction(long revision, long used) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        return group.propose(KvCommand.encode(KvCommand.Kind.COMPACTION, KvCommand.Origin.NONE, request))
                .thenCompose(result -> {
                    if (!result.isError()) {
                        LOG.info(
                                "compacted the oldest history to stay below the quota: revision={} bytes={} quota={}",
                                revision,
                                used,
                                quotaBytes);
                        // COMPACTED means that another member compacted first.
                    } else if (result.error() != KvError.COMPACTED) {
                        return CompletableFuture.failedFuture(
                                new IllegalStateException(result.error().name()));
                    }
                    return CompletableFuture.completedFuture(result);
                });
    }

    private CompletionStage<Long> reclaimSpace() {
        return reclaimSpace(group, store);
    }

    /** Frees the disk space of compacted versions, and completes with the compacted revision. */
    static CompletionStage<Long> reclaimSpace(RaftGroup<KvResult> group, KvStore store) {
        long revision = store.compactedRevision();
        // The latest view pins the deleted versions until another log entry is applied, so propose a no-op alarm query.
        return store.compacted(revision)
                .thenCompose(any -> group.propose(KvCommand.encode(
                        KvCommand.Kind.ALARM, KvCommand.Origin.NONE, AlarmRequest.getDefaultInstance())))
                .thenCompose(any -> store.reclaimSpace())
                .thenApply(any -> revision);
    }

    private Progress trackReclaim(CompletionStage<Long> reclaimed) {
        isWorking = true;
        var unused = reclaimed.whenComplete((revision, failure) -> {
            if (failure == null) {
                worker.execute(() -> {
                    reclaimedRevision = revision;
                    reclaimedSize = Long.MAX_VALUE; // The next measurement sets the real size.
                    finishStep();
                });
            } else {
                LOG.debug("freeing space failed and will be retried: cause={}", failure.toString());
                worker.schedule(RETRY_NANOS, this::finishStep);
            }
        });
        return Progress.WORKING;
    }

    private void finishStep() {
        isWorking = false;
        onDone.run();
    }
}
