package io.fairlead.cli.kvctl.store;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyLayout.Kind;
import io.fairlead.kv.local.KeyLayout.Parsed;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The maps, counters and locks below a key prefix, at one revision. Keys that the store has not written are ignored. */
public final class StoreContents {
    private final ClusterClient client;
    private final KeyLayout.Prefixed layout;
    private final long revision;
    private final boolean isImporting;

    public StoreContents(ClusterClient client, KeyLayout.Prefixed layout) {
        this.client = client;
        this.layout = layout;
        RangeIterator marker =
                new RangeIterator(client, new RequestRange(layout.importKey(), ByteString.EMPTY), 0, true);
        revision = marker.revision();
        isImporting = marker.hasNext();
    }

    /** Returns whether an import is running or was interrupted. */
    public boolean isImporting() {
        return isImporting;
    }

    /** Returns the number of entries of each map, and fetches only the first key of each. */
    public Map<String, Long> mapSizes() {
        Map<String, Long> sizes = new TreeMap<>();
        RequestRange all = RequestRange.ofPrefix(layout.prefixOf(Kind.MAP));
        RangeResponse remaining = firstKeyAndCount(all.key(), all.end());
        while (remaining.getKvsCount() > 0) {
            ByteString key = remaining.getKvs(0).getKey();
            Parsed parsed = layout.parse(key).orElseThrow();
            ByteString mapPrefix = key.substring(0, key.size() - parsed.rest().size());
            boolean isEntry = mapPrefix.size() > all.key().size() && mapPrefix.byteAt(mapPrefix.size() - 1) == '/';
            RangeResponse after = firstKeyAndCount(
                    isEntry ? RequestRange.ofPrefix(mapPrefix).end() : key.concat(RequestRange.OPEN), all.end());
            if (isEntry) {
                sizes.put(parsed.name(), remaining.getCount() - after.getCount());
            }
            remaining = after;
        }
        return sizes;
    }

    private RangeResponse firstKeyAndCount(ByteString from, ByteString end) {
        return client.callIdempotent(
                "etcdserverpb.KV/Range",
                RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(end)
                        .setRevision(revision)
                        .setLimit(1)
                        .setKeysOnly(true)
                        .build(),
                RangeResponse.parser());
    }

    /** Returns the value of each counter. */
    public Map<String, Long> counters() {
        Map<String, Long> values = new TreeMap<>();
        read(layout.prefixOf(Kind.COUNTER))
                .forEachRemaining(stored -> layout.parse(stored.getKey())
                        .filter(key -> stored.getValue().size() == Long.BYTES)
                        .ifPresent(key -> values.put(
                                key.name(),
                                stored.getValue().asReadOnlyByteBuffer().getLong())));
        return values;
    }

    /** Returns the requests for one lock, or for all if the name is null: first the holder, then the waiters in order. */
    public Map<String, List<KeyValue>> lockQueues(@Nullable String name) {
        Map<String, List<KeyValue>> queues = new TreeMap<>();
        read(name == null ? layout.prefixOf(Kind.LOCK) : layout.prefixOf(Kind.LOCK, name))
                .forEachRemaining(stored -> layout.parse(stored.getKey())
                        .ifPresent(key -> queues.computeIfAbsent(key.name(), first -> new ArrayList<>())
                                .add(stored)));
        queues.values().forEach(queue -> queue.sort(Comparator.comparingLong(KeyValue::getCreateRevision)));
        return queues;
    }

    private RangeIterator read(ByteString prefix) {
        return new RangeIterator(client, RequestRange.ofPrefix(prefix), revision, false);
    }
}
