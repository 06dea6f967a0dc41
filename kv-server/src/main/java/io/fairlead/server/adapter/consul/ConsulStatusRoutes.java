package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.HostPort;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.service.registry.Node;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Serves the status and membership endpoints, which clients mostly use to check that the cluster is available. */
record ConsulStatusRoutes(Replica replica, CallingHosts hosts, String datacenter) {
    private static final int ALIVE = 1;

    /** The newest Consul version whose clients are supported. */
    private static final String VERSION = "1.21.0";

    void addTo(ConsulRouter routes) {
        routes.add("GET", "/status/leader", this::leader)
                .add("GET", "/status/peers", this::peers)
                .add("GET", "/agent/self", this::self)
                .add("GET", "/agent/members", this::members);
    }

    private CompletionStage<List<Member>> listMembers(WebRequest request) {
        return replica.members(request.caller(), Freshness.LOCAL);
    }

    /** A member's host, with Consul's server RPC port. */
    static String address(Member member) {
        return host(member) + ":8300";
    }

    private static String host(Member member) {
        return HostPort.firstTcp(member.getPeerURLsList())
                .map(HostPort::urlHost)
                .orElse("127.0.0.1");
    }

    private CompletionStage<WebResponse> leader(WebRequest request) {
        return listMembers(request).thenApply(members -> {
            long leader = replica.raftStatus().leader();
            String address = members.stream()
                    .filter(member -> member.getID() == leader)
                    .map(ConsulStatusRoutes::address)
                    .findFirst()
                    .orElse("");
            return ConsulResponses.json(Json.MAPPER.getNodeFactory().textNode(address));
        });
    }

    private CompletionStage<WebResponse> peers(WebRequest request) {
        return listMembers(request).thenApply(members -> {
            ArrayNode json = ConsulCatalogJson.array();
            members.stream().filter(member -> !member.getIsLearner()).forEach(member -> json.add(address(member)));
            return ConsulResponses.json(json);
        });
    }

    private ObjectNode memberJson(Member member) {
        return memberJson(member.getName(), host(member), "consul");
    }

    private ObjectNode memberJson(String name, String address, String role) {
        ObjectNode json = Json.MAPPER.createObjectNode();
        json.put("Name", name);
        json.put("Addr", address);
        json.put("Port", 8301);
        json.putObject("Tags").put("role", role).put("dc", datacenter);
        json.put("Status", ALIVE);
        return json;
    }

    private CompletionStage<WebResponse> members(WebRequest request) {
        return listMembers(request).thenApply(members -> {
            ArrayNode json = ConsulCatalogJson.array();
            members.forEach(member -> json.add(memberJson(member)));
            return ConsulResponses.json(json);
        });
    }

    /** Describes the agent that the calling host would have. */
    private CompletionStage<WebResponse> self(WebRequest request) {
        return listMembers(request).thenApply(members -> {
            Member self = members.stream()
                    .filter(member -> member.getID() == replica.memberId())
                    .findFirst()
                    .orElse(Member.getDefaultInstance());
            Node node = hosts.nodeOf(request);
            boolean isServer = members.stream().anyMatch(member -> node.isNamed(member.getName()));
            ObjectNode json = Json.MAPPER.createObjectNode();
            json.putObject("Config")
                    .put("Datacenter", datacenter)
                    .put("NodeName", node.name())
                    .put("NodeID", node.id())
                    .put("Server", isServer)
                    .put("Version", VERSION);
            json.set("Member", memberJson(node.name(), node.address(), isServer ? "consul" : "node"));
            json.set("Meta", Json.MAPPER.valueToTree(node.metadata()));
            json.putObject("Stats")
                    .putObject("fairlead")
                    .put("member", self.getName())
                    .put("alarms", replica.alarms().stream().map(Enum::name).collect(Collectors.joining(",")));
            return ConsulResponses.json(json);
        });
    }
}
