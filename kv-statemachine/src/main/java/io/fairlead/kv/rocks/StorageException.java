package io.fairlead.kv.rocks;

import java.util.Locale;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Thrown when a RocksDB operation fails or stored data is invalid. This member's store can no longer be trusted. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Wraps a failed RocksDB operation. */
    public StorageException(String message, RocksDBException cause) {
        super(message + ": " + cause.getMessage(), cause);
    }

    /** Returns whether the failure indicates corrupt, missing or unreadable files, which a retry cannot fix. */
    public boolean isCorruption() {
        if (!(getCause() instanceof RocksDBException cause)) {
            return true;
        }
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        return (cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption)
                || message.contains("no such file")
                || message.contains("input/output error");
    }

    /** Reports invalid stored data. */
    public StorageException(String message) {
        super(message);
    }
}
