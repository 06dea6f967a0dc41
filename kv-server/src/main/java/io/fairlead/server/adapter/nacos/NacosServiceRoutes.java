package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Service;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Nacos HTTP routes for services: listings, metadata and subscribers. */
record NacosServiceRoutes(NacosCatalog catalog, ServiceSubscribers subscribers) {
    void addTo(NacosHttpApi api) {
        String[] service = {"/v1/ns/service", "/v2/ns/service"};
        api.addResultRoutes("POST", this::put, service)
                .addResultRoutes("PUT", this::put, service)
                .addResultRoutes("GET", this::get, service)
                .addResultRoutes("DELETE", this::remove, service)
                .addResultRoutes("GET", request -> listNames(request, "doms"), "/v1/ns/service/list")
                .addResultRoutes("GET", request -> listNames(request, "services"), "/v2/ns/service/list")
                .addResultRoutes("GET", this::listSubscribers, "/v1/ns/service/subscribers")
                .addResultRoutes("GET", this::listSummaries, "/v1/ns/catalog/services")
                .addResultRoutes("GET", this::listInstances, "/v1/ns/catalog/instances");
    }

    private CompletionStage<String> put(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        double threshold = request.param("protectThreshold").isEmpty() ? 0 : request.doubleParam("protectThreshold");
        if (!(threshold >= 0 && threshold <= 1)) {
            throw new WebException(400, "protectThreshold must be from 0 to 1, not " + threshold);
        }
        ObjectNode json = NacosHttpApi.object().put("name", service.name()).put("protectThreshold", threshold);
        ServiceMetadataStore.Entry entry = ServiceMetadataStore.Entry.of(service);
        return catalog.metadataStore()
                .authorizeWrite(request.caller(), entry)
                .thenCompose(allowed -> NacosAccess.parse(
                        request.longParam("metadata").length(), () -> request.objectParam("metadata")))
                .thenCompose(metadata ->
                        catalog.metadataStore().put(request.caller(), entry, json.set("metadata", metadata)))
                .thenApply(any -> "ok");
    }

    private CompletionStage<Collection<RegisteredInstance>> instancesOf(NacosHttpRequest request) {
        return catalog.snapshot(request.caller(), request.service())
                .thenApply(snapshot -> snapshot.instances(request.service().key()));
    }

    private CompletionStage<ObjectNode> get(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        return instancesOf(request)
                .thenCompose(instances -> catalog.metadataStore()
                        .get(service.key())
                        .thenCompose(declared -> NacosCatalog.scan(instances.size(), () -> {
                            if (declared.isEmpty() && instances.isEmpty()) {
                                throw new WebException(
                                        400,
                                        "service not found, namespace: " + service.namespace() + ", serviceName: "
                                                + service.groupedName());
                            }
                            ObjectNode json = NacosHttpApi.object()
                                    .put("namespaceId", service.namespace())
                                    .put("groupName", service.group())
                                    .put("name", service.name())
                                    .put("protectThreshold", 0.0);
                            json.putObject("metadata");
                            json.putObject("selector").put("type", "none");
                            Map<String, Instance> byCluster = new LinkedHashMap<>();
                            instances.forEach(one -> byCluster.merge(
                                    NacosInstanceMapper.cluster(one.instance()),
                                    one.instance(),
                                    (a, b) -> a.check() == null ? b : a));
                            List<Instance> clusters = List.copyOf(byCluster.values());
                            json.putPOJO("clusters", JsonRenderer.lazy(clusters, NacosServiceRoutes::clusterJson));
                            return json.setAll(declared);
                        })));
    }

    private static ObjectNode clusterJson(Instance member) {
        ObjectNode json = NacosHttpApi.object().put("name", NacosInstanceMapper.cluster(member));
        json.set("healthChecker", ClusterHealthCheckers.toJson(member));
        return json;
    }

    private CompletionStage<String> remove(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        return OptimisticUpdate.run(service.groupedName(), attempt -> {
            long revision = catalog.metadataStore().revision();
            return catalog.metadataStore()
                    .authorizeWrite(request.caller(), ServiceMetadataStore.Entry.of(service))
                    .thenCompose(allowed -> instancesOf(request))
                    .thenCompose(instances -> {
                        if (!instances.isEmpty()) {
                            throw new WebException(
                                    400,
                                    "Service " + service.groupedName()
                                            + " is not empty: deregister its instances first");
                        }
                        return catalog.metadataStore().removeUnused(request.caller(), service, revision);
                    })
                    .thenApply(response -> response.getSucceeded() ? Optional.of("ok") : Optional.empty());
        });
    }

    private static <T> ObjectNode page(
            NacosHttpRequest request, String field, Collection<T> all, Function<T, Object> view) {
        return NacosHttpApi.object()
                .put("count", all.size())
                .putPOJO(field, JsonRenderer.lazy(request.page(all), view));
    }

    private CompletionStage<ObjectNode> listNames(NacosHttpRequest request, String field) {
        return catalog.serviceNames(
                        request.caller(), request.namespace(), NacosServiceName.group(request.param("groupName")))
                .thenApply(names -> page(request, field, names, name -> name));
    }

    private CompletionStage<ObjectNode> listSubscribers(NacosHttpRequest request) {
        NacosServiceName service = request.service();
        KeyRange range = service.range();
        return instancesOf(request)
                .thenApply(allowed -> page(
                        request,
                        "subscribers",
                        subscribers.subscribersOf(service.key()).stream()
                                .filter(one -> one.owner.rights().mayRead(range))
                                .toList(),
                        one -> NacosHttpApi.object()
                                .put("addrStr", one.address)
                                .put("ip", one.address.substring(0, one.address.lastIndexOf(':')))
                                .put("namespaceId", service.namespace())
                                .put("serviceName", service.groupedName())
                                .put("cluster", one.lookup.clusters())));
    }

    private CompletionStage<ObjectNode> listSummaries(NacosHttpRequest request) {
        String namespace = request.namespace();
        String name = request.param("serviceNameParam");
        String group = request.param("groupNameParam");
        return catalog.registry()
                .list(request.caller(), InstanceKey.ofNamespace(namespace), Freshness.LINEARIZABLE)
                .thenApplyAsync(
                        snapshot -> snapshot.services().stream()
                                .filter(service -> service.key().namespace().equals(namespace)
                                        && service.name().contains(name)
                                        && service.key().group().contains(group))
                                .toList(),
                        WorkerPools.RENDER) // A summary visits all instances of its service.
                .thenApply(services -> page(request, "serviceList", services, NacosServiceRoutes::summary));
    }

    private static ObjectNode summary(Service service) {
        List<Instance> instances =
                service.instances().stream().map(RegisteredInstance::instance).toList();
        return NacosHttpApi.object()
                .put("name", service.name())
                .put("groupName", service.key().group())
                .put("ipCount", instances.size())
                .put(
                        "clusterCount",
                        instances.stream()
                                .map(NacosInstanceMapper::cluster)
                                .distinct()
                                .count())
                .put(
                        "healthyInstanceCount",
                        instances.stream()
                                .filter(NacosInstanceMapper::isHealthy)
                                .count());
    }

    private CompletionStage<ObjectNode> listInstances(NacosHttpRequest request) {
        String cluster = request.param("clusterName");
        NacosServiceName service = request.service();
        return instancesOf(request)
                .thenCompose(all -> NacosCatalog.scan(
                        all.size(),
                        () -> page(
                                request,
                                "list",
                                all.stream()
                                        .filter(one -> cluster.isEmpty()
                                                || cluster.equals(NacosInstanceMapper.cluster(one.instance())))
                                        .toList(),
                                one -> NacosInstanceMapper.toJson(one, service))));
    }
}
