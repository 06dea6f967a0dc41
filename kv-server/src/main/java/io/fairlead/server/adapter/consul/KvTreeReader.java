package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.adapter.shared.RangesCursor;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Consul keys with a prefix that a user may read, one by one, at one revision, in the order of their bytes.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class KvTreeReader {
    private final KvStore store;
    private final KvLayout layout;
    private final ConsulKvSnapshot snapshot;
    private final String prefix;
    private final RangesCursor values;
    /** Keys only, by kind: most keys have no companion records. */
    private final Map<String, RangeCursor> companions = new HashMap<>();

    /** Creates a reader at the revision of {@code snapshot}, whose records are not used. */
    KvTreeReader(
            KvStore store,
            KvLayout layout,
            ConsulKvSnapshot snapshot,
            String prefix,
            Rights rights,
            boolean isKeysOnly) {
        this.store = store;
        this.layout = layout;
        this.snapshot = snapshot;
        this.prefix = prefix;
        values = new RangesCursor(store, layout.readableRanges(prefix, true, rights), isKeysOnly, snapshot.revision());
        KvLayout.COMPANIONS.forEach(kind -> companions.put(
                kind, new RangeCursor(store, StoreOps.prefix(kind + prefix).setKeysOnly(true), snapshot.revision())));
    }

    boolean hasNext() {
        return values.peek() != null;
    }

    /** The next key with its flags and lock; null at the end. */
    @Nullable KeyState nextKey() {
        KeyValue value = values.next();
        if (value == null) {
            return null;
        }
        ByteString key =
                value.getKey().substring(KvLayout.bytes(layout.keyPrefix()).size());
        List<KeyValue> records = new ArrayList<>(List.of(value));
        companions.forEach((kind, cursor) -> {
            ByteString name = KvLayout.bytes(kind).concat(key);
            cursor.skipTo(name);
            KeyValue companion = cursor.peek();
            if (companion != null && companion.getKey().equals(name)) {
                records.addAll(StoreOps.read(
                                store, RangeRequest.newBuilder().setKey(name).setRevision(snapshot.revision()))
                        .getKvsList());
            }
        });
        return snapshot.withRecords(records, snapshot.revision()).key(key.toStringUtf8());
    }

    /** The next distinct name, cut off after the first separator that follows the prefix; null at the end. */
    @Nullable String nextName(String separator) {
        KeyValue value = values.next();
        if (value == null) {
            return null;
        }
        ByteString name = value.getKey();
        // Searched as bytes, because an etcd client may have written a key that is not UTF-8.
        ByteString wanted = KvLayout.bytes(separator);
        int found = separator.isEmpty()
                ? -1
                : name.toString(ISO_8859_1)
                        .indexOf(
                                wanted.toString(ISO_8859_1),
                                KvLayout.bytes(layout.storeKey(prefix)).size());
        if (found >= 0) {
            name = name.substring(0, found + wanted.size());
            ByteString end = ConsulKvSnapshot.endOf(KeyRange.ofPrefix(name.toByteArray()));
            values.skipTo(end);
        }
        return name.substring(KvLayout.bytes(layout.keyPrefix()).size()).toStringUtf8();
    }
}
