package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Random;

/** Counts commands and has one large file. A test reuses the object after a restart, as if it were a database. */
final class FileCounter implements FileStateMachine<Long> {
    static final int TABLE_BYTES = 600_000;

    final Path table;
    boolean files = true;
    boolean persistent = true;
    Hook hook = method -> {};
    long count;
    long index;
    int snapshots;
    int restores;

    /** Is told of each call, and may fail it. */
    interface Hook {
        void onCall(String method) throws IOException;
    }

    FileCounter(Path table) throws IOException {
        this.table = Files.write(table, tableContents());
    }

    private static byte[] tableContents() {
        byte[] bytes = new byte[TABLE_BYTES];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    void loseState() {
        count = 0;
        index = 0;
    }

    @Override
    public Long apply(Command command) {
        index = command.index();
        return ++count;
    }

    @Override
    public long durableIndex() {
        return persistent ? index : 0;
    }

    @Override
    public boolean isPersistent() {
        return persistent;
    }

    @Override
    public boolean writesCheckpoints() {
        return files;
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        snapshots++;
        Path root = Files.createDirectory(target.path());
        Files.createDirectories(root.resolve("a/no files"));
        Files.createLink(root.resolve("a/table"), table);
        Files.createFile(root.resolve("a/empty"));
        Files.writeString(root.resolve("count"), Long.toString(count));
        Files.writeString(root.resolve("index"), Long.toString(index));
        hook.onCall("writeCheckpoint");
    }

    @Override
    public void finishCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws IOException {
        hook.onCall("finishCheckpoint");
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws IOException {
        Path root = source.path();
        assertThat(source.disk().list(source.directory())).containsExactly("a", "count", "index");
        assertThat(root.resolve("a/no files")).isEmptyDirectory();
        assertThat(root.resolve("a/empty")).isEmptyFile();
        Files.move(root.resolve("a/table"), table, StandardCopyOption.REPLACE_EXISTING);
        assertThat(Files.readAllBytes(table)).isEqualTo(tableContents());
        hook.onCall("restoreCheckpoint");
        count = Long.parseLong(Files.readString(root.resolve("count")));
        index = Long.parseLong(Files.readString(root.resolve("index")));
        restores++;
    }

    @Override
    public Snapshot snapshot() {
        snapshots++;
        long capturedCount = count;
        long capturedIndex = index;
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                hook.onCall("writeTo");
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(capturedCount);
                data.writeLong(capturedIndex);
                data.write(tableContents());
            }

            @Override
            public void close() {
                try {
                    hook.onCall("close");
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public void restore(InputStream in, long lastIncludedIndex) throws IOException {
        assertThat(in).isInstanceOf(BufferedInputStream.class);
        DataInputStream data = new DataInputStream(in);
        count = data.readLong();
        index = data.readLong();
        assertThat(data.readAllBytes()).isEqualTo(tableContents());
        restores++;
    }
}
