package io.fairlead.cli.backup;

import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.FileOwner;
import io.fairlead.kv.KvRestore;
import io.fairlead.server.RestoredCluster;
import io.fairlead.server.StartException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code bin/kv-backup}: verifies backups and restores clusters from them. */
@Command(
        name = "kv-backup",
        mixinStandardHelpOptions = true,
        description = "Verifies backups of the store and restores a new cluster from a backup. Accepts the files that"
                + " members write to --backup-dir, and snapshots that 'etcdctl snapshot save' has taken"
                + " from Fairlead or etcd.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:success", "1:a backup is corrupt, or the restore failed", "2:invalid arguments"})
public final class BackupTool {
    private static final int FAILED = 1;

    @Spec
    private @Nullable CommandSpec spec;

    /** The entry point. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Creates the picocli command line with its error handler. */
    public static CommandLine commandLine() {
        return new CommandLine(new BackupTool()).setExecutionExceptionHandler((failure, command, parsed) -> {
            if (failure instanceof IOException
                    || failure instanceof UncheckedIOException
                    || failure instanceof StartException) {
                command.getErr()
                        .println("kv-backup: "
                                + (failure instanceof IOException e ? FileErrors.describe(e) : failure.getMessage()));
                return FAILED;
            }
            throw failure;
        });
    }

    private void warn(String message) {
        Objects.requireNonNull(spec).commandLine().getErr().println(message);
    }

    private PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    @Command(description = "Verifies the checksum of each backup and prints the range of revisions in it.")
    int verify(
            @Parameters(paramLabel = "FILE", arity = "1..*", description = "The backups to verify.") List<Path> files) {
        int status = 0;
        for (Path file : files) {
            try {
                KvRestore.Content content = KvRestore.verify(BackupStreams.fileOrInput(file, System.in));
                out().printf("%s: ok, revisions %d to %d%n", file, content.oldest(), content.newest());
            } catch (IOException e) {
                out().println(e.getMessage());
                status = FAILED;
            }
        }
        out().flush();
        return status;
    }

    @Command(description = "Lists the files in a backup directory, sorted by name.")
    void list(@Parameters(paramLabel = "DIR", description = "The backup directory.") Path directory)
            throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(Files::isRegularFile).sorted().forEach(out()::println);
        }
        out().flush();
    }

    @Command(description = "Verifies a backup and copies it, for example into or out of a container.")
    void copy(
            @Parameters(paramLabel = "FROM", description = "A backup file, or - for standard input.") Path from,
            @Parameters(paramLabel = "TO", description = "A new file, or - for standard output.") Path to)
            throws IOException {
        if (to.equals(BackupStreams.STANDARD)) {
            Path file = BackupStreams.fileOrInput(from, System.in);
            KvRestore.Content unused = KvRestore.verify(file);
            Files.copy(file, BackupStreams.output(System.out));
            return;
        }
        if (Files.exists(to)) {
            throw new IOException(to + " already exists: specify a new file");
        }
        FileOwner owner = FileOwner.of(to);
        try (InputStream in = from.equals(BackupStreams.STANDARD) ? System.in : Files.newInputStream(from)) {
            Path draft = BackupStreams.receive(
                    in, Files.createDirectories(to.toAbsolutePath().resolveSibling(".")));
            KvRestore.Content unused = KvRestore.verify(draft);
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(draft, to);
            owner.applyTo(to, this::warn);
        }
    }

    @Command(description = "Restores a backup into the data directories of a new cluster.")
    int restore(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "A backup file, - for standard input, or the data directory of a stopped etcd member.")
                    Path source,
            @Parameters(
                            paramLabel = "DIR",
                            description = "The directory in which one data directory per member is created.")
                    Path directory,
            @Option(
                            names = "--initial-cluster",
                            paramLabel = "NAME=URL,...",
                            defaultValue = "",
                            description = "Names and peer URLs of all members of the new cluster. Use the same value"
                                    + " when you start them. Default: a single member.")
                    String initialCluster,
            @Option(
                            names = "--initial-cluster-token",
                            paramLabel = "TOKEN",
                            defaultValue = "etcd-cluster",
                            description = "The --initial-cluster-token that the new members will be started with."
                                    + " Default: etcd-cluster.")
                    String token,
            @Mixin RestoreOptions restoreOptions)
            throws IOException {
        Path file = BackupStreams.fileOrInput(source, System.in);
        FileOwner owner = FileOwner.of(directory);
        List<Path> dataDirectories = RestoredCluster.restore(
                file, restoreOptions.toRestoreParameters(file), initialCluster, token, directory);
        dataDirectories.forEach(data -> owner.applyTo(data, this::warn));
        dataDirectories.forEach(data -> out().println("created " + data));
        out().println("Copy each directory to its member's machine, and start the member with it as --data-dir.");
        out().flush();
        return 0;
    }
}
