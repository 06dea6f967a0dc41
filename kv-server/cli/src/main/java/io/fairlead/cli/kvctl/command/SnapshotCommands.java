package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.backup.BackupStreams;
import io.fairlead.cli.backup.RestoreOptions;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.FileOwner;
import io.fairlead.cli.kvctl.file.TempPath;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.GoJson;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.BackupStatus;
import io.fairlead.kv.KvRestore;
import io.fairlead.kv.backup.BackupLabel;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.StartException;
import io.fairlead.server.common.ByteSizes;
import io.fairlead.server.tls.NativeCrypto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl snapshot}: etcdctl's online snapshot commands and etcdutl's offline ones. */
@Command(name = "snapshot", description = "Saves, inspects and restores snapshots (backups) of the store.")
public final class SnapshotCommands {
    private final CommandContext session;

    public SnapshotCommands(CommandContext session) {
        this.session = session;
    }

    @Command(
            description = "Downloads a snapshot from the most current healthy member in --endpoints, and verifies it.",
            footer = {"  kvctl snapshot save now.db", "  kvctl --endpoints 10.0.0.1:2379 snapshot save now.db"})
    void save(
            @Parameters(
                            paramLabel = "FILE",
                            description = "The file to write. An existing file is replaced. With -, the snapshot"
                                    + " goes to standard output and is not verified.")
                    Path file) {
        NativeCrypto.install(); // For TLS, and for the checksum.
        SnapshotDownload download = new SnapshotDownload(session.client(), session.terminal());
        if (file.equals(BackupStreams.STANDARD)) {
            saveToOutput(download);
            return;
        }
        Path target = file.toAbsolutePath();
        Path unfinished = target.resolveSibling(target.getFileName() + ".part");
        String version;
        try (TempPath draft = new TempPath(unfinished)) {
            version = download.writeTo(() -> Files.newOutputStream(unfinished), true);
            KvRestore.Content unused = KvRestore.verify(unfinished);
            FileOwner owner = FileOwner.ofReplaced(target);
            draft.moveTo(target);
            owner.applyTo(target, session.terminal()::warn);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "cannot save the snapshot: " + FileErrors.describe(e));
        }
        session.terminal().println("Snapshot saved at " + file);
        if (!version.isEmpty()) {
            session.terminal().println("Server version " + version);
        }
    }

    private void saveToOutput(SnapshotDownload download) {
        if (session.terminal().isStdoutTty()) {
            throw CommandException.badArguments(
                    "cannot write a snapshot to a terminal: redirect the output, and run docker or kubectl without -t");
        }
        try {
            String unused = download.writeTo(
                    () -> BackupStreams.output(session.terminal().out()), false);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "cannot save the snapshot: " + FileErrors.describe(e));
        }
    }

    @Command(
            description = "Shows the hash, revision, number of keys and size of a snapshot.",
            footer = {"  kvctl snapshot status now.db", "  kvctl snapshot status now.db -w table"})
    void status(@Parameters(paramLabel = "FILE", description = "The snapshot file.") Path file) {
        try {
            Path snapshot = BackupStreams.fileOrInput(file, session.terminal().in());
            session.print(new StatusResult(BackupStatus.of(snapshot), BackupLabel.read(snapshot)));
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
    }

    /** The output of {@code kvctl snapshot status}, in etcdutl's format. Scripts rely on its columns. */
    private record StatusResult(BackupStatus statistics, BackupLabel label) implements CommandResult {
        @Override
        public void printSimple(Terminal terminal) {
            toTable().printSimple(terminal);
            if (label.historyId() != 0 && terminal.isStdoutTty()) {
                terminal.println("History ID: " + label.historyText());
            }
        }

        @Override
        public Table toTable() {
            return new Table("hash", "revision", "total keys", "total size", "version")
                    .addRow(
                            Long.toHexString(statistics.hash()),
                            String.valueOf(statistics.revision()),
                            String.valueOf(statistics.keys()),
                            ByteSizes.format(statistics.bytes()),
                            statistics.version());
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printValue("Hash", statistics.hash());
            fields.printValue("Revision", statistics.revision());
            fields.printValue("Keys", statistics.keys());
            fields.printValue("Size", statistics.bytes());
            fields.printValue("Version", statistics.version());
            if (label.historyId() != 0) {
                fields.printValue("HistoryID", label.historyText());
            }
        }

        @Override
        public Object toJson() {
            Map<String, Object> json = GoJson.newObject(
                    "hash", statistics.hash(),
                    "revision", statistics.revision(),
                    "totalKey", statistics.keys(),
                    "totalSize", statistics.bytes(),
                    "version", statistics.version());
            if (label.historyId() != 0) {
                json.put("historyId", label.historyText());
            }
            return json;
        }
    }

    @Command(
            description = "Creates the data directories of a new cluster from a snapshot. The source can also be the"
                    + " data directory of a stopped etcd member. Keys with their revisions, leases,"
                    + " users and roles are preserved.",
            footer = {
                "  kvctl snapshot restore now.db --data-dir n1.fairlead --name n1 \\",
                "    --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380",
                "  kvctl snapshot restore now.db --all restored --initial-cluster n1=...,n2=...",
                "  kvctl snapshot restore /var/lib/etcd/default.etcd --data-dir default.fairlead"
            })
    void restore(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "A snapshot file, - for standard input, or the data directory of a stopped etcd member.")
                    Path source,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            defaultValue = "default",
                            description = "Name of the member to restore. If omitted, the name is 'default'.")
                    String name,
            @Option(
                            names = "--data-dir",
                            paramLabel = "DIR",
                            description = "The data directory to create. Default: NAME.fairlead.")
                    @Nullable Path data,
            @Option(
                            names = "--all",
                            paramLabel = "DIR",
                            description = "Create the data directories of all members inside this directory.")
                    @Nullable Path all,
            @Option(
                            names = "--initial-cluster",
                            paramLabel = "NAME=URL,...",
                            hideParamSyntax = true,
                            description = "Names and peer URLs of all members of the new cluster. Use the same value"
                                    + " when you start them. Default: only the member in --name.")
                    @Nullable String initialCluster,
            @Option(
                            names = "--initial-cluster-token",
                            paramLabel = "TOKEN",
                            defaultValue = "etcd-cluster",
                            description = "Token that identifies the new cluster. If you restore the members one by"
                                    + " one, use the same token for all of them, and a new token for"
                                    + " each recovery. Default: etcd-cluster.")
                    String token,
            @Option(
                            names = "--initial-advertise-peer-urls",
                            paramLabel = "URL",
                            defaultValue = "http://localhost:2380",
                            description = "Peer URL of the member if --initial-cluster is not set. Default:"
                                    + " http://localhost:2380.")
                    String peerUrl,
            @Option(
                            names = "--mark-compacted",
                            hidden = true,
                            description =
                                    "Accepted for compatibility with etcdutl: skipped revisions are always marked as compacted.")
                    boolean marksCompacted,
            @Option(
                            names = {"--wal-dir", "--initial-memory-map-size"},
                            paramLabel = "VALUE",
                            hidden = true,
                            description = "Accepted for compatibility with etcdutl and ignored: the log is in the"
                                    + " data directory.")
                    @Nullable String ignored,
            @Mixin RestoreOptions restoreOptions) {
        String cluster = initialCluster == null ? name + "=" + peerUrl : initialCluster;
        Path target = data == null ? Path.of(name + ".fairlead") : data;
        try {
            Path file = BackupStreams.fileOrInput(source, session.terminal().in());
            FileOwner owner = FileOwner.of(all == null ? target : all);
            List<Path> dataDirectories = List.of(target);
            try (ProgressBar progress = new ProgressBar(session.terminal(), "key changes restored", 0)) {
                if (all == null) {
                    RestoredCluster.restoreMember(
                            file,
                            restoreOptions.toRestoreParameters(file),
                            name,
                            cluster,
                            token,
                            target,
                            progress::update);
                } else {
                    dataDirectories = RestoredCluster.restore(
                            file, restoreOptions.toRestoreParameters(file), cluster, token, all, progress::update);
                }
            }
            dataDirectories.forEach(directory -> owner.applyTo(directory, session.terminal()::warn));
            dataDirectories.forEach(directory -> session.terminal().println("created " + directory));
            session.terminal()
                    .println(
                            "Start each member with its directory as --data-dir and with --initial-cluster " + cluster);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        } catch (StartException e) {
            throw new CommandException(CommandException.FAILED, String.valueOf(e.getMessage()));
        }
    }
}
