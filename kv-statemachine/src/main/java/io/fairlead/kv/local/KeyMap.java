package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys under one prefix as a map with string keys. Values stay encoded, because the stages complete on
 * threads that must not run a codec. {@link MapWrite} changes the map, and {@link RangeWatch} follows it.
 *
 * <p><b>Threads:</b> any. No method blocks.
 *
 * @param member the member that reads
 * @param prefix the start of every stored key
 * @param maxKeyBytes the size limit of a key without the prefix
 * @param linearizable whether reads are linearizable
 */
public record KeyMap(LocalMember member, ByteString prefix, int maxKeyBytes, boolean linearizable) {
    private static final int MAX_PAGE_BYTES = 4 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /**
     * Entries in key order.
     *
     * @param entries the entries
     * @param revision the revision at which they were read
     * @param rest the part of the range that is left to read; null if there are no more entries
     */
    public record Scan(
            List<KeyValue> entries, long revision, @Nullable KeyRange rest) {}

    /** Returns the same map with reads that do not contact the leader. */
    public KeyMap withLocalReads() {
        return new KeyMap(member, prefix, maxKeyBytes, false);
    }

    /** Returns the stored form of a key. */
    public ByteString storedKey(String key) {
        return prefix.concat(ByteString.copyFrom(Utf8.encode(key, "key", maxKeyBytes)));
    }

    /** Returns the key of a stored entry. */
    public String keyOf(KeyValue entry) {
        return entry.getKey().substring(prefix.size()).toStringUtf8();
    }

    /** Returns the range of the keys that start with {@code keyPrefix}. */
    public KeyRange range(String keyPrefix) {
        return KeyRange.ofPrefix(storedKey(keyPrefix).toByteArray());
    }

    /** Reads one entry. */
    public CompletionStage<Optional<KeyValue>> get(String key) {
        RangeRequest request = RangeRequest.newBuilder().setKey(storedKey(key)).build();
        return member.read(linearizable, false, store -> store.range(request)).thenApply(result -> {
            RangeResponse found = parse(result);
            return found.getKvsCount() == 0 ? Optional.empty() : Optional.of(found.getKvs(0));
        });
    }

    /** Reads a whole range. */
    public CompletionStage<Scan> list(KeyRange range) {
        return member.read(linearizable, true, store -> scan(store, range, member.maxListingBytes()))
                .thenApply(scan -> scan.orElseThrow(() -> tooLarge(member)));
    }

    /**
     * Reads a range from one view of the store, which neither a write nor a compaction changes. The result is empty if the
     * entries exceed the limit.
     */
    static Optional<Scan> scan(KvStore store, KeyRange range, long maxBytes) {
        List<KeyValue> entries = new ArrayList<>();
        long[] bytes = {0};
        KvResult result = store.scanWhile(range, 0, entry -> {
            entries.add(entry);
            bytes[0] += entry.getKey().size() + entry.getValue().size() + ENTRY_OVERHEAD_BYTES;
            return bytes[0] <= maxBytes;
        });
        return bytes[0] <= maxBytes ? Optional.of(new Scan(entries, result.revision(), null)) : Optional.empty();
    }

    static RuntimeException tooLarge(LocalMember member) {
        return member.toException(KvResult.failed(
                KvError.RESPONSE_TOO_LARGE,
                "the entries exceed the limit of " + member.maxListingBytes()
                        + " bytes for this heap: read them in pages with list(prefix, size),"
                        + " and follow them with watch(prefix, afterRevision, listener)"));
    }

    /** Reads the first entries of a range at a revision, or at the current one if that is 0. */
    public CompletionStage<Scan> page(KeyRange range, long revision, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the page size must be at least 1, but is " + limit);
        }
        byte[] end = range.to();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(ByteString.copyFrom(end == null ? new byte[1] : end))
                .setRevision(revision)
                .setLimit(limit)
                .build();
        return member.read(linearizable, true, store -> store.page(request, MAX_PAGE_BYTES))
                .thenApply(result -> {
                    RangeResponse page = parse(result);
                    KeyRange rest = page.getMore()
                            ? range.after(
                                    page.getKvs(page.getKvsCount() - 1).getKey().toByteArray())
                            : null;
                    return new Scan(page.getKvsList(), revision == 0 ? result.revision() : revision, rest);
                });
    }

    private RangeResponse parse(KvResult result) {
        if (result.isError()) {
            throw member.toException(result);
        }
        return result.toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser());
    }
}
