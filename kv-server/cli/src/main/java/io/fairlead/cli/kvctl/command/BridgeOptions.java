package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.bridge.BridgeRecords;
import io.fairlead.cli.kvctl.bridge.InstanceSync;
import io.fairlead.cli.kvctl.bridge.ServiceSelection;
import io.fairlead.cli.kvctl.bridge.connector.BridgeScope;
import io.fairlead.cli.kvctl.bridge.connector.PeerAddress;
import io.fairlead.cli.kvctl.bridge.connector.PeerAddress.Product;
import io.fairlead.cli.kvctl.client.ClientTlsConfig;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.PasswordPrompt;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.tree.TreePaths;
import io.fairlead.server.service.registry.InstanceKey;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that describe a bridge's peer, and what is copied. */
final class BridgeOptions {
    @Option(
            names = "--peer",
            paramLabel = "URL",
            description =
                    "The other registry: nacos://, consul://, zookeeper:// or fairlead://, followed by HOST:PORT[,HOST:PORT...].")
    @Nullable String peer;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of this cluster, which is the origin of its copies. Default: fairlead. Required for fairlead://.")
    @Nullable String name;

    @Option(
            names = "--peer-name",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            description =
                    "Name of the peer, which is the origin of its copies and identifies the bridge. Default: the scheme of --peer, or the only active bridge. Required for fairlead://.")
    @Nullable String peerName;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "LOCAL[=PEER]",
            description =
                    "Namespace to copy, and its ID at the peer. Repeatable for Nacos and Fairlead. Default: public.")
    List<String> namespaces = new ArrayList<>();

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Copy only this group. Default: all groups; DEFAULT_GROUP for Consul and ZooKeeper.")
    @Nullable String group;

    @Option(
            names = "--service",
            paramLabel = "PATTERN|LOCAL=PEER",
            description =
                    "Copy only these services: a name in which * matches any text, or a name on each side. Repeatable. Default: all.")
    List<String> services = new ArrayList<>();

    @Option(
            names = "--exclude-service",
            paramLabel = "PATTERN",
            description = "Do not copy these services. Repeatable.")
    List<String> excludedServices = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description =
                    "Copy the keys with this prefix ('' for all), or this znode and those below it. Repeatable. Default: none.")
    List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "PREFIX",
            description =
                    "Neither copy nor report the keys, znodes and documents (GROUP/NAME) with this prefix. Repeatable.")
    List<String> exclusions = new ArrayList<>();

    @Option(
            names = "--prefer-local",
            description = "Copy a service to a side only while that side has no live instance of its own.")
    boolean prefersLocal;

    @Option(
            names = "--copy-ttl",
            paramLabel = "TIME",
            converter = GoDurationConverter.class,
            description = "How long the copies of instances outlast the bridge, from 10s to 24h. Default: 5m.")
    Duration copyTtl = Duration.ofMinutes(5);

    @Option(
            names = "--peer-user",
            paramLabel = "NAME[:PASSWORD]",
            description =
                    "User at Nacos, ZooKeeper (digest) or Fairlead. Prefer the environment variable KVCTL_PEER_USER.")
    @Nullable String user;

    @Option(
            names = "--peer-token",
            paramLabel = "TOKEN",
            description = "Token for Consul or Fairlead. Prefer the environment variable KVCTL_PEER_TOKEN.")
    @Nullable String token;

    @Option(
            names = "--peer-token-file",
            paramLabel = "FILE",
            description = "File with the token for Consul or Fairlead. It is read for each request.")
    @Nullable Path tokenFile;

    @Option(
            names = "--peer-tls",
            description = "Connect to the peer with TLS. --peer-cacert and --peer-cert imply this.")
    boolean usesTls;

    @Option(
            names = "--peer-cacert",
            paramLabel = "FILE",
            description = "CA certificates for verifying the peer. Default: the JVM's trust store.")
    @Nullable File caFile;

    @Option(
            names = "--peer-cert",
            paramLabel = "FILE",
            description = "Client certificate for the peer. Requires --peer-key.")
    @Nullable File certificate;

    @Option(
            names = "--peer-key",
            paramLabel = "FILE",
            description = "Private key of --peer-cert. For ZooKeeper, both must be in one file.")
    @Nullable File key;

    PeerAddress address() {
        if (peer == null) {
            throw CommandException.badArguments("--peer is missing; run 'kvctl bridge --help' for usage and examples");
        }
        return PeerAddress.parse(peer);
    }

    InstanceSync.Rules rules(Product product) {
        require(
                product != Product.FAIRLEAD || (name != null && peerName != null),
                "name both sites, for example with --name east --peer-name west");
        String here = checkedName(name == null ? "fairlead" : name);
        String there = checkedName(peerName == null ? product.scheme() : peerName);
        require(!here.equals(there), "--name and --peer-name must differ");
        require(
                copyTtl.toSeconds() >= 10 && copyTtl.compareTo(Duration.ofDays(1)) <= 0,
                "--copy-ttl must be from 10s to 24h");
        return new InstanceSync.Rules(
                here, there, new ServiceSelection(services, excludedServices, group), prefersLocal, copyTtl);
    }

    static String checkedName(String name) {
        require(
                name.matches("[A-Za-z0-9][A-Za-z0-9-]{0,31}"),
                "invalid name '" + name + "': use up to 32 letters, digits and hyphens");
        return name;
    }

    BridgeScope scope(Product product) {
        Map<String, String> mapped = new LinkedHashMap<>();
        for (String pair : namespaces.isEmpty() ? List.of(InstanceKey.DEFAULT_NAMESPACE) : namespaces) {
            String[] names = pair.split("=", -1);
            String atPeer = names[names.length - 1];
            require(
                    pair.matches("[^=*@\\s][^=*]*(=[^=*@\\s][^=*]*)?")
                            && !mapped.containsKey(names[0])
                            && !mapped.containsValue(atPeer),
                    "invalid --namespace '" + pair + "': use LOCAL or LOCAL=PEER, and name each namespace once");
            require(
                    product.hasNamespaces() || (names.length == 1 && mapped.isEmpty()),
                    product.scheme() + ":// has no namespaces: give --namespace one local name");
            mapped.put(names[0], atPeer);
        }
        require(group == null || !group.isBlank(), "--group must not be empty");
        for (String prefix : prefixes) {
            require(
                    product != Product.NACOS,
                    "Nacos has no keys for --prefix: select documents with --namespace, --group and --exclude");
            require(
                    product != Product.ZOOKEEPER || TreePaths.isValid(prefix),
                    "invalid --prefix '" + prefix + "': use the path of a znode, such as /config");
            require(
                    product != Product.CONSUL || !prefix.startsWith("/"),
                    "invalid --prefix '" + prefix + "': Consul's keys do not begin with a slash");
            require(
                    !prefix.startsWith(SystemKeys.ROOT) && !prefix.startsWith(BridgeRecords.PREFIX),
                    "invalid --prefix '" + prefix + "': the keys of the server and of the bridge are never copied");
        }
        return new BridgeScope(
                mapped,
                group == null && !product.hasNamespaces() ? InstanceKey.DEFAULT_GROUP : group,
                prefixes,
                exclusions);
    }

    /** The peer shares the cluster's timeouts, but never gets its credentials. */
    ClusterClient.Config peerConfig(PeerAddress address, CommandContext session) {
        boolean isExplicit = user != null || token != null || tokenFile != null;
        String login =
                Objects.requireNonNullElse(isExplicit ? user : session.prefixedEnvironmentVariable("PEER_USER"), "");
        String secret = Objects.requireNonNullElse(
                        isExplicit ? token : session.prefixedEnvironmentVariable("PEER_TOKEN"), "")
                .strip();
        Product product = address.product();
        require(login.isEmpty() || secret.isEmpty(), "use either --peer-user or --peer-token");
        require(login.isEmpty() || product != Product.CONSUL, "Consul has no users: use --peer-token");
        require(
                (secret.isEmpty() && tokenFile == null) || product == Product.CONSUL || product == Product.FAIRLEAD,
                product.scheme() + ":// takes no token: use --peer-user");
        require(secret.matches("[!-~]*"), "invalid --peer-token: it must be printable ASCII without spaces");
        require((certificate == null) == (key == null), "--peer-cert and --peer-key must be set together");
        Stream.of(caFile, certificate, key)
                .filter(Objects::nonNull)
                .forEach(file -> require(file.canRead(), "cannot read the file " + file));
        String[] parts = login.split(":", 2);
        ClusterClient.Credentials credentials = login.isEmpty()
                ? null
                : new ClusterClient.Credentials(
                        parts[0],
                        parts.length == 2
                                ? parts[1]
                                : PasswordPrompt.read(session.terminal(), "Password at the peer: "));
        ClusterClient.Config local = session.client().config();
        return new ClusterClient.Config(
                        address.endpoints(),
                        new ClientTlsConfig(caFile, certificate, key, false, usesTls),
                        credentials,
                        secret.isEmpty() ? null : secret,
                        local.dialTimeout(),
                        local.timeout(),
                        local.keepAliveTime(),
                        local.keepAliveTimeout(),
                        local.debugLog())
                .withTokenFile("--peer-token-file", tokenFile);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CommandException.badArguments(message);
        }
    }
}
