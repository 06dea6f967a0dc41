package io.fairlead.server.transport;

import io.fairlead.server.tls.TlsPort;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.util.LinkedHashSet;

/** Configures TLS on the Vert.x client ports, which all share one {@link SslContext}. */
final class ClientTls {
    private final TlsPort port;
    private final SslContext context;
    private final boolean clientCertAuth;

    /** @param clientCertAuth whether client certificates identify users */
    ClientTls(TlsPort port, boolean clientCertAuth) {
        this.port = port;
        this.context = port.forClients();
        this.clientCertAuth = clientCertAuth;
    }

    /** Configures a port to accept only TLS. */
    void configure(HttpServerOptions options) {
        options.setSsl(true)
                .setUseAlpn(true)
                .setKeyCertOptions(
                        KeyCertOptions.wrap(port.keyManager())) // Already in the context, but Vert.x requires them.
                .setSslEngineOptions(new FixedSslEngineOptions(context))
                .setEnabledSecureTransportProtocols(new LinkedHashSet<>(port.versions()));
    }

    /** Configures a plaintext port to accept TLS as well, which {@link TlsDetector} then starts. */
    void configureOptional(HttpServerOptions options) {
        options.setSslEngineOptions(new FixedSslEngineOptions(context));
    }

    /** Must be called for each new connection. */
    void initConnection(Channel channel) {
        if (!clientCertAuth) {
            ClientCertificate.ignore(channel);
        }
    }
}
