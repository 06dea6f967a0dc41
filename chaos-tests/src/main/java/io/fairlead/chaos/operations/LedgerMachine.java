package io.fairlead.chaos.operations;

import io.fairlead.chaos.operations.OperatorPlan.Storage;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A state machine that appends each write to its {@link State}. As a database, it flushes only now and then, and its
 * snapshot is a checkpoint that brings its own index and history ID with it.
 */
final class LedgerMachine implements StateMachine<State> {
    private static final int SNAPSHOT_BYTES = Integer.BYTES + 2 * Long.BYTES;

    /** The contents of a database, and its snapshot. {@code index} is that of the last command. */
    record Contents(State state, long index, long historyId) implements Snapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(ByteBuffer.allocate(SNAPSHOT_BYTES)
                    .putInt(state.id())
                    .putLong(index)
                    .putLong(historyId)
                    .array());
        }
    }

    private final OperatedCluster cluster;
    private final OperatedMember member;
    private final Storage storage;
    private final Randomness random;
    private final double flushChance;
    private Contents current;

    LedgerMachine(OperatedCluster cluster, OperatedMember member, Randomness random) {
        this.cluster = cluster;
        this.member = member;
        this.storage = cluster.plan.storage();
        this.random = random;
        this.flushChance = random.chance(0.5) ? 1 : 0.2;
        this.current = member.database;
    }

    State state() {
        return current.state();
    }

    @Override
    public State apply(Command command) {
        State before = current.state();
        current = new Contents(before.after(command.payload().getLong()), command.index(), current.historyId());
        cluster.checker.onApplied(member, before, current.state(), command);
        maybeFlush();
        return current.state();
    }

    private void maybeFlush() {
        if (storage != Storage.MEMORY && random.chance(flushChance)) {
            member.database = current;
        }
    }

    @Override
    public long durableIndex() {
        return member.database.index();
    }

    @Override
    public long historyId() {
        return storage == Storage.DATABASE_WITH_ID ? current.historyId() : 0;
    }

    @Override
    public void setHistoryId(long historyId) {
        current = new Contents(current.state(), current.index(), historyId);
        if (storage == Storage.DATABASE_WITH_ID) {
            member.database = current;
        }
    }

    @Override
    public Snapshot snapshot() {
        return current;
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(snapshot.readNBytes(SNAPSHOT_BYTES));
        current = new Contents(current.state().withId(bytes.getInt()), bytes.getLong(), bytes.getLong());
        cluster.checker.onStateReached(member, current.state(), lastIncludedIndex);
        if (storage != Storage.MEMORY) {
            member.database = current;
        }
    }
}
