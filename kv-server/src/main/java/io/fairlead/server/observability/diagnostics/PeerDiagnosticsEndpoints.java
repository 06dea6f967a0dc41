package io.fairlead.server.observability.diagnostics;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ClientVersionTracker;
import io.fairlead.server.service.configcenter.DocumentId;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The peer port endpoints that report this member's diagnostics, which {@link io.fairlead.server.adapter.rest.ClusterRoutes} aggregates. Permissions
 * are checked by the member that receives the client's request, not here.
 *
 * <p><b>Threads:</b> any.
 */
public final class PeerDiagnosticsEndpoints {
    public static final String STATE = PeerHttpHandler.STATE;
    public static final String HOUR = "/fairlead/hour";
    public static final String SLOW = "/fairlead/slow";
    static final String WATCHERS = "/fairlead/watchers";
    public static final String READERS = "/fairlead/readers";

    private static final int MAX_WATCHERS = 1_000;

    private final Replica replica;
    private final MemberStats stats;
    private final ClientVersionTracker readers;

    public PeerDiagnosticsEndpoints(Replica replica, MemberStats stats, ClientVersionTracker readers) {
        this.replica = replica;
        this.stats = stats;
        this.readers = readers;
    }

    public void addTo(PeerHttpHandler peerHandler) {
        peerHandler.add(STATE, query -> completedFuture(stats.state().toString()));
        peerHandler.add(
                HOUR,
                query -> completedFuture(stats.history()
                        .samplesAfter(Long.parseLong(query.getOrDefault("after", "0")))
                        .toString()));
        peerHandler.add(SLOW, query -> slowCalls());
        peerHandler.add(WATCHERS, this::watchers);
        peerHandler.add(
                READERS,
                query -> CompletableFuture.supplyAsync(() -> readers(query).toString(), WorkerPools.RENDER));
    }

    private CompletionStage<String> slowCalls() {
        return replica.slowCalls(Caller.SERVER).thenApply(calls -> {
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            calls.forEach(call -> list.addObject()
                    .put("atMillis", call.at().toEpochMilli())
                    .put("tookMillis", call.took().toMillis())
                    .put("because", call.cause())
                    .put("call", call.call())
                    .put("user", call.user())
                    .put("address", call.address()));
            return list.toString();
        });
    }

    /** Returns the path and query that list the watchers of a key range. */
    public static String watchersUri(KeyRange range) {
        byte[] to = range.to();
        return WATCHERS + "?from=" + encoded(range.from()) + (to == null ? "" : "&to=" + encoded(to));
    }

    private static String encoded(byte[] key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
    }

    private static byte @Nullable [] decoded(@Nullable String key) {
        return key == null ? null : Base64.getUrlDecoder().decode(key);
    }

    private CompletionStage<String> watchers(Map<String, String> query) {
        byte[] from = decoded(query.getOrDefault("from", ""));
        KeyRange range = KeyRange.between(from == null ? new byte[0] : from, decoded(query.get("to")));
        return replica.listWatchers(Caller.SERVER, range, MAX_WATCHERS).thenApply(found -> {
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            found.forEach(watcher -> list.addObject()
                    .put("user", watcher.user())
                    .put("address", watcher.address())
                    .put("revision", watcher.revision()));
            return list.toString();
        });
    }

    private ArrayNode readers(Map<String, String> query) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        DocumentId document = new DocumentId(
                query.getOrDefault("namespace", DocumentId.DEFAULT_NAMESPACE),
                query.getOrDefault("group", DocumentId.DEFAULT_GROUP),
                query.getOrDefault("document", ""));
        (query.containsKey("all") ? readers.allClientsOf(document) : readers.clientsOf(document))
                .forEach(reading -> list.addObject()
                        .put("client", reading.client())
                        .put("address", reading.address())
                        .put("version", reading.version())
                        .put("atMillis", reading.atMillis()));
        return list;
    }
}
