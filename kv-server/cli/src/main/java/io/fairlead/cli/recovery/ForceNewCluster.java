package io.fairlead.cli.recovery;

import io.fairlead.cli.kvctl.file.FileOwner;
import io.fairlead.kv.maintenance.RecoveryMarkers;
import io.fairlead.raft.DisasterRecovery;
import io.fairlead.raft.RecoveryPlan;
import io.fairlead.raft.Survivor;
import io.fairlead.server.Remedy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code bin/force-new-cluster} command, which recovers from permanent quorum loss with {@link DisasterRecovery}.
 */
@Command(
        name = "force-new-cluster",
        mixinStandardHelpOptions = true,
        description = {
            "Recovers from the permanent loss of a majority of members (quorum loss). Use it only as a last"
                    + " resort. Makes the member in DATA_DIR the only voter of all its Raft groups, in a"
                    + " cluster with a new ID.",
            "Writes that only the lost members had are lost. The command prints what may be lost, and changes"
                    + " nothing without --yes.",
            "The other members can never rejoin with their old data. Add each of them again with an empty data"
                    + " directory."
        },
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:the cluster was recovered, or the checks passed without --yes",
            "1:a safety check failed; nothing was changed",
            "2:invalid arguments, the member is running, or the files cannot be read"
        })
public final class ForceNewCluster implements Callable<Integer> {
    @Parameters(
            paramLabel = "DATA_DIR",
            description = "The data directory of the surviving member, which must be stopped.")
    private @Nullable Path directory;

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "MEMBER",
            converter = HexIdConverter.class,
            description = "Hexadecimal IDs of the members whose data is permanently lost.")
    private List<Long> lost = new ArrayList<>();

    @Option(
            names = "--other",
            paramLabel = "DIR|REPORT",
            description = "The data directory or the --report output of another surviving member. Its log is compared"
                    + " with that in DATA_DIR, and the member is excluded from the new cluster.")
    private List<Path> others = new ArrayList<>();

    @Option(
            names = "--worse-in",
            split = ",",
            paramLabel = "GROUP",
            description = "IDs of Raft groups to recover even though another surviving member may have more entries."
                    + " Those entries are lost.")
    private List<Long> groupsWithAcceptedLoss = new ArrayList<>();

    @Option(
            names = "--report",
            description = "Only print a report of this member, for use with --other on another machine.")
    private boolean report;

    @Option(names = "--yes", description = "Perform the recovery. Without this option, the command is a dry run.")
    private boolean yes;

    @Spec
    private @Nullable CommandSpec spec;

    /** The entry point. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Creates the picocli command line with its error handler. */
    public static CommandLine commandLine() {
        ForceNewCluster recovery = new ForceNewCluster();
        return new CommandLine(recovery).setExecutionExceptionHandler((failure, command, parsed) -> {
            if (failure instanceof IOException || failure instanceof UncheckedIOException) {
                Path data = Objects.requireNonNull(recovery.directory);
                command.getErr().println("force-new-cluster: " + Remedy.describe(failure, data));
                return 2;
            }
            throw failure;
        });
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        Path data = Objects.requireNonNull(directory);
        if (report) {
            out.print(Survivor.read(data).format());
            out.flush();
            return 0;
        }
        List<Survivor> compared = new ArrayList<>();
        for (Path other : others) {
            compared.add(readSurvivor(other));
        }
        // Not the owner of the directory, which can be root's mount point.
        Path member = data.resolve("member");
        FileOwner owner = FileOwner.of(member);
        try (DisasterRecovery recovery = DisasterRecovery.open(data)) {
            Survivor survivor = recovery.survivor();
            RecoveryPlan plan =
                    new RecoveryPlan(survivor, compared, Set.copyOf(lost), Set.copyOf(groupsWithAcceptedLoss));
            out.printf("member %x of cluster %x in %s%n", survivor.memberId(), survivor.clusterId(), data);
            plan.consequences().forEach(line -> out.println("  " + line));
            out.flush();
            return validatePlan(plan) ? recover(recovery, plan, out) : 1;
        } finally {
            if (Files.isRegularFile(member)) { // Even a dry run can create the lock file.
                try (Stream<Path> entries = Files.list(data)) {
                    entries.forEach(entry -> owner.applyTo(entry, err::println));
                }
            }
        }
    }

    private boolean validatePlan(RecoveryPlan plan) {
        PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
        List<String> objections = new ArrayList<>(plan.problems());
        if (objections.isEmpty()
                && plan.base().groups().stream().allMatch(group -> group.last().index() == 0)) {
            objections.add(
                    "this member has no data, so the new cluster would be empty: use another surviving member, or restore a backup");
        }
        objections.forEach(objection -> err.println("force-new-cluster: refused: " + objection));
        return objections.isEmpty();
    }

    private int recover(DisasterRecovery recovery, RecoveryPlan plan, PrintWriter out) throws IOException {
        if (!yes) {
            out.println("Nothing was changed. Make sure that all other members are stopped and will not be started"
                    + " again, then repeat the command with --yes.");
            return 0;
        }
        RecoveryMarkers.markForcedRecovery(
                Objects.requireNonNull(directory), recovery.survivor().clusterId());
        long clusterId = recovery.forceNewCluster(plan, new SecureRandom()::nextLong);
        out.printf(
                "The new cluster ID is %x. Start this member with its previous options (a staging copy needs its own"
                        + " name and URLs), then add other members with empty data directories.%n",
                clusterId);
        return 0;
    }

    private static Survivor readSurvivor(Path other) throws IOException {
        if (Files.isDirectory(other)) {
            return Survivor.read(other);
        }
        try {
            return Survivor.parse(Files.readString(other));
        } catch (IllegalArgumentException e) {
            throw new IOException(other + ": " + e.getMessage(), e);
        }
    }

    /** Parses a hexadecimal member ID, as printed by logs and clients. */
    static final class HexIdConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.parseUnsignedLong(text, 16);
            } catch (NumberFormatException e) {
                throw new CommandLine.TypeConversionException("'" + text + "' is not a hexadecimal member ID");
            }
        }
    }
}
