package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RangeCursor;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistryScope;
import io.fairlead.server.service.registry.RegistrySnapshot;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves the session endpoints under {@code /v1/session}. */
record SessionRoutes(
        ConsulSessionStore sessions,
        SessionAccess access,
        BlockingReads reads,
        Registry registry,
        CallingHosts hosts,
        ConsulNamespaces namespaces) {
    private static final long MIN_TTL_SECONDS = 10;

    private static final long DEFAULT_LOCK_DELAY_MILLIS = 15_000;

    void addTo(ConsulRouter routes) {
        String root = "/session";
        routes.addJson("PUT", root + "/create", this::create)
                .add("PUT", root + "/destroy/{id}", this::destroy)
                .add("PUT", root + "/renew/{id}", this::renew)
                .add("GET", root + "/info/{id}", this::info)
                .add("GET", root + "/list", request -> list(request, any -> true))
                .add(
                        "GET",
                        root + "/node/{name}",
                        request ->
                                list(request, session -> session.node().equalsIgnoreCase(request.parameter("name"))));
    }

    private CompletionStage<WebResponse> create(WebRequest request, JsonBody body) {
        long ttl = body.get("TTL").seconds();
        if (ttl != 0 && (ttl < MIN_TTL_SECONDS || ConsulLimits.SESSION_TTL.isExceededBy(ttl))) {
            throw new WebException(
                    400, "Invalid Session TTL '" + body.get("TTL").text() + "', must be between [10s=24h0m0s]");
        }
        String behavior = body.get("Behavior").text();
        if (!behavior.matches("|release|delete")) {
            throw new WebException(400, "Invalid Behavior setting '" + behavior + "'");
        }
        ConsulResponses.check(
                ConsulLimits.SESSION_NAME,
                Math.max(
                        body.get("Name").text().length(),
                        body.get("Node").text().length()));
        String name = body.get("Name").text();
        String node = body.get("Node").text();
        long lockDelayMillis = lockDelayMillis(body.get("LockDelay"));
        SessionTerms terms = SessionTerms.parse(body);
        RegistryScope scope = scopeOfChecks(request, body);
        return sessions.authorizeCreation(request.caller())
                .thenCompose(allowed -> OptimisticUpdate.run(
                        "the session's checks",
                        attempt -> place(request, scope, node, terms, attempt)
                                .thenCompose(place -> sessions.create(
                                        request.caller(),
                                        name,
                                        place,
                                        ttl,
                                        lockDelayMillis,
                                        behavior.equals("delete")))))
                .thenApply(id ->
                        ConsulResponses.json(Json.MAPPER.createObjectNode().put("ID", id)));
    }

    private RegistryScope scopeOfChecks(WebRequest request, JsonBody body) {
        List<RegistryScope> scopes = body.get("ServiceChecks").elements().stream()
                .map(check -> namespaces.of(request, check))
                .distinct()
                .toList();
        if (scopes.size() > 1) {
            throw new WebException(
                    400,
                    "Conflicting namespaces: the ServiceChecks of a session must be in one namespace, but are in "
                            + scopes.stream().map(ConsulNamespaces::nameOf).toList());
        }
        return scopes.isEmpty() ? namespaces.of(request) : scopes.get(0);
    }

    /** A session with the default node and check needs no read barrier, and works while the registry is not loaded. */
    private CompletionStage<SessionPlacement> place(
            WebRequest request, RegistryScope scope, String node, SessionTerms terms, int attempt) {
        boolean isPlain =
                attempt == 1 && node.isEmpty() && terms.checkIds().allMatch(SessionTerms.DEFAULT_CHECKS::contains);
        CompletionStage<RegistrySnapshot> read = isPlain
                ? CompletableFuture.completedFuture(registry.localSnapshot())
                : registry.currentSnapshot(Caller.SERVER, InstanceKey.all(), Replica.Freshness.LINEARIZABLE)
                        .thenApply(Registry.CurrentSnapshot::snapshot);
        return read.thenApply(snapshot -> {
            Rights rights = reads.replica().rights(request.caller());
            Catalog catalog = Catalog.of(registry, snapshot.readableBy(rights, InstanceKey.all()))
                    .in(scope);
            return SessionPlacement.find(catalog, rights, hosts.of(request, catalog), node, terms);
        });
    }

    /** As in Consul, numbers below 1,000 are seconds, and larger ones are nanoseconds. */
    private static long lockDelayMillis(JsonBody body) {
        if (!body.isPresent()) {
            return DEFAULT_LOCK_DELAY_MILLIS;
        }
        boolean isSeconds = body.json().isNumber() && body.json().asLong() < 1000;
        Duration delay = isSeconds ? Duration.ofSeconds(body.json().asLong()) : body.duration();
        if (delay.toSeconds() > ConsulLimits.LOCK_DELAY.max()) {
            ConsulLimits.LOCK_DELAY.count();
        }
        return delay.isNegative() ? 0 : Math.min(ConsulLimits.LOCK_DELAY.max() * 1000, delay.toMillis());
    }

    private CompletionStage<WebResponse> renew(WebRequest request) {
        String id = request.parameter("id");
        return sessions.renew(request.caller(), id)
                .thenApply(renewed -> ConsulResponses.json(ConsulCatalogJson.array()
                        .add(renewed.orElseThrow(() -> new WebException(404, "Session id '" + id + "' not found"))
                                .toApiJson())));
    }

    private CompletionStage<WebResponse> destroy(WebRequest request) {
        return sessions.destroy(request.caller(), request.parameter("id")).thenApply(ConsulResponses::ofBoolean);
    }

    private CompletionStage<WebResponse> read(WebRequest request, BlockingReads.View view) {
        KeyRange all = SessionAccess.ALL;
        return reads.respond(
                request,
                new Need.OnRange(all, (rights, attached) -> !rights.isAnonymous() || access.maySeeAny(rights)),
                new WaitGuard.Scope(all, rights -> access.maySeeAny(rights) ? List.of(all) : List.of()),
                (store, empty, rights) -> {
                    BlockingReads.IndexedResponse found = view.read(store, empty, rights);
                    return new BlockingReads.IndexedResponse(
                            ConsulResponses.markFiltered(!rights.isRoot(), rights, found.response()), found.index());
                });
    }

    private CompletionStage<WebResponse> info(WebRequest request) {
        String id = request.parameter("id");
        return read(request, (store, empty, rights) -> {
            ConsulKvSnapshot found = empty.readSession(store, id);
            ConsulSession stored = found.session(id);
            boolean isVisible = (stored != null && SessionAccess.isListed(stored, rights))
                    || access.mayUse(store, found, id, rights);
            ConsulSession session = isVisible ? stored : null;
            if (isVisible && session == null && found.modRevision(KvLayout.SESSIONS + id) != 0) {
                throw new WebException(500, "the stored record of this session is malformed; destroy the session");
            }
            ArrayNode json = ConsulCatalogJson.array();
            return new BlockingReads.IndexedResponse(
                    ConsulResponses.json(session == null ? json : json.add(session.toApiJson())),
                    isVisible ? store.lastChange(List.of(KvLayout.single(KvLayout.SESSIONS + id))) : 0);
        });
    }

    private CompletionStage<WebResponse> list(WebRequest request, Predicate<ConsulSession> wanted) {
        return read(request, (store, empty, rights) -> {
            RangeCursor cursor = new RangeCursor(store, StoreOps.prefix(KvLayout.SESSIONS), empty.revision());
            Stream<KeyValue> records = JsonStream.untilNull(cursor::next);
            WebResponse response = ConsulResponses.json(JsonStream.array(records, (json, record) -> {
                ConsulSession session = ConsulSession.parse(record);
                if (session != null && SessionAccess.isListed(session, rights) && wanted.test(session)) {
                    json.writeTree(session.toApiJson());
                }
            }));
            return new BlockingReads.IndexedResponse(
                    response, access.maySeeAny(rights) ? store.lastChange(List.of(SessionAccess.ALL)) : 0);
        });
    }
}
