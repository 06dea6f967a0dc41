package io.fairlead.server.tls;

import io.fairlead.raft.netty.Tls;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why client handshakes fail. Clients retry, and the log suppresses the repeated lines. Connections that only
 * probe the port, as load balancers do, are logged at debug level.
 */
final class HandshakeFailureLogger implements ObservedSslHandler.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeFailureLogger.class);

    private final FileReloader<CertifiedKey> identity;

    HandshakeFailureLogger(FileReloader<CertifiedKey> identity) {
        this.identity = identity;
    }

    @Override
    public void onFailure(Channel channel, String serverName, Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            LOG.debug("client disconnected before the TLS handshake: remote={}", channel.remoteAddress());
            return;
        }
        String reason = Tls.explain(failure);
        LOG.warn(
                "rejected connection on client endpoint: TLS handshake with a client failed: remote={} cause={}{}",
                host(channel.remoteAddress()),
                reason,
                Tls.isRefusedCertificate(failure)
                        ? advice(serverName.isEmpty() ? host(channel.localAddress()) : serverName)
                        : "");
    }

    /** Clients do not report why they reject a certificate, but the host that they requested is a hint. */
    private String advice(String requestedHost) {
        X509Certificate certificate = identity.cached().chain().get(0);
        return ". The certificate is " + SubjectAltNames.describe(certificate) + ", and the client connected to "
                + requestedHost
                + (SubjectAltNames.coversHost(certificate, requestedHost)
                        ? ": the client must trust the CA that signed the certificate"
                        : ", which the certificate does not cover: add it to the subject alternative names");
    }

    private static String host(SocketAddress address) {
        return address instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : String.valueOf(address);
    }
}
