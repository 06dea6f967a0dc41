package io.fairlead.kv.backup;

import io.fairlead.kv.bolt.BoltFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Says where a backup comes from.
 *
 * @param historyId the ID of the cluster's history; 0 if etcd or an earlier release wrote the backup, or if the cluster
 *     had no ID yet
 * @param appliedIndex the index of the last log entry that the backup includes
 */
public record BackupLabel(long historyId, long appliedIndex) {
    /** Reads a few pages of a backup, without verifying its checksum. */
    public static BackupLabel read(Path file) throws IOException {
        Map<String, Long> numbers = new HashMap<>();
        try (BoltFile database = BoltFile.open(file)) {
            database.visitBucket("meta", (key, value) -> {
                if (value.length == Long.BYTES) {
                    numbers.put(
                            new String(key, StandardCharsets.UTF_8),
                            ByteBuffer.wrap(value).getLong());
                }
                return true;
            });
        }
        return new BackupLabel(
                numbers.getOrDefault(EtcdBuckets.HISTORY_ID, 0L), numbers.getOrDefault("consistent_index", 0L));
    }

    /** Returns the history ID in hexadecimal. */
    public String historyText() {
        return Long.toHexString(historyId);
    }
}
