package io.fairlead.store.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of the store. One that is absent or empty leaves the builder's default.
 *
 * @param enabled Whether to configure the store and its integrations.
 * @param instanceName Name that operators see as the holder of this process's locks.
 * @param requestTimeout Time limit for an operation. The default is 10s.
 * @param leaseTtl How long locks outlast a crash, in whole seconds. The default is 10s.
 * @param tls TLS to the servers, or between the members.
 * @param endpoints Servers to connect to, such as https://host:2379. Selects the connected mode. Without it and a directory, the settings below spring.cloud.fairlead apply.
 * @param token API token. Connected mode only.
 * @param tokenFile File with the API token. Connected mode only.
 * @param keyPrefix Prefix of the keys on the servers. The default is fairlead-store/. Connected mode only.
 * @param namespace Namespace whose grants and quota apply to the store. Connected mode only.
 * @param directory Data directory of this member. Selects the embedded mode.
 * @param address The host:port at which other members reach this one. Without it, the member runs alone. Embedded mode only.
 * @param listenAddress The host:port to bind, if it differs from the address. Embedded mode only.
 * @param peers Addresses of the members that create the store. Embedded mode only.
 * @param join Addresses of members of an existing store to join. Embedded mode only.
 * @param allowJoining Whether new members may join. The default is false. Embedded mode only.
 * @param clusterName Name that all members share. The default is fairlead. Embedded mode only.
 * @param electionTimeout How long the leader may be unreachable. The default is 500ms. Embedded mode only.
 * @param historyRetention How long changes are kept for watches and pages. The default is 5m. Embedded mode only.
 * @param maxBytes Size at which adding data fails. The default is 2GB. Embedded mode only.
 * @param restoreFrom Backup from which a new store is created. Embedded mode only.
 */
// Paths are strings, because Spring would look for a relative Path on the class path first.
@ConfigurationProperties(prefix = FairleadStoreProperties.PREFIX, ignoreUnknownFields = false)
record FairleadStoreProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String instanceName,
        @Nullable Duration requestTimeout,
        @Nullable Duration leaseTtl,
        @DefaultValue Tls tls,
        @Nullable List<String> endpoints,
        @Nullable String token,
        @Nullable String tokenFile,
        @Nullable String keyPrefix,
        @Nullable String namespace,
        @Nullable String directory,
        @Nullable String address,
        @Nullable String listenAddress,
        @Nullable List<String> peers,
        @Nullable List<String> join,
        @Nullable Boolean allowJoining,
        @Nullable String clusterName,
        @Nullable Duration electionTimeout,
        @Nullable Duration historyRetention,
        @Nullable DataSize maxBytes,
        @Nullable String restoreFrom) {
    static final String PREFIX = "fairlead.store";

    /**
     * Either an SSL bundle or PEM files.
     *
     * @param bundle Name of an SSL bundle, instead of the PEM files. A connected store follows its reload-on-update.
     * @param trustedCa PEM file with the trusted certificate authorities.
     * @param certificate PEM file with this process's certificate chain.
     * @param privateKey PEM file with the certificate's private key, in PKCS#8 format.
     */
    record Tls(
            @Nullable String bundle,
            @Nullable String trustedCa,
            @Nullable String certificate,
            @Nullable String privateKey) {}

    /** Leaves out the token. */
    @Override
    public String toString() {
        return PREFIX;
    }
}
