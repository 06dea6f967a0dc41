package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.consul.CatalogResponseCache.Document;
import io.fairlead.server.adapter.consul.JsonStream.Part;
import io.fairlead.server.adapter.shared.WaitGuard.Scope;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebHandler;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry;
import io.fairlead.server.service.registry.RegistrySnapshot;
import io.fairlead.server.service.registry.ServiceKey;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the read endpoints for the catalog, health and agent services. All support blocking queries, and identical
 * queries share one cached response. Each caller gets only the instances that it may read.
 *
 * <p><b>Threads:</b> any.
 */
final class ConsulCatalogRoutes {
    private static final KeyRange ALL = ServiceIdIndex.ALL;

    private final Replica replica;

    private final Registry registry;
    private final BlockingQueries blockingQueries;
    private final CatalogResponseCache cache;

    ConsulCatalogRoutes(
            Replica replica, Registry registry, BlockingQueries blockingQueries, CatalogResponseCache cache) {
        this.replica = replica;
        this.registry = registry;
        this.blockingQueries = blockingQueries;
        this.cache = cache;
    }

    void addTo(ConsulRouter routes) {
        routes.add("GET", "/catalog/services", catalogHandler(this::serviceNames), "filter")
                .add(
                        "GET",
                        "/catalog/service/{name}",
                        serviceHandler((request, found) -> list(request, found, ConsulCatalogJson::catalogEntry)),
                        "filter",
                        "tag")
                .add("GET", "/catalog/nodes", catalogHandler(this::nodes), "filter")
                .add("GET", "/catalog/node/{name}", idHandler(this::node))
                .add("GET", "/catalog/node-services/{name}", catalogHandler(this::nodeServices))
                .add(
                        "GET",
                        "/catalog/datacenters",
                        catalogHandler((request, any) -> Document.of(
                                ConsulResponses.json(ConsulCatalogJson.array().add(routes.datacenter())))))
                .add("GET", "/health/service/{name}", serviceHandler(this::health), "filter", "tag")
                .add(
                        "GET",
                        "/health/checks/{name}",
                        serviceHandler((request, found) -> checks(request, found, "any")),
                        "filter")
                .add(
                        "GET",
                        "/health/node/{name}",
                        catalogHandler(
                                (request, directory) -> checks(request, instancesOnNode(request, directory), "any")),
                        "filter")
                .add(
                        "GET",
                        "/health/state/{state}",
                        catalogHandler((request, directory) ->
                                checks(request, visibleInstances(directory), request.parameter("state"))),
                        "filter")
                .add("GET", "/agent/services", idHandler(this::agentServices), "filter")
                .add("GET", "/agent/checks", idHandler(this::agentChecks), "filter")
                .add("GET", "/agent/service/{id*}", this::awaitServiceHashChange)
                .add(
                        "GET",
                        "/agent/health/service/name/{name*}",
                        catalogHandler((request, directory) -> aggregatedHealth(
                                request,
                                visibleInstances(directory)
                                        .filter(one ->
                                                one.instance().service().equalsIgnoreCase(request.parameter("name"))))))
                .add(
                        "GET",
                        "/agent/health/service/id/{name*}",
                        idHandler((request, directory, rights) -> aggregatedHealth(
                                request, withId(request.parameter("name"), directory, rights).stream())));
    }

    private interface CatalogRenderer {
        Document render(WebRequest request, RegistrySnapshot directory);
    }

    /** Renders services or checks by their ID. Which instance an ID stands for depends on the caller's permissions. */
    private interface IdRenderer {
        Document render(WebRequest request, RegistrySnapshot directory, Rights rights);
    }

    private interface ServiceRenderer {
        Document render(WebRequest request, Stream<RegisteredInstance> instances);
    }

    private WebHandler catalogHandler(CatalogRenderer renderer) {
        return request -> respond(
                request,
                ALL,
                reader(
                        request,
                        ALL,
                        false,
                        RegistrySnapshot::instances,
                        (same, directory, rights) -> renderer.render(request, directory)));
    }

    private WebHandler idHandler(IdRenderer renderer) {
        return request -> respond(request, ALL, reader(request, ALL, true, RegistrySnapshot::instances, renderer));
    }

    private WebHandler serviceHandler(ServiceRenderer renderer) {
        return request -> {
            String name = request.parameter("name");
            KeyRange range = InstanceKey.ofService(InstanceKey.DEFAULT_NAMESPACE, InstanceKey.DEFAULT_GROUP, name);
            // As in Consul, a forbidden service looks empty. This check only records the refusal in the audit log.
            var unused = replica.require(
                    request.caller(), new Need.OnRange(range, (rights, attached) -> rights.mayReadAny(range)));
            Function<RegistrySnapshot, Stream<RegisteredInstance>> instances =
                    directory -> directory.instances(ServiceKey.of(name)).stream();
            return respond(
                    request,
                    range,
                    reader(
                            request,
                            range,
                            false,
                            instances,
                            (same, directory, rights) -> renderer.render(request, instances.apply(directory))));
        };
    }

    private CompletionStage<WebResponse> respond(WebRequest request, KeyRange range, BlockingQueries.Reader reader) {
        return blockingQueries.respond(request, scopeOf(range), Length.LONG, reader);
    }

    private static Scope scopeOf(KeyRange range) {
        return new Scope(range, rights -> rights.readable(range));
    }

    private BlockingQueries.Reader reader(
            WebRequest request,
            KeyRange range,
            boolean isById,
            Function<RegistrySnapshot, Stream<RegisteredInstance>> instances,
            IdRenderer renderer) {
        return (caller, freshness) -> registry.currentSnapshot(caller, range, freshness)
                .thenApply(now -> {
                    RegistrySnapshot all = now.snapshot();
                    Rights rights = replica.rights(caller);
                    boolean isFiltered = !rights.mayRead(range);
                    boolean isPersonal = isFiltered || (isById && ServiceIdIndex.mayWriteOnlySome(rights));
                    return new BlockingQueries.Result(
                            () -> cache.get(
                                            request,
                                            all.revision(),
                                            isPersonal ? rights : null,
                                            () -> instances.apply(all),
                                            () -> renderer.render(request, all.readableBy(rights, range), rights))
                                    .thenApply(response -> ConsulResponses.markFiltered(isFiltered, rights, response)),
                            all.revision(),
                            now.storeRevision(),
                            0,
                            rights);
                });
    }

    private static Optional<RegisteredInstance> withId(String id, RegistrySnapshot directory, Rights rights) {
        return ServiceIdIndex.byPrecedence(
                        visibleInstances(directory)
                                .filter(one -> one.instance().id().equals(id)),
                        rights)
                .findFirst();
    }

    /** Ordered by service and id. */
    private static Stream<RegisteredInstance> visibleInstances(RegistrySnapshot directory) {
        return directory.services().stream()
                .flatMap(service -> service.instances().stream())
                .filter(ServiceIdIndex::isVisible);
    }

    // ------------------------------------------------------------------------------------------------ the catalog

    private Document serviceNames(WebRequest request, RegistrySnapshot directory) {
        FilterExpression filter = FilterExpression.of(request);
        boolean wantsAll = request.query().find("filter").isEmpty();
        TagsByName names = new TagsByName();
        Stream<Part> services = JsonStream.parts(visibleInstances(directory), (json, registered) -> {
            if (wantsAll || filter.matches(ConsulCatalogJson.catalogEntry(registered))) {
                names.add(json, registered);
            }
        });
        return Document.of(JsonStream.between(JsonGenerator::writeStartObject, services, json -> {
            names.flush(json);
            if (wantsAll && !names.hasConsul) {
                json.writeArrayFieldStart("consul");
                json.writeEndArray();
            }
            json.writeEndObject();
        }));
    }

    /** Collects the tags of one service at a time. Its instances may spell its name in different cases. */
    private static final class TagsByName {
        private final Map<String, Set<String>> tags = new TreeMap<>();
        private @Nullable ServiceKey service;
        private long bytes;
        private boolean hasConsul;

        void add(JsonGenerator json, RegisteredInstance registered) throws IOException {
            ServiceKey key = ServiceKey.of(registered.instance().key());
            if (!key.equals(service)) {
                flush(json);
                service = key;
            }
            Set<String> known = tags.computeIfAbsent(registered.instance().service(), any -> new TreeSet<>());
            for (String tag : ConsulMetadata.tags(registered)) {
                if (bytes <= ConsulLimits.LISTED_TAGS.max() && known.add(tag)) {
                    bytes += 64 + tag.length();
                }
            }
        }

        void flush(JsonGenerator json) throws IOException {
            for (Map.Entry<String, Set<String>> name : tags.entrySet()) {
                json.writeObjectField(name.getKey(), name.getValue());
            }
            if (bytes > ConsulLimits.LISTED_TAGS.max()) {
                ConsulLimits.LISTED_TAGS.count();
            }
            hasConsul |= tags.containsKey("consul");
            tags.clear();
            bytes = 0;
        }
    }

    private Document list(
            WebRequest request, Stream<RegisteredInstance> instances, Function<RegisteredInstance, ObjectNode> view) {
        return list(request, instances, view, any -> true);
    }

    private Document list(
            WebRequest request,
            Stream<RegisteredInstance> instances,
            Function<RegisteredInstance, ObjectNode> view,
            Predicate<JsonNode> isWanted) {
        FilterExpression filter = FilterExpression.of(request);
        Set<String> tags = request.query().all().stream()
                .filter(field ->
                        field.getKey().equals("tag") && !field.getValue().isEmpty())
                .map(Map.Entry::getValue)
                .collect(Collectors.toSet());
        return Document.of(JsonStream.array(instances, (json, registered) -> {
            if (tags.isEmpty() || new HashSet<>(ConsulMetadata.tags(registered)).containsAll(tags)) {
                ObjectNode entry = view.apply(registered);
                if (isWanted.test(entry) && filter.matches(entry)) {
                    json.writeTree(entry);
                }
            }
        }));
    }

    private Document nodes(WebRequest request, RegistrySnapshot directory) {
        Set<String> seen = new HashSet<>();
        return list(
                request,
                visibleInstances(directory)
                        .filter(registered -> seen.add(ConsulCatalogJson.nodeName(registered.instance()))),
                ConsulCatalogJson::nodeJson);
    }

    private static Stream<RegisteredInstance> instancesOnNode(WebRequest request, RegistrySnapshot directory) {
        return visibleInstances(directory)
                .filter(registered ->
                        ConsulCatalogJson.nodeName(registered.instance()).equals(request.parameter("name")));
    }

    private Document node(WebRequest request, RegistrySnapshot directory, Rights rights) {
        Set<String> seen = new HashSet<>();
        Stream<RegisteredInstance> instances = ServiceIdIndex.byPrecedence(instancesOnNode(request, directory), rights);
        return nodeDocument(request, directory, JsonStream.object(instances, (json, registered) -> {
            if (seen.add(registered.instance().id())) {
                json.writeObjectField(registered.instance().id(), ConsulCatalogJson.service(registered));
            }
        }));
    }

    private Document nodeServices(WebRequest request, RegistrySnapshot directory) {
        return nodeDocument(
                request,
                directory,
                JsonStream.array(
                        instancesOnNode(request, directory),
                        (json, registered) -> json.writeTree(ConsulCatalogJson.service(registered))));
    }

    private static Document nodeDocument(WebRequest request, RegistrySnapshot directory, Stream<Part> services) {
        Optional<RegisteredInstance> first = instancesOnNode(request, directory).findFirst();
        if (first.isEmpty()) {
            return Document.of(WebResponse.json(200, "null"));
        }
        Part start = json -> {
            json.writeStartObject();
            json.writeObjectField("Node", ConsulCatalogJson.nodeJson(first.get()));
            json.writeFieldName("Services");
        };
        return Document.of(JsonStream.between(start, services, JsonGenerator::writeEndObject));
    }

    // ------------------------------------------------------------------------------------------------ health

    private Document health(WebRequest request, Stream<RegisteredInstance> instances) {
        boolean onlyPassing = onlyPassing(request);
        return list(
                request,
                instances,
                ConsulCatalogJson::healthEntry,
                entry -> !onlyPassing
                        || ConsulCatalogJson.worstStatus(entry.path("Checks")).equals("passing"));
    }

    private static boolean onlyPassing(WebRequest request) {
        String passing = request.query().get("passing");
        if (passing == null) {
            return false;
        }
        if (!passing.matches("(?i)|0|1|t|f|true|false")) {
            throw new WebException(400, "Invalid value for ?passing");
        }
        return !passing.matches("(?i)0|f|false");
    }

    private Document checks(WebRequest request, Stream<RegisteredInstance> instances, String state) {
        FilterExpression filter = FilterExpression.of(request);
        boolean includesNodeChecks = !request.path().contains("/health/checks/");
        Set<String> seenNodes = new HashSet<>();
        return Document.of(JsonStream.array(instances, (json, registered) -> {
            for (JsonNode check : ConsulCatalogJson.checks(registered)) {
                boolean isNodeCheck = check.path("ServiceID").asText().isEmpty();
                boolean isWanted =
                        state.equals("any") || check.path("Status").asText().equals(state);
                if (isWanted
                        && filter.matches(check)
                        && (!isNodeCheck
                                || (includesNodeChecks
                                        && seenNodes.add(check.path("Node").asText())))) {
                    json.writeTree(check);
                }
            }
        }));
    }

    /** Aggregates the health of the instances into one status, with an HTTP status code for monitoring tools. */
    private Document aggregatedHealth(WebRequest request, Stream<RegisteredInstance> instances) {
        List<RegisteredInstance> found = instances.toList();
        if (found.isEmpty()) {
            return Document.of(WebResponse.text(404, "critical"));
        }
        Set<String> statuses = found.stream()
                .map(registered -> ConsulCatalogJson.worstStatus(ConsulCatalogJson.checks(registered)))
                .collect(Collectors.toSet());
        String worst = Stream.of("critical", "warning")
                .filter(statuses::contains)
                .findFirst()
                .orElse("passing");
        int status = worst.equals("passing") ? 200 : worst.equals("warning") ? 429 : 503;
        if ("text".equals(request.query().get("format"))) {
            return Document.of(WebResponse.text(status, worst));
        }
        JsonStream.ItemWriter<RegisteredInstance> entry = (json, registered) -> {
            ArrayNode checks = ConsulCatalogJson.checks(registered);
            json.writeStartObject();
            json.writeStringField("AggregatedStatus", ConsulCatalogJson.worstStatus(checks));
            json.writeObjectField("Service", ConsulCatalogJson.service(registered));
            json.writeObjectField("Checks", checks);
            json.writeEndObject();
        };
        boolean isOne = request.path().contains("/service/id/");
        return Document.of(
                status,
                isOne ? JsonStream.parts(found.stream().limit(1), entry) : JsonStream.array(found.stream(), entry));
    }

    // ------------------------------------------------------------------------------------------------ the agent's own

    private Document agentServices(WebRequest request, RegistrySnapshot directory, Rights rights) {
        FilterExpression filter = FilterExpression.of(request);
        Set<String> seen = new HashSet<>();
        Stream<RegisteredInstance> instances = ServiceIdIndex.byPrecedence(visibleInstances(directory), rights);
        return Document.of(JsonStream.object(instances, (json, registered) -> {
            ObjectNode service = agentServiceJson(registered);
            if (filter.matches(service) && seen.add(registered.instance().id())) {
                json.writeObjectField(registered.instance().id(), service);
            }
        }));
    }

    private static ObjectNode agentServiceJson(RegisteredInstance registered) {
        ObjectNode service = ConsulCatalogJson.service(registered);
        service.put("Datacenter", ConsulCatalogJson.DATACENTER);
        String content = service.deepCopy()
                .without(List.of("CreateIndex", "ModifyIndex"))
                .toString();
        service.put(
                "ContentHash",
                Long.toHexString(UUID.nameUUIDFromBytes(content.getBytes(UTF_8)).getLeastSignificantBits()));
        return service;
    }

    /** With {@code ?hash=}, blocks until the service's content hash differs or the query times out. */
    private CompletionStage<WebResponse> awaitServiceHashChange(WebRequest request) {
        String knownHash = request.query().find("hash").orElse("");
        return blockingQueries.respondWhen(
                request,
                scopeOf(ALL),
                reader(
                        request,
                        ALL,
                        true,
                        RegistrySnapshot::instances,
                        (same, directory, rights) -> Document.of(agentService(request, directory, rights))),
                response -> !knownHash.equals(response.headers().get("X-Consul-ContentHash")));
    }

    private WebResponse agentService(WebRequest request, RegistrySnapshot directory, Rights rights) {
        String id = request.parameter("id");
        return withId(id, directory, rights)
                .map(registered -> {
                    ObjectNode service = agentServiceJson(registered);
                    return ConsulResponses.json(service)
                            .withHeader(
                                    "X-Consul-ContentHash",
                                    service.path("ContentHash").asText());
                })
                .orElseGet(() -> WebResponse.text(404, "unknown service ID: " + id));
    }

    private Document agentChecks(WebRequest request, RegistrySnapshot directory, Rights rights) {
        FilterExpression filter = FilterExpression.of(request);
        Set<String> seen = new HashSet<>();
        Stream<RegisteredInstance> instances = ServiceIdIndex.byPrecedence(visibleInstances(directory), rights);
        return Document.of(JsonStream.object(instances, (json, registered) -> {
            for (JsonNode check : ConsulCatalogJson.checks(registered)) {
                String id = check.path("CheckID").asText();
                if (!check.path("ServiceID").asText().isEmpty() && filter.matches(check) && seen.add(id)) {
                    json.writeObjectField(id, check);
                }
            }
        }));
    }
}
