package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.HostPort;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.replica.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Lists the members as the nodes of a Nacos cluster. <b>Threads:</b> thread-safe. */
final class NacosClusterRoutes {
    private static final String PEER_PATH = "/fairlead/nacos/port";
    private static final String UP = "UP";
    private static final Set<String> STATES = Set.of("STARTING", UP, "SUSPICIOUS", "DOWN", "ISOLATION");

    private final Replica replica;
    private final MemberQueries members;
    private final int port;

    /** By member ID, so that a member keeps its address while it is down. */
    private final Map<Long, Integer> knownPorts = new ConcurrentHashMap<>();

    private record Node(Member member, String host, int port, String state, boolean isLeader) {
        String address() {
            return host + ":" + port;
        }

        ObjectNode toJson() {
            ObjectNode json = NacosHttpApi.object()
                    .put("ip", host)
                    .put("port", port)
                    .put("state", state)
                    .put("address", address());
            json.putObject("extendInfo")
                    .put("memberId", Long.toHexString(member.getID()))
                    .put("name", member.getName())
                    .put("leader", isLeader)
                    .put("learner", member.getIsLearner());
            return json;
        }
    }

    /** {@code port} is this member's port for Nacos clients, or 0. */
    NacosClusterRoutes(Replica replica, MemberQueries members, int port) {
        this.replica = replica;
        this.members = members;
        this.port = port;
    }

    void addTo(NacosHttpApi api, PeerHttpHandler peerHandler) {
        peerHandler.add(PEER_PATH, query -> completedFuture(Integer.toString(port)));
        String v1 = "/v1/core/cluster";
        String v2 = "/v2/core/cluster/node";
        String v3 = "/v3/admin/core/cluster/node";
        api.addRestResultRoutes(
                        "GET",
                        request -> self(request).thenApply(Node::toJson),
                        v1 + "/self",
                        v2 + "/self",
                        v3 + "/self")
                .addRestResultRoutes(
                        "GET", request -> self(request).thenApply(Node::state), v1 + "/health", v2 + "/self/health")
                .addRestResultRoutes(
                        "GET",
                        request -> list(request, request.param("keyword"), ""),
                        v1 + "/nodes",
                        "/v3/console/core/cluster/nodes")
                .addRestResultRoutes(
                        "GET",
                        request -> nodes(request)
                                .thenApply(all -> all.stream()
                                        .filter(node -> node.state.equals(UP))
                                        .map(Node::address)
                                        .toList()),
                        v1 + "/simple/nodes")
                .addResultRoutes(
                        "GET",
                        request -> list(request, request.param("address"), request.param("state")),
                        v2 + "/list",
                        v3 + "/list")
                .addResultRoutes(
                        "GET",
                        request -> list(request, "", request.booleanParam("healthy") ? UP : "")
                                .thenApply(all -> NacosHttpApi.object().putPOJO("servers", all)),
                        "/v1/ns/operator/servers");
    }

    private CompletionStage<List<ObjectNode>> list(NacosHttpRequest request, String addressPrefix, String state) {
        String wanted = state.toUpperCase(Locale.ROOT);
        if (!wanted.isEmpty() && !STATES.contains(wanted)) {
            throw NacosError.ILLEGAL_STATE.failure("Illegal state: " + state);
        }
        return nodes(request)
                .thenApply(all -> all.stream()
                        .filter(node -> node.address().startsWith(addressPrefix)
                                && (wanted.isEmpty() || wanted.equals(node.state)))
                        .map(Node::toJson)
                        .toList());
    }

    private CompletionStage<Node> self(NacosHttpRequest request) {
        return replica.members(request.caller(), Replica.Freshness.LOCAL)
                .thenApply(all -> all.stream()
                        .filter(member -> member.getID() == replica.memberId())
                        .findFirst()
                        .map(member -> node(
                                member,
                                port,
                                NacosServerRoutes.unreadyReason(replica).isEmpty()))
                        .orElseThrow(() -> new WebException(503, "this member is not part of the cluster")));
    }

    /** The state comes from an endpoint that members of earlier releases have, too. */
    private CompletionStage<List<Node>> nodes(NacosHttpRequest request) {
        return replica.members(request.caller(), Replica.Freshness.LOCAL)
                .thenCompose(all -> members.query(PeerHttpHandler.STATE)
                        .thenCombine(members.query(PEER_PATH), (states, ports) -> {
                            ports.forEach((id, reported) -> knownPorts.put(id, reported.asInt()));
                            knownPorts
                                    .keySet()
                                    .retainAll(all.stream().map(Member::getID).toList());
                            return all.stream()
                                    .map(member -> node(
                                            member,
                                            knownPorts.getOrDefault(member.getID(), 0),
                                            isReady(states.get(member.getID()))))
                                    .sorted(Comparator.comparing(Node::address))
                                    .toList();
                        }));
    }

    private static boolean isReady(@Nullable JsonNode state) {
        return state != null
                && !state.path("leader").asText("0").equals("0")
                && state.path("alarms").isEmpty();
    }

    /** Without a port for Nacos, the client port serves it. A member that has never started has no address. */
    private Node node(Member member, int nacosPort, boolean isUp) {
        Optional<HostPort> url = HostPort.firstTcp(member.getClientURLsList());
        return new Node(
                member,
                url.map(HostPort::urlHost).orElse(""),
                nacosPort > 0 ? nacosPort : url.map(HostPort::port).orElse(-1),
                isUp ? UP : "DOWN",
                member.getID() == replica.raftStatus().leader());
    }
}
