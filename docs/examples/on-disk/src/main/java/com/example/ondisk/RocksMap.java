package com.example.ondisk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.fairlead.raft.SnapshotFiles;
import io.fairlead.raft.spi.Command;
import io.fairlead.raft.spi.FileStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** A map in RocksDB. A command is the text {@code KEY VALUE}, and its result is whether it was valid. */
final class RocksMap implements FileStateMachine<Boolean> {
    private static final byte[] INDEX_KEY = bytes("index");
    private static final byte[] HISTORY_KEY = bytes("history");
    private static final String DATA_PREFIX = "data/";

    private final Options options = new Options().setCreateIfMissing(true);
    // The Raft log already has every command, so RocksDB needs no log of its own.
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
    private final ReadOptions flushedOnly = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
    private final Path current;
    private final Path replaced;
    private RocksDB db;

    /** Opens the map in the data directory of a node, so that checkpoints can be linked and renamed. */
    RocksMap(Path dataDirectory) throws IOException, RocksDBException {
        current = dataDirectory.resolve("map");
        replaced = dataDirectory.resolve("map.replaced");
        open();
    }

    private void open() throws IOException, RocksDBException {
        Files.createDirectories(current);
        try (FileChannel parent = FileChannel.open(current.getParent())) {
            parent.force(true); // A new or renamed directory survives a power failure only after this.
        }
        RocksDB.destroyDB(replaced.toString(), options);
        db = RocksDB.open(options, current.toString());
    }

    static ByteBuffer put(String key, String value) {
        return ByteBuffer.wrap(bytes(key + " " + value));
    }

    Optional<String> get(String key) {
        try {
            return Optional.ofNullable(db.get(bytes(DATA_PREFIX + key))).map(value -> new String(value, UTF_8));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Boolean apply(Command command) {
        String[] words = UTF_8.decode(command.payload()).toString().split(" ", 2);
        boolean isValid = words.length == 2;
        try (WriteBatch batch = new WriteBatch()) {
            if (isValid) {
                batch.put(bytes(DATA_PREFIX + words[0]), bytes(words[1]));
            }
            batch.put(
                    INDEX_KEY,
                    ByteBuffer.allocate(Long.BYTES).putLong(command.index()).array());
            db.write(withoutLog, batch);
            return isValid;
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public long durableIndex() {
        try {
            byte[] index = db.get(flushedOnly, INDEX_KEY);
            return index == null ? 0 : ByteBuffer.wrap(index).getLong();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void writeCheckpoint(SnapshotFiles target, long lastIncludedIndex) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.path().toString()); // Flushes, and then links the table files.
        }
    }

    @Override
    public void restoreCheckpoint(SnapshotFiles source, long lastIncludedIndex) throws IOException, RocksDBException {
        db.close();
        Files.move(current, replaced, ATOMIC_MOVE);
        // After a crash here, the map is empty and its durable index is 0, so the group restores it again.
        Files.move(source.path(), current, ATOMIC_MOVE);
        open();
    }

    @Override
    public long historyId() {
        try {
            byte[] id = db.get(HISTORY_KEY);
            return id == null ? 0 : ByteBuffer.wrap(id).getLong();
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void setHistoryId(long historyId) {
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(historyId).array();
            db.put(withoutLog, HISTORY_KEY, id);
            db.flush(waiting);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        db.close();
        flushedOnly.close();
        withoutLog.close();
        options.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
