package io.fairlead.store.spring;

import io.fairlead.store.ClientBuilder;
import io.fairlead.store.FairleadStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.springframework.util.unit.DataSize;

/** Checks that the properties fit together, and opens the store that they describe. */
final class StoreFactory {
    private final Function<String, SSLContext> sslContexts;
    private final boolean hasPeerList;
    private final boolean hasJoinList;
    private final Property<String> instanceName;
    private final Property<Duration> requestTimeout;
    private final Property<Duration> leaseTtl;
    private final Property<String> bundle;
    private final Property<String> trustedCa;
    private final Property<String> certificate;
    private final Property<String> privateKey;
    private final Property<List<String>> endpoints;
    private final Property<String> token;
    private final Property<String> tokenFile;
    private final Property<String> keyPrefix;
    private final Property<String> namespace;
    private final DiscoverySettings discovery;
    private final Property<String> directory;
    private final Property<String> address;
    private final Property<String> listenAddress;
    private final Property<List<String>> peers;
    private final Property<List<String>> join;
    private final Property<Boolean> allowJoining;
    private final Property<String> clusterName;
    private final Property<Duration> electionTimeout;
    private final Property<Duration> historyRetention;
    private final Property<DataSize> maxBytes;
    private final Property<String> restoreFrom;

    StoreFactory(
            FairleadStoreProperties properties, DiscoverySettings discovery, Function<String, SSLContext> sslContexts) {
        this.discovery = discovery;
        namespace = Property.of("namespace", properties.namespace());
        this.sslContexts = sslContexts;
        hasPeerList = properties.peers() != null;
        hasJoinList = properties.join() != null;
        instanceName = Property.of("instance-name", properties.instanceName());
        requestTimeout = Property.of("request-timeout", properties.requestTimeout());
        leaseTtl = Property.of("lease-ttl", properties.leaseTtl());
        bundle = Property.of("tls.bundle", properties.tls().bundle());
        trustedCa = Property.of("tls.trusted-ca", properties.tls().trustedCa());
        certificate = Property.of("tls.certificate", properties.tls().certificate());
        privateKey = Property.of("tls.private-key", properties.tls().privateKey());
        endpoints = Property.of("endpoints", properties.endpoints());
        token = Property.of("token", properties.token());
        tokenFile = Property.of("token-file", properties.tokenFile());
        keyPrefix = Property.of("key-prefix", properties.keyPrefix());
        directory = Property.of("directory", properties.directory());
        address = Property.of("address", properties.address());
        listenAddress = Property.of("listen-address", properties.listenAddress());
        peers = Property.of("peers", properties.peers());
        join = Property.of("join", properties.join());
        allowJoining = Property.of("allow-joining", properties.allowJoining());
        clusterName = Property.of("cluster-name", properties.clusterName());
        electionTimeout = Property.of("election-timeout", properties.electionTimeout());
        historyRetention = Property.of("history-retention", properties.historyRetention());
        maxBytes = Property.of("max-bytes", properties.maxBytes());
        restoreFrom = Property.of("restore-from", properties.restoreFrom());
    }

    FairleadStore open() {
        if (!endpoints.isSet() && !directory.isSet() && !discovery.endpoints().isSet()) {
            throw new IllegalArgumentException("set " + endpoints.name() + " to connect to servers, " + directory.name()
                    + " to embed a member, or fairlead.store.enabled=false");
        }
        bundle.excludes(trustedCa, certificate, privateKey);
        certificate.requires(privateKey, trustedCa);
        privateKey.requires(certificate, trustedCa);
        return directory.isSet() && !endpoints.isSet()
                ? embed()
                : connect(endpoints.isSet() ? endpoints : discovery.endpoints());
    }

    private FairleadStore connect(Property<List<String>> servers) {
        servers.excludes(
                directory,
                address,
                listenAddress,
                peers,
                join,
                allowJoining,
                clusterName,
                electionTimeout,
                historyRetention,
                maxBytes,
                restoreFrom);
        token.excludes(tokenFile);

        ClientBuilder builder = servers.map(FairleadStore::connect);
        if (!endpoints.isSet()) {
            inherit(builder);
        }
        namespace.ifSet(builder::namespace);
        instanceName.ifSet(builder::instanceName);
        requestTimeout.ifSet(builder::requestTimeout);
        leaseTtl.ifSet(builder::leaseTtl);
        token.ifSet(builder::token);
        tokenFile.ifSet(file -> builder.tokenFile(Path.of(file)));
        keyPrefix.ifSet(builder::keyPrefix);
        bundle.ifSet(name -> builder.tls(() -> sslContexts.apply(name)));
        if (certificate.isSet()) {
            pemFiles().ifSet(files -> builder.tls(files.certificate(), files.key(), files.ca()));
        } else {
            trustedCa.ifSet(file -> builder.tls(Path.of(file)));
        }
        return Property.of("*", builder).map(ClientBuilder::open);
    }

    private void inherit(ClientBuilder builder) {
        if (!token.isSet() && !tokenFile.isSet()) {
            discovery.setToken(builder);
        }
        if (!bundle.isSet() && !trustedCa.isSet()) {
            discovery.setTls(builder);
        }
        // An existing key prefix keeps its data.
        if (!keyPrefix.isSet()) {
            discovery.setLocation(builder);
        }
    }

    private FairleadStore embed() {
        directory.excludes(token, tokenFile, keyPrefix, namespace);
        join.excludes(restoreFrom);
        trustedCa.requires(certificate, privateKey);
        Stream.of(listenAddress, peers, join, bundle, certificate).forEach(property -> property.requires(address));
        if (Boolean.TRUE.equals(allowJoining.value())) {
            allowJoining.requires(address);
        }
        if (address.isSet() && (hasPeerList || hasJoinList) && !peers.isSet() && !join.isSet()) {
            throw new IllegalArgumentException(
                    (hasPeerList ? peers : join).name()
                            + " is empty, so this member would create a separate store: list the members, or remove the property");
        }

        FairleadStore.Builder builder = directory.map(path -> FairleadStore.builder(Path.of(path)));
        instanceName.ifSet(builder::instanceName);
        requestTimeout.ifSet(builder::requestTimeout);
        leaseTtl.ifSet(builder::leaseTtl);
        address.ifSet(builder::address);
        listenAddress.ifSet(builder::listenAddress);
        peers.ifSet(builder::peers);
        join.ifSet(addresses -> builder.join(addresses.toArray(String[]::new)));
        allowJoining.ifSet(builder::allowJoining);
        clusterName.ifSet(builder::clusterName);
        electionTimeout.ifSet(builder::electionTimeout);
        historyRetention.ifSet(builder::historyRetention);
        maxBytes.ifSet(size -> builder.maxBytes(size.toBytes()));
        restoreFrom.ifSet(file -> builder.restoreFrom(Path.of(file)));
        bundle.ifSet(name -> builder.tls(sslContexts.apply(name)));
        if (certificate.isSet()) {
            pemFiles().ifSet(files -> builder.tls(files.certificate(), files.key(), files.ca()));
        }
        return Property.of("*", builder).map(FairleadStore.Builder::open);
    }

    private record PemFiles(Path certificate, Path key, Path ca) {}

    private Property<PemFiles> pemFiles() {
        return Property.of(
                "tls.*", new PemFiles(Path.of(certificate.get()), Path.of(privateKey.get()), Path.of(trustedCa.get())));
    }
}
