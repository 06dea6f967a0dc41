package io.fairlead.server.bootstrap;

import io.fairlead.server.HostPort;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.tls.TlsPort;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The TLS contexts of a server.
 *
 * @param clients for client connections; empty if no client port uses TLS
 * @param peers for peer connections; empty if they do not use TLS
 */
public record TlsContexts(Optional<TlsPort> clients, Optional<TlsPort> peers) {
    /**
     * Reads certificates and keys.
     *
     * @throws io.fairlead.server.StartException if one cannot be used; the message says which, and why
     */
    public static TlsContexts open(ServerConfig config) {
        Path selfSignedDirectory =
                config.dataDirectory().resolve("fixtures"); // where etcd keeps its self-signed certificates
        List<HostPortUrl> clients = Stream.concat(
                        Stream.of(config.listenClients(), config.listenMetrics()),
                        config.tlsOnlyPorts().stream().map(config::onClientHosts))
                .flatMap(Collection::stream)
                .filter(HostPortUrl::isSecure)
                .toList();
        return new TlsContexts(
                clients.isEmpty()
                        ? Optional.empty()
                        : Optional.of(TlsPort.open(
                                config.encryption().clients(),
                                config.encryption(),
                                selfSignedDirectory.resolve("client"),
                                hosts(clients, config.advertiseClientUrls()))),
                !config.listenPeer().isSecure()
                        ? Optional.empty()
                        : Optional.of(TlsPort.open(
                                config.encryption().peers(),
                                config.encryption(),
                                selfSignedDirectory.resolve("peer"),
                                hosts(config.listenPeers(), config.self().peerUrls()))));
    }

    private static List<String> hosts(List<HostPortUrl> listening, List<String> urls) {
        return Stream.concat(
                        listening.stream().map(HostPortUrl::toHostPort),
                        urls.stream().map(HostPort::parse))
                .map(HostPort::serverName)
                .toList();
    }
}
