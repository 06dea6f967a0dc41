package io.fairlead.chaos.kit;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Checkpoints;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Copies checkpoints between the simulated disk and real directories, which databases need. */
final class LocalCheckpoints implements Checkpoints {
    private final Checkpoints real;
    private final Workspace workspace;
    private final Consumer<Exception> onWriteFailed;
    private final LongConsumer onRestored;

    LocalCheckpoints(
            Checkpoints real, Workspace workspace, Consumer<Exception> onWriteFailed, LongConsumer onRestored) {
        this.real = real;
        this.workspace = workspace;
        this.onWriteFailed = onWriteFailed;
        this.onRestored = onRestored;
    }

    @Override
    public boolean isPersistent() {
        return real.isPersistent();
    }

    @Override
    public boolean writesCheckpoints() {
        return real.writesCheckpoints();
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws Exception {
        ByteArrayInputStream archive;
        try {
            SnapshotFiles local = SnapshotFiles.at(workspace.clear("checkpoint"));
            real.writeCheckpoint(local, lastIncludedIndex);
            real.finishCheckpoint(local, lastIncludedIndex);
            archive = pack(local);
        } catch (Exception e) {
            onWriteFailed.accept(e);
            throw e;
        }
        target.readFrom(archive);
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws Exception {
        SnapshotFiles local = SnapshotFiles.at(workspace.clear("checkpoint"));
        local.readFrom(pack(source));
        real.restoreCheckpoint(local, lastIncludedIndex);
        onRestored.accept(lastIncludedIndex);
    }

    private static ByteArrayInputStream pack(SnapshotFiles files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        files.writeTo(bytes);
        return new ByteArrayInputStream(bytes.toByteArray());
    }
}
