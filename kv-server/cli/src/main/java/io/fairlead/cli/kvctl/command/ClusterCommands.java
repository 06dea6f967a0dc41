package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.cluster.ClusterDirectory;
import io.fairlead.cli.kvctl.cluster.ClusterSettings;
import io.fairlead.cli.kvctl.cluster.Host;
import io.fairlead.cli.kvctl.cluster.Templates;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.FileOwner;
import io.fairlead.server.adapter.shared.Datacenter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl cluster} command, which only writes files and contacts no member. */
@Command(name = "cluster", description = "Writes the certificates and settings for a secure cluster on hosts.")
public final class ClusterCommands {
    private final CommandContext context;

    public ClusterCommands(CommandContext context) {
        this.context = context;
    }

    /** The option of all subcommands. */
    static class DirectoryOption {
        @Option(
                names = "--dir",
                paramLabel = "DIRECTORY",
                description = "Directory of the cluster's files. Default: fairlead-cluster.")
        Path directory = Path.of("fairlead-cluster");

        Path root() {
            return directory.toAbsolutePath().normalize();
        }
    }

    /** The options of the subcommands that issue certificates. */
    static final class FileOptions extends DirectoryOption {
        @Option(
                names = "--days",
                paramLabel = "DAYS",
                description = "Validity of the members' certificates. Default: 730.")
        int days = 730;
    }

    @Command(
            description = "Writes a folder for each host with certificates, settings and a systemd unit, and also the"
                    + " root password and a Prometheus job. Overwrites nothing.",
            footer = {
                "  kvctl cluster init 10.0.0.1 10.0.0.2 10.0.0.3",
                "  kvctl cluster init --dir trial 127.0.0.1 127.0.0.2 127.0.0.3"
            })
    void init(
            @Mixin FileOptions files,
            @Option(
                            names = "--client-port",
                            paramLabel = "PORT",
                            defaultValue = "2379",
                            description = "Port for clients. Default: 2379.")
                    int clientPort,
            @Option(
                            names = "--peer-port",
                            paramLabel = "PORT",
                            defaultValue = "2380",
                            description = "Port for the other members. Default: 2380.")
                    int peerPort,
            @Option(
                            names = "--metrics-port",
                            paramLabel = "PORT",
                            defaultValue = "2381",
                            description = "Port for Prometheus and probes. Default: 2381.")
                    int metricsPort,
            @Option(
                            names = "--san",
                            paramLabel = "HOST",
                            split = ",",
                            description = "Another name or address that clients connect to, such as a load balancer's.")
                    @Nullable List<String> sans,
            @Option(
                            names = "--consul-datacenter",
                            paramLabel = "NAME",
                            defaultValue = Datacenter.DEFAULT,
                            description =
                                    "Name of the datacenter for Consul clients. Requests for another one fail. Default: dc1.")
                    String datacenter,
            @Parameters(paramLabel = "HOST", arity = "1..*", description = "The DNS name or IP address of each member.")
                    List<String> names) {
        List<Host> hosts = names.stream().map(Host::parse).toList();
        ClusterSettings settings = new ClusterSettings(
                UUID.randomUUID().toString(),
                clientPort,
                peerPort,
                metricsPort,
                sans == null ? List.of() : sans.stream().map(Host::parse).toList(),
                datacenter);
        run(files, () -> {
            ClusterDirectory cluster = ClusterDirectory.create(files.root(), settings, hosts, files.days);
            String lowerCase = datacenter.toLowerCase(Locale.ROOT);
            if (!lowerCase.equals(datacenter)) {
                context.terminal().warn("Note: Consul clients must write the datacenter in lower case: " + lowerCase);
            }
            if (hosts.size() < 3) {
                context.terminal().warn("Warning: fewer than 3 members tolerate no failure.");
            } else if (hosts.size() % 2 == 0) {
                context.terminal()
                        .warn("Warning: " + hosts.size() + " members tolerate no more failures than "
                                + (hosts.size() - 1) + ".");
            }
            print("Wrote " + files.root() + ". Keep it private: it has the CA keys and the root password.");
            printStart(cluster, hosts);
            print("When all members run, connect as root:");
            print("  . " + Templates.shellWord(files.root().resolve("kvctl.env")) + " && kvctl endpoint health");
            print("The Prometheus job is in " + files.root().resolve("prometheus") + ".");
        });
    }

    @Command(
            description = "Writes the folder for an additional or a replacement member. The others need no restart.",
            footer = "  kvctl cluster add 10.0.0.4")
    void add(
            @Mixin FileOptions files,
            @Parameters(paramLabel = "HOST", description = "The DNS name or IP address of the new member.")
                    String name) {
        Host host = Host.parse(name);
        run(files, () -> {
            ClusterDirectory cluster = ClusterDirectory.open(files.root());
            cluster.add(host, files.days);
            String member = host.name() + " --peer-urls "
                    + Templates.shellWord(host.url(cluster.settings().peerPort()));
            print("Wrote " + cluster.folder(host) + ". Change the membership with one of these commands:");
            print("  kvctl member add " + member);
            print("  kvctl member replace OLD " + member);
            printStart(cluster, List.of(host));
            print("Copy prometheus/fairlead/targets to Prometheus again, and add the member to kvctl.env.");
            printInitialCluster(cluster);
        });
    }

    @Command(
            description =
                    "Takes a host out of the files: the other hosts' initial-cluster, kvctl.env and the Prometheus"
                            + " targets. Its folder is moved aside. Run 'kvctl member remove' first.",
            footer = "  kvctl member remove 10.0.0.3 && kvctl cluster remove 10.0.0.3")
    void remove(
            @Mixin DirectoryOption files,
            @Parameters(paramLabel = "HOST", description = "The DNS name or IP address of the member.") String name) {
        String member = Host.parse(name).name();
        run(files, () -> {
            ClusterDirectory cluster = ClusterDirectory.open(files.root());
            print("Moved the folder to " + cluster.remove(member, context.terminal()::warn)
                    + ". Its certificates stay valid.");
            print("If 'kvctl member list' still shows the member, run:");
            print("  kvctl member remove " + member);
            print("Load kvctl.env again, and delete fairlead/targets/" + member + ".yml at Prometheus.");
            printInitialCluster(cluster);
        });
    }

    private void printInitialCluster(ClusterDirectory cluster) throws IOException {
        print(
                "Update this line in the other members' settings, without a restart. It applies if they lose their data:");
        print("  initial-cluster: \"" + cluster.settings().initialCluster(cluster.hosts()) + "\"");
    }

    @Command(
            description = "Writes new certificates for all members to a new folder.",
            footer = "  kvctl cluster renew --days 365")
    void renew(@Mixin FileOptions files) {
        run(files, () -> {
            print("Wrote " + ClusterDirectory.open(files.root()).renew(files.days) + ".");
            print("Copy each host's certificates over those in /etc/fairlead/member on that host, and over those in");
            print(files.root().resolve("hosts") + ". The members need no restart.");
        });
    }

    private void printStart(ClusterDirectory cluster, List<Host> hosts) {
        if (hosts.get(0).isLoopback()) {
            print("Start on this machine (in the Debian package, kv-server is called fairlead):");
            hosts.forEach(host -> print("  kv-server --config-file "
                    + Templates.shellWord(cluster.folder(host).resolve("local.yaml")) + " &"));
        } else {
            print("Copy each folder to its host, and run 'sudo sh FOLDER/install.sh' there:");
            hosts.forEach(host -> print("  " + cluster.folder(host)));
        }
    }

    private void print(String line) {
        context.terminal().println(line);
    }

    private void run(DirectoryOption files, FileAction action) {
        String format = context.options().outputFormat;
        if (!format.equals("simple")) {
            throw new CommandException(CommandException.BAD_OPTION, format + " not supported as output format");
        }
        try {
            FileOwner owner = FileOwner.of(files.root());
            boolean existed = Files.exists(files.root());
            action.run();
            if (existed) { // A new directory has new keys, which are for its creator only.
                owner.applyTo(files.root().toRealPath(), context.terminal()::warn);
            }
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.FAILED, "cannot write the cluster's files: " + FileErrors.describe(e));
        }
    }

    private interface FileAction {
        void run() throws IOException;
    }
}
