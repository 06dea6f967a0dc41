package io.fairlead.chaos.cli;

import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.check.WrongHistory;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.report.HistoryPage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code chaos check} command, which checks a history of client calls, recorded from any system, against a
 * consistency model.
 */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Checks a history recorded from any system. See docs/testing/histories.md for the format.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:passed: the history satisfies the model",
            "1:failed: the history violates the model",
            "2:invalid usage or invalid file format",
            "3:undecided: the check was aborted"
        })
final class CheckCommand implements Callable<Integer> {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_UNDECIDED = 3;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--model",
            required = true,
            paramLabel = "MODEL",
            description = "The model that the history must satisfy. One of: ${COMPLETION-CANDIDATES}.")
    @SuppressWarnings("NullAway.Init")
    private HistoryModel model;

    @Parameters(
            paramLabel = "FILE",
            description = "The history file, with one JSON object per line. Use - for standard input.")
    @SuppressWarnings("NullAway.Init")
    private Path file;

    @Option(
            names = "--pages",
            paramLabel = "DIR",
            defaultValue = "chaos-reports",
            description = "Directory for the HTML report of a failed check (default: ${DEFAULT-VALUE}).")
    private Path reportDirectory = Path.of("chaos-reports");

    @Override
    public Integer call() {
        HistoryModel.CheckResult result = checkFile();
        PrintWriter out = spec.commandLine().getOut();
        int status = 0;
        if (result.verdict() instanceof Verdict.NotLinearizable violation) {
            out.println("failed: " + violation.explanation());
            violation
                    .evidence()
                    .ifPresent(evidence -> out.println("report: " + writeReport(violation.explanation(), evidence)));
            status = EXIT_FAILED;
        } else if (result.verdict() instanceof Verdict.Unknown unknown) {
            out.println("undecided: " + unknown.reason());
            status = EXIT_UNDECIDED;
        } else {
            out.printf("passed: %,d calls%n", result.calls());
        }
        out.flush();
        return status;
    }

    /**
     * Checks the history. The search caches visited states and can run out of memory, which is reported as an undecided
     * result instead of a stack trace.
     */
    private HistoryModel.CheckResult checkHistory(BufferedReader lines) throws IOException {
        try {
            return model.check(lines);
        } catch (OutOfMemoryError e) {
            return new HistoryModel.CheckResult(
                    0, new Verdict.Unknown("out of memory; increase the heap with FAIRLEAD_JAVA_OPTS=-Xmx4g"));
        }
    }

    private HistoryModel.CheckResult checkFile() {
        try (BufferedReader lines = isStandardInput()
                ? new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                : Files.newBufferedReader(file)) {
            return checkHistory(lines);
        } catch (NoSuchFileException e) {
            throw new ParameterException(spec.commandLine(), file + ": file not found", e);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), file + " cannot be read: " + e, e);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), file + ": " + e.getMessage(), e);
        }
    }

    private String writeReport(String explanation, WrongHistory evidence) {
        Path name = file.getFileName();
        Path page = reportDirectory.resolve((name == null || isStandardInput() ? "history" : name) + ".html");
        try {
            Files.createDirectories(reportDirectory);
            Files.writeString(page, new HistoryPage(file + ": " + explanation, evidence).renderHtml());
            return page.toString();
        } catch (IOException e) {
            return "could not be written: " + e;
        }
    }

    private boolean isStandardInput() {
        return file.equals(Path.of("-"));
    }
}
