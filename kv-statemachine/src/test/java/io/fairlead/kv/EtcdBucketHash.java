package io.fairlead.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.KeyValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/** A reference implementation of etcd's HashKV that works on the raw records of an etcd database. */
final class EtcdBucketHash {
    private final List<byte[]> revisions = new ArrayList<>();
    private final List<byte[]> keyValues = new ArrayList<>();

    void add(byte[] revision, byte[] keyValue) {
        revisions.add(revision);
        keyValues.add(keyValue);
    }

    int size() {
        return revisions.size();
    }

    private long mainRevision(int number) {
        return ByteBuffer.wrap(revisions.get(number)).getLong();
    }

    private boolean isTombstone(int number) {
        return revisions.get(number).length == 18;
    }

    /** Returns the positions of the records that hold the current version of each key at the given revision. */
    private Set<Integer> liveRecordsAt(long revision) throws InvalidProtocolBufferException {
        Map<ByteString, Integer> newest = new HashMap<>();
        for (int i = 0; i < revisions.size() && mainRevision(i) <= revision; i++) {
            newest.put(KeyValue.parseFrom(keyValues.get(i)).getKey(), i);
        }
        newest.values().removeIf(this::isTombstone);
        return new HashSet<>(newest.values());
    }

    int hashAtRevision(long revision, long compacted) throws InvalidProtocolBufferException {
        Set<Integer> live = liveRecordsAt(revision);
        CRC32C hash = new CRC32C();
        hash.update("key".getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < revisions.size() && mainRevision(i) <= revision; i++) {
            boolean isObsolete = mainRevision(i) <= compacted && !live.isEmpty() && !live.contains(i);
            if (!isObsolete && !(mainRevision(i) == compacted && isTombstone(i))) {
                hash.update(revisions.get(i));
                hash.update(keyValues.get(i));
            }
        }
        return (int) hash.getValue();
    }
}
