package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.environment.Namespace;
import io.fairlead.server.service.environment.NamespaceStore;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.Registry;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Nacos HTTP routes for namespaces. */
record NacosNamespaceRoutes(Replica replica, Registry registry, NamespaceStore namespaces) {
    /** Nacos reports this number for every namespace. It limits nothing here. */
    private static final int QUOTA = 200;

    void addTo(NacosHttpApi api) {
        String v1 = "/v1/console/namespaces";
        String v2 = "/v2/console/namespace";
        api.addResultRoutes("GET", this::getV1, v1)
                .addResultRoutes(
                        "GET", request -> list(request.caller()).thenApply(NacosNamespaceRoutes::toJson), v2 + "/list")
                .addResultRoutes("GET", this::getOne, v2)
                .addResultRoutes("POST", this::create, v1)
                .addResultRoutes("POST", request -> create(request).thenApply(NacosNamespaceRoutes::requireCreated), v2)
                .addResultRoutes("PUT", this::describe, v1, v2)
                .addResultRoutes(
                        "DELETE",
                        request -> namespaces
                                .markDeleted(request.caller(), request.requiredParam("namespaceId"))
                                .thenApply(any -> true),
                        v1,
                        v2);
    }

    private CompletionStage<?> getV1(NacosHttpRequest request) {
        if (request.booleanParam("checkNamespaceIdExist")) {
            String id = request.param("customNamespaceId");
            return list(request.caller())
                    .thenApply(all -> all.stream().anyMatch(one -> one.id().equals(id)));
        }
        return request.param("show").equals("all")
                ? getOne(request)
                : list(request.caller()).thenApply(all -> NacosHttpApi.envelope(200, "", toJson(all)));
    }

    private CompletionStage<ObjectNode> getOne(NacosHttpRequest request) {
        String id = request.namespace();
        return list(request.caller())
                .thenApply(all -> all.stream()
                        .filter(one -> one.id().equals(id))
                        .findFirst()
                        .map(NacosNamespaceRoutes::toJson)
                        .orElseThrow(() -> new WebException(404, "namespaceId [ " + id + " ] not exist")));
    }

    private CompletionStage<Boolean> create(NacosHttpRequest request) {
        String id = request.param("customNamespaceId", "namespaceId", "namespace");
        return namespaces.create(
                request.caller(),
                id.isEmpty() ? UUID.randomUUID().toString() : id,
                request.param("namespaceName", "namespaceShowName"),
                request.param("namespaceDesc"));
    }

    private static boolean requireCreated(boolean isCreated) {
        if (!isCreated) {
            throw new WebException(400, "the namespaceId is existed");
        }
        return true;
    }

    private CompletionStage<Boolean> describe(NacosHttpRequest request) {
        String id = request.param("namespace", "namespaceId", "customNamespaceId");
        return namespaces
                .describe(
                        request.caller(),
                        id.isEmpty() ? request.requiredParam("namespace") : id,
                        request.param("namespaceShowName", "namespaceName"),
                        request.param("namespaceDesc"))
                .thenApply(any -> true);
    }

    private static Object toJson(List<Namespace> namespaces) {
        return JsonRenderer.lazy(namespaces, NacosNamespaceRoutes::toJson);
    }

    private static ObjectNode toJson(Namespace namespace) {
        boolean isDefault = namespace.id().equals(InstanceKey.DEFAULT_NAMESPACE);
        return NacosHttpApi.object()
                .put("namespace", isDefault ? "" : namespace.id())
                .put("namespaceShowName", namespace.displayName())
                .put("namespaceDesc", namespace.description())
                .put("quota", QUOTA)
                .put("configCount", namespace.documents())
                .put("type", isDefault ? 0 : 2);
    }

    private CompletionStage<Set<String>> withInstances(Caller caller) {
        return registry.list(caller, InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> NacosCatalog.scan(
                        snapshot.size(),
                        () -> snapshot.services().stream()
                                .map(service -> service.key().namespace())
                                .collect(Collectors.toSet())));
    }

    /** The default namespace comes first. As in Nacos, a deleted one is left out even if it still has documents. */
    private CompletionStage<List<Namespace>> list(Caller caller) {
        Rights rights = replica.rights(caller);
        // An anonymous caller is refused a list of which it may read nothing, but one of the two is enough here.
        boolean readsDocuments =
                DocumentScope.withHistory(List.of(""), true).stream().anyMatch(rights::mayReadAny);
        CompletionStage<List<String>> withDocuments =
                readsDocuments ? namespaces.center().namespaces(caller) : completedFuture(List.of());
        CompletionStage<Set<String>> withInstances = readsDocuments && !rights.mayReadAny(InstanceKey.all())
                ? completedFuture(Set.of())
                : withInstances(caller);
        return withDocuments
                .thenCombine(withInstances, (ofDocuments, ofInstances) -> {
                    Set<String> used = new HashSet<>(ofDocuments);
                    used.addAll(ofInstances);
                    if (NamespaceStore.isVisible(InstanceKey.DEFAULT_NAMESPACE, rights)) {
                        used.add(InstanceKey.DEFAULT_NAMESPACE);
                    }
                    return used;
                })
                .thenCompose(used -> namespaces.list(caller, used))
                .thenApply(all -> {
                    long bytes = all.stream().mapToLong(Namespace::heapBytes).sum();
                    if (bytes > MemoryBudget.SMALL_BYTES) {
                        caller.reserveForWait(bytes);
                    }
                    return all.stream()
                            .filter(one -> !one.isDeleted())
                            .sorted(Comparator.comparing(one -> !one.id().equals(InstanceKey.DEFAULT_NAMESPACE)))
                            .toList();
                });
    }
}
