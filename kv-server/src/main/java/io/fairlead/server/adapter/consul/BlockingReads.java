package io.fairlead.server.adapter.consul;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.WaitGuard.Scope;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletionStage;

/**
 * Reads keys and sessions for {@link BlockingQueries}.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
record BlockingReads(Replica replica, KvLayout layout, BlockingQueries blockingQueries) {
    /** A response, and the revision of the last change of what it was made from. */
    record IndexedResponse(WebResponse response, long index) {}

    /** Reads what a caller may see, at the revision of an empty snapshot. */
    interface View {
        IndexedResponse read(KvStore store, ConsulKvSnapshot empty, Rights rights);
    }

    /** Responds to a request, after waiting for a change if it specifies an index. */
    CompletionStage<WebResponse> respond(WebRequest request, Need need, Scope scope, View view) {
        return blockingQueries.respond(
                request,
                scope,
                // A response that is already rendered must not wait in the readers' queue, where nothing accounts for
                // it.
                Length.SHORT,
                (caller, freshness) -> replica.read(
                        caller,
                        need,
                        freshness,
                        Length.LONG,
                        store -> ConsulKvSnapshot.atNewest(store, layout, snapshot -> {
                            Rights rights = replica.rights(caller);
                            IndexedResponse found = view.read(store, snapshot, rights);
                            // The store may have changed again since the snapshot. A restore counts as a change of
                            // everything.
                            long index =
                                    Math.max(Math.min(found.index(), snapshot.revision()), snapshot.restoredRevision());
                            return new BlockingQueries.Result(
                                    found.response()::toFuture,
                                    index,
                                    snapshot.revision(),
                                    snapshot.restoredRevision(),
                                    rights);
                        })));
    }
}
