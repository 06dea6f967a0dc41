package io.fairlead.raft.session;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The file in a checkpoint that holds the session table of a state machine that does not store it. */
final class SessionTableFile {
    private static final String NAME = "/.fairlead-sessions";

    private SessionTableFile() {}

    static void add(SnapshotFiles checkpoint, byte[] table) throws IOException {
        try (DiskFile file = checkpoint.disk().open(checkpoint.directory() + NAME, true)) {
            file.write(ByteBuffer.wrap(table), 0);
        }
    }

    /** Returns the table and deletes its file, so that the state machine receives only its own files. */
    static byte[] remove(SnapshotFiles checkpoint) throws IOException {
        String path = checkpoint.directory() + NAME;
        ByteBuffer table;
        try (DiskFile file = checkpoint.disk().open(path, false)) {
            table = ByteBuffer.allocate(Math.toIntExact(file.size()));
            while (table.hasRemaining()) {
                if (file.read(table, table.position()) < 0) {
                    throw new EOFException(path + " is truncated");
                }
            }
        }
        checkpoint.disk().delete(path);
        return table.array();
    }
}
