package io.fairlead.server.adapter.nacos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Nacos HTTP routes with which operators list services and instances. They include disabled instances. */
record NacosCatalogRoutes(NacosCatalog catalog) {
    void addTo(NacosHttpApi api) {
        api.addResultRoutes("GET", this::listNames, "/v1/ns/service/list", "/v2/ns/service/list")
                .addResultRoutes("GET", this::searchNames, "/v1/ns/service/names")
                .addResultRoutes(
                        "GET",
                        this::listServices,
                        "/v1/ns/catalog/services",
                        "/v3/admin/ns/service/list",
                        "/v3/console/ns/service/list")
                .addResultRoutes(
                        "GET",
                        this::listInstances,
                        "/v1/ns/catalog/instances",
                        "/v2/ns/catalog/instances",
                        "/v3/admin/ns/instance/list",
                        "/v3/console/ns/instance/list")
                .addResultRoutes("GET", this::listStatuses, "/v1/ns/instance/statuses");
    }

    private CompletionStage<ObjectNode> listNames(NacosHttpRequest request) {
        NamingParams.checkNoSelector(request);
        String field = request.version() == 1 ? "doms" : "services";
        return catalog.serviceNames(
                        request.caller(), request.namespace(), NacosServiceName.group(request.param("groupName")))
                .thenApply(names -> NamingParams.page(request, field, names, name -> name));
    }

    private CompletionStage<ObjectNode> searchNames(NacosHttpRequest request) {
        String namespace = request.param("namespaceId");
        Predicate<String> wanted = NamingParams.pattern(request, "expr");
        return catalog.services(request.caller(), namespace.isEmpty() ? List.of() : List.of(namespace), false)
                .thenApplyAsync(
                        services -> {
                            Map<String, List<String>> names = new TreeMap<>();
                            services.stream()
                                    .map(NacosService::name)
                                    .filter(name -> wanted.test(name.groupedName()))
                                    .forEach(name -> names.computeIfAbsent(name.namespace(), any -> new ArrayList<>())
                                            .add(name.groupedName()));
                            ObjectNode byNamespace = NacosHttpApi.object();
                            names.forEach(byNamespace::putPOJO);
                            ObjectNode json = NacosHttpApi.object()
                                    .put(
                                            "count",
                                            names.values().stream()
                                                    .mapToInt(List::size)
                                                    .sum());
                            // The first is the name in Nacos 1, the second that in Nacos 2.
                            json.set("services", byNamespace);
                            return json.set("META-INF/services", byNamespace);
                        },
                        WorkerPools.RENDER);
    }

    private CompletionStage<Object> listServices(NacosHttpRequest request) {
        Predicate<String> name = NamingParams.pattern(request, "serviceNameParam");
        Predicate<String> group = NamingParams.pattern(request, "groupNameParam");
        String address = request.param("instance");
        boolean withInstances = NamingParams.flag(request, "withInstances").orElse(false);
        boolean skipsEmpty = !withInstances
                && NamingParams.flag(request, "ignoreEmptyService", "hasIpCount")
                        .orElse(false);
        return catalog.services(request.caller(), List.of(request.namespace()), withInstances)
                .thenApplyAsync(
                        all -> {
                            List<NacosService> found = all.stream()
                                    .filter(one -> name.test(one.name().name())
                                            && group.test(one.name().group()))
                                    .filter(one ->
                                            !skipsEmpty || !one.instances().isEmpty())
                                    .filter(one -> address.isEmpty()
                                            || one.instances().stream()
                                                    .anyMatch(host -> NacosInstanceMapper.address(host.instance())
                                                            .contains(address)))
                                    .toList();
                            Function<NacosService, Object> view =
                                    one -> withInstances ? withHosts(one, request.version()) : summary(one);
                            return withInstances && request.version() == 1
                                    ? JsonStream.lazy(request.page(found), view)
                                    : NamingParams.page(request, "serviceList", found, view);
                        },
                        WorkerPools.RENDER);
    }

    private static ObjectNode summary(NacosService service) {
        int size = service.instances().size();
        long healthy = service.instances().stream()
                .filter(one -> NacosInstanceMapper.isAlive(one.instance()))
                .count();
        return NacosHttpApi.object()
                .put("name", service.name().name())
                .put("groupName", service.name().group())
                .put("clusterCount", service.clusters().size())
                .put("ipCount", size)
                .put("healthyInstanceCount", healthy)
                .put("triggerFlag", String.valueOf((double) healthy / size <= service.protectThreshold()));
    }

    private static ObjectNode withHosts(NacosService service, int version) {
        ObjectNode json = NacosServiceRoutes.commonFields(service)
                .put(version == 1 ? "namespace" : "namespaceId", service.name().namespace())
                .put("serviceName", service.name().name())
                .put("ephemeral", service.isEphemeral());
        ObjectNode clusters = json.putObject("clusterMap");
        service.clusters()
                .forEach((cluster, instances) -> clusters.putObject(cluster)
                        .put("clusterName", cluster)
                        .putPOJO("hosts", JsonStream.lazy(instances, one -> {
                            ObjectNode host = NacosInstanceMapper.toJson(one, service.name());
                            return version == 1
                                    ? host.put("valid", host.path("healthy").asBoolean())
                                            .retain("valid", "metadata", "port", "ip", "weight", "enabled")
                                    : host;
                        })));
        return json;
    }

    private CompletionStage<Object> listInstances(NacosHttpRequest request) {
        return catalog.service(request.caller(), request.service())
                .thenCompose(service ->
                        WorkerPools.renderItems(service.instances().size(), () -> {
                            Function<RegisteredInstance, Object> view =
                                    one -> NacosInstanceMapper.toJson(one, service.name());
                            List<RegisteredInstance> found = select(request, service);
                            return request.version() == 3 && !request.isConsole()
                                    ? JsonStream.lazy(found, view)
                                    : NamingParams.page(
                                            request, request.version() == 1 ? "list" : "instances", found, view);
                        }));
    }

    private static List<RegisteredInstance> select(NacosHttpRequest request, NacosService service) {
        Collection<RegisteredInstance> all = (request.version() == 2 ? service : service.orNotFound()).instances();
        String cluster = request.param("clusterName");
        if (!cluster.isEmpty() || request.version() == 3) {
            all = service.clusters().get(NacosInstanceMapper.cluster(cluster));
            if (all == null) {
                throw NacosError.NOT_FOUND.failure(
                        "cluster " + NacosInstanceMapper.cluster(cluster) + " is not found!");
            }
        }
        // In version 2, false selects the unhealthy or disabled instances.
        Optional<Boolean> healthy =
                NamingParams.flag(request, "healthyOnly").filter(value -> value || request.version() == 2);
        Optional<Boolean> enabled = NamingParams.flag(request, "enabledOnly");
        return all.stream()
                .filter(one -> healthy.isEmpty() || healthy.get() == NacosInstanceMapper.isAlive(one.instance()))
                .filter(one -> enabled.isEmpty() || enabled.get() == NacosInstanceMapper.isEnabled(one.instance()))
                .toList();
    }

    private CompletionStage<ObjectNode> listStatuses(NacosHttpRequest request) {
        String[] key = request.requiredParam("key").split("##", 2);
        NacosServiceName name = NacosServiceName.of(key.length == 2 ? key[0] : "", "", key[key.length - 1]);
        return catalog.snapshot(request.caller(), name)
                .thenApply(snapshot -> NacosHttpApi.object()
                        .putPOJO(
                                "ips",
                                JsonStream.lazy(
                                        snapshot.instances(name.key()),
                                        one -> NacosInstanceMapper.address(one.instance()) + "_"
                                                + NacosInstanceMapper.isAlive(one.instance()))));
    }
}
