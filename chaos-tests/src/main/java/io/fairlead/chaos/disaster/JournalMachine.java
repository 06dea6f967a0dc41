package io.fairlead.chaos.disaster;

import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.TreeMap;

/** A state machine that records each command, a unique number, under its log index, and returns that index. */
final class JournalMachine implements StateMachine<Long> {
    private TreeMap<Long, Long> appliedValues = new TreeMap<>();

    /** Returns the applied values by log index. */
    SortedMap<Long, Long> appliedValues() {
        return appliedValues;
    }

    @Override
    public Long apply(Command command) {
        appliedValues.put(command.index(), command.payload().getLong());
        return command.index();
    }

    @Override
    public Snapshot snapshot() {
        TreeMap<Long, Long> frozen = new TreeMap<>(appliedValues);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(frozen.size());
            for (var element : frozen.entrySet()) {
                data.writeLong(element.getKey());
                data.writeLong(element.getValue());
            }
            data.flush();
        };
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        DataInputStream data = new DataInputStream(snapshot);
        TreeMap<Long, Long> restored = new TreeMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            restored.put(data.readLong(), data.readLong());
        }
        appliedValues = restored;
    }
}
