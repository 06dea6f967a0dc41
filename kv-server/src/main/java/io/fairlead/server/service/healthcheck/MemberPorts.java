package io.fairlead.server.service.healthcheck;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import io.fairlead.kv.proto.Member;
import io.fairlead.server.common.Json;
import io.fairlead.server.members.PeerFanOut;
import io.fairlead.server.members.PeerHttpHandler;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Asks the members on which ports they listen, because the member list has only advertised URLs. <b>Threads:</b> any. */
public final class MemberPorts {
    private static final String PEER_PATH = "/fairlead/ports";

    private final PeerFanOut peers;
    private final long self;
    private final CompletionStage<Set<Integer>> ownPorts;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();

    /** The ports of a member, and the addresses of its machine. */
    record Report(Set<Integer> ports, Set<String> addresses) {}

    /** Reports {@code ownPorts} to the other members. The stage completes when all adapters have started. */
    public MemberPorts(PeerFanOut peers, PeerHttpHandler handler, long self, CompletionStage<Set<Integer>> ownPorts) {
        this.peers = peers;
        this.self = self;
        this.ownPorts = ownPorts;
        handler.add(PEER_PATH, query -> ownPorts.thenApply(MemberPorts::ownReport));
    }

    private static String ownReport(Set<Integer> ports) {
        Set<String> addresses = MemberAddresses.ofThisMachine().stream()
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .map(NetUtil::toAddressString)
                .collect(Collectors.toSet());
        return Json.MAPPER.valueToTree(new Report(ports, addresses)).toString();
    }

    /** A member that has never responded, such as one of an earlier release, is assumed to use this member's ports. */
    CompletableFuture<MemberAddresses> resolve(HostResolver resolver) {
        return ownPorts.thenCompose(own -> peers.query(PEER_PATH).thenCompose(responses -> {
                    responses.forEach(this::remember);
                    List<Member> members = peers.members();
                    reports.keySet()
                            .retainAll(members.stream().map(Member::getID).toList());
                    Map<Member, Report> all = new HashMap<>();
                    members.forEach(one -> all.put(one, reports.getOrDefault(one.getID(), new Report(own, Set.of()))));
                    return MemberAddresses.of(all, self, resolver);
                }))
                .toCompletableFuture();
    }

    private void remember(long member, String response) {
        try {
            reports.put(
                    member,
                    Json.MAPPER
                            .readerFor(Report.class)
                            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                            .readValue(response));
        } catch (JsonProcessingException malformed) {
            reports.remove(member);
        }
    }
}
