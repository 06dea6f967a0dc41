package io.fairlead.chaos.mutants;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a seed that detects each injected bug, and updates {@code found.txt} and the table in
 * {@code mutants/README.md}. The arguments are the number of seeds to try and, optionally, the IDs of the bugs.
 */
final class Survey {
    private Survey() {}

    public static void main(String[] arguments) {
        int runs = Integer.parseInt(arguments[0]);
        List<String> bugIds = List.of(arguments).subList(1, arguments.length);
        ProductionSources sources = ProductionSources.read();
        List<Bug> bugs = BugFile.readAll();
        Map<String, Detection> findings = Detection.readAll();
        findings.keySet().removeIf(id -> bugs.stream().noneMatch(bug -> bug.id().equals(id)));
        for (Bug bug : bugs) {
            if (bugIds.isEmpty() || bugIds.contains(bug.id())) {
                long begin = System.nanoTime();
                Optional<Detection> finding = findDetectingSeed(bug, sources, runs);
                finding.ifPresentOrElse(found -> findings.put(bug.id(), found), () -> findings.remove(bug.id()));
                System.out.printf(
                        Locale.ROOT,
                        "%-28s %5.1f s %s%n",
                        bug.id(),
                        (System.nanoTime() - begin) / 1e9,
                        finding.map(Detection::toString).orElse("NOT FOUND"));
            }
        }
        Detection.writeAll(findings);
        MutantTable.writeTableToDocs(bugs, findings);
    }

    /**
     * Searches for a seed that detects the bug. A bug that no longer matches the sources is reported without aborting
     * the other searches.
     */
    private static Optional<Detection> findDetectingSeed(Bug bug, ProductionSources sources, int runs) {
        try {
            return new SeedSearch(bug, sources).trySeedsFromZero(runs);
        } catch (AssertionError mismatch) {
            System.out.println(mismatch.getMessage());
            return Optional.empty();
        }
    }
}
