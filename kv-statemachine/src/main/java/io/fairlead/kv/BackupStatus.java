package io.fairlead.kv;

import com.google.protobuf.ByteString;
import io.fairlead.kv.bolt.BoltFile;
import io.fairlead.kv.proto.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The status of a snapshot, with exactly the values that {@code etcdutl snapshot status} prints.
 *
 * @param hash the checksum of all buckets; it differs from the HashKV hash
 * @param revision the latest revision
 * @param keys the number of keys at that revision
 * @param bytes the size of the database, without the checksum that follows it
 * @param version the storage version: the oldest etcd version that supports all of the contents; empty before etcd 3.6
 */
public record BackupStatus(long hash, long revision, long keys, long bytes, String version) {
    /**
     * Reads a whole snapshot, or the database file of a stopped etcd member, and returns its status.
     *
     * @throws IOException if the file is corrupt or cannot be read
     */
    public static BackupStatus of(Path file) throws IOException {
        try (BoltFile database = BoltFile.open(file)) {
            CRC32C hash = new CRC32C();
            Set<ByteString> live = new HashSet<>();
            long[] revision = {0};
            String[] version = {""};
            for (String bucket : database.readBucketNames()) {
                hash.update(bucket.getBytes(StandardCharsets.UTF_8));
                database.visitBucket(bucket, (key, value) -> {
                    hash.update(key);
                    hash.update(value);
                    if (bucket.equals("key")) {
                        revision[0] = RestoreSource.parseMainRevision(file, key);
                        ByteString name = KeyValue.parseFrom(value).getKey();
                        boolean unused = RestoreSource.isDeletion(key) ? live.remove(name) : live.add(name);
                    } else if (bucket.equals("meta") && RestoreSource.equalsUtf8(key, "storageVersion")) {
                        version[0] = new String(value, StandardCharsets.UTF_8);
                    }
                    return true;
                });
            }
            return new BackupStatus(hash.getValue(), revision[0], live.size(), database.sizeBytes(), version[0]);
        }
    }
}
