package io.fairlead.server.adapter.shared;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.replica.RangeCursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RangeCursor} over several ranges, such as the parts of a range that a caller may read.
 *
 * <p><b>Threads:</b> one at a time. A read may block on disk I/O.
 */
public final class RangesCursor {
    private final Deque<RangeCursor> rest = new ArrayDeque<>();

    /** Creates a cursor before the first key. The ranges are in key order, and none starts with the empty key. */
    public RangesCursor(KvStore store, List<KeyRange> ranges, boolean isKeysOnly, long revision) {
        for (KeyRange range : ranges) {
            RangeRequest.Builder request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFrom(range.from()))
                    .setRangeEnd(ByteString.copyFrom(Objects.requireNonNullElse(range.to(), new byte[1])))
                    .setKeysOnly(isKeysOnly);
            rest.add(new RangeCursor(store, request, revision));
        }
    }

    /** Returns the next key without consuming it; null at the end. */
    public @Nullable KeyValue peek() {
        while (!rest.isEmpty() && rest.element().peek() == null) {
            rest.remove();
        }
        return rest.isEmpty() ? null : rest.element().peek();
    }

    /** Consumes and returns the next key; null at the end. */
    public @Nullable KeyValue next() {
        return peek() == null ? null : rest.element().next();
    }

    /** Skips the keys before {@code key}. */
    public void skipTo(ByteString key) {
        rest.forEach(cursor -> cursor.skipTo(key));
    }
}
