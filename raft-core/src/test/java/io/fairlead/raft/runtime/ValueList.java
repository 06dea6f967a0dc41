package io.fairlead.raft.runtime;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** A state machine that lists the values of its commands, so that a lost, repeated or reordered command is visible. */
final class ValueList implements StateMachine<Long> {
    /** The state that a persistent state machine has on disk. */
    record SavedState(long index, List<Long> values) {
        static final SavedState NOTHING = new SavedState(0, List.of());
    }

    final List<Long> values;
    private long index;
    private SavedState saved;

    /** A test hook that runs before each command is applied. */
    Runnable beforeApply = () -> {};

    /** Whether every command is on disk as soon as it is applied. */
    boolean savesAlways;

    /** Whether commands are applied without reporting their results. */
    boolean omitsResults;

    boolean isClosed;

    ValueList(SavedState saved) {
        this.saved = saved;
        values = new ArrayList<>(saved.values());
        index = saved.index();
    }

    /** Makes the current state survive a crash. */
    void makeStateDurable() {
        saved = new SavedState(index, List.copyOf(values));
    }

    SavedState savedState() {
        if (savesAlways && saved.index() != index) {
            makeStateDurable();
        }
        return saved;
    }

    /** Appends the command's value to the list, and returns that value. */
    @Override
    public Long apply(Command command) {
        beforeApply.run();
        long value = command.payload().getLong();
        values.add(value);
        index = command.index();
        return value;
    }

    @Override
    public void applyAll(List<Command> commands, Results<Long> results) {
        StateMachine.super.applyAll(commands, omitsResults ? (position, result) -> {} : results);
    }

    @Override
    public long durableIndex() {
        return savedState().index();
    }

    @Override
    public Snapshot snapshot() {
        List<Long> frozen = List.copyOf(values);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(frozen.size());
            for (long value : frozen) {
                data.writeLong(value);
            }
            data.flush();
        };
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        DataInputStream data = new DataInputStream(snapshot);
        values.clear();
        for (int left = data.readInt(); left > 0; left--) {
            values.add(data.readLong());
        }
        index = lastIncludedIndex;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /** Returns the numbers from {@code from} to {@code to}, inclusive. */
    static List<Long> rangeClosed(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }
}
