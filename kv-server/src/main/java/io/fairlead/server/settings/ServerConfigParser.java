package io.fairlead.server.settings;

import static io.fairlead.server.settings.Setting.ADVERTISE_CLIENT_URLS;
import static io.fairlead.server.settings.Setting.ELECTION_TIMEOUT;
import static io.fairlead.server.settings.Setting.HEARTBEAT_INTERVAL;
import static io.fairlead.server.settings.Setting.INITIAL_ADVERTISE_PEER_URLS;
import static io.fairlead.server.settings.Setting.INITIAL_CLUSTER;
import static io.fairlead.server.settings.Setting.INITIAL_CLUSTER_STATE;
import static io.fairlead.server.settings.Setting.INITIAL_CLUSTER_TOKEN;
import static io.fairlead.server.settings.Setting.LISTEN_CLIENT_HTTP_URLS;
import static io.fairlead.server.settings.Setting.LISTEN_CLIENT_URLS;
import static io.fairlead.server.settings.Setting.LISTEN_PEER_URLS;
import static io.fairlead.server.settings.Setting.MAX_REQUEST_BYTES;
import static io.fairlead.server.settings.Setting.MAX_TXN_OPS;
import static io.fairlead.server.settings.Setting.NAME;
import static io.fairlead.server.settings.Setting.WATCH_PROGRESS_NOTIFY_INTERVAL;

import io.fairlead.server.AuthRules;
import io.fairlead.server.ClientRules;
import io.fairlead.server.ClusterMember;
import io.fairlead.server.ClusterRules;
import io.fairlead.server.HostPort;
import io.fairlead.server.RegistryRules;
import io.fairlead.server.ServerConfig;
import io.fairlead.server.ServerConfig.HostPortUrl;
import io.fairlead.server.StartException;
import io.fairlead.server.adapter.AdapterModules;
import io.fairlead.server.common.option.Option;
import io.fairlead.server.tls.Encryption;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds a {@link io.fairlead.server.ServerConfig} from setting values and validates them against each other. */
public final class ServerConfigParser {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConfigParser.class);
    private static final int MAX_REQUEST = 16 << 20;

    private final SettingValues values;
    private final List<String> problems = new ArrayList<>();

    private ServerConfigParser(SettingValues values) {
        this.values = values;
    }

    /**
     * Reads and checks everything.
     *
     * @throws io.fairlead.server.StartException naming every problem, not just the first
     */
    public static ServerConfig read(SettingValues values) {
        return new ServerConfigParser(values).read();
    }

    /**
     * Reads only the members of a new cluster. Without {@code --initial-cluster}, this member is the only one.
     *
     * @throws io.fairlead.server.StartException if the list is invalid
     */
    public static List<ClusterMember> readMembers(SettingValues values) {
        ServerConfigParser parser = new ServerConfigParser(values);
        List<ClusterMember> members =
                members(values.text(INITIAL_CLUSTER), values.text(INITIAL_CLUSTER_TOKEN), parser.problems);
        if (!parser.problems.isEmpty()) {
            throw new StartException(String.join("; ", parser.problems));
        }
        return members.isEmpty() ? parser.read().members() : members;
    }

    private ServerConfig read() {
        String name = values.text(NAME);
        String token = values.text(INITIAL_CLUSTER_TOKEN);
        List<HostPort> clients = urls(LISTEN_CLIENT_URLS);
        List<HostPort> peers = urls(LISTEN_PEER_URLS);
        List<String> advertised = advertisedUrls(ADVERTISE_CLIENT_URLS, clients, "clients");
        List<String> tlsProblems = new ArrayList<>();
        int otherProblems = problems.size();
        List<ClusterMember> members = limitToSize(members(values.text(INITIAL_CLUSTER), token, problems), name);
        Optional<ClusterMember> named =
                members.stream().filter(member -> member.name().equals(name)).findFirst();
        List<String> advertisedPeers = !values.isSet(INITIAL_ADVERTISE_PEER_URLS) && named.isPresent()
                ? named.get().peerUrls()
                : advertisedUrls(INITIAL_ADVERTISE_PEER_URLS, peers, "peers");
        ClusterMember self = ClusterMember.of(name, advertisedPeers, token);
        if (members.isEmpty()) {
            members = List.of(self);
        } else if (named.isEmpty()) {
            problems.add("--initial-cluster does not include this member '" + name
                    + "': it must list every member as name=peer-url, including this one (--name)");
        } else if (!self.equals(named.get())) {
            problems.add("--initial-cluster lists '" + name + "' at "
                    + named.get().peerUrls() + ", but --initial-advertise-peer-urls is " + self.peerUrls()
                    + ": use the same URLs in both");
        }
        String state = values.text(INITIAL_CLUSTER_STATE);
        if (!state.equals("new") && !state.equals("existing")) {
            problems.add("--initial-cluster-state is '" + state + "', must be new or existing");
        }
        Encryption encryption = TlsConfigParser.read(values, tlsProblems);
        List<HostPortUrl> listenPeers =
                peers.stream().map(HostPortUrl::of).distinct().toList();
        if (!peers.isEmpty()) {
            UrlSchemeValidator.checkPeers(listenPeers, encryption, tlsProblems);
            UrlSchemeValidator.checkMembers(peers.get(0), members, problems);
        }
        List<String> initialProblems = problems.subList(otherProblems, problems.size());
        if (!initialProblems.isEmpty() && values.isRestart()) {
            LOG.warn(
                    "ignoring --initial-* options, which apply only to the first start: {}",
                    String.join("; ", initialProblems));
            initialProblems.clear();
            self = ClusterMember.of(
                    name, peers.stream().map(peer -> peer.reachable().url()).toList(), token);
            members = List.of(self);
        }
        problems.addAll(tlsProblems);
        int heartbeat = number(HEARTBEAT_INTERVAL, 1, Integer.MAX_VALUE);
        int election = number(ELECTION_TIMEOUT, 1, Integer.MAX_VALUE);
        if (election < 3L * heartbeat) {
            problems.add("--election-timeout " + election + " must be at least 3 x --heartbeat-interval " + heartbeat
                    + ", so that a lost heartbeat does not cause an election");
        }
        int maxTxnOps = number(MAX_TXN_OPS, 1, Integer.MAX_VALUE);
        int maxRequestBytes = number(MAX_REQUEST_BYTES, 1, MAX_REQUEST);
        Duration progress = duration(WATCH_PROGRESS_NOTIFY_INTERVAL, Duration.ofMillis(100));
        ClusterRules rules = RulesParser.clusterRules(values, problems);
        ClientRules clientRules = RulesParser.clientRules(values, problems);
        AdapterModules.ALL.forEach(module -> module.validate(values, problems));
        AuthRules authRules = RulesParser.authRules(values, problems);
        RegistryRules registryRules = registryRules();
        List<HostPort> moreClients = values.isSet(LISTEN_CLIENT_HTTP_URLS) ? urls(LISTEN_CLIENT_HTTP_URLS) : List.of();
        Set<Integer> tlsOnly = TlsOnlyPorts.read(values, problems);
        List<HostPortUrl> listenClients = Stream.concat(
                        Stream.concat(clients.stream(), moreClients.stream()).map(HostPortUrl::of),
                        adapterAddresses(clients, tlsOnly))
                .distinct()
                .toList();
        TlsOnlyPorts.check(tlsOnly, listenClients, encryption, problems);
        UrlSchemeValidator.checkClients(
                listenClients,
                clientRules.listenMetrics().stream().map(HostPortUrl::of).toList(),
                encryption,
                !tlsOnly.isEmpty(),
                problems);
        if (!problems.isEmpty()) {
            throw new StartException(String.join("; ", problems));
        }
        return new ServerConfig(
                name,
                values.dataDirectory(),
                listenClients,
                advertised,
                listenPeers.get(0),
                members,
                self,
                ClusterMember.clusterId(members),
                state.equals("existing"),
                Duration.ofMillis(heartbeat),
                Duration.ofMillis(election),
                maxRequestBytes,
                maxTxnOps,
                progress,
                token,
                rules,
                clientRules,
                authRules,
                encryption,
                registryRules,
                otherOptions(tlsOnly),
                listenPeers.subList(1, listenPeers.size()));
    }

    /** The options for which {@link ServerConfig} has no component. */
    private Map<String, String> otherOptions(Set<Integer> tlsOnly) {
        Map<String, String> options = new LinkedHashMap<>();
        Stream.concat(
                        OptionTable.OF_ADAPTERS.stream(),
                        Stream.of(
                                Setting.INITIAL_ROOT_PASSWORD_FILE,
                                Setting.INITIAL_BACKUP_FILE,
                                Setting.REGISTRY_PROTECTION_THRESHOLD,
                                Setting.REGISTRY_PROBE_SILENT_INSTANCES))
                .filter(values::isSet)
                .forEach(option -> options.put(option.label(), values.text(option)));
        Stream.of(Setting.INITIAL_REQUIRE_NO_BACKUPS, Setting.INITIAL_REQUIRE_AUTH)
                .filter(values::isOn)
                .forEach(option -> options.put(option.label(), "true"));
        if (values.isSet(Setting.CLUSTER_SIZE_FILE)) {
            Stream.of(Setting.CLUSTER_SIZE_FILE, INITIAL_CLUSTER)
                    .forEach(option -> options.put(option.label(), values.text(option)));
        }
        if (!tlsOnly.isEmpty()) {
            options.put(
                    Setting.TLS_ONLY_PORTS.label(),
                    tlsOnly.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return Map.copyOf(options);
    }

    private RegistryRules registryRules() {
        var unused = number(Setting.REGISTRY_PROTECTION_THRESHOLD, 0, 100); // It is one of the other options.
        Duration min = Duration.ofSeconds(1);
        return new RegistryRules(
                values.isOn(Setting.REGISTRY_SELF_PRESERVATION),
                number(Setting.REGISTRY_SELF_PRESERVATION_THRESHOLD, 0, 99),
                number(Setting.REGISTRY_SELF_PRESERVATION_MIN_INSTANCES, 0, Integer.MAX_VALUE),
                duration(Setting.REGISTRY_SELF_PRESERVATION_WINDOW, min),
                duration(Setting.REGISTRY_SELF_PRESERVATION_MAX_DURATION, min),
                duration(Setting.REGISTRY_OVERRIDE_RETENTION, min));
    }

    /** The client ports that adapters add, on each client host. */
    private Stream<HostPortUrl> adapterAddresses(List<HostPort> clients, Set<Integer> tlsOnly) {
        List<Integer> ports = AdapterModules.ALL.stream()
                .flatMap(module -> module.clientPorts(values).stream())
                .toList();
        List<HostPortUrl> addresses = clients.stream().map(HostPortUrl::of).toList();
        return ports.stream().flatMap(port -> HostPortUrl.onHostsOf(addresses, port, tlsOnly.contains(port)).stream());
    }

    private List<HostPort> urls(Option setting) {
        return HostPort.parseAll(setting.label(), values.list(setting), problems);
    }

    private int number(Option setting, int min, int max) {
        return values.number(setting, min, max, problems);
    }

    private Duration duration(Option setting, Duration min) {
        Duration duration = values.duration(setting);
        if (duration.compareTo(min) < 0) {
            problems.add("--" + setting.label() + " is '" + values.text(setting) + "', must be a duration of at least "
                    + min.toMillis() + "ms, such as 10m or 30s");
        }
        return duration;
    }

    /** Returns the URLs to advertise: the configured ones, or else the listen addresses. */
    private List<String> advertisedUrls(Option setting, List<HostPort> listening, String audience) {
        List<HostPort> addresses = values.isSet(setting)
                ? urls(setting)
                : listening.stream().map(HostPort::reachable).toList();
        if (addresses.stream().anyMatch(HostPort::isWildcard)) {
            LOG.warn(
                    "advertised URL is a wildcard address: --{} is {}, which {} cannot connect to; use an"
                            + " address of this machine, for example {}",
                    setting.label(),
                    values.text(setting),
                    audience,
                    addresses.get(0).reachable().url());
        }
        return addresses.stream().map(HostPort::url).toList();
    }

    /** All entries of {@code --initial-cluster}, of which {@code --cluster-size-file} selects the first. */
    public static List<ClusterMember> possibleMembers(ServerConfig config) {
        return members(
                config.adapterOptions().getOrDefault(INITIAL_CLUSTER.label(), ""),
                config.clusterToken(),
                new ArrayList<>());
    }

    private List<ClusterMember> limitToSize(List<ClusterMember> listed, String name) {
        if (!values.isSet(Setting.CLUSTER_SIZE_FILE)) {
            return listed;
        }
        if (listed.isEmpty()) {
            throw new StartException("--cluster-size-file needs all possible members in --initial-cluster");
        }
        try {
            int size = ClusterSize.read(Path.of(values.text(Setting.CLUSTER_SIZE_FILE)), listed.size());
            if (listed.stream().skip(size).anyMatch(member -> member.name().equals(name))) {
                throw new StartException(
                        "'" + name + "' is not among the first " + size
                                + " members of --initial-cluster: raise the number in"
                                + " --cluster-size-file. With the Helm chart, set the value replicas instead of using kubectl scale");
            }
            return listed.subList(0, size);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static List<ClusterMember> members(String initialCluster, String token, List<String> problems) {
        Map<String, List<String>> urlsByName = new LinkedHashMap<>();
        for (String part : Arrays.asList(initialCluster.split("[,\n]", -1))) {
            if (part.isBlank()) {
                continue;
            }
            int equals = part.indexOf('=');
            if (equals < 1) {
                problems.add("--initial-cluster: '" + part.strip() + "' does not have the form name=peer-url");
                continue;
            }
            List<String> url = List.of(part.substring(equals + 1).strip());
            List<String> urls =
                    urlsByName.computeIfAbsent(part.substring(0, equals).strip(), any -> new ArrayList<>());
            HostPort.parseAll(INITIAL_CLUSTER.label(), url, problems).forEach(address -> urls.add(address.url()));
        }
        List<ClusterMember> members = new ArrayList<>();
        urlsByName.forEach((name, urls) -> members.add(ClusterMember.of(name, urls, token)));
        List<String> all = urlsByName.values().stream()
                .flatMap(urls -> urls.stream().distinct())
                .toList();
        if (all.stream().distinct().count() != all.size()) {
            problems.add("--initial-cluster gives the same peer URL to several members: give each member its own URL");
        }
        if (all.stream().map(url -> HostPort.parse(url).isSecure()).distinct().count() > 1) {
            problems.add("--initial-cluster has URLs with and without TLS: use https:// for all peer URLs or for none");
        }
        return members;
    }
}
