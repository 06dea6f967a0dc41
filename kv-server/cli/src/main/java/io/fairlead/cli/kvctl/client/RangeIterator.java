package io.fairlead.cli.kvctl.client;

import com.google.protobuf.ByteString;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** Iterates in key order over a range of any size at one revision, fetching pages of a few MiB. */
public final class RangeIterator implements Iterator<KeyValue> {
    private static final int PAGE_BYTES = 4 << 20;
    private static final int FIRST_PAGE_KEYS = 100;
    private static final int MAX_PAGE_KEYS = 10_000;

    private final ClusterClient client;
    private final RequestRange range;
    private final boolean keysOnly;
    private final long count;
    private ByteString next;
    private long revision;
    private long limit = FIRST_PAGE_KEYS;
    private List<KeyValue> page = List.of();
    private int position;
    private boolean hasMore = true;

    /**
     * Fetches the first page.
     *
     * @param revision 0 for the newest
     */
    public RangeIterator(ClusterClient client, RequestRange range, long revision, boolean keysOnly) {
        this.client = client;
        this.range = range;
        this.keysOnly = keysOnly;
        this.revision = revision;
        next = range.key();
        count = fetchPage();
    }

    /** Returns the revision at which all pages are read. */
    public long revision() {
        return revision;
    }

    /** Returns the total number of keys in the range. */
    public long count() {
        return count;
    }

    private long fetchPage() {
        RangeResponse response = client.callIdempotent(
                "etcdserverpb.KV/Range",
                RangeRequest.newBuilder()
                        .setKey(next)
                        .setRangeEnd(range.end())
                        .setRevision(revision)
                        .setLimit(limit)
                        .setKeysOnly(keysOnly)
                        .build(),
                RangeResponse.parser());
        revision = revision == 0 ? response.getHeader().getRevision() : revision;
        page = response.getKvsList();
        position = 0;
        hasMore = response.getMore();
        if (hasMore) {
            next = page.get(page.size() - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
            limit = Math.max(
                    1, Math.min(MAX_PAGE_KEYS, limit * PAGE_BYTES / Math.max(1, response.getSerializedSize())));
        }
        return response.getCount();
    }

    @Override
    public boolean hasNext() {
        if (position == page.size() && hasMore) {
            long unused = fetchPage();
        }
        return position < page.size();
    }

    @Override
    public KeyValue next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.get(position++);
    }
}
