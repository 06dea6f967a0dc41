package io.fairlead.raft.netty;

import io.fairlead.raft.InvalidConfigException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The TLS settings for connections between members. TLS is always mutual (mTLS): both members present a certificate,
 * and each trusts only certificates that the given certificate authorities (CAs) signed.
 */
public final class Tls {
    private static final Pattern ALERT = Pattern.compile(".*fatal alert: (\\w+).*", Pattern.DOTALL);
    /** The TLS alerts that mean that the remote side rejected a certificate. */
    private static final Set<String> CERTIFICATE_ALERTS = Set.of(
            "bad_certificate",
            "unsupported_certificate",
            "certificate_revoked",
            "certificate_expired",
            "certificate_unknown",
            "certificate_required",
            "unknown_ca");

    /** The JDK's error message when OpenSSL rejects a certificate with an unencrypted alert, as it does in TLS 1.3. */
    private static final String PLAIN_ALERT = "Insufficient buffer remaining for AEAD cipher fragment (2)";

    private final SslContext client;
    private final SslContext server;
    private final Executor handshakes;

    private Tls(SslContext client, SslContext server, Executor handshakes) {
        this.client = client;
        this.server = server;
        this.handshakes = handshakes;
    }

    /**
     * Loads the key and the certificates from PEM files.
     *
     * @param certificateChain this member's certificate, followed by any intermediate certificates
     * @param privateKey the private key of the first certificate, in PKCS#8 format, without a password
     * @param trustedAuthorities the certificates of the CAs that sign the members' certificates
     * @param checkHostNames whether to verify that a peer's certificate matches the host name of an outbound
     *     connection; without this check, any member can impersonate any other
     * @return the settings for outbound and inbound connections
     * @throws InvalidConfigException if a file cannot be used; the message names it
     */
    public static Tls ofPem(Path certificateChain, Path privateKey, Path trustedAuthorities, boolean checkHostNames) {
        List<String> problems = new ArrayList<>();
        checkReadable(problems, "certificate chain", certificateChain);
        checkReadable(problems, "private key", privateKey);
        checkReadable(problems, "trusted CA certificates", trustedAuthorities);
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        File chain = certificateChain.toFile();
        File key = privateKey.toFile();
        File trusted = trustedAuthorities.toFile();
        try {
            SslContext client = SslContextBuilder.forClient()
                    .keyManager(chain, key)
                    .trustManager(trusted)
                    .endpointIdentificationAlgorithm(checkHostNames ? "HTTPS" : null)
                    .build();
            SslContext server = SslContextBuilder.forServer(chain, key)
                    .trustManager(trusted)
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
            return new Tls(client, server, Runnable::run);
        } catch (SSLException | IllegalArgumentException e) {
            throw new InvalidConfigException(List.of("the TLS files " + certificateChain + ", " + privateKey + " and "
                    + trustedAuthorities + " cannot be used: " + e));
        }
    }

    /**
     * Uses existing SSL contexts, for example with other providers, key stores or cipher suites.
     *
     * @param client the context for outbound connections; it must have a key and trust the CAs of the other members
     * @param server the context for inbound connections; it must require a client certificate
     * @return the settings for outbound and inbound connections; host names are verified if {@code client} verifies
     *     them
     * @throws InvalidConfigException if {@code client} is a server context or {@code server} is a client context
     */
    public static Tls of(SslContext client, SslContext server) {
        return of(client, server, Runnable::run);
    }

    /**
     * Works like {@link #of(SslContext, SslContext)}, but uses an executor so that handshakes do not delay other
     * connections.
     *
     * @param client the context for outbound connections
     * @param server the context for inbound connections
     * @param handshakes runs the slow key and certificate operations of a handshake, which may block on disk I/O or DNS
     *     lookups
     * @return the settings for outbound and inbound connections
     * @throws InvalidConfigException if {@code client} is a server context or {@code server} is a client context
     */
    public static Tls of(SslContext client, SslContext server, Executor handshakes) {
        List<String> problems = new ArrayList<>();
        if (!client.isClient()) {
            problems.add("the SslContext for outbound connections is a server context; build it with"
                    + " SslContextBuilder.forClient()");
        }
        if (!server.isServer()) {
            problems.add("the SslContext for inbound connections is a client context; build it with"
                    + " SslContextBuilder.forServer()");
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems);
        }
        return new Tls(client, server, handshakes);
    }

    /**
     * Describes why a TLS handshake failed.
     *
     * @param failure the exception from Netty or the JDK
     * @return a short description of what the remote side did, for a log line
     */
    public static String explain(Throwable failure) {
        Throwable cause = unwrapDecoderException(failure);
        if (cause instanceof NotSslRecordException) {
            return "the remote side does not use TLS, which this port requires";
        }
        if (cause instanceof ClosedChannelException) {
            return "the connection was closed during the handshake, for example after a timeout";
        }
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        if (message.startsWith(PLAIN_ALERT)) {
            // The JDK cannot decode this alert, so a rejected certificate and a timeout look the same.
            return "the remote side aborted the handshake: it has timed out, or rejected the certificate of this member";
        }
        if (message.contains("Empty client certificate chain")) {
            return "the remote side did not present the required certificate";
        }
        Matcher alert = ALERT.matcher(message);
        String code = alert.matches() ? " (" + alert.group(1) + ")" : "";
        if (isRefusedCertificate(failure)) {
            return "the remote side rejected the certificate of this member" + code;
        }
        return code.isEmpty() ? message : "the remote side aborted the handshake" + code;
    }

    /**
     * Checks whether a handshake failed because the remote side rejected this side's certificate.
     *
     * @param failure the exception from Netty or the JDK
     * @return whether the remote side rejected the certificate, or sent an unreadable alert that may mean so
     */
    public static boolean isRefusedCertificate(Throwable failure) {
        String message = String.valueOf(unwrapDecoderException(failure).getMessage());
        Matcher alert = ALERT.matcher(message);
        return message.startsWith(PLAIN_ALERT) || (alert.matches() && CERTIFICATE_ALERTS.contains(alert.group(1)));
    }

    /** Describes a failure of an outbound connection if the TLS settings of the two sides do not match. */
    static Optional<String> describeRejection(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return Optional.of(
                        "the remote side does not use TLS, but this member does; enable TLS on both or on neither");
            }
            if (cause instanceof CertificateException) {
                return Optional.of("this member rejected the certificate of the remote side, which must"
                        + " be signed by a trusted CA and match the address: " + cause.getMessage());
            }
        }
        return isRefusedCertificate(failure)
                ? Optional.of(explain(failure) + "; it must be valid, and signed by a CA that the remote side trusts")
                : Optional.empty();
    }

    /** Returns whether inbound connections need a certificate. An application's own context may not require one. */
    boolean requiresClientCertificate() {
        SSLEngine engine = server.newEngine(ByteBufAllocator.DEFAULT);
        try {
            return engine.getNeedClientAuth();
        } finally {
            ReferenceCountUtil.release(engine);
        }
    }

    /** Returns the verified certificate chain of the remote side, or an empty list if it presented none. */
    static List<X509Certificate> peerCertificates(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            return handler == null
                    ? List.of()
                    : Stream.of(handler.engine().getSession().getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    private static Throwable unwrapDecoderException(Throwable failure) {
        return failure instanceof DecoderException
                        && !(failure instanceof NotSslRecordException)
                        && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    private static void checkReadable(List<String> problems, String name, Path file) {
        if (!Files.isReadable(file)) {
            problems.add("the TLS file " + file + " (" + name + ") cannot be read");
        }
    }

    /** Creates the TLS handler for an outbound connection. */
    SslHandler newClientHandler(Channel channel, Address address) {
        return client.newHandler(channel.alloc(), address.tlsServerName(), address.port(), handshakes);
    }

    /** Creates the TLS handler for an inbound connection. */
    SslHandler newServerHandler(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote && remote.getAddress() != null
                ? server.newHandler(channel.alloc(), remote.getAddress().getHostAddress(), remote.getPort(), handshakes)
                : server.newHandler(channel.alloc(), handshakes);
    }
}
