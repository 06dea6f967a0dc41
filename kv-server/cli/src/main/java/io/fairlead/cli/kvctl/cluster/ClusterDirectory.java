package io.fairlead.cli.kvctl.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fairlead.cli.kvctl.cluster.CertificateAuthority.Kind;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.TempPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The operator's directory with the CAs and a folder for each host. New folders appear complete or not at all. */
public final class ClusterDirectory {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SETTINGS = "cluster.json";
    private static final Pattern INITIAL_CLUSTER = Pattern.compile("(?m)^initial-cluster:.*(\\R[ -].*)*");
    private static final Pattern ENDPOINTS = Pattern.compile("(?m)(?<=^export KVCTL_ENDPOINTS=)[\\w'\"./:,\\[\\]-]+$");

    private final Path root;
    private final ClusterSettings settings;

    private ClusterDirectory(Path root, ClusterSettings settings) {
        this.root = root;
        this.settings = settings;
    }

    /** Writes the files of a new cluster to an absolute path. */
    public static ClusterDirectory create(Path root, ClusterSettings settings, List<Host> hosts, int days)
            throws IOException {
        Host.requireCompatible(hosts);
        ClusterDirectory cluster = new ClusterDirectory(root, settings);
        String password = UUID.randomUUID().toString().replace("-", ""); // 122 bits from SecureRandom
        try (TempPath temporary = PrivateFiles.draftOf(root)) {
            Path draft = temporary.path();
            Path ca = draft.resolve("ca");
            for (Kind kind : Kind.values()) {
                CertificateAuthority.create(ca, kind, settings.token());
            }
            PrivateFiles.write(
                    draft.resolve(SETTINGS), JSON.valueToTree(settings).toPrettyString() + "\n");
            PrivateFiles.write(draft.resolve("root-password"), password + "\n");
            PrivateFiles.write(
                    draft.resolve("kvctl.env"),
                    Templates.kvctlEnvironment(settings, hosts, root.resolve("ca.crt"), password));
            PrivateFiles.write(draft.resolve("prometheus/prometheus.yml"), Templates.resource("prometheus.yml"));
            PrivateFiles.write(draft.resolve("prometheus/fairlead/alerts.yml"), Templates.resource("alerts.yml"));
            for (String copy : List.of("ca.crt", "prometheus/fairlead/ca.crt")) {
                PrivateFiles.write(draft.resolve(copy), Files.readString(ca.resolve("ca.crt")));
            }
            for (Host host : hosts) {
                Path folder = draft.resolve(root.relativize(cluster.folder(host)));
                cluster.writeMember(folder, ca, host, hosts, false, days);
                PrivateFiles.write(folder.resolve("root-password"), password + "\n");
                PrivateFiles.write(scrapeTarget(draft, host), Templates.scrapeTarget(settings, host));
            }
            temporary.moveTo(root);
        }
        return cluster;
    }

    /** Opens a directory that {@link #create} has written. */
    public static ClusterDirectory open(Path root) throws IOException {
        Path file = root.resolve(SETTINGS);
        try {
            return new ClusterDirectory(root, JSON.readValue(Files.readAllBytes(file), ClusterSettings.class));
        } catch (NoSuchFileException e) {
            throw new IOException(
                    file + " does not exist: set --dir to the directory that 'kvctl cluster init' wrote", e);
        } catch (JsonProcessingException e) {
            throw new IOException(file + " is invalid: " + e.getOriginalMessage(), e);
        }
    }

    public ClusterSettings settings() {
        return settings;
    }

    public Path folder(Host host) {
        return root.resolve("hosts").resolve(host.name());
    }

    /** Returns the hosts that have a folder. */
    public List<Host> hosts() throws IOException {
        List<Host> hosts = new ArrayList<>();
        try (Stream<Path> folders = Files.list(root.resolve("hosts"))) {
            for (Path folder : folders.sorted().toList()) {
                if (Files.exists(folder.resolve("address"))) {
                    Host host = Host.parse(Files.readString(folder.resolve("address")));
                    if (folder.equals(folder(host))) { // Not a renamed folder or a draft.
                        hosts.add(host);
                    }
                }
            }
        }
        if (hosts.isEmpty()) {
            throw new IOException(
                    root.resolve("hosts") + " has no folder of a member: restore the folders of the current members");
        }
        return hosts;
    }

    /** Writes the folder and the Prometheus target of a member that joins the running cluster. */
    public void add(Host host, int days) throws IOException {
        try (TempPath draft = PrivateFiles.draftOf(folder(host))) {
            List<Host> all = new ArrayList<>(hosts());
            all.add(host);
            Host.requireCompatible(all);
            writeMember(draft.path(), root.resolve("ca"), host, all, true, days);
            Path target = scrapeTarget(root, host);
            boolean isNewTarget = !Files.exists(target);
            if (isNewTarget) {
                PrivateFiles.write(target, Templates.scrapeTarget(settings, host));
            }
            try {
                draft.moveTo(folder(host));
            } finally {
                if (isNewTarget && !Files.exists(folder(host))) {
                    Files.delete(target);
                }
            }
        }
    }

    /**
     * Takes a host out of the other hosts' settings, kvctl.env and the Prometheus targets. Its folder is moved last, so
     * that an interrupted run can be repeated. It is not deleted, because a trial member has its data there.
     *
     * @param warn receives the files that have been edited so that they cannot be updated
     * @return where the folder is now
     */
    public Path remove(String name, Consumer<String> warn) throws IOException {
        List<Host> remaining = new ArrayList<>(hosts());
        Host host = remaining.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow(() -> CommandException.badArguments("unknown host '" + name + "': the hosts are "
                        + remaining.stream().map(Host::address).toList()));
        remaining.remove(host);
        if (remaining.isEmpty()) {
            throw CommandException.badArguments(
                    "cannot remove " + name + ", which is the only host: add another one first");
        }
        String members = Templates.entry("initial-cluster", settings.initialCluster(remaining))
                .strip();
        for (Host other : remaining) {
            for (String file : other.isLoopback() ? List.of("fairlead.yaml", "local.yaml") : List.of("fairlead.yaml")) {
                replace(folder(other).resolve(file), INITIAL_CLUSTER, any -> members, warn);
            }
        }
        replace(root.resolve("kvctl.env"), ENDPOINTS, urls -> withoutEndpoint(urls, host, remaining), warn);
        Files.deleteIfExists(scrapeTarget(root, host));
        return Files.move(folder(host), unusedPath("removed-" + name));
    }

    /** Keeps the endpoints that the operator has added, such as a load balancer. */
    private String withoutEndpoint(String word, Host removed, List<Host> remaining) {
        Set<String> urls =
                new LinkedHashSet<>(List.of(word.replaceAll("['\"]", "").split(",", -1)));
        if (urls.removeAll(List.of(removed.url(settings.clientPort()), removed.withPort(settings.clientPort())))) {
            remaining.stream()
                    .filter(host -> !urls.contains(host.withPort(settings.clientPort())))
                    .forEach(host -> urls.add(host.url(settings.clientPort())));
        }
        return Templates.shellWord(String.join(",", urls));
    }

    private static void replace(Path file, Pattern setting, UnaryOperator<String> change, Consumer<String> warn)
            throws IOException {
        Matcher found = setting.matcher(Files.exists(file) ? Files.readString(file) : "");
        if (!found.find()) {
            warn.accept("Warning: cannot find the list of members in " + file + "; update it yourself");
            return;
        }
        try (TempPath draft = new TempPath(file.resolveSibling(".kvctl-" + UUID.randomUUID()))) {
            PrivateFiles.write(
                    draft.path(), found.replaceAll(match -> Matcher.quoteReplacement(change.apply(match.group()))));
            draft.moveTo(file);
        }
    }

    private Path unusedPath(String prefix) {
        int number = 1;
        while (Files.exists(root.resolve(prefix + "-" + number))) {
            number++;
        }
        return root.resolve(prefix + "-" + number);
    }

    /** Writes new certificates for all hosts, and returns their directory. */
    public Path renew(int days) throws IOException {
        Path target = unusedPath("renewed");
        try (TempPath draft = PrivateFiles.draftOf(target)) {
            for (Kind kind : Kind.values()) {
                CertificateAuthority ca = new CertificateAuthority(root.resolve("ca"), kind);
                for (Host host : hosts()) {
                    ca.renew(folder(host), draft.path().resolve(host.name()), days);
                }
            }
            draft.moveTo(target);
        }
        return target;
    }

    private void writeMember(Path draft, Path ca, Host host, List<Host> all, boolean joins, int days)
            throws IOException {
        // Connections to any loopback address come from one of these two, and peers check the source address.
        List<Host> own = host.isLoopback() ? List.of(host, new Host("127.0.0.1"), new Host("::1")) : List.of(host);
        new CertificateAuthority(ca, Kind.PEER).issue(draft, own, days);
        new CertificateAuthority(ca, Kind.SERVER)
                .issue(
                        draft,
                        Stream.concat(own.stream(), settings.sans().stream()).toList(),
                        days);
        PrivateFiles.write(draft.resolve("address"), host.address() + "\n");
        PrivateFiles.write(draft.resolve("fairlead.yaml"), Templates.config(settings, host, all, joins, null));
        PrivateFiles.write(draft.resolve("fairlead.service"), Templates.unit());
        PrivateFiles.write(draft.resolve("install.sh"), Templates.resource("install.sh"));
        if (host.isLoopback()) {
            PrivateFiles.write(draft.resolve("local.yaml"), Templates.config(settings, host, all, joins, folder(host)));
        }
    }

    private static Path scrapeTarget(Path root, Host host) {
        return root.resolve("prometheus/fairlead/targets").resolve(host.name() + ".yml");
    }
}
