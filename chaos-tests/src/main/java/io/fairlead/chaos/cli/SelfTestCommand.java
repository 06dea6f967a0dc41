package io.fairlead.chaos.cli;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.mutants.Bug;
import io.fairlead.chaos.mutants.BugFile;
import io.fairlead.chaos.mutants.MutantCompiler;
import io.fairlead.chaos.mutants.ProductionSources;
import io.fairlead.chaos.real.Experiment;
import io.fairlead.chaos.real.ExperimentPlan;
import io.fairlead.chaos.real.Nemesis;
import io.fairlead.chaos.real.Program;
import io.fairlead.chaos.real.Report;
import io.fairlead.chaos.real.nemesis.Nemeses;
import io.fairlead.chaos.real.workload.Workloads;
import io.fairlead.kv.rocks.Directories;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code chaos self-test} command, which verifies that {@code chaos run} detects bugs injected into the server. */
@Command(
        name = "self-test",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Builds servers with one injected bug each, and reports whether chaos runs detect the" + " bugs.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:every bug was found", "1:at least one bug was not found", "2:invalid usage"})
final class SelfTestCommand implements Callable<Integer> {
    private static final Duration DURATION = Duration.ofSeconds(15);
    private static final int SEEDS = 3;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--sources",
            paramLabel = "DIR",
            defaultValue = ".",
            description = "The source checkout to build the servers from. It is not modified.")
    private Path sources = Path.of(".");

    @Parameters(paramLabel = "BUG", arity = "0..*", description = "IDs of the bugs to inject (default: all).")
    private List<String> bugIds = List.of();

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        ProductionSources productionSources = ProductionSources.readModules(List.of(
                sources.resolve("raft-core"), sources.resolve("kv-statemachine"), sources.resolve("kv-server")));
        int missed = 0;
        for (Bug bug : BugFile.read(List.of("server"))) {
            if (bugIds.isEmpty() || bugIds.contains(bug.id())) {
                long startedAt = System.nanoTime();
                Optional<String> found = runUntilBugIsDetected(bug, productionSources);
                missed += found.isPresent() ? 0 : 1;
                out.printf(
                        Locale.ROOT,
                        "%-22s %4.0f s  %s%n",
                        bug.id(),
                        (System.nanoTime() - startedAt) / 1e9,
                        found.orElse("NOT FOUND: " + bug.description()));
                out.flush();
            }
        }
        return missed == 0 ? 0 : 1;
    }

    /**
     * Tries seeds until a run detects the bug. Returns the failed check, or the reason why this machine cannot run the
     * test, or empty if the bug was not detected.
     */
    private static Optional<String> runUntilBugIsDetected(Bug bug, ProductionSources productionSources)
            throws Exception {
        Path classes = Files.createTempDirectory("fairlead-bug-");
        try {
            MutantCompiler.compile(productionSources.applyBug(bug), classes);
            for (int seed = 1; seed <= SEEDS; seed++) {
                Report report =
                        createExperiment(bug, Program.ofBuild(classes), seed).run();
                Directories.delete(report.directory());
                if (!report.skipped().isEmpty()) {
                    return Optional.of("skipped: " + report.skipped());
                }
                if (report.anyCheckFailed()) {
                    return Optional.of("found with seed " + seed + ": " + describeFirstFailure(report));
                }
            }
            return Optional.empty();
        } finally {
            Directories.delete(classes);
        }
    }

    /** Creates the experiment that the bug's profile specifies: a workload name followed by nemesis names. */
    private static Experiment createExperiment(Bug bug, Program program, int seed) {
        String[] profileWords = bug.profile().orElseThrow().split(" ", -1);
        Map<String, Nemesis> nemeses = new LinkedHashMap<>();
        for (String name : List.of(profileWords).subList(1, profileWords.length)) {
            nemeses.put(name, Nemeses.valueOf(toConstantName(name)).create());
        }
        ExperimentPlan plan = new ExperimentPlan(3, program, program, 10, 400, DURATION, seed);
        return new Experiment(
                plan, Workloads.valueOf(toConstantName(profileWords[0])).create(), nemeses);
    }

    private static String toConstantName(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static String describeFirstFailure(Report report) {
        for (Map.Entry<String, Verdict> verdict : report.verdicts().entrySet()) {
            if (verdict.getValue() instanceof Verdict.NotLinearizable violation) {
                return "failed check: " + verdict.getKey() + ". "
                        + violation.explanation().lines().findFirst().orElse("");
            }
        }
        throw new IllegalStateException("the report contains no failed check");
    }
}
