package io.fairlead.server;

import io.fairlead.kv.watch.Watches;
import io.fairlead.server.common.Internal;
import io.fairlead.server.tls.Encryption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The validated configuration of a server, independent of its source (flags, environment or file).
 *
 * @param name this member's name
 * @param dataDirectory the data directory
 * @param listenClients the addresses on which the member listens for clients
 * @param advertiseClientUrls the URLs advertised to clients
 * @param listenPeer the first address on which the member listens for other members
 * @param members all initial members, including this one
 * @param self this member
 * @param clusterId the cluster ID
 * @param joining whether this member joins an existing cluster
 * @param heartbeatInterval how often an idle leader sends heartbeats
 * @param electionTimeout the shortest election timeout
 * @param maxRequestBytes the maximum size of a client request, in bytes
 * @param maxTxnOps the maximum number of operations in one transaction
 * @param watchProgressInterval how often idle watchers receive progress notifications, if they requested them
 * @param clusterToken the token that ids are derived from, together with peer URLs; empty if unknown
 * @param rules settings of the cluster and its store
 * @param clients settings of the client endpoints
 * @param auth authentication settings
 * @param encryption TLS settings for {@code https://} URLs
 * @param registry settings of the service registry
 * @param adapterOptions the adapter and other options that are set, by flag name. If {@code clients} has a component
 *     for an option, that component takes precedence
 * @param otherListenPeers further addresses on which the member listens for other members
 */
public record ServerConfig(
        String name,
        Path dataDirectory,
        List<HostPortUrl> listenClients,
        List<String> advertiseClientUrls,
        HostPortUrl listenPeer,
        List<ClusterMember> members,
        ClusterMember self,
        long clusterId,
        boolean joining,
        Duration heartbeatInterval,
        Duration electionTimeout,
        int maxRequestBytes,
        int maxTxnOps,
        Duration watchProgressInterval,
        String clusterToken,
        ClusterRules rules,
        ClientRules clients,
        AuthRules auth,
        Encryption encryption,
        RegistryRules registry,
        Map<String, String> adapterOptions,
        List<HostPortUrl> otherListenPeers) {

    /** The allowance for protocol overhead on top of a request, as in etcd. */
    private static final int OVERHEAD_BYTES = 512 * 1024;

    /** Settings with the defaults for the registry. */
    public ServerConfig(
            String name,
            Path dataDirectory,
            List<HostPortUrl> listenClients,
            List<String> advertiseClientUrls,
            HostPortUrl listenPeer,
            List<ClusterMember> members,
            ClusterMember self,
            long clusterId,
            boolean joining,
            Duration heartbeatInterval,
            Duration electionTimeout,
            int maxRequestBytes,
            int maxTxnOps,
            Duration watchProgressInterval,
            String clusterToken,
            ClusterRules rules,
            ClientRules clients,
            AuthRules auth,
            Encryption encryption) {
        this(
                name,
                dataDirectory,
                listenClients,
                advertiseClientUrls,
                listenPeer,
                members,
                self,
                clusterId,
                joining,
                heartbeatInterval,
                electionTimeout,
                maxRequestBytes,
                maxTxnOps,
                watchProgressInterval,
                clusterToken,
                rules,
                clients,
                auth,
                encryption,
                RegistryRules.DEFAULTS,
                Map.of(),
                List.of());
    }

    /** Settings with a watch progress interval of 10 minutes. */
    public ServerConfig(
            String name,
            Path dataDirectory,
            List<HostPortUrl> listenClients,
            List<String> advertiseClientUrls,
            HostPortUrl listenPeer,
            List<ClusterMember> members,
            ClusterMember self,
            long clusterId,
            boolean joining,
            Duration heartbeatInterval,
            Duration electionTimeout,
            int maxRequestBytes,
            int maxTxnOps) {
        this(
                name,
                dataDirectory,
                listenClients,
                advertiseClientUrls,
                listenPeer,
                members,
                self,
                clusterId,
                joining,
                heartbeatInterval,
                electionTimeout,
                maxRequestBytes,
                maxTxnOps,
                Watches.PROGRESS_INTERVAL,
                "",
                ClusterRules.DEFAULTS,
                ClientRules.DEFAULTS,
                AuthRules.DEFAULTS,
                Encryption.DEFAULTS);
    }

    /** The maximum request size including protocol overhead. */
    @Internal
    public int maxMessageBytes() {
        return maxRequestBytes + OVERHEAD_BYTES;
    }

    /** The minimum lease TTL. A lease must outlive a leader change; etcd's minimum is 2 seconds by default. */
    @Internal
    public long minTtlSeconds() {
        return Math.max(2, (electionTimeout.toMillis() * 3 / 2 + 999) / 1000);
    }

    /** {@return the addresses that serve only the health and metrics endpoints} */
    public List<HostPortUrl> listenMetrics() {
        return clients.listenMetrics().stream().map(HostPortUrl::of).distinct().toList();
    }

    /** All addresses on which the member listens for other members. */
    @Internal
    public List<HostPortUrl> listenPeers() {
        return Stream.concat(Stream.of(listenPeer), otherListenPeers.stream()).toList();
    }

    /** Returns the port on each host that serves clients; empty if the port is not positive. */
    @Internal
    public List<HostPortUrl> onClientHosts(int port) {
        return HostPortUrl.onHostsOf(listenClients, port, tlsOnlyPorts().contains(port));
    }

    /** The adapters' ports that use TLS whatever the schemes of the client URLs. */
    @Internal
    public List<Integer> tlsOnlyPorts() {
        String ports = adapterOptions.get("tls-only-ports");
        return ports == null
                ? List.of()
                : Stream.of(ports.split(",", -1)).map(Integer::valueOf).toList();
    }

    /** Returns a copy with the given cluster and member ids instead of those derived from the options. */
    @Internal
    public ServerConfig withIds(long knownCluster, long knownMember) {
        return new ServerConfig(
                name,
                dataDirectory,
                listenClients,
                advertiseClientUrls,
                listenPeer,
                members,
                new ClusterMember(self.name(), self.peerUrls(), knownMember),
                knownCluster,
                joining,
                heartbeatInterval,
                electionTimeout,
                maxRequestBytes,
                maxTxnOps,
                watchProgressInterval,
                clusterToken,
                rules,
                clients,
                auth,
                encryption,
                registry,
                adapterOptions,
                otherListenPeers);
    }

    /**
     * A listen address.
     *
     * @param host a name or an address, or the path of a Unix socket
     * @param port 1 to 65535; 0 to let the system choose; -1 for a Unix socket
     * @param isSecure whether the address uses TLS
     */
    public record HostPortUrl(String host, int port, boolean isSecure) {
        /** A plaintext address. */
        public HostPortUrl(String host, int port) {
            this(host, port, false);
        }

        @Internal
        public static HostPortUrl of(HostPort address) {
            return new HostPortUrl(
                    address.host().isEmpty() ? "0.0.0.0" : address.host(), address.port(), address.isSecure());
        }

        /** Returns the port on each host, or on loopback if there are only Unix sockets; empty if it is not positive. */
        @Internal
        public static List<HostPortUrl> onHostsOf(List<HostPortUrl> addresses, int port) {
            return onHostsOf(addresses, port, false);
        }

        /** As above, and with TLS on every host if {@code isTlsOnly}. */
        @Internal
        public static List<HostPortUrl> onHostsOf(List<HostPortUrl> addresses, int port, boolean isTlsOnly) {
            if (port <= 0 || addresses.isEmpty()) {
                return List.of();
            }
            Map<String, HostPortUrl> byHost = new LinkedHashMap<>();
            addresses.stream()
                    .filter(address -> !address.isUnixSocket())
                    .forEach(address -> byHost.putIfAbsent(
                            address.host, new HostPortUrl(address.host, port, isTlsOnly || address.isSecure)));
            return byHost.isEmpty()
                    ? List.of(new HostPortUrl("127.0.0.1", port, isTlsOnly || addresses.get(0).isSecure))
                    : List.copyOf(byHost.values());
        }

        /** Whether this is a Unix socket, whose path is {@link #host}. */
        @Internal
        public boolean isUnixSocket() {
            return port == HostPort.NO_PORT;
        }

        @Internal
        public HostPort toHostPort() {
            return new HostPort(isSecure, host, port);
        }

        @Override
        public String toString() {
            return toHostPort().toString();
        }
    }
}
