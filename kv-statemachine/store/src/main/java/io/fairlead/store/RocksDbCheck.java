package io.fairlead.store;

import io.fairlead.kv.rocks.NativeLibrary;
import io.fairlead.store.StoreException.Reason;
import java.util.Arrays;

/** Loads RocksDB, which cannot be relocated, so that the application's other dependencies may decide its version. */
final class RocksDbCheck {
    static final String VERSION = "11.8.1";

    private RocksDbCheck() {}

    static void load() {
        String needed = "an embedded store needs org.rocksdb:rocksdbjni " + VERSION;
        Class<?> rocksDb;
        try {
            rocksDb = Class.forName("org.rocksdb.RocksDB", false, RocksDbCheck.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new StoreException(Reason.FAILED, false, needed + ", which is not on the class path", e);
        }
        // The newest method that the store calls. Comparing versions would also refuse some that work.
        if (Arrays.stream(rocksDb.getMethods())
                .noneMatch(method -> method.getName().equals("abortAllCompactions"))) {
            throw new StoreException(
                    Reason.FAILED,
                    needed + ", but the application has an older version of RocksDB: "
                            + rocksDb.getResource("RocksDB.class")
                            + ". Set the version in your build, or connect to a server");
        }
        try {
            NativeLibrary.load();
        } catch (UnsatisfiedLinkError | RuntimeException e) {
            throw new StoreException(
                    Reason.FAILED,
                    false,
                    "cannot load the native library of RocksDB. It must fit this platform, and java.io.tmpdir or"
                            + " ROCKSDB_SHAREDLIB_DIR must be writable and not mounted noexec: " + e.getMessage(),
                    e);
        }
    }
}
