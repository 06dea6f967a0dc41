package io.fairlead.kv.comparison;

import io.fairlead.kv.ComparisonListener;
import io.fairlead.kv.FrozenStore;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.CompareStoresRequest;
import io.fairlead.kv.proto.StoreHashRequest;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.RaftGroup;
import io.fairlead.raft.RaftStatus;
import io.fairlead.raft.RaftStatus.Role;
import io.fairlead.raft.spi.Clock;
import io.fairlead.raft.spi.Worker;
import io.fairlead.raft.spi.Workers;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs periodic corruption checks. The leader proposes a comparison entry, so that all members hash the state at the
 * same log index. Each member then proposes its hash, and the majority's hash is considered correct.
 *
 * <p><b>Threads:</b> hashes on its own worker thread; {@code onMismatch} is called on the applier thread.
 */
@SuppressWarnings("deprecation") // Deprecated only for applications.
public final class StoreComparer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreComparer.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * The interval between attempts to verify a snapshot. A new comparison cancels the previous one, so this exceeds
     * the time to hash a large store.
     */
    private static final long VERIFICATION_NANOS = Duration.ofMinutes(5).toNanos();

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Clock clock;
    private final ComparisonSchedule schedule;
    private final Runnable onMismatch;
    private final Worker worker;
    private final AtomicReference<@Nullable FrozenStore> pendingStore = new AtomicReference<>();
    private volatile boolean isClosed;
    private volatile long comparedNanos;
    private volatile long comparedCompaction;
    private volatile long comparedIndex;
    private long recheckedTerm;
    private long nextVerificationNanos;
    /**
     * The last hash that this process reported. A mismatch for any other hash of this member is replayed from before a
     * restart.
     */
    private volatile @Nullable StoreHashRequest reportedHash;

    /**
     * Creates a comparer and starts it.
     *
     * @param onMismatch called when this member's store differs from the majority; must not block
     */
    public StoreComparer(
            RaftGroup<KvResult> group,
            KvStore store,
            Workers workers,
            Clock clock,
            ComparisonSchedule schedule,
            Runnable onMismatch) {
        this.group = group;
        this.store = store;
        this.clock = clock;
        this.schedule = schedule;
        this.onMismatch = onMismatch;
        comparedNanos = clock.nanoTime();
        nextVerificationNanos = comparedNanos;
        comparedCompaction = store.compactedRevision();
        worker = workers.start("store-comparison");
        store.onComparison(new Listener());
        worker.schedule(schedule.pollInterval().toNanos(), this::compareIfDue);
        worker.schedule(PAUSE_NANOS, this::requestComparisonIfCorrupt);
        worker.schedule(PAUSE_NANOS, this::repairTokenKey);
        if (schedule.isAtStart() || store.awaitsAlarmRecheck()) {
            worker.execute(this::proposeComparisonWithRetry);
        }
    }

    private void compareIfDue() {
        boolean isDue = schedule.isDue(
                clock.nanoTime() - comparedNanos,
                store.compactedRevision() != comparedCompaction,
                !store.differingMembers().isEmpty());
        if (isDue && group.status().role() == Role.LEADER) {
            var unused = proposeComparison(); // A failed proposal is retried at the next poll.
        }
        worker.schedule(schedule.pollInterval().toNanos(), this::compareIfDue);
    }

    /**
     * Requests a comparison if a local store file is corrupt, to find out whether the majority has intact data. A
     * leader first transfers leadership: it cannot send snapshots of corrupt files, which could block the comparison.
     */
    private void requestComparisonIfCorrupt() {
        if (group.isStopped()) {
            return; // Stopping the group has closed the store.
        }
        if (!store.isCorrupt()) {
            verifySnapshot();
            worker.schedule(PAUSE_NANOS, this::requestComparisonIfCorrupt);
            return;
        }
        LOG.error("corrupt file detected in this member's store; requesting a data comparison so that it can"
                + " resynchronize from its peers");
        if (group.status().role() == Role.LEADER) {
            var unused = group.transferLeadershipIfLeader(
                    0); // If the transfer fails, keep leading rather than have no leader.
        }
        proposeComparisonWithRetry();
        worker.schedule(ComparisonSchedule.MISMATCH_INTERVAL.toNanos(), this::requestComparisonIfCorrupt);
    }

    /**
     * Makes the members' {@linkplain TokenKeys token keys} equal, and then rechecks an alarm that they may have caused.
     */
    private void repairTokenKey() {
        if (group.isStopped()) {
            return;
        }
        RaftStatus status = group.status();
        if (status.role() == Role.LEADER && TokenKeys.needsSharedKey(store)) {
            var unused = group.propose(KvCommand.encode(
                    KvCommand.Kind.SET_TOKEN_KEY, KvCommand.Origin.NONE, TokenKeys.buildSetTokenKeyRequest(store)));
        } else if (status.role() == Role.LEADER && status.term() != recheckedTerm && store.awaitsAlarmRecheck()) {
            recheckedTerm = status.term(); // Once per term: a new comparison cancels the running one.
            LOG.info("all members now have the same token key; the CORRUPT alarm is cleared if their stores agree");
            proposeComparisonWithRetry();
        }
        worker.schedule(PAUSE_NANOS, this::repairTokenKey);
    }

    /**
     * Verifies a snapshot from an earlier release by comparing hashes. Such a snapshot cannot be checked on arrival,
     * and may lack the last writes.
     */
    private void verifySnapshot() {
        StoreHashRequest own = reportedHash;
        if (own != null && store.isUnverified()) {
            store.verify(own);
        }
        long now = clock.nanoTime();
        if (!store.isUnverified()) {
            nextVerificationNanos = now;
        } else if (now - nextVerificationNanos >= 0 && group.status().leader() != 0) {
            nextVerificationNanos = now + VERIFICATION_NANOS;
            LOG.info(
                    "requesting a data comparison to verify a snapshot from an earlier release; if this member's data differs, move the leadership so that another member sends the next snapshot");
            proposeComparisonWithRetry();
        }
    }

    /** Proposes a comparison, and retries until a leader accepts it. */
    private void proposeComparisonWithRetry() {
        if (group.status().leader() == 0) {
            worker.schedule(PAUSE_NANOS, this::proposeComparisonWithRetry);
            return;
        }
        var unused = proposeComparison().handle((done, failure) -> {
            if (failure != null) {
                worker.schedule(PAUSE_NANOS, this::proposeComparisonWithRetry);
            }
            return true;
        });
    }

    private CompletionStage<KvResult> proposeComparison() {
        CompareStoresRequest request = CompareStoresRequest.newBuilder()
                .addAllVoters(group.configuration().voters())
                .build();
        return group.propose(KvCommand.encode(KvCommand.Kind.STORE_COMPARE, KvCommand.Origin.NONE, request));
    }

    private void hashPendingStore() {
        FrozenStore frozen = pendingStore.getAndSet(null);
        if (frozen == null) {
            return;
        }
        StoreHashRequest.Builder report =
                StoreHashRequest.newBuilder().setIndex(frozen.index()).setMember(group.memberId());
        try (frozen) {
            OptionalLong hash = frozen.hash(() -> isClosed || frozen.index() != comparedIndex);
            if (hash.isEmpty()) {
                return;
            }
            report.setHash(hash.getAsLong()).setUnreadable(store.isCorrupt());
        } catch (StorageException e) {
            if (!e.isCorruption()) {
                throw e;
            }
            LOG.error("cannot read this member's store to compute its hash: {}", e.getMessage());
            report.setUnreadable(true);
        }
        reportedHash = report.build();
        proposeHash(reportedHash);
    }

    private void proposeHash(StoreHashRequest hash) {
        if (hash.getIndex() != comparedIndex) {
            return; // A newer comparison has made this hash obsolete.
        }
        var unused = group.propose(KvCommand.encode(KvCommand.Kind.STORE_HASH, KvCommand.Origin.NONE, hash))
                .handle((done, failure) -> {
                    if (failure != null) {
                        worker.schedule(PAUSE_NANOS, () -> proposeHash(hash));
                    } else {
                        LOG.info(
                                "finished {} of this member: index={} hash={}",
                                schedule.intervalAfterCompaction().isZero()
                                        ? "corruption check"
                                        : "compaction hash check",
                                hash.getIndex(),
                                Long.toHexString(hash.getHash()));
                    }
                    return true;
                });
    }

    private void replacePendingStore(@Nullable FrozenStore next) {
        FrozenStore former = pendingStore.getAndSet(next);
        if (former != null) {
            former.close();
        }
    }

    /** Receives comparison events from the store, on the applier thread. */
    private final class Listener implements ComparisonListener {
        @Override
        public void onHashRequested(FrozenStore frozen) {
            comparedNanos = clock.nanoTime();
            comparedCompaction = store.compactedRevision();
            comparedIndex = frozen.index();
            replacePendingStore(frozen);
            if (isClosed) {
                replacePendingStore(null);
            }
            worker.execute(StoreComparer.this::hashPendingStore);
        }

        @Override
        public void onMismatch(StoreHashRequest mismatch) {
            if (mismatch.equals(reportedHash)) {
                onMismatch.run();
            } else if (mismatch.getMember() != group.memberId()) {
                LOG.warn(
                        "data inconsistency detected: store hash differs from the majority: member={}",
                        Long.toHexString(mismatch.getMember()));
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        store.onComparison(ComparisonListener.NONE);
        worker.close();
        replacePendingStore(null);
    }
}
