package io.fairlead.kv;

import io.fairlead.kv.rocks.Directories;
import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A checkpoint of the store for callers that need a stream, such as the restore of a backup into a new cluster. */
final class StreamedCheckpoint implements StateMachine.Snapshot {
    private final KvStateMachine machine;
    private final SnapshotFiles files;
    private final long lastIncludedIndex;
    private @Nullable IOException failure;

    StreamedCheckpoint(KvStateMachine machine, Path directory, long lastIncludedIndex) {
        this.machine = machine;
        this.files = SnapshotFiles.at(directory);
        this.lastIncludedIndex = lastIncludedIndex;
        try {
            machine.writeCheckpoint(files, lastIncludedIndex);
        } catch (IOException e) {
            failure = e; // Only a failure of writeTo makes Raft try again instead of stopping.
        }
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        if (failure != null) {
            throw failure;
        }
        machine.finishCheckpoint(files, lastIncludedIndex);
        files.writeTo(out);
    }

    @Override
    public void close() {
        try {
            Directories.delete(files.path());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + files, e);
        }
    }
}
