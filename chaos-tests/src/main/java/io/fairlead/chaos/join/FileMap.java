package io.fairlead.chaos.join;

import io.fairlead.chaos.cluster.SimMember;
import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.workload.MapMachine;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A map that keeps its state in a file of the simulated disk, and has checkpoints of several files. It relies on every
 * promise of {@link Checkpoints}: it syncs no checkpoint, and moves a restored file into place as it is.
 */
final class FileMap extends MapMachine implements FileStateMachine<MapMachine.Result> {
    static final String DIRECTORY = "map";
    private static final String STATE = "state";
    private static final String STATE_PATH = DIRECTORY + "/" + STATE;

    private final long member;
    private final Disk disk;
    private final FileChecker checker;
    private final Randomness random;
    private final boolean persistent;
    private final boolean flushesForCheckpoint;
    private long durableIndex;

    FileMap(long seed, SimMember<?> owner, FileChecker checker) {
        this.member = owner.id();
        this.disk = owner.disk().mounted();
        this.checker = checker;
        this.random = Randomness.of(seed, "file map " + member, owner.processRun());
        Randomness style = Randomness.of(seed, "file maps");
        this.persistent = style.chance(0.85);
        this.flushesForCheckpoint = style.chance(0.5);
        try {
            if (disk.exists(STATE_PATH)) {
                disk.syncDirectory(DIRECTORY); // The last process may have exited right after the rename.
                load(read(STATE_PATH));
                durableIndex = appliedIndex();
            } else {
                disk.createDirectories(DIRECTORY);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void applyAll(List<Command> commands, Results<Result> results) {
        super.applyAll(commands, results);
        if (persistent && random.chance(0.1)) {
            flush();
        }
    }

    @Override
    public boolean isPersistent() {
        return persistent;
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        if (persistent && flushesForCheckpoint) {
            flush();
        }
        checker.checkTargetIsNew(member, target);
        SortedMap<String, ByteBuffer> files = generateTables(lastIncludedIndex);
        files.put(STATE, encode());
        checker.recordCheckpoint(lastIncludedIndex, appliedIndex(), files);
        disk.createDirectories(target.directory() + "/tables");
        for (Map.Entry<String, ByteBuffer> file : files.entrySet()) {
            try (DiskFile out = disk.open(target.directory() + "/" + file.getKey(), true)) {
                out.write(file.getValue().duplicate(), 0);
            }
        }
    }

    /** Returns files that are the same on all members. Some are empty, and some need several chunks. */
    private SortedMap<String, ByteBuffer> generateTables(long index) {
        Randomness content = Randomness.of(digest(), "tables", index);
        SortedMap<String, ByteBuffer> tables = new TreeMap<>();
        for (int number = content.between(0, 3); number > 0; number--) {
            ByteBuffer table = ByteBuffer.allocate(content.chance(0.2) ? 0 : (int) content.logUniform(10, 60_000));
            while (table.remaining() >= Long.BYTES) {
                table.putLong(content.next());
            }
            tables.put("tables/" + number, table.clear());
        }
        return tables;
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws IOException {
        SortedMap<String, ByteBuffer> files = new TreeMap<>();
        readTree(source.directory(), "", files);
        checker.checkRestore(member, lastIncludedIndex, durableIndex, files);
        load(Objects.requireNonNull(files.get(STATE)));
        if (persistent) {
            replaceState(source.directory() + "/" + STATE);
        }
    }

    private void flush() {
        String temporary = STATE_PATH + ".new";
        try (DiskFile out = disk.open(temporary, true)) {
            out.truncate(0);
            out.write(encode(), 0);
            out.sync();
            replaceState(temporary);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void replaceState(String path) throws IOException {
        disk.rename(path, STATE_PATH);
        disk.syncDirectory(DIRECTORY);
        durableIndex = appliedIndex();
    }

    /** Returns the index of the last command, followed by the map. */
    private ByteBuffer encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(new byte[Long.BYTES]);
        snapshot().writeTo(bytes);
        ByteBuffer state = ByteBuffer.wrap(bytes.toByteArray()).putLong(0, appliedIndex());
        checker.recordState(state);
        return state;
    }

    private void load(ByteBuffer state) throws IOException {
        checker.checkState(member, state);
        byte[] map = new byte[state.limit() - Long.BYTES];
        state.get(Long.BYTES, map);
        restore(new ByteArrayInputStream(map), state.getLong(0));
    }

    private void readTree(String directory, String prefix, Map<String, ByteBuffer> files) throws IOException {
        for (String name : disk.list(directory)) {
            String path = directory + "/" + name;
            if (disk.isDirectory(path)) {
                readTree(path, prefix + name + "/", files);
            } else {
                files.put(prefix + name, read(path));
            }
        }
    }

    private ByteBuffer read(String path) throws IOException {
        try (DiskFile in = disk.open(path, false)) {
            ByteBuffer content = ByteBuffer.allocate((int) in.size());
            in.read(content, 0);
            return content.flip();
        }
    }
}
