package io.fairlead.chaos.workload;

import io.fairlead.chaos.check.KvModel;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * A replicated map of numbers that also stores the log index at which each value was written.
 *
 * <p><b>Threads:</b> one.
 */
public class MapMachine implements StateMachine<MapMachine.Result> {
    /**
     * The result of a command or read.
     *
     * @param index the command's log index or, for a read, the index that wrote the value
     * @param value the value read or, for a command, 1 if it succeeded and 0 if not
     */
    public record Result(long index, long value) {}

    private record Cell(long value, long index) {}

    private static final Cell ABSENT = new Cell(0, 0);

    private final int padding;
    private final TreeMap<Long, Cell> cells = new TreeMap<>();
    private long appliedIndex;
    private long digest;

    /** Creates an empty map. */
    public MapMachine() {
        this(0);
    }

    /**
     * Creates an empty map whose snapshots are padded with the given number of bytes, so that they are sent in several
     * chunks.
     */
    MapMachine(int padding) {
        this.padding = padding;
    }

    @Override
    public Result apply(Command command) {
        KvModel.Input input = MapCommand.decode(command.payload()).input();
        appliedIndex = command.index();
        Cell before = cells.getOrDefault(input.key(), ABSENT);
        boolean done = input.kind() == KvModel.Kind.PUT || before.value == input.expected();
        if (done) {
            Cell after = new Cell(input.value(), command.index());
            cells.put(input.key(), after);
            digest ^= hash(input.key(), before) ^ hash(input.key(), after);
        }
        return new Result(command.index(), done ? 1 : 0);
    }

    private static long hash(long key, Cell cell) {
        return cell.equals(ABSENT)
                ? 0
                : Randomness.splitMix(Randomness.splitMix(Randomness.splitMix(key + 1) ^ cell.value) + cell.index);
    }

    /** Returns the value of a key, or 0 if it is absent, with the log index that wrote it. */
    public Result get(long key) {
        Cell cell = cells.getOrDefault(key, ABSENT);
        return new Result(cell.index, cell.value);
    }

    /** Returns the log index of the last applied command. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns a hash of the map's content. */
    public long digest() {
        return digest;
    }

    @Override
    public Snapshot snapshot() {
        TreeMap<Long, Cell> frozen = new TreeMap<>(cells);
        byte[] frozenPadding = generatePadding();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(frozen.size());
                for (Map.Entry<Long, Cell> entry : frozen.entrySet()) {
                    data.writeLong(entry.getKey());
                    data.writeLong(entry.getValue().value);
                    data.writeLong(entry.getValue().index);
                }
                data.write(frozenPadding);
                data.flush();
            }
        };
    }

    /**
     * Generates the snapshot padding. Each byte depends on its offset and on the map's content, so mixed-up chunks are
     * detected.
     */
    private byte[] generatePadding() {
        byte[] bytes = new byte[padding];
        long last = digest;
        for (int i = 0; i < padding; i++) {
            last = last * 31 + i;
            bytes[i] = (byte) (last >> 32);
        }
        return bytes;
    }

    @Override
    public void restore(InputStream snapshot, long lastIncludedIndex) throws IOException {
        cells.clear();
        digest = 0;
        DataInputStream data = new DataInputStream(snapshot);
        for (int left = data.readInt(); left > 0; left--) {
            long key = data.readLong();
            Cell cell = new Cell(data.readLong(), data.readLong());
            cells.put(key, cell);
            digest ^= hash(key, cell);
        }
        if (!Arrays.equals(data.readNBytes(padding), generatePadding())) {
            throw new IOException("the snapshot of entry " + lastIncludedIndex + " is not what was written");
        }
        appliedIndex = lastIncludedIndex;
    }
}
