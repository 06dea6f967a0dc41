package io.fairlead.cli.kvctl.store;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.file.TemporaryIndex;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.bolt.CorruptFileException;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyLayout.Parsed;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.wire.ProtoReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Reads the current keys of an embedded store's backup. The file is a history of changes, so a first pass finds the last
 * change of each key.
 */
final class StoreBackup implements AutoCloseable {
    private static final int CHECKSUM_BYTES = 32;

    /** The length of a revision in the bucket {@code key}. That of a deletion is longer. */
    private static final int REVISION_BYTES = 17;

    private static final int GRANTED_SECONDS_FIELD = 2;
    private static final int REMAINING_SECONDS_FIELD = 3;

    private final Path path;
    private final long revision;
    private final String checksum;
    private final BoltFile file;
    private long changes;

    /** Receives a key that exists at the backup's revision. */
    interface Visitor {
        /** Receives a key, with the remaining time of its lease, or 0 if it has none. */
        void visit(Parsed key, KeyValue stored, long remainingSeconds) throws IOException;
    }

    /** Opens a file, after verifying its checksum. */
    StoreBackup(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new IOException("the backup " + path + " does not exist, or is not a file");
        }
        this.path = path;
        try {
            revision = KvRestore.verify(path).newest();
        } catch (CorruptFileException e) {
            throw new IOException(
                    path + " is truncated, corrupt or not a backup: copy it again, or use another backup", e);
        }
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(Files.size(path) - CHECKSUM_BYTES);
            checksum = HexFormat.of().formatHex(in.readAllBytes());
        }
        file = BoltFile.open(path);
    }

    long revision() {
        return revision;
    }

    String checksum() {
        return checksum;
    }

    /** Records the leases and the last change of each key. Fails unless an embedded store has written the file. */
    void writeIndex(TemporaryIndex index) throws IOException {
        file.visitBucket("members", (id, member) -> {
            throw new IOException(path
                    + " is the backup of a server, not of an embedded store\n  restore it with 'kv-backup restore'");
        });
        file.visitBucket("lease", (id, lease) -> {
            index.put(leaseKey(ByteBuffer.wrap(id).getLong()), lease);
            return true;
        });
        file.visitBucket("key", (change, value) -> {
            ByteString key = KeyValue.parseFrom(value).getKey();
            changes++;
            if (key.startsWith(KeyLayout.EMBEDDED.guardPrefix())) {
                return true; // A withdrawn lock request has left it. Keys that are not in the index are not visited.
            }
            if (KeyLayout.EMBEDDED.parse(key).isEmpty()) {
                throw new IOException(
                        path + " is not the backup of an embedded store: it has the key " + Escapes.quoted(key));
            }
            index.put(key.toByteArray(), change);
            return true;
        });
    }

    /** Visits the current keys, in the order in which they were written. Needs the result of {@link #writeIndex}. */
    void visitKeys(TemporaryIndex index, Terminal terminal, Visitor visitor) throws IOException {
        try (ProgressBar progress = new ProgressBar(terminal, "import", changes)) {
            long[] visited = {0};
            file.visitBucket("key", (change, value) -> {
                progress.update(visited[0]++);
                KeyValue stored = KeyValue.parseFrom(value);
                if (change.length == REVISION_BYTES
                        && Arrays.equals(change, index.get(stored.getKey().toByteArray()))) {
                    visitor.visit(
                            KeyLayout.EMBEDDED.parse(stored.getKey()).orElseThrow(),
                            stored,
                            stored.getLease() == 0 ? 0 : remainingSeconds(index, stored.getLease()));
                }
                return true;
            });
        }
    }

    private long remainingSeconds(TemporaryIndex index, long id) throws IOException {
        byte[] lease = index.get(leaseKey(id));
        if (lease == null) {
            throw new CorruptFileException(path, "a key has the lease " + id + ", which is missing");
        }
        ProtoReader fields = new ProtoReader();
        fields.reset(lease, 0, lease.length);
        long granted = 0;
        long remaining = 0;
        while (fields.nextField()) {
            granted = fields.fieldNumber() == GRANTED_SECONDS_FIELD ? fields.int64Value() : granted;
            remaining = fields.fieldNumber() == REMAINING_SECONDS_FIELD ? fields.int64Value() : remaining;
        }
        return remaining > 0 ? remaining : granted;
    }

    /** Starts with a zero byte, unlike every key of the store. */
    private static byte[] leaseKey(long id) {
        return ByteBuffer.allocate(1 + Long.BYTES).putLong(1, id).array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
