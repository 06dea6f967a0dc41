package io.fairlead.chaos.coverage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ILine;
import org.jacoco.core.analysis.ISourceFileCoverage;

/** Prints the results of a {@link Coverage} as a table. */
public final class CoverageTable {
    private static final String ROW = "%-24s %13s %15s   %s%n";

    private final int runs;
    private final Map<String, List<Coverage.Way>> ways;
    private final Map<String, List<ISourceFileCoverage>> packages;

    /** Creates a table of the coverage collected so far. */
    public CoverageTable(Coverage coverage) {
        this.runs = coverage.runs();
        this.ways = coverage.ways();
        this.packages = coverage.files().stream()
                .filter(file -> file.getLineCounter().getTotalCount() > 0)
                .sorted(Comparator.comparing(ISourceFileCoverage::getName))
                .collect(Collectors.groupingBy(ISourceFileCoverage::getPackageName, TreeMap::new, Collectors.toList()));
    }

    /** Prints one row for each class and each package. */
    public void print(PrintStream out) {
        packages.forEach((name, files) -> {
            out.printf(ROW, name.substring(name.lastIndexOf('/') + 1), "lines", "branches", "least often covered");
            for (ISourceFileCoverage file : files) {
                out.printf(
                        ROW,
                        "  " + file.getName().replace(".java", ""),
                        share(List.of(file.getLineCounter())),
                        share(List.of(file.getBranchCounter())),
                        rarest(file));
            }
            out.printf(ROW, "  all", lines(files), branches(files), "");
        });
        List<ISourceFileCoverage> all =
                packages.values().stream().flatMap(List::stream).toList();
        out.printf(ROW, "all", lines(all), branches(all), "");
    }

    private static String lines(List<ISourceFileCoverage> files) {
        return share(files.stream().map(ISourceFileCoverage::getLineCounter).toList());
    }

    private static String branches(List<ISourceFileCoverage> files) {
        return share(files.stream().map(ISourceFileCoverage::getBranchCounter).toList());
    }

    private static String share(Collection<ICounter> counters) {
        int covered = counters.stream().mapToInt(ICounter::getCoveredCount).sum();
        int total = counters.stream().mapToInt(ICounter::getTotalCount).sum();
        return total == 0 ? "" : covered + " of " + total;
    }

    private String rarest(ISourceFileCoverage file) {
        return waysOf(file).stream()
                .filter(way -> way.runs() > 0)
                .min(Comparator.comparingInt(Coverage.Way::runs))
                .map(way -> "line " + way.line() + " in " + way.runs() + " of " + runs)
                .orElse("");
    }

    private List<Coverage.Way> waysOf(ISourceFileCoverage file) {
        return ways.getOrDefault(file.getPackageName() + "/" + file.getName(), List.of());
    }

    /**
     * Prints the source lines that are not covered or have uncovered branches.
     *
     * @param sources the root directory of the sources
     * @param rare also print lines with a block that at most this many runs executed
     */
    public void printLines(PrintStream out, Path sources, int rare) throws IOException {
        for (List<ISourceFileCoverage> files : packages.values()) {
            for (ISourceFileCoverage file : files) {
                Path source = sources.resolve(file.getPackageName()).resolve(file.getName());
                List<String> text = Files.exists(source) ? Files.readAllLines(source) : List.of();
                Map<Integer, String> notes = notes(file, rare);
                if (!notes.isEmpty()) {
                    out.println(file.getPackageName().replaceAll(".*/", "") + "/" + file.getName());
                }
                notes.forEach((line, note) ->
                        out.printf("%6d  %-16s %s%n", line, note, line <= text.size() ? text.get(line - 1) : ""));
            }
        }
    }

    /** Returns a label for each uncovered, partly covered or rarely covered line of a file, by line number. */
    private Map<Integer, String> notes(ISourceFileCoverage file, int rare) {
        Map<Integer, String> notes = new TreeMap<>();
        for (Coverage.Way way : waysOf(file)) {
            if (way.runs() > 0 && way.runs() <= rare) {
                notes.merge(way.line(), "in " + way.runs(), (one, other) -> one);
            }
        }
        for (int number = Math.max(1, file.getFirstLine()); number <= file.getLastLine(); number++) {
            ILine line = file.getLine(number);
            if (line.getStatus() == ICounter.NOT_COVERED) {
                notes.put(number, "never");
            } else if (line.getBranchCounter().getMissedCount() > 0) {
                notes.put(
                        number,
                        line.getBranchCounter().getCoveredCount() + " of "
                                + line.getBranchCounter().getTotalCount() + " branches");
            }
        }
        return notes;
    }
}
