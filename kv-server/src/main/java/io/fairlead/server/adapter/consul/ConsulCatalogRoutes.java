package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.consul.CatalogQueries.Audience;
import io.fairlead.server.adapter.consul.CatalogQueries.View;
import io.fairlead.server.adapter.consul.CatalogRenderer.Document;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.adapter.shared.JsonStream.Part;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.service.catalog.Catalog;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.CheckStatus;
import io.fairlead.server.service.registry.ConsulAttributes;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceKey;
import io.fairlead.server.service.registry.ServiceWeights;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the read endpoints for the catalog and health. Lists are ordered by node and ID, as in Consul.
 *
 * <p><b>Threads:</b> any.
 */
record ConsulCatalogRoutes(CatalogQueries queries, ConsulCatalogJson format) {
    private static final String FILTER = "filter";
    private static final String NODE_META = "node-meta";
    private static final String TAG = "tag";

    /** A check of an instance, or of the node if that is null. */
    private record PlacedCheck(Node node, @Nullable RegisteredInstance instance, Check check) {}

    private interface EntryFormat {
        ObjectNode apply(Node node, RegisteredInstance registered, ServiceWeights weights);
    }

    void addTo(ConsulRouter routes) {
        Document datacenters =
                Document.of(ConsulResponses.json(ConsulCatalogJson.array().add(format.datacenter())));
        routes.add("GET", "/catalog/datacenters", queries.ofCatalog(Audience.ALL, any -> datacenters))
                .add(
                        "GET",
                        "/catalog/services",
                        request -> queries.ofCatalog(
                                        Audience.ALL,
                                        hasCondition(request) ? Catalog::lastChange : Catalog::lastChangeOfNames,
                                        this::serviceNames)
                                .handle(request),
                        FILTER,
                        NODE_META)
                .add("GET", "/catalog/service/{name}", queries.ofService(this::service), FILTER, NODE_META, TAG)
                .add(
                        "GET",
                        "/catalog/nodes",
                        queries.ofCatalog(Audience.KNOWN_HOSTS, Catalog::lastChangeOfNodes, this::nodes),
                        FILTER,
                        NODE_META)
                .add("GET", "/catalog/node/{name}", queries.ofNode(view -> node(view, true)), FILTER)
                .add("GET", "/catalog/node-services/{name}", queries.ofNode(view -> node(view, false)), FILTER)
                .add("GET", "/health/service/{name}", queries.ofService(this::health), FILTER, NODE_META, TAG)
                .add("GET", "/health/checks/{name}", queries.ofService(this::serviceChecks), FILTER, NODE_META)
                .add("GET", "/health/node/{name}", queries.ofNode(this::nodeChecks), FILTER)
                .add(
                        "GET",
                        "/health/state/{state}",
                        queries.ofCatalog(Audience.KNOWN_HOSTS, this::checksInState),
                        FILTER,
                        NODE_META);
    }

    // ------------------------------------------------------------------------------------------------ parameters

    private static Stream<String> valuesOf(WebRequest request, String parameter) {
        return request.query().all().stream()
                .filter(field ->
                        field.getKey().equals(parameter) && !field.getValue().isEmpty())
                .map(Map.Entry::getValue);
    }

    private static boolean hasCondition(WebRequest request) {
        return Stream.of(FILTER, NODE_META)
                .flatMap(name -> valuesOf(request, name))
                .findAny()
                .isPresent();
    }

    private static Predicate<Node> hasNodeMeta(WebRequest request) {
        Map<String, String> wanted = new HashMap<>();
        valuesOf(request, NODE_META)
                .map(pair -> pair.split(":", 2))
                .forEach(pair -> wanted.put(pair[0], pair.length == 1 ? "" : pair[1]));
        return node -> wanted.isEmpty() || node.metadata().entrySet().containsAll(wanted.entrySet());
    }

    private static Predicate<RegisteredInstance> hasTags(WebRequest request) {
        List<String> wanted = valuesOf(request, TAG).toList();
        return registered -> {
            if (wanted.isEmpty()) {
                return true;
            }
            Set<String> tags = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
            tags.addAll(ConsulAttributes.tags(registered));
            return tags.containsAll(wanted);
        };
    }

    /** There are no network coordinates. All that is known for {@code ?near} is that a node is nearest to itself. */
    private static Comparator<String> nodeOrder(View view) {
        String near = view.request().query().find("near").orElse("");
        String first = near.equals("_agent") ? view.host().node().name() : near;
        return Comparator.<String, Boolean>comparing(name -> !name.equalsIgnoreCase(first))
                .thenComparing(String.CASE_INSENSITIVE_ORDER);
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

    // ------------------------------------------------------------------------------------------------ services

    private Document serviceNames(View view) {
        FilterExpression filter = FilterExpression.of(view.request());
        boolean wantsAll = !hasCondition(view.request());
        Predicate<Node> hasNodeMeta = hasNodeMeta(view.request());
        TagsByName names = new TagsByName();
        Stream<Part> services = JsonStream.parts(view.catalog().instances(), (json, registered) -> {
            Node node = wantsAll ? null : view.catalog().nodeOf(registered);
            if (node == null
                    || (hasNodeMeta.test(node)
                            && filter.matches(format.catalogEntry(node, registered, ServiceWeights.UNSCALED)))) {
                names.add(json, registered);
            }
        });
        return Document.of(JsonStream.between(JsonGenerator::writeStartObject, services, json -> {
            names.flush(json);
            json.writeEndObject();
        }));
    }

    /** Collects the tags of one service at a time. Its instances may spell its name in different cases. */
    private static final class TagsByName {
        private final Map<String, Set<String>> tags = new TreeMap<>();
        private @Nullable ServiceKey service;
        private long bytes;

        void add(JsonGenerator json, RegisteredInstance registered) throws IOException {
            ServiceKey key = ServiceKey.of(registered.instance().key());
            if (!key.equals(service)) {
                flush(json);
                service = key;
            }
            Set<String> known =
                    tags.computeIfAbsent(InstanceMapping.serviceName(registered.instance()), any -> new TreeSet<>());
            for (String tag : ConsulAttributes.tags(registered)) {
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
            tags.clear();
            bytes = 0;
        }
    }

    private static Stream<RegisteredInstance> instancesOfService(View view) {
        return view.catalog()
                .instances(view.request().parameter("name"))
                .filter(one -> !one.instance().isOnlyKept())
                .sorted(Comparator.<RegisteredInstance, String>comparing(
                                one -> one.instance().nodeName(), nodeOrder(view))
                        .thenComparing(one -> one.instance().serviceId(), String.CASE_INSENSITIVE_ORDER));
    }

    private Document service(View view) {
        return entries(view, format::catalogEntry, any -> true);
    }

    private Document health(View view) {
        boolean onlyPassing = onlyPassing(view.request());
        return entries(
                view, format::healthEntry, one -> !onlyPassing || view.catalog().statusOf(one) == CheckStatus.PASSING);
    }

    private static Document entries(View view, EntryFormat toEntry, Predicate<RegisteredInstance> isWanted) {
        FilterExpression filter = FilterExpression.of(view.request());
        Predicate<Node> hasNodeMeta = hasNodeMeta(view.request());
        Predicate<RegisteredInstance> isSelected = hasTags(view.request()).and(isWanted);
        ServiceWeights weights = view.catalog().weights(view.request().parameter("name"));
        return Document.of(JsonStream.array(instancesOfService(view), (json, registered) -> {
            Node node = view.catalog().nodeOf(registered);
            if (hasNodeMeta.test(node) && isSelected.test(registered)) {
                writeIf(json, filter, toEntry.apply(node, registered, weights));
            }
        }));
    }

    private static void writeIf(JsonGenerator json, FilterExpression filter, ObjectNode entry) throws IOException {
        if (filter.matches(entry)) {
            json.writeTree(entry);
        }
    }

    // ------------------------------------------------------------------------------------------------ nodes

    private static Stream<Node> selectedNodes(View view) {
        Set<String> names = new TreeSet<>(nodeOrder(view));
        names.addAll(view.catalog().nodeNames());
        names.add(view.host().node().name());
        return names.stream().map(view::node).filter(Objects::nonNull).filter(hasNodeMeta(view.request()));
    }

    private Document nodes(View view) {
        FilterExpression filter = FilterExpression.of(view.request());
        return Document.of(
                JsonStream.array(selectedNodes(view), (json, node) -> writeIf(json, filter, format.node(node))));
    }

    /** A node with its services, as an object by ID or as an array. */
    private Document node(View view, boolean isById) {
        FilterExpression filter = FilterExpression.of(view.request());
        Node node = view.node(view.request().parameter("name"));
        if (node == null) {
            return Document.of(WebResponse.json(200, isById ? "null" : "{\"Node\":null,\"Services\":null}"));
        }
        Stream<RegisteredInstance> instances = view.catalog()
                .instancesOn(node.name())
                .sorted(Comparator.<RegisteredInstance, String>comparing(
                                one -> one.instance().serviceId())
                        .thenComparing(view.precedence()));
        Set<String> seen = new HashSet<>();
        Stream<Part> services = isById
                ? JsonStream.object(instances, (json, registered) -> {
                    ObjectNode service = ConsulCatalogJson.service(registered);
                    if (seen.add(registered.instance().serviceId()) && filter.matches(service)) {
                        json.writeObjectField(registered.instance().serviceId(), service);
                    }
                })
                : JsonStream.array(
                        instances, (json, registered) -> writeIf(json, filter, ConsulCatalogJson.service(registered)));
        Part start = json -> {
            json.writeStartObject();
            json.writeObjectField("Node", format.node(node));
            json.writeFieldName("Services");
        };
        return Document.of(JsonStream.between(start, services, JsonGenerator::writeEndObject));
    }

    // ------------------------------------------------------------------------------------------------ checks

    private static Stream<PlacedCheck> checksOf(Node node, RegisteredInstance instance) {
        return CatalogChecks.of(instance.instance()).stream().map(check -> new PlacedCheck(node, instance, check));
    }

    private static Stream<PlacedCheck> checksOn(View view, Node node) {
        return Stream.concat(
                        CatalogChecks.of(node).stream().map(check -> new PlacedCheck(node, null, check)),
                        view.catalog()
                                .instancesOn(node.name())
                                .sorted(RegisteredInstance.OLDEST_FIRST)
                                .flatMap(instance -> checksOf(node, instance)))
                .sorted(Comparator.comparing(placed -> placed.check.id(), String.CASE_INSENSITIVE_ORDER));
    }

    private Document serviceChecks(View view) {
        Predicate<Node> hasNodeMeta = hasNodeMeta(view.request());
        return checks(
                view,
                instancesOfService(view)
                        .flatMap(instance -> checksOf(view.catalog().nodeOf(instance), instance)),
                placed -> hasNodeMeta.test(placed.node));
    }

    private Document nodeChecks(View view) {
        Node node = view.node(view.request().parameter("name"));
        return checks(view, node == null ? Stream.empty() : checksOn(view, node), any -> true);
    }

    private Document checksInState(View view) {
        String state = view.request().parameter("state");
        return checks(
                view,
                selectedNodes(view).flatMap(node -> checksOn(view, node)),
                placed -> state.equals("any") || placed.check.status().text().equals(state));
    }

    private static Document checks(View view, Stream<PlacedCheck> checks, Predicate<PlacedCheck> isWanted) {
        FilterExpression filter = FilterExpression.of(view.request());
        return Document.of(JsonStream.array(checks, (json, placed) -> {
            if (isWanted.test(placed)) {
                writeIf(json, filter, ConsulCatalogJson.check(placed.node, placed.instance, placed.check));
            }
        }));
    }
}
