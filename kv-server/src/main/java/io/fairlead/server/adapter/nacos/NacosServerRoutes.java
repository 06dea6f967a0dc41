package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.registry.InstanceKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nacos HTTP routes for login, server health and namespaces. */
record NacosServerRoutes(Replica replica, NacosCatalog catalog, ConfigCenter center, Duration tokenTtl) {
    void addTo(NacosHttpApi api) {
        NacosHttpApi open = api.forEverybody();
        for (String path : List.of("/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login")) {
            open.add("POST", path, request -> login(api.authenticator(), request));
        }
        String namespaces = "/v1/console/namespaces";
        open.addResultRoutes("GET", request -> completedFuture(status()), "/v1/ns/operator/metrics")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture("OK"),
                        "/v1/console/health/liveness",
                        "/v3/admin/core/state/liveness")
                .addResultRoutes(
                        "GET", request -> readiness(), "/v1/console/health/readiness", "/v3/admin/core/state/readiness")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(
                                NacosHttpApi.object().put("version", "2.5.1").put("standalone_mode", "cluster")),
                        "/v1/console/server/state");
        api.addResultRoutes("GET", this::listNamespaces, namespaces)
                .addResultRoutes("POST", this::putNamespace, namespaces)
                .addResultRoutes("PUT", this::putNamespace, namespaces)
                .addResultRoutes(
                        "DELETE",
                        request -> catalog.metadataStore()
                                .remove(
                                        request.caller(),
                                        ServiceMetadataStore.Entry.ofNamespace(request.requiredParam("namespaceId")))
                                .thenApply(any -> true),
                        namespaces);
    }

    /** Reports half the real token TTL, because clients refresh only shortly before the reported expiry. */
    private CompletionStage<WebResponse> login(BasicAuthenticator authenticator, NacosHttpRequest request) {
        String password = NacosHttpApi.passwordOf(request).basicHeader();
        authenticator.invalidate(password);
        return authenticator
                .authenticate(request.caller(), password)
                .thenApply(token -> NacosHttpApi.jsonResponse(NacosHttpApi.object()
                        .put("accessToken", token.isEmpty() ? TokenCaller.ANONYMOUS_TOKEN : token)
                        .put("tokenTtl", Math.max(1, tokenTtl.toSeconds() / 2))
                        .put(
                                "globalAdmin",
                                replica.rights(TokenCaller.of(request.caller(), token))
                                        .isRoot())
                        .put("username", request.param("username"))));
    }

    private CompletionStage<String> readiness() {
        return unreadyReason()
                .<CompletionStage<String>>map(problem -> failedFuture(new WebException(503, problem)))
                .orElseGet(() -> completedFuture("OK"));
    }

    private ObjectNode status() {
        return unreadyReason()
                .map(problem -> NacosHttpApi.object().put("status", "DOWN").put("reason", problem))
                .orElseGet(() -> NacosHttpApi.object().put("status", "UP"));
    }

    /** Why writes are rejected, if they are. */
    private Optional<String> unreadyReason() {
        return replica.standing().hasLeader()
                ? replica.alarms().stream().findFirst().map(alarm -> "ALARM " + alarm)
                : Optional.of("the cluster has no leader");
    }

    private CompletionStage<Boolean> putNamespace(NacosHttpRequest request) {
        String requestedId = request.param("customNamespaceId", "namespace");
        String id = requestedId.isEmpty() ? UUID.randomUUID().toString() : requestedId;
        return catalog.metadataStore()
                .put(
                        request.caller(),
                        ServiceMetadataStore.Entry.ofNamespace(id),
                        namespaceJson(id, request.param("namespaceName", "namespaceShowName"))
                                .put("namespaceDesc", request.param("namespaceDesc")))
                .thenApply(any -> true);
    }

    private static ObjectNode namespaceJson(String id, String name) {
        boolean isDefault = id.equals(InstanceKey.DEFAULT_NAMESPACE);
        return NacosHttpApi.object()
                .put("namespace", isDefault ? "" : id)
                .put("namespaceShowName", name)
                .put("type", isDefault ? 0 : 2);
    }

    private CompletionStage<Set<String>> withInstances(Caller caller) {
        return catalog.registry()
                .list(caller, InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> NacosCatalog.scan(
                        snapshot.size(),
                        () -> snapshot.services().stream()
                                .map(service -> service.key().namespace())
                                .collect(Collectors.toSet())));
    }

    private CompletionStage<ObjectNode> listNamespaces(NacosHttpRequest request) {
        Caller caller = request.caller();
        Rights rights = replica.rights(caller);
        // An anonymous caller is refused a list of which it may read nothing, but one of the two is enough here.
        boolean readsDocuments =
                DocumentScope.withHistory(List.of(""), true).stream().anyMatch(rights::mayReadAny);
        CompletionStage<List<String>> withDocuments =
                readsDocuments ? center.namespaces(caller) : completedFuture(List.of());
        CompletionStage<Set<String>> withInstances = readsDocuments && !rights.mayReadAny(InstanceKey.all())
                ? completedFuture(Set.of())
                : withInstances(caller);
        return withDocuments
                .thenCombine(withInstances, (ofDocuments, ofInstances) -> {
                    Set<String> used = new HashSet<>(ofDocuments);
                    used.addAll(ofInstances);
                    if (ServiceMetadataStore.isVisible(InstanceKey.DEFAULT_NAMESPACE, rights)) {
                        used.add(InstanceKey.DEFAULT_NAMESPACE);
                    }
                    return used;
                })
                .thenCompose(used -> catalog.metadataStore()
                        .namespaces(request.caller())
                        .thenApply(declared -> {
                            Map<String, ObjectNode> all = new TreeMap<>();
                            Stream.concat(used.stream().map(id -> namespaceJson(id, id)), declared.stream())
                                    .forEach(
                                            one -> all.put(one.path("namespace").asText(), one));
                            return NacosHttpApi.envelope(200, "", all.values());
                        }));
    }
}
