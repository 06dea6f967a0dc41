package io.fairlead.server.members;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The information that a joining member fetches from the cluster.
 *
 * @param clusterId the cluster id
 * @param peerUrls the peer URLs of all members, by id
 * @param names the names of the members that have published one, by id
 */
public record JoinInfo(long clusterId, Map<Long, List<String>> peerUrls, Map<Long, String> names) {
    /**
     * Fetches the member list from a peer. Blocks.
     *
     * @param tls the TLS settings for peers, if they use TLS
     */
    public static JoinInfo fetchFrom(String url, Optional<TlsPort> tls) throws IOException {
        PeerResponse response = PeerResponse.fetch(List.of(url), "/members", tls);
        Map<Long, List<String>> members = new LinkedHashMap<>();
        Map<Long, String> names = new LinkedHashMap<>();
        JsonNode list = Json.MAPPER.readTree(response.body());
        if (!list.isArray()) {
            throw new IOException("the response is not a list of members: check the peer URLs in --initial-cluster");
        }
        for (JsonNode member : list) {
            long id = member.required("id").longValue();
            List<String> peerUrls = new ArrayList<>();
            member.required("peerURLs").forEach(peerUrl -> peerUrls.add(peerUrl.asText()));
            members.put(id, peerUrls);
            if (member.has("name")) {
                names.put(id, member.path("name").asText());
            }
        }
        return new JoinInfo(response.clusterId(), members, names);
    }

    /** Returns the id of the member that has one of these peer URLs. */
    public Optional<Long> memberAt(Collection<String> urls) {
        return peerUrls.entrySet().stream()
                .filter(member -> member.getValue().stream().anyMatch(urls::contains))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
