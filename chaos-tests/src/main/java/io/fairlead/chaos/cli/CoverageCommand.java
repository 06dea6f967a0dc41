package io.fairlead.chaos.cli;

import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.coverage.CoverageCollector;
import io.fairlead.chaos.coverage.CoverageTable;
import io.fairlead.chaos.disaster.DisasterSimulation;
import io.fairlead.raft.core.RaftServer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code chaos coverage} command, which reports the lines and branches of the library that simulations execute.
 *
 * <h2>Code that no seed reaches, and its tests</h2>
 *
 * <p>The simulator replaces {@code NioDisk}, {@code ThreadWorker}, {@code SingleThreadWorkers}, {@code SystemClock} and
 * the shutdown of a whole node (tests of {@code raft-core}, {@code LogKillTest}). Its clock never goes backward
 * ({@code ReadScenariosTest}). {@code OfflineGroups} and {@code LogInspector} are offline tools, of which
 * {@code --disasters} reaches the first ({@code RecoveryPlanTest}, {@code LogCorruptionTest}). Only mutants reach
 * {@code stateDigest} and the messages for violated invariants.
 *
 * <p>{@code loss.bit} flips only one bit, so it produces neither files of another log nor a corrupt {@code damage} file
 * ({@code LogCorruptionTest}, {@code SnapshotCorruptionTest}).
 *
 * <p>Seconds of virtual time are too short for 256 follower restarts in a term, 16,384 queued messages, snapshots above
 * 4 MiB, and the 10 rounds of a learner that never catches up ({@code FollowerCrashLoopTest},
 * {@code SnapshotTransferTest}, {@code MembershipScenariosTest}).
 *
 * <p>A leader offers no snapshot whose last entry is already in the follower's log ({@code SnapshotScenariosTest}), and
 * a candidate requests no votes before its own is durable ({@code ElectionScenariosTest}). No member has priority 0,
 * because no leader can be elected if only such a member has all entries ({@code PriorityScenariosTest}).
 */
@Command(
        name = "coverage",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Runs seeds and reports which lines and branches of the library they cover, and how" + " often.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the table is complete", "1:at least one seed failed", "2:invalid usage"})
final class CoverageCommand implements Callable<Integer> {
    private static final List<String> PACKAGES =
            List.of("io/fairlead/raft/core", "io/fairlead/raft/runtime", "io/fairlead/raft/storage");

    /** The library's source directory, relative to this module's class directory in the work tree. */
    private static final String SOURCES = "../../../raft-core/src/main/java";

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private SeedOptions seeds = new SeedOptions();

    @Option(
            names = "--disasters",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of additional quorum-loss simulations, starting at the same seed (default:"
                    + " ${DEFAULT-VALUE}).")
    private long disasters;

    @Option(names = "--lines", description = "Print the lines that no seed covered, or that have an uncovered branch.")
    private boolean lines;

    @Option(
            names = "--rare",
            paramLabel = "N",
            defaultValue = "0",
            description = "With --lines, also print the lines with a branch that at most N seeds covered.")
    private int rare;

    private int failures;

    @Override
    public Integer call() throws IOException {
        try {
            if (seeds.seedCount() < 1) {
                throw new IllegalArgumentException("--seeds must be at least 1");
            }
            seeds.resolveOptions();
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
        }
        System.out.printf("seeds %d to %d%n", seeds.firstSeed(), seeds.endSeed() - 1);
        CoverageCollector coverage = CoverageCollector.of(RaftServer.class, PACKAGES);
        for (long seed = seeds.firstSeed(); seed < seeds.endSeed(); seed++) {
            Optional<Scenario> scenario = seeds.scenarioForSeed(seed);
            if (scenario.isPresent()) {
                SimulationResult result = seeds.store().runSimulation(scenario.get(), false);
                result.failure().ifPresent(failure -> reportFailure(result.seed(), failure.summary()));
                coverage.recordRunCoverage();
            }
        }
        for (long seed = seeds.firstSeed(); seed < seeds.firstSeed() + disasters; seed++) {
            String failure = DisasterSimulation.run(seed, false).failure();
            if (!failure.isEmpty()) {
                reportFailure(seed, failure);
            }
            coverage.recordRunCoverage();
        }
        CoverageTable table = new CoverageTable(coverage);
        table.print(System.out);
        if (lines) {
            table.printUncoveredLines(
                    System.out,
                    CoverageCollector.codeSourceOf(CoverageCommand.class).resolve(SOURCES),
                    rare);
        }
        return failures == 0 ? 0 : 1;
    }

    private void reportFailure(long seed, String description) {
        failures++;
        System.out.println("seed " + seed + " failed: " + description);
    }
}
