package io.fairlead.server.tls;

import io.fairlead.raft.netty.Tls;
import io.fairlead.server.StartException;
import io.fairlead.server.common.DaemonThreads;
import io.fairlead.server.common.Internal;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates the SSL contexts for either client or peer connections. Uses the JDK's engine (decision 14), with the
 * ciphers of {@link NativeCrypto}.
 */
public final class TlsPort {

    private static final int MAX_THREADS = 4;
    private static final long IDLE_SECONDS = 10;
    /** Runs the slow parts of handshakes, which would delay the other connections of an event loop. */
    @Internal
    public static final Executor HANDSHAKES =
            DaemonThreads.pool("tls-handshake", MAX_THREADS, IDLE_SECONDS, Integer.MAX_VALUE);

    private final TlsRules rules;
    private final Encryption encryption;
    private final boolean isSelfSigned;
    private final KeyFiles files;
    private final FileReloader<CertifiedKey> identity;
    private final ReloadingKeyManager keyManager;
    private @Nullable ReloadingTrustManager trustManager;
    private @Nullable FileReloader<CertifiedKey> callingIdentity;

    private TlsPort(TlsRules rules, Encryption encryption, boolean isSelfSigned, KeyFiles files) {
        this.rules = rules;
        this.encryption = encryption;
        this.isSelfSigned = isSelfSigned;
        this.files = files;
        this.identity = identity(files);
        this.keyManager = new ReloadingKeyManager(identity);
    }

    /**
     * Loads the certificate and key.
     *
     * @param selfSignedDirectory the directory for a self-signed certificate, if one is needed
     * @param hosts the hosts of a self-signed certificate
     * @throws StartException if a file cannot be used; the message says which, and why
     */
    public static TlsPort open(
            TlsRules rules, Encryption encryption, Path selfSignedDirectory, Collection<String> hosts) {
        NativeCrypto.install();
        boolean isSelfSigned = !rules.inbound().areSet();
        KeyFiles files = isSelfSigned
                ? SelfSignedCertificates.loadOrCreate(selfSignedDirectory, hosts, encryption.selfSignedYears())
                : rules.inbound();
        return new TlsPort(rules, encryption, isSelfSigned, files);
    }

    /** {@return a key manager that reloads its files when they change} */
    @Internal
    public static X509ExtendedKeyManager keyManagerOf(KeyFiles files) {
        return new ReloadingKeyManager(identity(files));
    }

    /** {@return a trust manager for outbound connections that reloads its file when it changes} */
    @Internal
    public static TrustManager trustManagerOf(OptionFile authorities) {
        TlsRules none = TlsRules.NONE;
        return new ReloadingTrustManager(new TlsRules(
                none.inbound(),
                none.outbound(),
                authorities,
                none.revoked(),
                false,
                List.of(),
                List.of(),
                false,
                false));
    }

    private static FileReloader<CertifiedKey> identity(KeyFiles files) {
        return new FileReloader<>(List.of(files.certificate(), files.key()), () -> CertifiedKey.read(files));
    }

    /** Shared by inbound and outbound connections, so that files are read once. */
    private synchronized ReloadingTrustManager trustManager() {
        if (trustManager == null) {
            trustManager = new ReloadingTrustManager(rules);
        }
        return trustManager;
    }

    private synchronized FileReloader<CertifiedKey> callingIdentity() {
        if (callingIdentity == null) {
            callingIdentity = identity(rules.outbound());
        }
        return callingIdentity;
    }

    /**
     * Returns the certificates that the next handshake would use, by their usage: {@code server}, {@code client} or {@code ca}.
     * This reloads changed files, and so may block on the disk.
     */
    @Internal
    public synchronized Map<String, List<X509Certificate>> certificates() {
        return Map.of(
                "server",
                identity.get().chain(),
                "client",
                callingIdentity == null ? List.of() : callingIdentity.get().chain(),
                "ca",
                trustManager == null || !rules.trustedCas().isSet()
                        ? List.of()
                        : List.of(trustManager.getAcceptedIssuers()));
    }

    /** The key manager for inbound connections. */
    public X509ExtendedKeyManager keyManager() {
        return keyManager;
    }

    /** The enabled TLS versions. */
    public List<String> versions() {
        return encryption.versions();
    }

    /** The context for client connections, with HTTP/2 and HTTP/1.1. Handshake failures are logged. */
    public SslContext forClients() {
        return new ObservedSslContext(serverContext("h2", "http/1.1"), new HandshakeFailureLogger(identity));
    }

    /** The contexts for inbound and outbound peer connections. */
    public Tls forPeers() {
        return Tls.of(clientContext(), serverContext(), HANDSHAKES);
    }

    /** The context for inbound connections, with ALPN protocols in order of preference. */
    private SslContext serverContext(String... protocols) {
        SslContextBuilder builder = SslContextBuilder.forServer(keyManager);
        if (rules.requiresClientCertificates()) {
            builder.clientAuth(ClientAuth.REQUIRE).trustManager(trustManager());
        }
        SslContext context = build(builder, protocols);
        return encryption.ciphers().isEmpty() ? CipherOrder.followClientIfAesIsFast(context) : context;
    }

    /** The context for outbound connections. The remote certificate must be valid for the requested host. */
    public SslContext clientContext() {
        return build(SslContextBuilder.forClient()
                .keyManager(rules.outbound().areSet() ? new ReloadingKeyManager(callingIdentity()) : keyManager)
                .trustManager(
                        isSelfSigned ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0] : trustManager())
                .endpointIdentificationAlgorithm(null));
    }

    private SslContext build(SslContextBuilder builder, String... protocols) {
        if (!encryption.ciphers().isEmpty()) {
            builder.ciphers(encryption.ciphers(), SupportedCipherSuiteFilter.INSTANCE);
        } else {
            CipherOrder.putFastestFirst(builder);
        }
        if (protocols.length > 0) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    Protocol.ALPN,
                    SelectorFailureBehavior.NO_ADVERTISE,
                    SelectedListenerFailureBehavior.ACCEPT,
                    protocols));
        }
        try {
            return builder.sslProvider(SslProvider.JDK)
                    .protocols(encryption.versions())
                    .build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new StartException("TLS cannot be used with " + files.certificate() + ": " + e.getMessage(), e);
        }
    }
}
