package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of keys, a page at a time. Each page is a read of its own, so a long scan neither holds the range in
 * memory nor keeps other clients from the store's readers. Only the parts of the range that the caller may read are
 * scanned.
 *
 * <p><b>Threads:</b> any; one page at a time.
 */
public final class PagedScan<T> {
    private static final int PAGE_BYTES = 128 << 10;

    /** The ranges that one page looks into before it lets other reads run. */
    private static final int RANGES_PER_PAGE = 500;

    private final Replica replica;
    private final Caller caller;
    private final Function<KeyValue, Optional<T>> decoder;
    private final KeyRange range;
    private final Need need;
    private final Deque<KeyRange> remaining = new ArrayDeque<>();
    private Freshness freshness = Freshness.LINEARIZABLE;
    private long revision;
    private boolean isAuthorized;

    /** For a scan of the server: its options for each page. */
    private @Nullable RangeRequest options;

    /**
     * A part of the range.
     *
     * @param items the entries that were not skipped; may be empty although more follow
     * @param revision the revision of the scan; 0 if each page is read at the newest
     * @param isLast whether the scan is complete
     */
    public record Page<T>(List<T> items, long revision, boolean isLast) {}

    /**
     * Prepares a scan at one revision, whose first page is linearizable.
     *
     * @param need {@link Need#listing} for a list, or {@link Need#reading} for the keys of one object
     * @param revision 0 for the current one
     * @param decoder returns nothing to skip an entry
     */
    public PagedScan(
            Replica replica,
            Caller caller,
            KeyRange range,
            Function<KeyRange, Need> need,
            long revision,
            Function<KeyValue, Optional<T>> decoder) {
        this.replica = replica;
        this.caller = caller;
        this.range = range;
        this.need = need.apply(range);
        this.revision = revision;
        this.decoder = decoder;
    }

    /**
     * Prepares a scan for the server itself.
     *
     * @param range a bounded range, which may ask for keys only, and whose limit applies to each page. Without a
     *     revision, each page is read at the newest, so a compaction does not end a slow scan
     * @param freshness that of the first page
     */
    public static <T> PagedScan<T> ofServer(
            Replica replica, RangeRequest.Builder range, Freshness freshness, Function<KeyValue, Optional<T>> decoder) {
        KeyRange keys = KeyRange.between(
                range.getKey().toByteArray(), range.getRangeEnd().toByteArray());
        PagedScan<T> scan =
                new PagedScan<>(replica, Caller.SERVER, keys, any -> Need.NOTHING, range.getRevision(), decoder);
        scan.freshness = freshness;
        scan.options = range.build();
        return scan;
    }

    /** Reads the next page. The first applies the caller's permissions to the whole scan. */
    public CompletionStage<Page<T>> next() {
        return isAuthorized
                ? replica.read(WritePlan.counted(caller), Need.NOTHING, Freshness.LOCAL, Length.LONG, this::read)
                : replica.read(caller, need, freshness, Length.LONG, this::read);
    }

    /** Handles all remaining pages, each when the one before is done, and returns the revision. */
    public CompletionStage<Long> forEachPage(Function<Page<T>, CompletionStage<?>> handler) {
        return next().thenCompose(page -> handler.apply(page)
                .thenCompose(done -> page.isLast ? completedFuture(page.revision) : forEachPage(handler)));
    }

    /** Passes all remaining items to a visitor, and returns the revision. */
    public CompletionStage<Long> forEach(Consumer<T> visitor) {
        return forEachPage(page -> {
            page.items.forEach(visitor);
            return completedFuture(true);
        });
    }

    /** Reads all remaining items as one page, within the limit for a response that is built in memory. */
    public CompletionStage<Page<T>> collect(ToLongFunction<T> heapBytes) {
        List<T> items = new ArrayList<>();
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return forEach(item -> {
                    long bytes = heapBytes.applyAsLong(item);
                    replica.memory().checkResponseSize(account.bytes() + bytes);
                    account.reserve(bytes);
                    items.add(item);
                })
                .whenComplete((scanned, failure) -> account.close())
                .thenApply(scanned -> new Page<>(items, scanned, true));
    }

    private Page<T> read(KvStore store) {
        if (!isAuthorized) {
            isAuthorized = true;
            remaining.addAll(replica.rights(caller).readable(range));
            revision = revision > 0 || options != null ? revision : Math.max(1, store.currentRevision());
        }
        List<T> items = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < RANGES_PER_PAGE && bytes < PAGE_BYTES && !remaining.isEmpty(); i++) {
            KeyRange part = remaining.remove();
            RangeRequest.Builder request =
                    options == null ? request(part) : options.toBuilder().setKey(ByteString.copyFrom(part.from()));
            List<KeyValue> entries = entries(store, request.setRevision(revision));
            for (KeyValue entry : entries) {
                bytes += entry.getSerializedSize();
                decoder.apply(entry).ifPresent(items::add);
            }
            if (!entries.isEmpty()) {
                KeyRange rest =
                        part.after(entries.get(entries.size() - 1).getKey().toByteArray());
                if (firstKey(store, rest, revision).isPresent()) {
                    remaining.addFirst(rest);
                    break; // The page is full.
                }
            }
        }
        return new Page<>(items, revision, remaining.isEmpty());
    }

    /** Returns the first entry of a range, without its value. Call only on a thread that allows long reads. */
    public static Optional<KeyValue> firstKey(KvStore store, KeyRange range, long revision) {
        return range.isEmpty()
                ? Optional.empty()
                : entries(
                                store,
                                request(range)
                                        .setRevision(revision)
                                        .setKeysOnly(true)
                                        .setLimit(1))
                        .stream()
                        .findFirst();
    }

    private static RangeRequest.Builder request(KeyRange range) {
        byte[] to = range.to();
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(range.from()))
                .setRangeEnd(ByteString.copyFrom(to == null ? new byte[1] : to));
    }

    /** Reads the first entries of a range. Call only on a thread that allows long reads. */
    public static List<KeyValue> entries(KvStore store, RangeRequest.Builder range) {
        return RefusedException.throwIfError(store.page(range.build(), PAGE_BYTES))
                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser())
                .getKvsList();
    }
}
