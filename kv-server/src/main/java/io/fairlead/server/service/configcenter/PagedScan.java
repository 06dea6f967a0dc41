package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Reads a range of keys at one revision, a page at a time. Each page is a read of its own, so a long scan neither holds
 * the range in memory nor keeps other clients from the store's readers.
 *
 * <p><b>Threads:</b> any; one page at a time.
 */
public final class PagedScan<T> {
    private static final int PAGE_BYTES = 128 << 10;

    private final Replica replica;
    private final Caller caller;
    private final Function<KeyValue, Optional<T>> decoder;
    private final RangeRequest.Builder remaining;
    private boolean isAuthorized;

    /**
     * A part of the range.
     *
     * @param items the entries that were not skipped; may be empty although more follow
     * @param revision the revision of the scan
     * @param isLast whether the scan is complete
     */
    public record Page<T>(List<T> items, long revision, boolean isLast) {}

    /** Scans at the revision of {@code range}, or else the current one. {@code decoder} returns nothing to skip an entry. */
    PagedScan(Replica replica, Caller caller, RangeRequest range, Function<KeyValue, Optional<T>> decoder) {
        this.replica = replica;
        this.caller = caller;
        this.decoder = decoder;
        this.remaining = range.toBuilder();
    }

    /** Reads the next page. The first is linearizable and checks the permission for the whole range. */
    public CompletionStage<Page<T>> next() {
        return isAuthorized
                ? replica.read(caller, Need.NOTHING, Freshness.LOCAL, Length.LONG, this::read)
                : replica.read(caller, Need.of(remaining.build()), Freshness.LINEARIZABLE, Length.LONG, this::read);
    }

    /** Passes all remaining items to a visitor, and returns the revision. */
    CompletionStage<Long> forEach(Consumer<T> visitor) {
        return next().thenCompose(page -> {
            page.items.forEach(visitor);
            return page.isLast ? CompletableFuture.completedFuture(page.revision) : forEach(visitor);
        });
    }

    /** Reads all remaining items as one page, within the limit for a response that is built in memory. */
    CompletionStage<Page<T>> collect(ToLongFunction<T> heapBytes) {
        List<T> items = new ArrayList<>();
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return forEach(item -> {
                    long bytes = heapBytes.applyAsLong(item);
                    replica.memory().checkResponseSize(account.bytes() + bytes);
                    account.reserve(bytes);
                    items.add(item);
                })
                .whenComplete((revision, failure) -> account.close())
                .thenApply(revision -> new Page<>(items, revision, true));
    }

    private Page<T> read(KvStore store) {
        isAuthorized = true;
        if (remaining.getRevision() == 0) {
            remaining.setRevision(Math.max(1, store.currentRevision()));
        }
        List<KeyValue> entries = entries(store, remaining);
        boolean isLast = entries.isEmpty() || remaining.getRangeEnd().isEmpty();
        if (!isLast) {
            remaining.setKey(
                    ConfigKeys.successor(entries.get(entries.size() - 1).getKey()));
            isLast = entries(store, remaining.clone().setKeysOnly(true).setLimit(1))
                    .isEmpty();
        }
        return new Page<>(
                entries.stream().flatMap(entry -> decoder.apply(entry).stream()).toList(),
                remaining.getRevision(),
                isLast);
    }

    /** Reads the first entries of a range. Call only on a thread that allows long reads. */
    static List<KeyValue> entries(KvStore store, RangeRequest.Builder range) {
        return RefusedException.throwIfError(store.page(range.build(), PAGE_BYTES))
                .toMessage(ResponseHeader.getDefaultInstance(), RangeResponse.parser())
                .getKvsList();
    }
}
