package io.fairlead.server.bootstrap;

import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.StartException;
import io.fairlead.server.members.JoinInfo;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's resolved identity.
 *
 * @param config the configuration with the member's ids
 * @param peers peer addresses by id, if they were fetched from the cluster
 */
record MemberIdentity(ServerConfig config, Map<Long, String> peers) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIdentity.class);

    /**
     * Resolves the IDs. A member with data has them in its data directory. One without takes them from a running
     * cluster, and derives them from the options only if it finds none. Blocks.
     *
     * @throws StartException if the member has to join a cluster, but cannot; the message says why
     */
    static MemberIdentity resolve(ServerConfig options, ClusterSearch search, Optional<TlsPort> tls)
            throws IOException {
        Path data = options.dataDirectory();
        boolean isUsed = DataDirectory.isUsed(data);
        // Without peers in the options, the stored IDs keep even an empty member from bootstrapping a cluster alone.
        if (isUsed && (search.peerUrls().isEmpty() || !UnusedIdentity.isIn(data))) {
            return new MemberIdentity(DataDirectory.withStoredIds(options), Map.of());
        }
        Optional<MemberIdentity> found = search.find().join();
        MemberIdentity identity;
        if (found.isPresent()) {
            identity = found.get();
            LOG.info(
                    "joining the running cluster with an empty data directory: member={} cluster={}",
                    Long.toHexString(identity.config.self().id()),
                    Long.toHexString(identity.config.clusterId()));
        } else if (!options.joining()) {
            identity = new MemberIdentity(options, Map.of());
        } else if (isUsed) {
            identity = new MemberIdentity(DataDirectory.withStoredIds(options), Map.of());
        } else {
            identity = of(options, fetchJoinInfo(search.peerUrls(), tls));
        }
        UnusedIdentity.discardUnless(data, identity);
        return identity;
    }

    boolean isFromCluster() {
        return !peers.isEmpty();
    }

    boolean hasIds(long clusterId, long memberId) {
        return config.clusterId() == clusterId && config.self().id() == memberId;
    }

    /** The identity of the member with this member's peer URL. Throws a {@link StartException} if there is none. */
    static MemberIdentity of(ServerConfig config, JoinInfo joinInfo) {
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

    private static JoinInfo fetchJoinInfo(List<String> others, Optional<TlsPort> tls) {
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
