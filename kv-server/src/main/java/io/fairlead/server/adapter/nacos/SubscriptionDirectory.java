package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.nacos.ServiceSubscribers.Subscriber;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.service.registry.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Finds the subscriptions to services and the connections, on this member or on all. It checks no caller. */
record SubscriptionDirectory(ServiceSubscribers subscribers, NamingConnections connections, MemberQueries members) {
    private static final String PEER_PATH = "/fairlead/nacos/subscriptions";

    /** A subscription of a client that has the permission for it. */
    record Subscription(NacosServiceName service, String clusters, String address, ClientIdentity client) {
        String ip() {
            return address.substring(0, address.lastIndexOf(':'));
        }

        int port() {
            return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        }
    }

    record Found(List<Subscription> subscriptions, List<ClientIdentity> connections) {}

    void addTo(PeerHttpHandler peerHandler) {
        peerHandler.add(PEER_PATH, query -> CompletableFuture.supplyAsync(() -> respond(query), WorkerPools.RENDER));
    }

    /** All of this member. */
    Found local() {
        return new Found(
                active(subscribers.all()).toList(),
                connections.all().map(one -> one.client).toList());
    }

    List<Subscription> local(ServiceKey service) {
        return active(subscribers.subscribersOf(service).stream()).toList();
    }

    private static Stream<Subscription> active(Stream<Subscriber> all) {
        return all.filter(one -> one.owner.rights().mayRead(one.lookup.service().range()))
                .map(one -> new Subscription(one.lookup.service(), one.lookup.clusters(), one.address, one.client));
    }

    CompletionStage<Found> ofService(NacosServiceName service) {
        return query(Map.of("namespace", service.namespace(), "group", service.group(), "name", service.name()));
    }

    CompletionStage<Found> ofClient(String id) {
        return query(Map.of("client", id));
    }

    private CompletionStage<Found> query(Map<String, String> fields) {
        return members.query(PEER_PATH, fields).thenApply(responses -> {
            Found all = new Found(new ArrayList<>(), new ArrayList<>());
            for (JsonNode response : responses.values()) {
                NacosLimits.LISTENER_LIST.check(response.path("bytes").asLong());
                response.path("subscriptions")
                        .forEach(one -> all.subscriptions.add(Json.MAPPER.convertValue(one, Subscription.class)));
                response.path("connections")
                        .forEach(one -> all.connections.add(Json.MAPPER.convertValue(one, ClientIdentity.class)));
            }
            return all;
        });
    }

    private String respond(Map<String, String> query) {
        UnaryOperator<String> field = MemberQueries.fieldsOf(query);
        String client = field.apply("client");
        Stream<Subscriber> found = client.isEmpty()
                ? subscribers
                        .subscribersOf(
                                new ServiceKey(field.apply("namespace"), field.apply("group"), field.apply("name")))
                        .stream()
                : subscribers.all().filter(one -> one.client.id().equals(client));
        ObjectNode json = NacosHttpApi.object();
        ArrayNode rows = json.putArray("subscriptions");
        long bytes = 0;
        for (var rest = active(found).iterator(); rest.hasNext() && bytes <= NacosLimits.LISTENER_LIST.max(); ) {
            JsonNode row = Json.MAPPER.valueToTree(rest.next());
            rows.add(row);
            bytes += row.toString().getBytes(UTF_8).length;
        }
        ArrayNode open = json.putArray("connections");
        connections
                .all()
                .filter(one -> one.id().equals(client))
                .forEach(one -> open.add(Json.MAPPER.<JsonNode>valueToTree(one.client)));
        return json.put("bytes", bytes).toString();
    }
}
