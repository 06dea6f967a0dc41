package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.Feature;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica;
import java.util.concurrent.CompletionStage;

/** Nacos HTTP routes for the settings of clusters and their health checkers. */
record NamingClusterRoutes(Replica replica, NacosCatalog catalog) {
    void addTo(NacosHttpApi api) {
        api.addResultRoutes(
                        "PUT", this::update, "/v1/ns/cluster", "/v3/admin/ns/cluster", "/v3/console/ns/service/cluster")
                .addResultRoutes(
                        "GET",
                        request -> completedFuture(checkers()),
                        "/v1/ns/health/checkers",
                        "/v3/admin/ns/health/checkers");
    }

    private static ObjectNode checkers() {
        ObjectNode json = NacosHttpApi.object();
        ClusterSettings.TYPES.forEach(
                type -> json.set(type, ClusterSettings.ofType(type).toJson().get("healthChecker")));
        return json;
    }

    private CompletionStage<String> update(NacosHttpRequest request) {
        NacosServiceName name = request.service();
        return catalog.metadataStore()
                .authorizeWrite(request.caller(), name)
                .thenCompose(allowed ->
                        WorkerPools.parse(request.longParam("metadata").length(), () -> parse(request)))
                .thenCompose(settings -> {
                    String cluster = request.requiredParam("clusterName");
                    return catalog.redeclare(request.caller(), name, service -> withCluster(service, cluster, settings))
                            .thenCompose(any -> catalog.changeEach(
                                    request.caller(),
                                    name,
                                    one -> one.lease() == 0
                                            && cluster.equals(
                                                    one.instance().extras().get(NacosInstanceMapper.CLUSTER)),
                                    "health checker changed",
                                    settings::applyTo));
                })
                .thenApply(any -> "ok");
    }

    private ClusterSettings parse(NacosHttpRequest request) {
        request.requiredParam("checkPort");
        request.requiredParam("healthChecker");
        ClusterSettings settings = ClusterSettings.of(
                request.objectParam("healthChecker"),
                (int) request.form().number("checkPort", 80, -1, 65535),
                NamingParams.requiredFlag(request, "useInstancePort4Check"),
                NamingParams.metadata(request));
        if (!settings.headers().isEmpty() && !replica.supports(Feature.NACOS_CHECK_HEADERS)) {
            throw new WebException(400, "the headers of healthChecker need feature level 2; upgrade all members");
        }
        return settings;
    }

    private static ObjectNode withCluster(NacosService service, String cluster, ClusterSettings settings) {
        if (!service.exists()) {
            throw new WebException(400, "service not found: " + service.name().groupedName());
        }
        ObjectNode record = service.declared().put("name", service.name().name());
        record.withObjectProperty(NacosService.CLUSTERS).set(cluster, settings.toJson());
        return record;
    }
}
