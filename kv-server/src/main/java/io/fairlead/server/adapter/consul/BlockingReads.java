package io.fairlead.server.adapter.consul;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Reads keys and sessions for {@link BlockingQueries}.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
record BlockingReads(Replica replica, KvLayout layout, BlockingQueries blockingQueries) {
    /** A response, and a revision since which its content has not changed. */
    record IndexedResponse(WebResponse response, long index) {}

    /**
     * Responds to a request, after waiting for a change if it specifies an index.
     *
     *  @param watched the ranges in which the content can change
     * @param view reads the store at the revision of an empty snapshot
     */
    CompletionStage<WebResponse> respond(
            WebRequest request,
            Need need,
            List<KeyRange> watched,
            BiFunction<KvStore, ConsulKvSnapshot, IndexedResponse> view) {
        return blockingQueries.respond(
                request,
                watched,
                // A response that is already rendered must not wait in the readers' queue, where nothing accounts for
                // it.
                Length.SHORT,
                freshness -> replica.read(
                        request.caller(),
                        need,
                        freshness,
                        Length.LONG,
                        store -> ConsulKvSnapshot.atNewest(store, layout, snapshot -> {
                            IndexedResponse found = view.apply(store, snapshot);
                            // A restore counts as a change of everything, so that indexes keep rising.
                            long index = Math.max(found.index(), snapshot.restoredRevision());
                            return new BlockingQueries.Result(
                                    found.response()::toFuture,
                                    index,
                                    snapshot.revision(),
                                    snapshot.restoredRevision());
                        })));
    }
}
