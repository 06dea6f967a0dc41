package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A backend that has the store in its own process. */
public interface LocalMember extends Backend {
    /**
     * Reads the local store.
     *
     * @param linearizable whether the store must first have every write that was acknowledged before this call
     * @param scans whether the reader may take long, and therefore must not run on a thread that others wait for
     */
    <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader);

    /** Opens a watch stream of the local store. */
    WatchStream watch(WatchListener listener);

    @Override
    default Subscription watch(KeyRange range, long fromRevision, Subscriber subscriber) {
        return new LocalSubscription(this, WatchSpec.of(range, fromRevision), subscriber);
    }

    @Override
    default CompletionStage<KvResult> get(RangeRequest request, boolean linearizable) {
        return read(linearizable, request.getCountOnly(), store -> store.range(request));
    }

    @Override
    default CompletionStage<KvResult> page(RangeRequest request, boolean linearizable) {
        return read(linearizable, true, store -> store.page(request, MAX_PAGE_BYTES));
    }

    /** Uses one view of the store, which neither a write nor a compaction changes. */
    @Override
    default CompletionStage<KeyMap.Scan> scan(KeyRange range, long maxBytes, boolean linearizable) {
        return read(linearizable, true, store -> {
            List<KeyValue> entries = new ArrayList<>();
            long[] bytes = {0};
            KvResult result = store.scanWhile(range, 0, entry -> {
                entries.add(entry);
                bytes[0] += KeyMap.heapBytes(entry);
                return bytes[0] <= maxBytes;
            });
            return KeyMap.Scan.of(range, entries, result.revision(), bytes[0] > maxBytes);
        });
    }

    @Override
    default CompletionStage<Long> unchangedThrough(KeyRange range, long after) {
        return read(false, true, store -> store.unchangedThrough(range, after));
    }

    @Override
    default CompletionStage<KeyMap.Scan> scanQueue(ByteString prefix) {
        return read(false, true, store -> LockPositions.scan(store, prefix));
    }
}
