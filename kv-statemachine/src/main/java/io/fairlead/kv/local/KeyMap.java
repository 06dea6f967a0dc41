package io.fairlead.kv.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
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
public record KeyMap(Backend member, ByteString prefix, int maxKeyBytes, boolean linearizable) {

    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /**
     * Entries in key order.
     *
     * @param entries the entries
     * @param revision the revision at which they were read
     * @param rest the part of the range that is left to read; null if there are no more entries
     */
    public record Scan(
            List<KeyValue> entries, long revision, @Nullable KeyRange rest) {
        /** Returns the first entries of a range. */
        public static Scan of(KeyRange range, List<KeyValue> entries, long revision, boolean hasMore) {
            return new Scan(
                    entries,
                    revision,
                    hasMore
                            ? range.after(
                                    entries.get(entries.size() - 1).getKey().toByteArray())
                            : null);
        }
    }

    /** Estimates the memory of an entry in a listing. */
    public static long heapBytes(KeyValue entry) {
        return (long) entry.getKey().size() + entry.getValue().size() + ENTRY_OVERHEAD_BYTES;
    }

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
        return member.get(request, linearizable).thenApply(result -> {
            RangeResponse found = parse(result);
            return found.getKvsCount() == 0 ? Optional.empty() : Optional.of(found.getKvs(0));
        });
    }

    /** Counts the keys of a range. */
    public CompletionStage<Long> count(KeyRange range) {
        return member.get(request(range).setCountOnly(true).build(), linearizable)
                .thenApply(result -> parse(result).getCount());
    }

    /** Removes the keys of a range at one revision, and counts them. The leases of expiring ones are left to expire. */
    public CompletionStage<Long> removeAll(KeyRange range) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(endOf(range))
                .build();
        return member.write(KvCommand.Kind.DELETE_RANGE, request)
                .thenApply(result ->
                        parse(member, result, DeleteRangeResponse.parser()).getDeleted());
    }

    /** Reads as much of a range as the heap allows. */
    public CompletionStage<Scan> scan(KeyRange range) {
        return member.scan(range, member.maxListingBytes(), linearizable);
    }

    /** Reads a whole range. */
    public CompletionStage<Scan> list(KeyRange range) {
        return scan(range).thenApply(scan -> {
            if (scan.rest() != null) {
                throw tooLarge();
            }
            return scan;
        });
    }

    private RuntimeException tooLarge() {
        return member.toException(KvResult.failed(
                KvError.RESPONSE_TOO_LARGE,
                "the entries exceed the limit of " + member.maxListingBytes()
                        + " bytes for this heap: read them in pages with list(prefix, size)"));
    }

    /** Reads the first entries of a range at a revision, or at the current one if that is 0. */
    public CompletionStage<Scan> page(KeyRange range, long revision, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the page size must be at least 1, but is " + limit);
        }
        return page(member, range, revision, limit, linearizable);
    }

    /** Reads a page of any stored keys. */
    public static CompletionStage<Scan> page(
            Backend member, KeyRange range, long revision, int limit, boolean linearizable) {
        return member.page(request(range).setRevision(revision).setLimit(limit).build(), linearizable)
                .thenApply(result -> {
                    RangeResponse page = parse(member, result, RangeResponse.parser());
                    return Scan.of(
                            range, page.getKvsList(), revision == 0 ? result.revision() : revision, page.getMore());
                });
    }

    /** Starts a request for a range. */
    public static RangeRequest.Builder request(KeyRange range) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(endOf(range));
    }

    /** Returns the {@code range_end} of a request for a range. */
    public static ByteString endOf(KeyRange range) {
        byte[] end = range.to();
        return ByteString.copyFrom(end == null ? new byte[1] : end);
    }

    private RangeResponse parse(KvResult result) {
        return parse(member, result, RangeResponse.parser());
    }

    static <M extends Message> M parse(Backend member, KvResult result, Parser<M> parser) {
        if (result.isError()) {
            throw member.toException(result);
        }
        return result.toMessage(ResponseHeader.getDefaultInstance(), parser);
    }
}
