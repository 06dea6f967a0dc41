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

/** Prints the results of a {@link CoverageCollector} as a table. */
public final class CoverageTable {
    private static final String ROW = "%-24s %13s %15s   %s%n";

    private final int runs;
    private final Map<String, List<CoverageCollector.Block>> blocks;
    private final Map<String, List<ISourceFileCoverage>> packages;

    /** Creates a table of the coverage collected so far. */
    public CoverageTable(CoverageCollector coverage) {
        this.runs = coverage.runCount();
        this.blocks = coverage.blocksByFile();
        this.packages = coverage.fileCoverage().stream()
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
                        formatRatio(List.of(file.getLineCounter())),
                        formatRatio(List.of(file.getBranchCounter())),
                        describeRarestBlock(file));
            }
            out.printf(ROW, "  all", formatLineCoverage(files), formatBranchCoverage(files), "");
        });
        List<ISourceFileCoverage> all =
                packages.values().stream().flatMap(List::stream).toList();
        out.printf(ROW, "all", formatLineCoverage(all), formatBranchCoverage(all), "");
    }

    private static String formatLineCoverage(List<ISourceFileCoverage> files) {
        return formatRatio(
                files.stream().map(ISourceFileCoverage::getLineCounter).toList());
    }

    private static String formatBranchCoverage(List<ISourceFileCoverage> files) {
        return formatRatio(
                files.stream().map(ISourceFileCoverage::getBranchCounter).toList());
    }

    private static String formatRatio(Collection<ICounter> counters) {
        int covered = counters.stream().mapToInt(ICounter::getCoveredCount).sum();
        int total = counters.stream().mapToInt(ICounter::getTotalCount).sum();
        return total == 0 ? "" : covered + " of " + total;
    }

    private String describeRarestBlock(ISourceFileCoverage file) {
        return blocksOf(file).stream()
                .filter(block -> block.runCount() > 0)
                .min(Comparator.comparingInt(CoverageCollector.Block::runCount))
                .map(block -> "line " + block.line() + " in " + block.runCount() + " of " + runs)
                .orElse("");
    }

    private List<CoverageCollector.Block> blocksOf(ISourceFileCoverage file) {
        return blocks.getOrDefault(file.getPackageName() + "/" + file.getName(), List.of());
    }

    /**
     * Prints the source lines that are not covered or have uncovered branches.
     *
     * @param sources the root directory of the sources
     * @param rare also print lines with a block that at most this many runs executed
     */
    public void printUncoveredLines(PrintStream out, Path sources, int rare) throws IOException {
        for (List<ISourceFileCoverage> files : packages.values()) {
            for (ISourceFileCoverage file : files) {
                Path source = sources.resolve(file.getPackageName()).resolve(file.getName());
                List<String> text = Files.exists(source) ? Files.readAllLines(source) : List.of();
                Map<Integer, String> notes = labelPoorlyCoveredLines(file, rare);
                if (!notes.isEmpty()) {
                    out.println(file.getPackageName().replaceAll(".*/", "") + "/" + file.getName());
                }
                notes.forEach((line, note) ->
                        out.printf("%6d  %-16s %s%n", line, note, line <= text.size() ? text.get(line - 1) : ""));
            }
        }
    }

    /** Returns a label for each uncovered, partly covered or rarely covered line of a file, by line number. */
    private Map<Integer, String> labelPoorlyCoveredLines(ISourceFileCoverage file, int rare) {
        Map<Integer, String> notes = new TreeMap<>();
        for (CoverageCollector.Block block : blocksOf(file)) {
            if (block.runCount() > 0 && block.runCount() <= rare) {
                notes.merge(block.line(), "in " + block.runCount(), (first, other) -> first);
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
