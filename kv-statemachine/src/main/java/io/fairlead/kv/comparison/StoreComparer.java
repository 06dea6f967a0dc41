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
 * Has the members compare their stores now and then. The leader puts the question into the log, so that all hash the same
 * state; each puts its hash there as well, and what most of them have is right.
 *
 * <p><b>Threads:</b> a worker of its own, which hashes; {@code onDiffering} is called on the applier.
 */
public final class StoreComparer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreComparer.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A new comparison cancels the previous one, so this is longer than it takes to hash a large store. */
    private static final long VERIFICATION_NANOS = Duration.ofMinutes(5).toNanos();

    private final RaftGroup<KvResult> group;
    private final KvStore store;
    private final Clock clock;
    private final ComparisonTimes times;
    private final Runnable onDiffering;
    private final Worker worker;
    private final AtomicReference<@Nullable FrozenStore> waiting = new AtomicReference<>();
    private volatile boolean isClosed;
    private volatile long comparedNanos;
    private volatile long comparedCompaction;
    private volatile long comparedIndex;
    private long recheckedTerm;
    private long nextVerificationNanos;
    /** What was said of this store: what is found about another one is about a former life. */
    private volatile @Nullable StoreHashRequest answered;

    /**
     * Begins at once.
     *
     * @param onDiffering told when most members have another store than this one; must not block
     */
    public StoreComparer(
            RaftGroup<KvResult> group,
            KvStore store,
            Workers workers,
            Clock clock,
            ComparisonTimes times,
            Runnable onDiffering) {
        this.group = group;
        this.store = store;
        this.clock = clock;
        this.times = times;
        this.onDiffering = onDiffering;
        comparedNanos = clock.nanoTime();
        nextVerificationNanos = comparedNanos;
        comparedCompaction = store.compactedRevision();
        worker = workers.start("store-comparison");
        store.onComparison(new Listener());
        worker.schedule(times.pause().toNanos(), this::look);
        worker.schedule(PAUSE_NANOS, this::lookForDamage);
        worker.schedule(PAUSE_NANOS, this::repairTokenKey);
        if (times.isAtStart() || store.awaitsAlarmRecheck()) {
            worker.execute(this::compareSoon);
        }
    }

    private void look() {
        boolean isDue = times.isDue(
                clock.nanoTime() - comparedNanos,
                store.compactedRevision() != comparedCompaction,
                !store.differingMembers().isEmpty());
        if (isDue && group.status().role() == Role.LEADER) {
            var unused = compare(); // If it fails, it is still due the next time.
        }
        worker.schedule(times.pause().toNanos(), this::look);
    }

    /**
     * A store that cannot be read is wrong like any other, so a comparison shows if most members have what is missing here.
     * This one may be what keeps them from comparing: when it leads, and somebody needs a snapshot of the damaged files.
     */
    private void lookForDamage() {
        if (group.isStopped()) {
            return; // The store is closed.
        }
        if (!store.isDamaged()) {
            verifySnapshot();
            worker.schedule(PAUSE_NANOS, this::lookForDamage);
            return;
        }
        LOG.error("corrupt file detected in this member's store; requesting a data comparison so that it can"
                + " resynchronize from its peers");
        if (group.status().role() == Role.LEADER) {
            var unused = group.transferLeadership(0); // If nobody can take it, it is still better than none.
        }
        compareSoon();
        worker.schedule(ComparisonTimes.WHILE_DIFFERING.toNanos(), this::lookForDamage);
    }

    /** Makes the members' {@linkplain TokenKeys token keys} equal, and then rechecks an alarm that they may have caused. */
    private void repairTokenKey() {
        if (group.isStopped()) {
            return;
        }
        RaftStatus status = group.status();
        if (status.role() == Role.LEADER && TokenKeys.isPending(store)) {
            var unused = group.propose(
                    KvCommand.encode(KvCommand.Kind.SET_TOKEN_KEY, KvCommand.Origin.NONE, TokenKeys.request(store)));
        } else if (status.role() == Role.LEADER && status.term() != recheckedTerm && store.awaitsAlarmRecheck()) {
            recheckedTerm = status.term(); // A further request would cancel the hashing.
            LOG.info("all members now have the same token key; the CORRUPT alarm is cleared if their stores agree");
            compareSoon();
        }
        worker.schedule(PAUSE_NANOS, this::repairTokenKey);
    }

    /** Releases whose snapshots cannot be checked on arrival could also leave out the last writes. */
    private void verifySnapshot() {
        StoreHashRequest own = answered;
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
            compareSoon();
        }
    }

    /** As soon as there is a leader who takes it. */
    private void compareSoon() {
        if (group.status().leader() == 0) {
            worker.schedule(PAUSE_NANOS, this::compareSoon);
            return;
        }
        var unused = compare().handle((done, failure) -> {
            if (failure != null) {
                worker.schedule(PAUSE_NANOS, this::compareSoon);
            }
            return true;
        });
    }

    private CompletionStage<KvResult> compare() {
        CompareStoresRequest question = CompareStoresRequest.newBuilder()
                .addAllVoters(group.configuration().voters())
                .build();
        return group.propose(KvCommand.encode(KvCommand.Kind.STORE_COMPARE, KvCommand.Origin.NONE, question));
    }

    private void hash() {
        FrozenStore frozen = waiting.getAndSet(null);
        if (frozen == null) {
            return;
        }
        StoreHashRequest.Builder answer =
                StoreHashRequest.newBuilder().setIndex(frozen.index()).setMember(group.memberId());
        try (frozen) {
            OptionalLong hash = frozen.hash(() -> isClosed || frozen.index() != comparedIndex);
            if (hash.isEmpty()) {
                return;
            }
            answer.setHash(hash.getAsLong()).setUnreadable(store.isDamaged());
        } catch (StorageException e) {
            if (!e.isDamage()) {
                throw e;
            }
            LOG.error("cannot read this member's store to compute its hash: {}", e.getMessage());
            answer.setUnreadable(true);
        }
        answered = answer.build();
        answer(answered);
    }

    private void answer(StoreHashRequest hash) {
        if (hash.getIndex() != comparedIndex) {
            return; // Another comparison has begun.
        }
        var unused = group.propose(KvCommand.encode(KvCommand.Kind.STORE_HASH, KvCommand.Origin.NONE, hash))
                .handle((done, failure) -> {
                    if (failure != null) {
                        worker.schedule(PAUSE_NANOS, () -> answer(hash));
                    } else {
                        LOG.info(
                                "finished {} of this member: index={} hash={}",
                                times.behindCompactions().isZero() ? "corruption check" : "compaction hash check",
                                hash.getIndex(),
                                Long.toHexString(hash.getHash()));
                    }
                    return true;
                });
    }

    private void replaceWaiting(@Nullable FrozenStore next) {
        FrozenStore former = waiting.getAndSet(next);
        if (former != null) {
            former.close();
        }
    }

    /** Called on the applier. */
    private final class Listener implements ComparisonListener {
        @Override
        public void asked(FrozenStore frozen) {
            comparedNanos = clock.nanoTime();
            comparedCompaction = store.compactedRevision();
            comparedIndex = frozen.index();
            replaceWaiting(frozen);
            if (isClosed) {
                replaceWaiting(null);
            }
            worker.execute(StoreComparer.this::hash);
        }

        @Override
        public void found(StoreHashRequest wrong) {
            if (wrong.equals(answered)) {
                onDiffering.run();
            } else if (wrong.getMember() != group.memberId()) {
                LOG.warn(
                        "data inconsistency detected: store hash differs from the majority: member={}",
                        Long.toHexString(wrong.getMember()));
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        store.onComparison(ComparisonListener.NONE);
        worker.close();
        replaceWaiting(null);
    }
}
