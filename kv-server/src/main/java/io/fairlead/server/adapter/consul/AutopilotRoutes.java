package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.AlarmType;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.members.PeerFanOut;
import io.fairlead.server.members.PeerHttpHandler;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Serves Consul's operator endpoints that describe the servers. As in Consul, an unhealthy cluster has status 429. Where Consul requires
 * {@code operator:read}, this requires permission to read all keys.
 *
 * <p><b>Threads:</b> any.
 */
record AutopilotRoutes(Replica replica, PeerFanOut peers) {
    void addTo(ConsulRouter routes) {
        routes.add("GET", "/operator/autopilot/health", this::health)
                .add("GET", "/operator/raft/configuration", this::configuration);
    }

    private CompletionStage<List<Member>> members(WebRequest request) {
        return replica.read(
                request.caller(), Need.reading(KeyRange.all()), Freshness.LOCAL, Length.SHORT, any -> peers.members());
    }

    private CompletionStage<WebResponse> configuration(WebRequest request) {
        return members(request).thenApply(members -> {
            long leader = replica.raftStatus().leader();
            ObjectNode json = Json.MAPPER.createObjectNode();
            ArrayNode servers = json.putArray("Servers");
            members.forEach(member -> servers.addObject()
                    .put("ID", Long.toHexString(member.getID()))
                    .put("Node", member.getName())
                    .put("Address", ConsulStatusRoutes.address(member))
                    .put("Leader", member.getID() == leader)
                    .put("ProtocolVersion", "3")
                    .put("Voter", !member.getIsLearner()));
            return ConsulResponses.json(json.put("Index", 0));
        });
    }

    private CompletionStage<WebResponse> health(WebRequest request) {
        return members(request)
                .thenCompose(members ->
                        peers.query(PeerHttpHandler.STATE).thenApply(states -> health(members, states.keySet())));
    }

    private WebResponse health(List<Member> members, Set<Long> reachable) {
        List<AlarmType> alarms = replica.alarms();
        long leader = replica.raftStatus().leader();
        boolean acceptsWrites = leader != 0 && alarms.isEmpty();
        boolean isHealthy = acceptsWrites && members.stream().allMatch(member -> reachable.contains(member.getID()));
        List<Member> voters =
                members.stream().filter(member -> !member.getIsLearner()).toList();
        long reachableVoters = voters.stream()
                .filter(voter -> reachable.contains(voter.getID()))
                .count();
        ObjectNode json = Json.MAPPER
                .createObjectNode()
                .put("Healthy", isHealthy)
                .put("FailureTolerance", Math.max(0, reachableVoters - (voters.size() / 2 + 1)));
        json.set("Alarms", Json.MAPPER.valueToTree(alarms));
        ArrayNode servers = json.putArray("Servers");
        members.forEach(member -> servers.addObject()
                .put("ID", Long.toHexString(member.getID()))
                .put("Name", member.getName())
                .put("Address", ConsulStatusRoutes.address(member))
                .put("SerfStatus", reachable.contains(member.getID()) ? "alive" : "failed")
                .put("Leader", member.getID() == leader)
                .put("Voter", !member.getIsLearner())
                .put("Healthy", acceptsWrites && reachable.contains(member.getID())));
        return WebResponse.json(isHealthy ? 200 : 429, json + "\n");
    }
}
