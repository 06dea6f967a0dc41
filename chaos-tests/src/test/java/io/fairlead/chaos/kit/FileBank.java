package io.fairlead.chaos.kit;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A bank that keeps its accounts in a file, and hands over that file as its snapshot. */
class FileBank extends Bank implements FileStateMachine<Boolean> {
    private static final String NAME = "accounts";

    private final Path file;
    private long appliedIndex;
    private long durableIndex;

    FileBank(Path directory) throws IOException {
        file = directory.resolve(NAME);
        if (Files.exists(file)) {
            load();
        }
    }

    @Override
    public Boolean apply(Command command) {
        appliedIndex = command.index();
        return super.apply(command);
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        ByteBuffer content = ByteBuffer.allocate((1 + ACCOUNTS) * Long.BYTES);
        content.asLongBuffer().put(appliedIndex).put(balances);
        Files.write(file, content.array());
        durableIndex = appliedIndex;
        Files.copy(file, Files.createDirectory(target.path()).resolve(NAME));
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws IOException {
        Files.move(source.path().resolve(NAME), file, StandardCopyOption.ATOMIC_MOVE);
        load();
    }

    private void load() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        appliedIndex = content.getLong();
        durableIndex = appliedIndex;
        content.asLongBuffer().get(balances);
    }
}
