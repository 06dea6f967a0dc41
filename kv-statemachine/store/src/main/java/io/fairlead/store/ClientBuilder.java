package io.fairlead.store;

import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.remote.StoreProbe;
import io.fairlead.store.client.Endpoint;
import io.fairlead.store.client.ServerSelector;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link FairleadStore} that keeps its data on Fairlead servers. An invalid value causes an {@link
 * IllegalArgumentException}.
 */
public final class ClientBuilder {
    private static final Duration MIN_PROBE_INTERVAL = Duration.ofMillis(250);
    private static final Duration MAX_PROBE_INTERVAL = Duration.ofSeconds(2);

    /** Finding that a server hangs takes two intervals, and must leave time to renew the lease on another. */
    private static final int PROBES_PER_TTL = 8;

    private final List<String> endpoints;
    private Supplier<ClientToken> token = () -> ClientToken.NONE;
    private @Nullable ClientTls tls;
    private @Nullable String namespace;
    private KeyLayout.Prefixed layout = KeyLayout.below(KeyLayout.DEFAULT_PREFIX);
    private Duration requestTimeout = BuilderChecks.DEFAULT_REQUEST_TIMEOUT;
    private Duration leaseTtl = BuilderChecks.DEFAULT_LEASE_TTL;
    private String instanceName = "";

    ClientBuilder(Collection<String> lists) {
        endpoints = Addresses.split(lists).toList();
        BuilderChecks.require(!endpoints.isEmpty(), "connect() needs at least one endpoint");
    }

    /**
     * Sets the API token, which is needed when authentication is enabled. If it ends, the locks of this client expire.
     *
     * @param apiToken needs a grant on the key prefix
     * @return this builder
     */
    public ClientBuilder token(String apiToken) {
        ClientToken fixed = ClientToken.of(apiToken);
        token = () -> fixed;
        return this;
    }

    /**
     * Reads the API token from a file instead, and again every second. To keep locks and watches, revoke the old token no
     * sooner than {@link #leaseTtl} after the file has changed.
     *
     * @param file has only the token
     * @return this builder
     */
    public ClientBuilder tokenFile(Path file) {
        token = () -> ClientToken.in(file);
        return this;
    }

    /**
     * Uses TLS. Without this, {@code https} endpoints are verified with the JVM's trust store. TLS files are
     * read again for each connection.
     *
     * @param ca a PEM file with the authorities that sign the servers' certificates
     * @return this builder
     */
    public ClientBuilder tls(Path ca) {
        tls = new ClientTls(() -> build(SslContextBuilder.forClient().trustManager(readable(ca))));
        return this;
    }

    /**
     * Uses TLS with a client certificate, from PEM files. Without a token, its common name is the user.
     *
     * @param certificate this client's certificate chain
     * @param key its private key in PKCS#8 format, without a password
     * @param ca the authorities that sign the servers' certificates
     * @return this builder
     */
    public ClientBuilder tls(Path certificate, Path key, Path ca) {
        tls = new ClientTls(() -> {
            PeerTls.requireMatch(certificate, key);
            return build(SslContextBuilder.forClient()
                    .keyManager(readable(certificate), readable(key))
                    .trustManager(readable(ca)));
        });
        return this;
    }

    /**
     * Uses TLS. Host names are always verified.
     *
     * @param context trusts the servers, and has a key if they require a client certificate
     * @return this builder
     */
    public ClientBuilder tls(SSLContext context) {
        return tls(() -> context);
    }

    /**
     * Uses TLS with settings that can be renewed.
     *
     * @param contexts called now and for each connection; if it throws later, the previous context is used
     * @return this builder
     */
    public ClientBuilder tls(Supplier<SSLContext> contexts) {
        tls = new ClientTls(() -> PeerTls.wrap(contexts.get(), true));
        return this;
    }

    /**
     * Puts the store into a namespace, whose grants and quota then apply. The {@linkplain #keyPrefix key prefix} names
     * the store within it. This needs feature level 5.
     *
     * @param name by default, the store is outside all namespaces
     * @return this builder
     */
    public ClientBuilder namespace(String name) {
        BuilderChecks.require(!name.isBlank(), "the namespace must not be blank");
        namespace = name;
        return this;
    }

    /**
     * Sets where the data lies on the servers. Clients with the same prefix share their maps, counters and locks.
     *
     * @param prefix {@code fairlead-store/} by default; a missing final slash is added
     * @return this builder
     */
    public ClientBuilder keyPrefix(String prefix) {
        layout = KeyLayout.below(prefix);
        return this;
    }

    /**
     * Sets how long an operation may take, including the search for a server.
     *
     * @param timeout from 1 ms to 1 day; 10 seconds by default
     * @return this builder
     */
    public ClientBuilder requestTimeout(Duration timeout) {
        requestTimeout = BuilderChecks.requestTimeout(timeout);
        return this;
    }

    /**
     * Sets how long the locks of this client, and the entries that end with it, outlast a crash or a partition.
     *
     * @param ttl whole seconds, from 1 second to 1 day; 10 seconds by default
     * @return this builder
     */
    public ClientBuilder leaseTtl(Duration ttl) {
        leaseTtl = BuilderChecks.leaseTtl(ttl);
        return this;
    }

    /**
     * Names this process in {@link FairleadStore#locks}.
     *
     * @param name at most 256 bytes in UTF-8; by default the process ID and the host name
     * @return this builder
     */
    public ClientBuilder instanceName(String name) {
        instanceName = BuilderChecks.instanceName(name);
        return this;
    }

    /**
     * Starts the client. It does not wait for a server; see {@link FairleadStore#awaitReady}.
     *
     * @return the store, which keeps the JVM running until it is closed
     */
    public FairleadStore open() {
        boolean usesTls = tls != null
                || endpoints.stream()
                        .anyMatch(text -> Endpoint.parse(text, false).usesTls());
        List<Endpoint> parsed = endpoints.stream()
                .map(text -> Endpoint.parse(text, usesTls))
                .distinct()
                .toList();
        Duration interval = Collections.max(List.of(
                MIN_PROBE_INTERVAL, Collections.min(List.of(MAX_PROBE_INTERVAL, leaseTtl.dividedBy(PROBES_PER_TTL)))));
        KeyLayout.Prefixed keys = namespace == null ? layout : layout.inNamespace(namespace);
        StoreProbe probe =
                StoreProbe.newBuilder().setKeyPrefixBytes(keys.prefix()).build();
        Supplier<SslContext> byDefault = () -> build(SslContextBuilder.forClient());
        StoreClient client = new StoreClient(
                keys,
                new ServerSelector.Options(parsed, probe, interval, requestTimeout),
                Objects.requireNonNullElse(tls, usesTls && tls == null ? new ClientTls(byDefault) : byDefault),
                token.get(),
                leaseTtl);
        return new FairleadStore(client, leaseTtl, instanceName);
    }

    private static File readable(Path file) {
        BuilderChecks.require(Files.isReadable(file), "the TLS file " + file + " cannot be read");
        return file.toFile();
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(SslProvider.JDK).build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("the TLS settings cannot be used: " + e, e);
        }
    }
}
