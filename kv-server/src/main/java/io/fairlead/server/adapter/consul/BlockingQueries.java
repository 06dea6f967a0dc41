package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.raft.spi.Worker;
import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.adapter.shared.WaitGuard.Scope;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Runs Consul's blocking queries, for keys, sessions and the catalog. A response always has the content that the store
 * had at its {@code X-Consul-Index}, so one index never stands for two contents. A query waits until the index of its
 * content is higher than the client's.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
final class BlockingQueries {
    /** Beyond this size of the keys, a query that times out gets a new index, which clients must expect anyway. */
    private static final int MAX_COMPARED_BYTES = 512 << 10;

    private static final Pattern DISCOVERY_PATH = Pattern.compile("/v1/(catalog|health)/");

    private final Replica replica;

    private final SharedWatches watches;
    private final WaitGuard guard;

    /** Authorizes the caller and reads the content that it may see. */
    interface Reader {
        CompletionStage<Result> read(Caller caller, Freshness freshness);
    }

    /**
     * The result of one read.
     *
     * @param response renders the content, which is not needed if the query goes on to wait
     * @param index a revision since which the content has not changed
     * @param revision a store revision at which the content was current
     * @param oldestIndex a lower index from a client is known to predate a restore
     * @param rights the permissions by which the content is filtered
     */
    record Result(
            Supplier<CompletionStage<WebResponse>> response,
            long index,
            long revision,
            long oldestIndex,
            Rights rights) {}

    BlockingQueries(Replica replica, Worker worker) {
        this.replica = replica;

        this.watches = new SharedWatches(replica, worker);
        this.guard = new WaitGuard(replica);
    }

    /**
     * Responds to a request, after waiting for a change if it specifies an index.
     *
     * @param comparison where keys are compared after a timeout: inline if {@code reader} ends on a reader of the store
     */
    CompletionStage<WebResponse> respond(WebRequest request, Scope scope, Length comparison, Reader reader) {
        BlockingQueryOptions options = BlockingQueryOptions.of(request);
        if (options.index() != 0) {
            return new Query(request, options, scope, comparison, reader).start();
        }
        Freshness freshness = options.freshness(replica);
        return reader.read(request.caller(), freshness)
                .thenCompose(now -> render(request, options, freshness, now, now.index));
    }

    private CompletionStage<WebResponse> render(
            WebRequest request, BlockingQueryOptions options, Freshness freshness, Result result, long index) {
        QueryMeta meta = QueryMeta.of(replica, freshness);
        return result.response.get().thenApply(rendered -> {
            WebResponse response = meta.addTo(rendered.withHeader("X-Consul-Index", Long.toString(Math.max(1, index))));
            return DISCOVERY_PATH.matcher(request.path()).lookingAt()
                    ? response.withHeader(
                            "X-Consul-Effective-Consistency",
                            freshness == Freshness.LOCAL ? "stale" : options.consistency())
                    : response;
        });
    }

    /** Responds as soon as the response meets a condition, or on timeout. For queries that wait by content hash. */
    CompletionStage<WebResponse> respondWhen(
            WebRequest request, Scope scope, Reader reader, Predicate<WebResponse> condition) {
        // Rendered at once, so that a waiting query retains only its response.
        record Rendered(WebResponse response, long revision, Rights rights) {}
        // Reservations add up, and the response stays the same for as long as the query waits.
        AtomicBoolean isReserved = new AtomicBoolean();
        Caller caller = guard.outlivingLogin(request.caller());
        BlockingQueryOptions options = BlockingQueryOptions.of(request);
        return startPoll(caller, options)
                .readUntil(
                        () -> reader.read(caller, Freshness.LINEARIZABLE)
                                .thenCompose(now -> render(request, options, Freshness.LINEARIZABLE, now, now.index)
                                        .thenApply(response -> new Rendered(response, now.revision, now.rights))),
                        now -> condition.test(now.response),
                        now -> {
                            List<KeyRange> watched = scope.visible().apply(now.rights);
                            if (!isReserved.getAndSet(true)) {
                                caller.reserveForWait(SharedWatches.heapBytes(watched)
                                        + now.response.content().plain().length);
                            }
                            return guard.guard(caller, now.rights, scope, watches.changesAfter(watched, now.revision));
                        })
                .thenApply(Rendered::response);
    }

    /** One query with an index. Its steps run one after another. */
    private final class Query {
        private final WebRequest request;
        private final BlockingQueryOptions options;
        private final Scope scope;
        private final Length comparison;
        private final Reader reader;
        private final Caller caller;
        private final LongPoll poll;

        /** Completed by the last step. Chained stages would keep memory for every time that the query woke. */
        private final CompletableFuture<WebResponse> response = new CompletableFuture<>();

        Query(WebRequest request, BlockingQueryOptions options, Scope scope, Length comparison, Reader reader) {
            this.request = request;
            this.options = options;
            this.scope = scope;
            this.comparison = comparison;
            this.reader = reader;
            caller = guard.outlivingLogin(request.caller());
            poll = startPoll(caller, options);
        }

        CompletionStage<WebResponse> start() {
            // A query that will block defers its read barrier until it wakes, and then shares it with the others.
            Freshness freshness = replica.raftStatus().hasLeader() ? Freshness.LOCAL : options.freshness(replica);
            CompletionStage<Result> read = reader.read(
                            caller, replica.hasCaughtUp() ? freshness : Freshness.LINEARIZABLE)
                    .thenCompose(first -> first.revision >= options.index()
                            ? completedFuture(first)
                            : reader.read(caller, Freshness.LINEARIZABLE)); // This member may be lagging.
            then(read, first -> {
                if (options.index() > first.revision || options.index() < first.oldestIndex) {
                    // The index is from another cluster, or from before a restore.
                    Freshness needed = options.freshness(replica);
                    then(reader.read(caller, needed), now -> finish(needed, now, now.index));
                } else {
                    caller.reserveForWait(
                            SharedWatches.heapBytes(scope.visible().apply(first.rights)));
                    // A higher index does not prove a change, because it is only an upper bound for large ranges.
                    await(first.index > options.index() ? options.index() : first.revision, first.rights);
                }
            });
            return response;
        }

        /** Takes no result, because the wait must not keep its content in memory. */
        private void await(long seen, Rights rights) {
            List<KeyRange> watched = scope.visible().apply(rights);
            then(poll.awaitChange(guard.guard(caller, rights, scope, watches.changesAfter(watched, seen))), change -> {
                Freshness freshness = options.freshness(replica);
                then(reader.read(caller, freshness), now -> {
                    if (!scope.isSameFor(rights, now.rights)) {
                        finish(freshness, now, now.revision);
                    } else if (change.isEmpty()) {
                        then(
                                isUnchanged(watched, options.index(), now, comparison),
                                isSame -> finish(freshness, now, isSame ? options.index() : now.index));
                    } else if (now.index <= options.index() && now.revision > seen && !poll.hasTimedOut()) {
                        await(now.revision, rights); // What has changed is not part of this content.
                    } else {
                        finish(freshness, now, Math.max(now.index, options.index()));
                    }
                });
            });
        }

        private void finish(Freshness freshness, Result result, long index) {
            then(render(request, options, freshness, result, index), response::complete);
        }

        private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
            var unused = stage.thenAccept(next).exceptionally(failure -> {
                response.completeExceptionally(failure);
                return null;
            });
        }
    }

    private LongPoll startPoll(Caller caller, BlockingQueryOptions options) {

        return LongPoll.start(
                replica.staleReads().quorum(),
                caller,
                options.timeout(),
                () -> options.freshness(replica) == Freshness.LOCAL);
    }

    /** A timeout does not prove this: a change can come between the timeout and the read, or the watch can lag. */
    private CompletionStage<Boolean> isUnchanged(
            List<KeyRange> watched, long clientIndex, Result now, Length comparison) {
        if (now.index <= clientIndex) {
            return completedFuture(true);
        }
        return ServerReads.read(replica, Freshness.LOCAL, comparison, store -> {
            try {
                return watched.stream().allMatch(range -> hasSameKeys(store, range, clientIndex, now.revision));
            } catch (RefusedException e) {
                return false; // The client's index has been compacted.
            }
        });
    }

    private static boolean hasSameKeys(KvStore store, KeyRange range, long oneRevision, long otherRevision) {
        RangeRequest.Builder keys =
                ConsulKvSnapshot.rangeRequest(range).toBuilder().setKeysOnly(true);
        RangeCursor one = new RangeCursor(store, keys, oneRevision);
        RangeCursor other = new RangeCursor(store, keys, otherRevision);
        long bytes = 0;
        for (KeyValue key = one.next(); key != null; key = one.next()) {
            bytes += key.getSerializedSize();
            if (bytes > MAX_COMPARED_BYTES || !key.equals(other.next())) {
                return false;
            }
        }
        return other.next() == null;
    }
}
