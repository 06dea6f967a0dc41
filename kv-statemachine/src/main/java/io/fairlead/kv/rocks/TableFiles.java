package io.fairlead.kv.rocks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verifies the block checksums of RocksDB's immutable table (SST) files. */
public final class TableFiles {
    private TableFiles() {}

    /**
     * Reads and verifies all table files of a database that is not open.
     *
     * @throws StorageException if a file is corrupt
     */
    public static void verify(Path directory) throws IOException {
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, "*.sst");
                Options options = new Options()) {
            for (Path table : tables) {
                verify(table, options);
            }
        }
    }

    private static void verify(Path table, Options options) {
        try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(table.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw new StorageException("cannot read " + table.getFileName(), e);
        }
    }
}
