package io.fairlead.server.members;

import io.fairlead.server.common.Json;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Probes the peer ports of members.
 *
 * <p><b>Threads:</b> any that may block.
 */
public final class PeerHealthProbe {

    private final long self;
    private final long clusterId;
    private final Collection<String> urls;
    private final Optional<TlsPort> tls;

    /**
     * Creates a probe for the known peers.
     *
     * @param self this member's id
     * @param urls the peer URLs of the other members
     * @param tls the TLS settings for peers, if they use TLS
     */
    public PeerHealthProbe(long self, long clusterId, Collection<String> urls, Optional<TlsPort> tls) {
        this.self = self;
        this.clusterId = clusterId;
        this.urls = urls;
        this.tls = tls;
    }

    /**
     * Returns whether any peer follows a leader other than this member. If that is still true after an election
     * timeout, a majority is running without this member and has all acknowledged writes.
     */
    public boolean anyFollowsOtherLeader() {
        return urls.stream().anyMatch(this::followsOtherLeader);
    }

    private boolean followsOtherLeader(String url) {
        try {
            PeerResponse response = PeerResponse.fetch(List.of(url), PeerHttpHandler.STATE, tls);
            long leader = Long.parseUnsignedLong(
                    Json.MAPPER.readTree(response.body()).path("leader").asText("0"), 16);
            return response.clusterId() == clusterId && leader != 0 && leader != self;
        } catch (IOException | NumberFormatException e) {
            return false; // Another peer may respond.
        }
    }
}
