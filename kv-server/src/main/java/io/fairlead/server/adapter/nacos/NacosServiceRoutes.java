package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Nacos HTTP routes that create, change, show and delete one service. */
record NacosServiceRoutes(Replica replica, NacosCatalog catalog) {
    void addTo(NacosHttpApi api) {
        String[] service = {"/v1/ns/service", "/v2/ns/service", "/v3/admin/ns/service", "/v3/console/ns/service"};
        api.addResultRoutes("POST", request -> put(request, true), service)
                .addResultRoutes("PUT", request -> put(request, false), service)
                .addResultRoutes("DELETE", this::remove, service)
                .addResultRoutes("GET", request -> show(request, this::detail), service)
                .addResultRoutes("GET", request -> show(request, this::catalogDetail), "/v1/ns/catalog/service")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(
                                NacosHttpApi.envelope(200, "", List.of("none")).putNull("message")),
                        "/v1/ns/service/selector/types")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(List.of("none")),
                        "/v3/admin/ns/service/selector/types",
                        "/v3/console/ns/service/selector/types");
    }

    /** As in Nacos, an update replaces the threshold and the metadata, and keeps the settings of the clusters. */
    private CompletionStage<String> put(NacosHttpRequest request, boolean isCreation) {
        NacosServiceName name = request.service();
        return catalog.metadataStore()
                .authorizeWrite(request.caller(), name)
                .thenCompose(allowed ->
                        WorkerPools.parse(request.longParam("metadata").length(), () -> parse(request, isCreation)))
                .thenCompose(fields -> catalog.redeclare(request.caller(), name, service -> {
                    // Scripts for earlier releases repeat these requests. That is harmless if it overwrites no setting.
                    boolean isStrict = request.version() == 3;
                    if (isCreation && service.exists() && (isStrict || overwrites(service, fields))) {
                        throw NacosError.SERVICE_ALREADY_EXISTS.failure(
                                "specified service " + name.groupedName() + " already exists!");
                    }
                    if (!isCreation && !service.exists() && isStrict) {
                        throw notFound(name, request.isConsole() ? 404 : 400);
                    }
                    return service.declared().setAll(fields);
                }))
                .thenApply(any -> "ok");
    }

    private static boolean overwrites(NacosService service, ObjectNode fields) {
        return (service.protectThreshold() != 0
                        && service.protectThreshold()
                                != fields.path("protectThreshold").asDouble())
                || (!service.metadata().isEmpty() && !service.metadata().equals(fields.path("metadata")));
    }

    private static ObjectNode parse(NacosHttpRequest request, boolean isCreation) {
        NamingParams.checkNoSelector(request);
        double threshold = request.param("protectThreshold").isEmpty() ? 0 : request.doubleParam("protectThreshold");
        if (!(threshold >= 0 && threshold <= 1)) {
            throw new WebException(400, "protectThreshold must be from 0 to 1, not " + threshold);
        }
        ObjectNode json =
                NacosHttpApi.object().put("name", request.service().name()).put("protectThreshold", threshold);
        NamingParams.metadata(request).forEach(json.putObject("metadata")::put);
        return isCreation && NamingParams.flag(request, "ephemeral").orElse(false) ? json.put("ephemeral", true) : json;
    }

    private static RuntimeException notFound(NacosServiceName name, int status) {
        return NacosError.SERVICE_NOT_FOUND.failure(status, "service " + name.groupedName() + " not found!");
    }

    private CompletionStage<String> remove(NacosHttpRequest request) {
        NacosServiceName name = request.service();
        // Nacos keeps a service for a while after its last instance has gone, and scripts delete it then.
        return catalog.metadataStore()
                .authorizeWrite(request.caller(), name)
                .thenCompose(allowed -> ServerReads.read(
                        replica,
                        Freshness.LINEARIZABLE,
                        Length.LONG,
                        store -> store.lastChange(List.of(name.range())) != 0))
                .thenCompose(hadInstances -> catalog.redeclare(request.caller(), name, service -> {
                    if (!service.instances().isEmpty()) {
                        throw NacosError.SERVICE_DELETE_FAILURE.failure(
                                "Service " + name.groupedName() + " is not empty: deregister its instances first");
                    }
                    if (!service.exists() && !hadInstances && request.version() == 3) {
                        throw notFound(name, 400);
                    }
                    return NacosHttpApi.object();
                }))
                .thenApply(any -> "ok");
    }

    private CompletionStage<ObjectNode> show(
            NacosHttpRequest request, BiFunction<NacosHttpRequest, NacosService, ObjectNode> view) {
        return catalog.service(request.caller(), request.service())
                .thenCompose(service ->
                        WorkerPools.renderItems(service.instances().size(), () -> view.apply(request, service)));
    }

    private ObjectNode detail(NacosHttpRequest request, NacosService service) {
        NacosServiceName name = service.name();
        if (!(request.isConsole() ? service.orNotFound() : service).exists()) {
            throw NacosError.SERVICE_NOT_FOUND.failure(
                    400, "service not found, namespace: " + name.namespace() + ", serviceName: " + name.groupedName());
        }
        ObjectNode json = commonFields(service).put("namespaceId", name.namespace());
        Map<String, ObjectNode> clusters = clusters(request, service);
        // Version 2 also has the fields of version 1, because earlier releases sent them.
        if (request.version() < 3) {
            ArrayNode list = json.put("name", name.name()).putArray("clusters");
            clusters.forEach((cluster, settings) -> list.add(
                    settings.deepCopy().retain("healthChecker", "metadata").put("name", cluster)));
        }
        if (request.version() == 2) {
            json.put("namespace", name.namespace());
        }
        if (request.version() > 1) {
            json.put("serviceName", name.name()).put("ephemeral", service.isEphemeral());
            ObjectNode map = json.putObject("clusterMap");
            clusters.forEach((cluster, settings) ->
                    map.set(cluster, settings.put("clusterName", cluster).putNull("hosts")));
        }
        return json;
    }

    private ObjectNode catalogDetail(NacosHttpRequest request, NacosService service) {
        ObjectNode json = NacosHttpApi.object();
        json.set(
                "service",
                commonFields(service.orNotFound()).put("name", service.name().name()));
        ArrayNode list = json.putArray("clusters");
        clusters(request, service).forEach((cluster, settings) -> {
            ObjectNode item = list.addObject()
                    .put("serviceName", service.name().groupedName())
                    .put("name", cluster)
                    .put("defaultPort", 80);
            item.set("defaultCheckPort", settings.remove("healthyCheckPort"));
            item.set("useIPPort4Check", settings.remove("useInstancePortForCheck"));
            item.setAll(settings);
        });
        return json;
    }

    static ObjectNode commonFields(NacosService service) {
        ObjectNode json = NacosHttpApi.object()
                .put("groupName", service.name().group())
                .put("protectThreshold", service.protectThreshold());
        json.putObject("selector").put("type", "none").put("contextType", "NONE");
        return json.set("metadata", service.metadata());
    }

    /** Headers often have credentials, so only a caller that may change them sees them. */
    private Map<String, ObjectNode> clusters(NacosHttpRequest request, NacosService service) {
        boolean mayWrite =
                replica.rights(request.caller()).mayWrite(service.name().range());
        Map<String, ObjectNode> clusters = new TreeMap<>();
        for (String cluster : service.clusters().keySet()) {
            ClusterSettings settings = NacosService.settingsIn(service.declared(), cluster);
            clusters.put(cluster, (mayWrite ? settings : settings.withoutHeaders()).toJson());
        }
        return clusters;
    }
}
