package io.fairlead.kv.rocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library. By default RocksDB extracts it to a temporary file that is deleted on exit, so every
 * killed process would leak 15 MB. This class deletes the file right after loading it.
 */
public final class NativeLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

    private static boolean isLoaded;

    private NativeLibrary() {}

    /** Loads the native library if it is not loaded yet. */
    public static synchronized void load() {
        if (!isLoaded && System.getenv("ROCKSDB_SHAREDLIB_DIR") == null) {
            try {
                Path directory = Files.createTempDirectory("fairlead-rocksdb-");
                try {
                    NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
                } finally {
                    Directories.delete(directory);
                }
            } catch (IOException e) {
                LOG.debug("cannot extract or delete the native library; using RocksDB's default loader", e);
            }
        }
        RocksDB.loadLibrary();
        isLoaded = true;
    }
}
