package io.fairlead.chaos.kv;

import io.fairlead.chaos.cluster.ForwardingMachine;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.HashKVResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Wraps the real store of one process run, and compares it with the model after every change. It flushes at random
 * points and waits for the flush, because the timing of RocksDB's own flushes is not deterministic.
 *
 * <p><b>Threads:</b> one.
 */
final class ModelledStore extends ForwardingMachine<KvStateMachine, KvResult> {
    private static final double FLUSH_PROBABILITY = 0.03;
    private static final long HASHED_EVERY = 16;
    private static final long FLUSH_POLL_NANOS = 200_000;

    private final long member;
    private final StoreOracle oracle;
    private final SnapshotReferences snapshotReferences;
    private final Randomness random;
    private long hashed;
    private boolean closed;

    ModelledStore(
            long member,
            KvStateMachine real,
            StoreOracle oracle,
            SnapshotReferences snapshotReferences,
            Randomness random) {
        super(real);
        this.member = member;
        this.oracle = oracle;
        this.snapshotReferences = snapshotReferences;
        this.random = random;
        checkAgainstModel();
    }

    KvStore store() {
        return delegate().store();
    }

    /** Selects snapshots as streams, because RocksDB cannot write to the simulated disk. */
    @Override
    public Optional<Checkpoints> checkpoints() {
        return Optional.empty();
    }

    @Override
    public void applyAll(List<Command> commands, Results<KvResult> results) {
        long known = store().appliedIndex();
        long seen = store().currentRevision();
        super.applyAll(commands, (position, result) -> {
            Command command = commands.get(position);
            if (command.index() > known) { // Commands replayed after a restart have no result to check.
                oracle.applyToModelAndCompareResult(member, command, result);
            }
            results.complete(position, result);
        });
        if (store().currentRevision() > seen) {
            checkWatchEvents(Math.max(seen + 1, store().compactedRevision()));
        }
        if (random.chance(FLUSH_PROBABILITY)) {
            flush();
        }
        long due = store().currentRevision() / HASHED_EVERY * HASHED_EVERY;
        if (due > hashed && due >= store().compactedRevision()) {
            hashed = due;
            compareHashWithOtherMembers(due);
        }
    }

    private void flush() {
        long applied = store().appliedIndex();
        delegate().startFlush();
        while (durableIndex() < applied) {
            LockSupport.parkNanos(FLUSH_POLL_NANOS); // Spinning would take the processor from the thread that flushes.
        }
    }

    /** Compares the store's watch events from revision {@code from} with the model's. */
    private void checkWatchEvents(long from) {
        List<Event> events = new ArrayList<>();
        KvResult result = store().changes(KeyRange.all(), from, true, events::add);
        oracle.checkPolledEvents(member, from, events, result, store().compactedRevision());
    }

    /** A store may respond with the hash that it computed before its last compaction, and then names the earlier one. */
    private void compareHashWithOtherMembers(long revision) {
        KvResult result = store().hashKv(revision);
        long compacted = result.isError()
                ? store().compactedRevision()
                : result.toMessage(ResponseHeader.getDefaultInstance(), HashKVResponse.parser())
                        .getCompactRevision();
        oracle.recordAndCompareHash(member, revision, compacted, Arrays.hashCode(result.body()));
    }

    /** Compares the store's revisions, hash, retained events and past contents with the model. */
    void checkAgainstModel() {
        KvStore store = store();
        long newest = store.currentRevision();
        oracle.checkRecoveredState(member, store.appliedIndex(), newest, store.compactedRevision());
        compareHashWithOtherMembers(newest);
        checkWatchEvents(Math.max(1, store.compactedRevision()));
        long oldest = Math.max(1, store.compactedRevision());
        for (long revision : new long[] {oldest, (oldest + newest) / 2, newest}) {
            var everything = RequestGenerator.allKeysRangeRequest(revision);
            oracle.checkRead(member, everything, store.range(everything), newest);
        }
    }

    @Override
    public Snapshot snapshot() {
        return snapshotReferences.replaceSnapshotWithReference(super.snapshot(), store().currentRevision());
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        try (InputStream carried = snapshotReferences.openReferencedSnapshot(snapshot)) {
            super.restore(carried, lastIncludedIndex);
        }
        checkAgainstModel();
    }

    @Override
    public void close() {
        closed = true;
        super.close();
    }

    boolean isClosed() {
        return closed;
    }
}
