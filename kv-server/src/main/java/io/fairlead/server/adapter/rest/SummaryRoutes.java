package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.Service;
import io.fairlead.server.service.registry.ServiceHealth;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes that describe the registry as a whole, for the console and {@code kvctl}. They need no quorum. */
record SummaryRoutes(Registry registry, MemoryBudget memory) {
    /** More zones or versions than these in one service are counted together, under the empty name. */
    private static final int MAX_VALUES = 20;

    void addTo(WebRoutes routes) {
        routes.add(
                "GET",
                RegistryRoutes.ROOT + "/summary",
                EnvironmentRoutes.accepting("namespace allNamespaces q group state sort offset limit", this::summary));
        routes.add("GET", RegistryRoutes.ROOT + "/namespaces", this::namespaces);
    }

    /** The namespace that a request names, or all of them. */
    static KeyRange namespacesOf(WebRequest request) {
        if (!request.query().isEnabled("allNamespaces")) {
            return InstanceKey.ofNamespace(RegistryRoutes.namespaceOf(request));
        }
        if (Stream.of("namespace", "group", "service")
                .anyMatch(name -> request.query().find(name).isPresent())) {
            throw new WebException(400, "'allNamespaces' cannot be combined with a namespace, group or service");
        }
        return InstanceKey.all();
    }

    private CompletionStage<WebResponse> summary(WebRequest request) {
        if (Stream.of("group", "state", "sort", "offset", "limit")
                .anyMatch(name -> request.query().get(name) != null)) {
            return page(request);
        }
        KeyRange range = namespacesOf(request);
        String search = request.query().find("q").orElse("").strip().toLowerCase(Locale.ROOT);
        return respond(
                request,
                range,
                snapshot -> JsonStream.text(RegistryJson.object().put("revision", snapshot.revision()))
                        .add(
                                "services",
                                snapshot::services,
                                service -> range.overlaps(service.key().range()) && matches(service, search)
                                        ? toJson(service)
                                        : null)
                        .add(
                                "lost",
                                () -> lost(snapshot, range).entrySet(),
                                lost -> lost.getKey().service().contains(search)
                                        ? nameOf(lost.getKey(), lost.getKey().service())
                                                .put("lostMillis", lost.getValue())
                                        : null));
    }

    private CompletionStage<WebResponse> page(WebRequest request) {
        ListQuery query = ListQuery.of(request);
        KeyRange range =
                ListQuery.namespaceOf(request).map(InstanceKey::ofNamespace).orElseGet(InstanceKey::all);
        return respond(request, range, snapshot -> {
            List<ServiceRow> rows = new ArrayList<>();
            for (Service one : snapshot.services()) {
                if (range.overlaps(one.key().range())) {
                    rows.add(new ServiceRow(one.key(), one.health(), word -> matches(one, word), () -> toJson(one)));
                }
            }
            lost(snapshot, range)
                    .forEach((key, millis) -> rows.add(new ServiceRow(
                            key,
                            ServiceHealth.NONE,
                            key.service()::contains,
                            () -> nameOf(key, key.service())
                                    .put("instances", 0)
                                    .put("available", 0)
                                    .put("lostMillis", millis))));
            return ServiceRow.page(RegistryJson.object().put("revision", snapshot.revision()), rows, query);
        });
    }

    private CompletionStage<WebResponse> namespaces(WebRequest request) {
        return respond(request, InstanceKey.all(), snapshot -> {
            Map<String, ObjectNode> all = new TreeMap<>();
            lost(snapshot, InstanceKey.all())
                    .keySet()
                    .forEach(key -> all.computeIfAbsent(key.namespace(), SummaryRoutes::emptyNamespace));
            for (Service service : snapshot.services()) {
                ObjectNode json = all.computeIfAbsent(service.key().namespace(), SummaryRoutes::emptyNamespace);
                json.put("services", json.path("services").asInt() + 1)
                        .put(
                                "instances",
                                json.path("instances").asInt()
                                        + service.instances().size());
            }
            return JsonStream.text(RegistryJson.object()).add("namespaces", all::values, json -> json);
        });
    }

    private static ObjectNode emptyNamespace(String name) {
        return RegistryJson.object().put("namespace", name).put("services", 0).put("instances", 0);
    }

    /** Visits every instance, so it runs on the pool for costly work. */
    private CompletionStage<WebResponse> respond(
            WebRequest request, KeyRange range, Function<RegistrySnapshot, JsonStream> json) {
        return registry.list(request.caller(), range, Freshness.LOCAL)
                .thenCompose(snapshot -> WorkerPools.costly(
                        BodySource.CHUNK_BYTES,
                        () -> RegistryJson.response(json.apply(snapshot).render(memory))));
    }

    private SortedMap<ServiceKey, Long> lost(RegistrySnapshot snapshot, KeyRange range) {
        Rights rights = snapshot.filteredBy();
        SortedMap<ServiceKey, Long> lost = new TreeMap<>(registry.lostServices().list());
        lost.keySet()
                .removeIf(key -> !range.overlaps(key.range())
                        || snapshot.find(key) != null
                        || (rights != null && !rights.mayRead(key.range())));
        return lost;
    }

    private static boolean matches(Service service, String search) {
        return service.key().service().contains(search)
                || service.instances().stream()
                        .map(RegisteredInstance::instance)
                        .flatMap(one ->
                                Stream.of(one.id(), one.host() + ":" + one.port(), one.host() + ":" + one.securePort()))
                        .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(search));
    }

    private static ObjectNode nameOf(ServiceKey key, String name) {
        return RegistryJson.object()
                .put("namespace", key.namespace())
                .put("group", key.group())
                .put("service", name);
    }

    private static ObjectNode toJson(Service service) {
        ServiceHealth health = service.health();
        ObjectNode json = nameOf(service.key(), service.name())
                .put("instances", health.instances())
                .put("available", health.available())
                .put("silent", health.offeredSilent())
                .put("outOfService", health.outOfService())
                .put("warningChecks", health.warningChecks());
        count(json.putObject("zones"), service, InstanceMapping::zone);
        count(json.putObject("versions"), service, one -> one.metadata().getOrDefault("version", ""));
        count(json.putObject("protocols"), service, Instance::protocol);
        return json;
    }

    private static void count(ObjectNode json, Service service, Function<Instance, String> valueOf) {
        Map<String, Integer> counts = new TreeMap<>();
        for (RegisteredInstance one : service.instances()) {
            String value = RegistryJson.excerpt(valueOf.apply(one.instance()));
            counts.merge(counts.size() < MAX_VALUES || counts.containsKey(value) ? value : "", 1, Integer::sum);
        }
        counts.forEach(json::put);
    }
}
