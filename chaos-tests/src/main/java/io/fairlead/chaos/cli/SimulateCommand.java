package io.fairlead.chaos.cli;

import io.fairlead.chaos.FailureReport;
import io.fairlead.chaos.Scenario;
import io.fairlead.chaos.Shrinker;
import io.fairlead.chaos.SimulationResult;
import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.firststart.FirstStartCheck;
import io.fairlead.chaos.operations.OperatorPlan;
import io.fairlead.chaos.operations.OperatorSimulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code chaos simulate} command, which simulates one cluster per seed and reports failures. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Simulates one cluster per seed in virtual time, and checks every invariant after every" + " event.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:all seeds passed", "1:at least one seed failed", "2:invalid usage"})
final class SimulateCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private static final long MAX_SHRINK_NANOS = 60_000_000_000L;

    @Mixin
    private SeedOptions seeds = new SeedOptions();

    @Option(
            names = "--keep",
            split = ",",
            paramLabel = "NUMBER",
            description = "Inject only the faults with these numbers from the seed's plan. The report of a shrunk"
                    + " failure lists the numbers.")
    private @Nullable List<Integer> keep;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of seeds to run in parallel (default: one per core).")
    private @Nullable Integer threads;

    @Option(names = "--twice", description = "Run every seed twice and compare the hashes over all events.")
    private boolean twice;

    @Option(names = "--trace", description = "Print every event.")
    private boolean trace;

    @Option(names = "--no-shrink", description = "Do not shrink the fault plan of a failed seed.")
    private boolean noShrink;

    @Option(
            names = "--pages",
            paramLabel = "DIR",
            defaultValue = "chaos-reports",
            description = "Directory for the HTML timeline of a failure (default: ${DEFAULT-VALUE}).")
    private Path reportDirectory = Path.of("chaos-reports");

    @Option(
            names = "--max-failures",
            paramLabel = "N",
            defaultValue = "5",
            description = "Stop after this number of failed seeds (default: ${DEFAULT-VALUE}).")
    private int maxFailures;

    @Option(
            names = "--first-start",
            description = "Instead, simulate how three empty servers or stores enter a cluster, with operators' faults"
                    + " and a model of consensus. Only --seeds and --start apply.")
    private boolean firstStart;

    private final SimulationTotals totals = new SimulationTotals();
    private final AtomicLong nextSeed = new AtomicLong();

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (seeds.seedCount() < 1 || maxFailures < 1 || (threads != null && threads < 1)) {
                throw new IllegalArgumentException("--seeds, --threads and --max-failures must be at least 1");
            }
            seeds.resolveOptions();
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
        }
        if (firstStart) {
            System.out.printf("seeds %d to %d%n", seeds.firstSeed(), seeds.endSeed() - 1);
            Optional<String> violation = FirstStartCheck.simulate(seeds.firstSeed(), seeds.endSeed());
            System.out.println(violation.orElse("all seeds passed"));
            return violation.isPresent() ? 1 : 0;
        }
        nextSeed.set(seeds.firstSeed());
        int workers =
                trace ? 1 : threads != null ? threads : Runtime.getRuntime().availableProcessors();
        System.out.printf("seeds %d to %d on %d threads%n", seeds.firstSeed(), seeds.endSeed() - 1, workers);
        Thread shutdownHook = new Thread(() -> totals.print(System.out), "print-totals");
        Runtime.getRuntime().addShutdownHook(shutdownHook); // Prints the totals even if the process is interrupted.
        List<Thread> running = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            Thread thread = new Thread(this::runSeeds, "simulate-" + i);
            thread.setUncaughtExceptionHandler((ended, cause) -> {
                totals.addFailure();
                cause.printStackTrace(System.out);
            });
            thread.start();
            running.add(thread);
        }
        for (Thread thread : running) {
            thread.join();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        totals.print(System.out);
        return totals.failures() == 0 ? 0 : 1;
    }

    private void runSeeds() {
        long seed;
        while (totals.failures() < maxFailures && (seed = nextSeed.getAndIncrement()) < seeds.endSeed()) {
            if (seeds.store() == StoreKind.OPERATIONS) {
                runOperatorPlan(
                        keep == null
                                ? OperatorPlan.of(seed)
                                : OperatorPlan.of(seed).keeping(keep));
                continue;
            }
            seeds.scenarioForSeed(seed)
                    .map(generated -> keep == null
                            ? generated
                            : generated.withPlan(generated.plan().keeping(keep)))
                    .ifPresent(this::runScenario);
        }
    }

    private void runOperatorPlan(OperatorPlan plan) {
        SimulationResult result = OperatorSimulation.run(plan, trace, totals::count);
        totals.add(result);
        if (result.failure().isPresent()) {
            FailureReport found = result.failure().get();
            OperatorPlan shrunk = noShrink || keep != null ? plan : OperatorSimulation.shrink(plan, found.id());
            FailureReport shown = OperatorSimulation.run(shrunk).failure().orElse(found);
            synchronized (totals) {
                System.out.println("=".repeat(100));
                System.out.println("seed " + plan.seed() + " failed: " + shown.text());
                System.out.println("report: " + writeReport(plan.seed(), shown.page()));
                System.out.println("replay: chaos-tests/bin/chaos simulate --seeds 1 --start " + plan.seed()
                        + OperatorSimulation.OPTION + " --trace --keep "
                        + shrunk.numbers().stream().map(String::valueOf).collect(Collectors.joining(",")));
            }
        } else if (twice && OperatorSimulation.run(plan).hash() != result.hash()) {
            reportNondeterminism(plan.seed());
        }
    }

    private void reportNondeterminism(long seed) {
        totals.addFailure();
        System.out.printf("seed %d is not deterministic: two runs had different events%n", seed);
    }

    private void runScenario(Scenario scenario) {
        SimulationResult result = seeds.store().runSimulation(scenario, trace, totals);
        totals.add(result);
        if (result.failure().isPresent()) {
            reportFailure(scenario, result);
        } else if (twice && seeds.store().runSimulation(scenario, false).hash() != result.hash()) {
            reportNondeterminism(scenario.seed());
        }
    }

    private void reportFailure(Scenario scenario, SimulationResult result) {
        FailureReport found = result.failure().orElseThrow();
        synchronized (totals) {
            System.out.println("=".repeat(100));
            System.out.println("seed " + scenario.seed() + " failed: " + found.summary());
        }
        FailureReport shown = found;
        if (!noShrink && keep == null) {
            Shrinker.Shrunk shrunk = Shrinker.shrink(
                    scenario, result, candidate -> seeds.store().runSimulation(candidate, false), MAX_SHRINK_NANOS);
            shown = shrunk.result().failure().orElse(found);
            List<Fault> left = shrunk.scenario().plan().faults();
            synchronized (totals) {
                System.out.printf(
                        "of the %d faults, these reproduce the failure (shrunk in %d runs):%n",
                        scenario.plan().faults().size(), shrunk.runs());
                left.forEach(fault -> System.out.println("  " + fault));
            }
        }
        synchronized (totals) {
            System.out.println(shown.text());
            System.out.println("report: " + writeReport(scenario.seed(), shown.page()));
            System.out.println("replay with all faults: " + scenario.replay()
                    + seeds.store().commandLineOption());
        }
    }

    private String writeReport(long seed, String page) {
        Path file = reportDirectory.resolve("seed-" + seed + ".html");
        try {
            Files.createDirectories(reportDirectory);
            Files.writeString(file, page);
            return file.toString();
        } catch (IOException e) {
            return "could not be written: " + e;
        }
    }
}
