package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.nacos.ConfigListenerRegistry.Listening;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists who listens to which documents. Each member knows only its own clients, so all members are asked. */
record NacosListenerRoutes(Replica replica, ConfigListenerRegistry listeners, MemberQueries members) {
    private static final String PEER_PATH = "/fairlead/nacos/listeners";

    /** The length of the longest IPv6 address with a zone. */
    private static final int MAX_ADDRESS_LENGTH = 64;

    void addTo(NacosHttpApi api, PeerHttpHandler peerHandler) {
        peerHandler.add(PEER_PATH, query -> own(MemberQueries.fieldsOf(query)).thenApply(JsonNode::toString));
        api.addResultRoutes(
                        "GET",
                        this::byDocument,
                        "/v1/cs/configs/listener",
                        "/v3/admin/cs/config/listener",
                        "/v3/console/cs/config/listener")
                .addResultRoutes(
                        "GET",
                        this::byAddress,
                        "/v1/cs/listener",
                        "/v3/admin/cs/listener",
                        "/v3/console/cs/config/listener/ip");
    }

    private CompletionStage<ObjectNode> byDocument(NacosHttpRequest request) {
        DocumentId id = request.documentId();
        return listeners
                .requireRead(request.caller(), List.of(id))
                .thenCompose(allowed ->
                        find(request, Map.of("namespace", id.namespace(), "group", id.group(), "name", id.name())))
                .thenApply(found -> toJson(request, "config", found, Listening::address));
    }

    private CompletionStage<ObjectNode> byAddress(NacosHttpRequest request) {
        String address = request.requiredParam("ip");
        if (address.length() > MAX_ADDRESS_LENGTH) {
            throw NacosError.PARAMETER_INVALID.failure("ip is not an IP address: " + address);
        }
        Set<String> namespaces = Set.copyOf(List.of(DocumentId.DEFAULT_NAMESPACE, request.namespace()));
        boolean isAll = request.booleanParam("all");
        return find(request, Map.of("ip", address)).thenApply(found -> {
            Rights rights = replica.rights(request.caller());
            return toJson(
                    request,
                    "ip",
                    found.filter(one -> (isAll
                                    || namespaces.contains(one.document().namespace()))
                            && rights.mayRead(DocumentScope.of(one.document()).range())),
                    one -> groupKey(request, one.document()));
        });
    }

    /** Nacos' key for a document. Before version 3, the default namespace has no name. */
    private static String groupKey(NacosHttpRequest request, DocumentId id) {
        boolean hasNamespace = request.version() == 3 || !id.namespace().equals(DocumentId.DEFAULT_NAMESPACE);
        return Stream.of(id.name(), id.group(), id.namespace())
                .limit(hasNamespace ? 3 : 2)
                .map(name -> name.replace("%", "%25").replace("+", "%2B"))
                .collect(Collectors.joining("+"));
    }

    private static ObjectNode toJson(
            NacosHttpRequest request, String queryType, Stream<Listening> found, Function<Listening, String> key) {
        ObjectNode json = NacosHttpApi.object();
        // The spelling of version 1 is that of Nacos.
        ObjectNode digests = request.version() == 1
                ? json.put("collectStatus", 200).putObject("lisentersGroupkeyStatus")
                : json.put("queryType", queryType).putObject("listenersStatus");
        found.forEach(one -> digests.put(key.apply(one), one.md5()));
        return json;
    }

    private CompletionStage<Stream<Listening>> find(NacosHttpRequest request, Map<String, String> fields) {
        CompletionStage<Collection<JsonNode>> lists =
                request.param("aggregation").equalsIgnoreCase("false")
                        ? own(name -> fields.getOrDefault(name, "")).thenApply(List::of)
                        : members.query(PEER_PATH, fields).thenApply(Map::values);
        return lists.thenApply(all -> all.stream().flatMap(list -> {
            NacosLimits.LISTENER_LIST.check(list.path("bytes").asLong());
            return list.path("rows")
                    .valueStream()
                    .map(row -> new Listening(
                            new DocumentId(
                                    row.path(0).asText(),
                                    row.path(1).asText(),
                                    row.path(2).asText()),
                            row.path(3).asText(),
                            row.path(4).asText()));
        }));
    }

    /** This member's listeners. The list ends at the limit, which the receiver recognizes by its size. */
    private CompletionStage<JsonNode> own(UnaryOperator<String> field) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Stream<Listening> found = !field.apply("ip").isEmpty()
                            ? listeners.listenersAt(field.apply("ip"))
                            : listeners.listenersOf(new DocumentId(
                                    field.apply("namespace"), field.apply("group"), field.apply("name")));
                    ObjectNode list = NacosHttpApi.object();
                    ArrayNode rows = list.putArray("rows");
                    long bytes = 0;
                    for (var rest = found.distinct().iterator();
                            rest.hasNext() && bytes <= NacosLimits.LISTENER_LIST.max(); ) {
                        Listening one = rest.next();
                        DocumentId id = one.document();
                        ArrayNode row = rows.addArray()
                                .add(id.namespace())
                                .add(id.group())
                                .add(id.name())
                                .add(one.address())
                                .add(one.md5());
                        bytes += row.toString().getBytes(UTF_8).length;
                    }
                    return list.put("bytes", bytes);
                },
                WorkerPools.RENDER);
    }
}
