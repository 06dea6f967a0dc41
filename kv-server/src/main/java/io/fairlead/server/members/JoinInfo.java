package io.fairlead.server.members;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.common.Json;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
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
 */
public record JoinInfo(long clusterId, Map<Long, List<String>> peerUrls) {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Tries the peer URLs in order until one responds. Blocks. If a request times out, they are retried for up to 30
     * seconds.
     *
     * @param tls the TLS settings for peers, if they use TLS
     * @throws IOException if no peer responds; the message lists each failure
     */
    public static JoinInfo fetch(Collection<String> urls, Optional<TlsPort> tls) throws IOException {
        long begun = System.nanoTime();
        while (true) {
            List<String> failures = new ArrayList<>();
            boolean anyTimedOut = false;
            for (String url : urls) {
                try {
                    return fetchFrom(url, tls);
                } catch (IOException | IllegalArgumentException e) {
                    failures.add(url + ": " + e);
                    anyTimedOut |= e instanceof SocketTimeoutException;
                }
            }
            if (!anyTimedOut || System.nanoTime() - begun > RETRY_TIMEOUT.toNanos()) {
                throw new IOException(String.join("; ", failures));
            }
        }
    }

    static JoinInfo fetchFrom(String url, Optional<TlsPort> tls) throws IOException {
        PeerResponse response = PeerResponse.fetch(List.of(url), "/members", tls);
        Map<Long, List<String>> members = new LinkedHashMap<>();
        JsonNode list = Json.MAPPER.readTree(response.body());
        if (!list.isArray()) {
            throw new IOException("the response is not a list of members: check the peer URLs in --initial-cluster");
        }
        for (JsonNode member : list) {
            List<String> peerUrls = new ArrayList<>();
            member.required("peerURLs").forEach(peerUrl -> peerUrls.add(peerUrl.asText()));
            members.put(member.required("id").longValue(), peerUrls);
        }
        return new JoinInfo(response.clusterId(), members);
    }

    /** Returns the id of the member that has one of these peer URLs. */
    public Optional<Long> memberAt(Collection<String> urls) {
        return peerUrls.entrySet().stream()
                .filter(member -> member.getValue().stream().anyMatch(urls::contains))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
