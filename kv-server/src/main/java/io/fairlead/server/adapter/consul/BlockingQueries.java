package io.fairlead.server.adapter.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs Consul's blocking queries, for keys, sessions and the catalog. A response always has the content that the store
 * had at its {@code X-Consul-Index}, so one index never stands for two contents.
 *
 * <p><b>Threads:</b> any; nothing blocks. A query that has waited continues on the worker.
 */
final class BlockingQueries {
    /** Beyond this size of the keys, a query that times out gets a new index, which clients must expect anyway. */
    private static final int MAX_COMPARED_BYTES = 512 << 10;

    private final Replica replica;
    private final Worker worker;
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
            Rights rights) {
        CompletionStage<WebResponse> withIndex(long responseIndex) {
            return response.get().thenApply(rendered -> ConsulResponses.withIndex(responseIndex, rendered));
        }
    }

    BlockingQueries(Replica replica, Worker worker) {
        this.replica = replica;
        this.worker = worker;
        this.watches = new SharedWatches(replica, worker);
        this.guard = new WaitGuard(replica);
    }

    /**
     * Responds to a request, after waiting for a change if it specifies an index.
     *
     * @param comparison where keys are compared after a timeout: inline if {@code reader} ends on a reader of the store
     */
    CompletionStage<WebResponse> respond(WebRequest request, Scope scope, Length comparison, Reader reader) {
        BlockingQueryOptions options = BlockingQueryOptions.of(request.query());
        long index = options.index();
        if (index == 0) {
            return reader.read(request.caller(), options.freshness()).thenCompose(now -> now.withIndex(now.index));
        }
        Caller caller = guard.outlivingLogin(request.caller());
        return readBeforeWaiting(options, freshness -> reader.read(caller, freshness))
                .thenCompose(first -> timesOut(caller, options, scope, first))
                .thenCompose(waitedWith -> reader.read(caller, options.freshness())
                        .thenCompose(now -> {
                            CompletionStage<Boolean> unchanged =
                                    waitedWith.isPresent() && scope.isSameFor(waitedWith.get(), now.rights)
                                            ? isUnchanged(scope.visible().apply(now.rights), index, now, comparison)
                                            : completedFuture(false);
                            return unchanged.thenCompose(isSame -> now.withIndex(isSame ? index : now.index));
                        }));
    }

    /** Responds as soon as the response meets a condition, or on timeout. For queries that wait by content hash. */
    CompletionStage<WebResponse> respondWhen(
            WebRequest request, Scope scope, Reader reader, Predicate<WebResponse> condition) {
        // Rendered at once, so that a waiting query retains only its response.
        record Rendered(WebResponse response, long revision, Rights rights) {}
        // Reservations add up, and the response stays the same for as long as the query waits.
        AtomicBoolean isReserved = new AtomicBoolean();
        Caller caller = guard.outlivingLogin(request.caller());
        return startPoll(caller, BlockingQueryOptions.of(request.query()))
                .readUntil(
                        () -> reader.read(caller, Freshness.LINEARIZABLE)
                                .thenCompose(now -> now.withIndex(now.index)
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

    private CompletionStage<Result> readBeforeWaiting(
            BlockingQueryOptions options, Function<Freshness, CompletionStage<Result>> read) {
        // A query that will block defers its read barrier until it wakes, and then shares it with the others.
        Freshness freshness = replica.standing().hasLeader() ? Freshness.LOCAL : options.freshness();
        return read.apply(replica.isWhole() ? freshness : Freshness.LINEARIZABLE)
                .thenCompose(first -> first.revision >= options.index()
                        ? completedFuture(first)
                        : read.apply(Freshness.LINEARIZABLE)); // This member may be lagging.
    }

    /** Waits for a change that the client has not seen. If there is none, the result has the permissions for which it waited. */
    private CompletionStage<Optional<Rights>> timesOut(
            Caller caller, BlockingQueryOptions options, Scope scope, Result first) {
        if (options.index() > first.revision || options.index() < first.oldestIndex) {
            // The index is from another cluster, or from before a restore.
            return completedFuture(Optional.empty());
        }
        // If nothing has changed since the index, the history is not needed, and may be compacted.
        long seen = first.index > options.index() ? options.index() : first.revision;
        List<KeyRange> watched = scope.visible().apply(first.rights);
        caller.reserveForWait(SharedWatches.heapBytes(watched));
        // The wait must not keep the content in memory.
        Rights rights = first.rights;
        return startPoll(caller, options)
                .awaitChange(guard.guard(caller, rights, scope, watches.changesAfter(watched, seen)))
                .thenApply(change -> change.isEmpty() ? Optional.of(rights) : Optional.empty());
    }

    private LongPoll startPoll(Caller caller, BlockingQueryOptions options) {
        // The queries that one change wakes continue within one task, without being queued again.
        return LongPoll.start(caller, options.timeout(), task -> {
            if (worker.isCurrent()) {
                task.run();
            } else {
                worker.execute(task);
            }
        });
    }

    /** A timeout does not prove this: a change can come between the timeout and the read, or the watch can lag. */
    private CompletionStage<Boolean> isUnchanged(
            List<KeyRange> watched, long clientIndex, Result now, Length comparison) {
        if (now.index <= clientIndex) {
            return completedFuture(true);
        }
        return replica.read(Caller.SERVER, Need.NOTHING, Freshness.LOCAL, comparison, store -> {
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
