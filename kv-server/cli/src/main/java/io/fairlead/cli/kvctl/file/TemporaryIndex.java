package io.fairlead.cli.kvctl.file;

import io.fairlead.kv.rocks.Directories;
import io.fairlead.kv.rocks.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/** A map in a temporary directory, for more keys than fit into the heap. */
public final class TemporaryIndex implements AutoCloseable {
    private static final int WRITE_BUFFER_BYTES = 16 << 20;

    static {
        NativeLibrary.load();
    }

    private final Path directory = Files.createTempDirectory("kvctl-import-");
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setAvoidFlushDuringShutdown(true);
    private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);
    private final Thread onInterrupt = new Thread(this::deleteFiles);
    private final RocksDB database;

    public TemporaryIndex() throws IOException {
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            database = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw describe(e);
        }
    }

    public void put(byte[] key, byte[] value) throws IOException {
        try {
            database.put(withoutLog, key, value);
        } catch (RocksDBException e) {
            throw describe(e);
        }
    }

    public byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return database.get(key);
        } catch (RocksDBException e) {
            throw describe(e);
        }
    }

    public void remove(byte[] key) throws IOException {
        try {
            database.delete(withoutLog, key);
        } catch (RocksDBException e) {
            throw describe(e);
        }
    }

    /** Receives the values of an index. */
    public interface Visitor {
        void visit(byte[] value) throws IOException;
    }

    /** Visits the values in the unsigned order of their keys. */
    public void forEach(Visitor visitor) throws IOException {
        try (RocksIterator entries = database.newIterator()) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                visitor.visit(entries.value());
            }
            entries.status();
        } catch (RocksDBException e) {
            throw describe(e);
        }
    }

    private IOException describe(RocksDBException cause) {
        return new IOException(
                "cannot use the temporary directory " + directory + ": " + cause.getMessage()
                        + "\n  choose another one with FAIRLEAD_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY",
                cause);
    }

    private void deleteFiles() {
        try {
            Directories.delete(directory);
        } catch (IOException e) {
            System.err.println("Warning: cannot delete " + directory + ": " + e.getMessage());
        }
    }

    @Override
    public void close() {
        database.close();
        withoutLog.close();
        options.close();
        deleteFiles();
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
    }
}
