package io.fairlead.chaos.registry;

import io.fairlead.chaos.cluster.ForwardingMachine;
import io.fairlead.chaos.kv.SnapshotReferences;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStateMachine;
import io.fairlead.raft.spi.Checkpoints;
import io.fairlead.raft.spi.Command;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/** The real store of one process, which reports what it has applied. */
final class ObservedStore extends ForwardingMachine<KvStateMachine, KvResult> {
    private final SnapshotReferences snapshotReferences;
    private final InstanceTracker instanceTracker;
    private final long openedAtIndex;
    private Runnable beforeClose = () -> {};
    private boolean isClosed;

    ObservedStore(KvStateMachine real, SnapshotReferences snapshotReferences, InstanceTracker instanceTracker) {
        super(real);
        this.snapshotReferences = snapshotReferences;
        this.instanceTracker = instanceTracker;
        openedAtIndex = real.store().appliedIndex();
    }

    /** Selects snapshots as streams, because RocksDB cannot write to the simulated disk. */
    @Override
    public Optional<Checkpoints> checkpoints() {
        return Optional.empty();
    }

    @Override
    public void applyAll(List<Command> commands, Results<KvResult> results) {
        KvResult[] applied = new KvResult[commands.size()];
        super.applyAll(commands, (position, result) -> applied[position] = result);
        // The checker must see a change before any client receives its result.
        instanceTracker.onEntriesApplied(delegate().store());
        for (int position = 0; position < applied.length; position++) {
            results.complete(position, applied[position]);
        }
    }

    /**
     * Counts the entries that survived the last restart as durable, even if the simulation kept the database open
     * without a flush.
     */
    @Override
    public long durableIndex() {
        return Math.max(openedAtIndex, super.durableIndex());
    }

    @Override
    public Snapshot snapshot() {
        return snapshotReferences.replaceSnapshotWithReference(
                super.snapshot(), delegate().store().currentRevision());
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        try (InputStream carried = snapshotReferences.openReferencedSnapshot(snapshot)) {
            super.restore(carried, lastIncludedIndex);
        }
    }

    /** Sets an action that runs before the store closes. A server uses it to stop its services first. */
    void setBeforeCloseAction(Runnable action) {
        beforeClose = action;
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        beforeClose.run();
        super.close();
    }
}
