package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nacos HTTP routes for namespaces. */
record NacosNamespaceRoutes(Replica replica, Registry registry, NamespaceStore namespaces) {
    /** Nacos reports this number for every namespace. It limits nothing here. */
    private static final int QUOTA = 200;

    /** Version 1 does not apply these patterns, because earlier releases accepted any name there. */
    private static final Pattern VALID_ID = Pattern.compile("[\\w-]{1,128}");

    private static final Pattern VALID_NAME = Pattern.compile("[^@#$%^&*]*");

    void addTo(NacosHttpApi api) {
        String v1 = "/v1/console/namespaces";
        String admin = "/v3/admin/core/namespace";
        String console = "/v3/console/core/namespace";
        List<String> later = List.of("/v2/console/namespace", admin, console);
        api.addResultRoutes("GET", this::getV1, v1)
                .addResultRoutes(
                        "GET",
                        request -> exists(request, request.presentParam("namespaceId"))
                                .thenApply(exists -> exists ? 1 : 0),
                        admin + "/check")
                .addResultRoutes(
                        "GET",
                        request -> exists(request, request.presentParam("customNamespaceId")),
                        console + "/exist");
        for (String path : later) {
            api.addResultRoutes("GET", this::getAll, path + "/list").addResultRoutes("GET", this::getOne, path);
        }
        String[] all = Stream.concat(Stream.of(v1), later.stream()).toArray(String[]::new);
        api.addResultRoutes("POST", this::create, all)
                .addResultRoutes("PUT", this::describe, all)
                .addResultRoutes(
                        "DELETE",
                        request -> namespaces
                                .markDeleted(request.caller(), request.requiredParam("namespaceId"))
                                .thenApply(any -> true),
                        all);
    }

    private CompletionStage<?> getV1(NacosHttpRequest request) {
        if (request.booleanParam("checkNamespaceIdExist")) {
            return exists(request, request.param("customNamespaceId"));
        }
        return request.param("show").equals("all")
                ? getOne(request)
                : getAll(request).thenApply(all -> NacosHttpApi.envelope(200, "", all));
    }

    private CompletionStage<Boolean> exists(NacosHttpRequest request, String id) {
        return list(request.caller())
                .thenApply(all -> all.stream().anyMatch(one -> one.id().equals(id)));
    }

    private CompletionStage<Object> getAll(NacosHttpRequest request) {
        return list(request.caller()).thenApply(all -> JsonStream.lazy(all, one -> toJson(request, one)));
    }

    private CompletionStage<ObjectNode> getOne(NacosHttpRequest request) {
        String id = request.version() == 1
                ? request.namespace()
                : NacosServiceName.namespace(request.presentParam("namespaceId"));
        return list(request.caller())
                .thenApply(all -> all.stream()
                        .filter(one -> one.id().equals(id))
                        .findFirst()
                        .map(one -> toJson(request, one))
                        .orElseThrow(
                                () -> NacosError.NAMESPACE_NOT_FOUND.failure("namespaceId [ " + id + " ] not exist")));
    }

    private CompletionStage<Boolean> create(NacosHttpRequest request) {
        String given = request.param("customNamespaceId", "namespaceId", "namespace");
        String id = given.isEmpty() ? UUID.randomUUID().toString() : given;
        String name = given.isEmpty() ? request.requiredParam("namespaceName") : displayName(request);
        if (request.version() > 1 && !VALID_ID.matcher(id).matches()) {
            return refuse(
                    request, NacosError.ILLEGAL_NAMESPACE, "namespaceId [" + id + "] mismatch the pattern " + VALID_ID);
        }
        if (request.version() > 1 && !VALID_NAME.matcher(name).matches()) {
            return refuseName(request, name);
        }
        CompletionStage<Boolean> created = id.equals(InstanceKey.DEFAULT_NAMESPACE)
                ? namespaces.authorize(request.caller(), id).thenApply(allowed -> false)
                : namespaces.create(request.caller(), id, name, request.param("namespaceDesc"));
        return created.thenCompose(isCreated -> isCreated
                ? completedFuture(true)
                : refuse(
                        request,
                        request.version() == 3 ? NacosError.NAMESPACE_ALREADY_EXISTS : NacosError.ILLEGAL_NAMESPACE,
                        "namespaceId [" + id + "] already exist."));
    }

    private CompletionStage<Boolean> describe(NacosHttpRequest request) {
        boolean isV1 = request.version() == 1;
        String given = request.param("namespace", "namespaceId", "customNamespaceId");
        String id = given.isEmpty() ? request.requiredParam(isV1 ? "namespace" : "namespaceId") : given;
        String name = displayName(request);
        if (request.version() > 1 && !VALID_NAME.matcher(name).matches()) {
            return refuseName(request, name);
        }
        // As in Nacos, the update of a namespace that does not exist succeeds without creating it. V1 has always
        // created it.
        return namespaces
                .authorize(request.caller(), id)
                .thenCompose(allowed -> isV1 ? completedFuture(true) : exists(request, id))
                .thenCompose(exists -> exists
                        ? namespaces
                                .describe(request.caller(), id, name, request.param("namespaceDesc"))
                                .thenApply(any -> true)
                        : completedFuture(true));
    }

    private static String displayName(NacosHttpRequest request) {
        return request.version() == 1
                ? request.param("namespaceName", "namespaceShowName")
                : request.requiredParam("namespaceName");
    }

    private static CompletionStage<Boolean> refuseName(NacosHttpRequest request, String name) {
        return refuse(request, NacosError.ILLEGAL_NAMESPACE, "namespaceName [" + name + "] contains illegal char");
    }

    /** Version 1 responds with {@code false} and gives no reason. */
    private static CompletionStage<Boolean> refuse(NacosHttpRequest request, NacosError error, String message) {
        return request.version() == 1 ? completedFuture(false) : failedFuture(error.failure(message));
    }

    private static ObjectNode toJson(NacosHttpRequest request, Namespace namespace) {
        boolean isDefault = namespace.id().equals(InstanceKey.DEFAULT_NAMESPACE);
        return NacosHttpApi.object()
                .put("namespace", isDefault && request.version() < 3 ? "" : namespace.id())
                .put("namespaceShowName", namespace.displayName())
                .put("namespaceDesc", namespace.description())
                .put("quota", QUOTA)
                .put("configCount", namespace.documents())
                .put("type", isDefault ? 0 : 2);
    }

    private CompletionStage<Set<String>> withInstances(Caller caller) {
        return registry.list(caller, InstanceKey.all(), Freshness.LINEARIZABLE)
                .thenCompose(snapshot -> WorkerPools.renderItems(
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
