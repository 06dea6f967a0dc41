package io.fairlead.server.bootstrap;

import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.members.JoinInfo;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A member's resolved identity.
 *
 * @param config the configuration with the member's ids
 * @param peers peer addresses by id, if they were fetched from the cluster
 */
record MemberIdentity(ServerConfig config, Map<Long, String> peers) {
    /**
     * Resolves the ids. A joining member fetches them from the cluster, which assigned its id when it was added.
     * Blocks.
     *
     * @throws io.fairlead.server.StartException if the cluster does not know the member; the message says how to add it
     */
    static MemberIdentity resolve(ServerConfig config, Optional<TlsPort> tls) throws IOException {
        if (!config.joining() || DataDirectory.isUsed(config.dataDirectory())) {
            return new MemberIdentity(config, Map.of());
        }
        JoinInfo joinInfo = fetchJoinInfo(config, tls);
        long id = joinInfo.memberAt(config.self().peerUrls())
                .orElseThrow(() -> new StartException(
                        "the cluster has no member at " + config.self().peerUrls()
                                + ": add it first with 'etcdctl member add " + config.name() + " --peer-urls="
                                + String.join(",", config.self().peerUrls()) + "'; the current peer URLs are "
                                + joinInfo.peerUrls().values()));
        Map<Long, String> peers = new TreeMap<>();
        joinInfo.peerUrls().forEach((member, urls) -> {
            if (member != id) {
                peers.put(member, HostPort.addressOf(urls));
            }
        });
        return new MemberIdentity(config.withIds(joinInfo.clusterId(), id), peers);
    }

    private static JoinInfo fetchJoinInfo(ServerConfig config, Optional<TlsPort> tls) {
        List<String> others = config.members().stream()
                .filter(member -> !member.equals(config.self()))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        if (others.isEmpty()) {
            throw new StartException(
                    "--initial-cluster-state is existing, but --initial-cluster lists no other member: it"
                            + " must list the members of the cluster to join");
        }
        try {
            return JoinInfo.fetch(others, tls);
        } catch (IOException e) {
            throw new StartException(
                    "--initial-cluster-state is existing, but no other member in --initial-cluster responds: "
                            + e.getMessage(),
                    e);
        }
    }
}
