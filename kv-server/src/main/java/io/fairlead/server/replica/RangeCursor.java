package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of any size in key order, at one revision, a small page at a time. It holds nothing that needs closing.
 * A read throws a {@link RefusedException} if the revision has been compacted.
 *
 * <p><b>Threads:</b> one at a time. A read may block on disk I/O.
 */
public final class RangeCursor {
    private static final int PAGE_BYTES = 16 << 10;
    private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

    private final KvStore store;
    /** The part of the range that follows {@link #page}. */
    private final RangeRequest.Builder rest;

    private final Deque<KeyValue> page = new ArrayDeque<>();
    private boolean hasMore = true;

    /** Creates a cursor before the first key. {@code range} may ask for keys only, but has no sort order; its limit applies to each page. */
    public RangeCursor(KvStore store, RangeRequest.Builder range, long revision) {
        this.store = store;
        this.rest = range.clone().setRevision(revision);
    }

    /** Returns the next key without consuming it; null at the end. */
    public @Nullable KeyValue peek() {
        if (page.isEmpty() && hasMore) {
            readPage();
        }
        return page.peek();
    }

    /** Consumes and returns the next key; null at the end. */
    public @Nullable KeyValue next() {
        return peek() == null ? null : page.remove();
    }

    /** Skips the keys before {@code key}, without reading those that have not been read yet. */
    public void skipTo(ByteString key) {
        while (!page.isEmpty() && isBefore(page.element().getKey(), key)) {
            page.remove();
        }
        if (isBefore(rest.getKey(), key)) {
            rest.setKey(key);
            hasMore &= rest.getRangeEnd().equals(ZERO_BYTE) || isBefore(key, rest.getRangeEnd());
        }
    }

    private static boolean isBefore(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other) < 0;
    }

    private void readPage() {
        RangeResponse response = RefusedException.throwIfError(store.page(rest.build(), PAGE_BYTES))
                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser());
        page.addAll(response.getKvsList());
        hasMore = response.getMore();
        // A large entry is read again when its turn comes, so that a cursor that waits for a client holds little.
        if (page.size() > 1 && page.getLast().getSerializedSize() > PAGE_BYTES) {
            rest.setKey(page.removeLast().getKey());
            hasMore = true;
        } else if (hasMore) {
            rest.setKey(page.getLast().getKey().concat(ZERO_BYTE));
        }
    }
}
