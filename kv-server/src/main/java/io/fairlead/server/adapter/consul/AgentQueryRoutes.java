package io.fairlead.server.adapter.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.consul.CatalogQueries.Audience;
import io.fairlead.server.adapter.consul.CatalogQueries.View;
import io.fairlead.server.adapter.consul.CatalogRenderer.Document;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.service.registry.CatalogChecks;
import io.fairlead.server.service.registry.Check;
import io.fairlead.server.service.registry.Node;
import io.fairlead.server.service.registry.RegisteredInstance;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the agent endpoints that read services and checks: those of the calling host, and those that have no node.
 *
 * <p><b>Threads:</b> any.
 */
record AgentQueryRoutes(CatalogQueries queries, String datacenter) {
    private static final String HASH_HEADER = "X-Consul-ContentHash";
    private static final String MAINTENANCE = "maintenance";
    private static final List<String> BEST_TO_WORST = List.of("passing", "warning", "critical", MAINTENANCE);

    void addTo(ConsulRouter routes) {
        routes.add("GET", "/agent/services", queries.ofCatalog(Audience.HOST, this::services), "filter")
                .add("GET", "/agent/checks", queries.ofCatalog(Audience.HOST, AgentQueryRoutes::checks), "filter")
                .add("GET", "/agent/service/{id*}", this::awaitHashChange)
                .add("GET", "/agent/health/service/name/{name*}", queries.ofCatalog(Audience.HOST, this::healthByName))
                .add("GET", "/agent/health/service/id/{name*}", queries.ofCatalog(Audience.HOST, this::healthById));
    }

    private static Stream<RegisteredInstance> instances(View view) {
        return view.host().instances(view.catalog()).sorted(view.precedence());
    }

    private static Optional<RegisteredInstance> withId(View view, String id) {
        return view.host().withServiceId(view.catalog(), id).min(view.precedence());
    }

    /** The servers keep {@code serfHealth}, so an agent does not list it. */
    private static Stream<Check> ownChecks(Node node) {
        return CatalogChecks.of(node).stream().filter(check -> !check.id().equals(CatalogChecks.SERF_HEALTH));
    }

    private ObjectNode serviceJson(RegisteredInstance registered) {
        return ConsulCatalogJson.agentService(registered).put("Datacenter", datacenter);
    }

    private Document services(View view) {
        FilterExpression filter = FilterExpression.of(view.request());
        Set<String> seen = new HashSet<>();
        return Document.of(JsonStream.object(instances(view), (json, registered) -> {
            ObjectNode service = serviceJson(registered);
            if (seen.add(registered.instance().serviceId()) && filter.matches(service)) {
                json.writeObjectField(registered.instance().serviceId(), service);
            }
        }));
    }

    /** With {@code ?hash=}, blocks until the service's content hash differs or the query times out. */
    private CompletionStage<WebResponse> awaitHashChange(WebRequest request) {
        String knownHash = request.query().find("hash").orElse("");
        return queries.respondWhen(
                request,
                view -> Document.of(service(view)),
                response -> !knownHash.equals(response.headers().get(HASH_HEADER)));
    }

    private WebResponse service(View view) {
        String id = view.request().parameter("id");
        return withId(view, id)
                .map(registered -> {
                    ObjectNode service = serviceJson(registered);
                    String hash = Long.toHexString(
                            UUID.nameUUIDFromBytes(service.toString().getBytes(UTF_8))
                                    .getLeastSignificantBits());
                    return ConsulResponses.json(service.put("ContentHash", hash))
                            .withHeader(HASH_HEADER, hash);
                })
                .orElseGet(() -> WebResponse.text(404, "unknown service ID: " + id));
    }

    private static Document checks(View view) {
        FilterExpression filter = FilterExpression.of(view.request());
        Set<String> seen = new HashSet<>();
        Node own = requireNonNull(view.node(view.host().node().name()));
        Stream<JsonStream.Part> ofNode =
                JsonStream.parts(ownChecks(own), (json, check) -> writeCheck(json, filter, seen, own, null, check));
        Stream<JsonStream.Part> ofServices = JsonStream.parts(instances(view), (json, registered) -> {
            for (Check check : CatalogChecks.of(registered.instance())) {
                writeCheck(json, filter, seen, view.catalog().nodeOf(registered), registered, check);
            }
        });
        return Document.of(JsonStream.between(
                JsonGenerator::writeStartObject, Stream.concat(ofNode, ofServices), JsonGenerator::writeEndObject));
    }

    private static void writeCheck(
            JsonGenerator json,
            FilterExpression filter,
            Set<String> seen,
            Node node,
            @Nullable RegisteredInstance registered,
            Check check)
            throws IOException {
        ObjectNode entry = ConsulCatalogJson.check(node, registered, check);
        if (seen.add(check.id()) && filter.matches(entry)) {
            json.writeObjectField(check.id(), entry);
        }
    }

    // ------------------------------------------------------------------------------------------------ health

    private Document healthByName(View view) {
        String name = CatalogQueries.requireName(view.request(), "service Name");
        List<RegisteredInstance> found = view.host()
                .instances(view.catalog())
                .filter(one -> one.instance().service().equalsIgnoreCase(name))
                .sorted(RegisteredInstance.OLDEST_FIRST)
                .toList();
        if (found.isEmpty()) {
            return notFound(view, "ServiceName " + name + " Not Found", "[]");
        }
        return health(view, found, JsonStream.array(found.stream(), (json, one) -> writeHealth(json, view, one)));
    }

    private Document healthById(View view) {
        String id = CatalogQueries.requireName(view.request(), "serviceID");
        List<RegisteredInstance> found = withId(view, id).stream().toList();
        if (found.isEmpty()) {
            return notFound(
                    view,
                    "ServiceId " + id + " not found",
                    "{\"AggregatedStatus\":\"critical\",\"Service\":null,\"Checks\":null}");
        }
        return health(view, found, JsonStream.parts(found.stream(), (json, one) -> writeHealth(json, view, one)));
    }

    private static boolean wantsText(View view) {
        return view.request()
                .query()
                .find("format")
                .map("text"::equals)
                .orElseGet(() -> CatalogRenderer.acceptsText(view.request()));
    }

    private static Document notFound(View view, String text, String json) {
        return Document.of(
                withReason(wantsText(view) ? WebResponse.text(404, text) : WebResponse.json(404, json), text));
    }

    /** The reason may quote the request, which can have characters that a header cannot. */
    private static WebResponse withReason(WebResponse response, String reason) {
        return response.withHeader("X-Consul-Reason", reason.replaceAll("[^ -~]", "?"));
    }

    /** The worst status of the instances becomes an HTTP status code, for load balancers and monitoring tools. */
    private static Document health(View view, List<RegisteredInstance> found, Stream<JsonStream.Part> body) {
        int worst = found.stream().mapToInt(one -> severity(view, one)).max().orElse(0);
        int status = List.of(200, 429, 503, 503).get(worst);
        String reason = BEST_TO_WORST.get(worst);
        return wantsText(view)
                ? Document.of(withReason(WebResponse.text(status, reason), reason))
                : new Document(withReason(WebResponse.json(status, ""), reason), body);
    }

    /** A position in {@link #BEST_TO_WORST}. */
    private static int severity(View view, RegisteredInstance registered) {
        return Stream.concat(
                        ownChecks(view.catalog().nodeOf(registered)), CatalogChecks.of(registered.instance()).stream())
                .mapToInt(check -> BEST_TO_WORST.indexOf(
                        CatalogChecks.isMaintenance(check)
                                ? MAINTENANCE
                                : check.status().text()))
                .max()
                .orElse(0);
    }

    private void writeHealth(JsonGenerator json, View view, RegisteredInstance registered) throws IOException {
        Node node = view.catalog().nodeOf(registered);
        ArrayNode checks = ConsulCatalogJson.array();
        ownChecks(node).forEach(check -> checks.add(ConsulCatalogJson.check(node, null, check)));
        CatalogChecks.of(registered.instance())
                .forEach(check -> checks.add(ConsulCatalogJson.check(node, registered, check)));
        json.writeStartObject();
        json.writeStringField("AggregatedStatus", BEST_TO_WORST.get(severity(view, registered)));
        json.writeObjectField("Service", serviceJson(registered));
        json.writeObjectField("Checks", checks);
        json.writeEndObject();
    }
}
