package io.fairlead.chaos.mutants;

import io.fairlead.chaos.Scenario;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Searches for a seed that detects an injected bug. The seed must fail with the bug and pass without it. */
final class SeedSearch {
    private static final Map<String, LongFunction<String>> RUNNERS = Map.of(
            SessionRunner.PROFILE,
            new SessionRunner(),
            QuorumLossRunner.PROFILE,
            new QuorumLossRunner(),
            CompactionRunner.PROFILE,
            new CompactionRunner(),
            RareSequenceRunner.PROFILE,
            new RareSequenceRunner());

    private final Bug bug;
    private final LongFunction<String> simulator;
    private final LongFunction<String> withoutBug;

    SeedSearch(Bug bug, ProductionSources sources) {
        this.bug = bug;
        MutantClassLoader library = MutantClassLoader.fromSources(sources.applyBug(bug));
        this.withoutBug = RUNNERS.getOrDefault(bug.profile().orElse(""), new SeedRunner());
        this.simulator = SeedRunner.loadRunner(library, withoutBug.getClass());
    }

    /** Tries at most {@code runs} seeds of the bug's profile, starting at seed 0. */
    Optional<Detection> trySeedsFromZero(int runs) {
        long[] seeds = LongStream.iterate(0, seed -> seed + 1)
                .filter(this::matchesProfile)
                .limit(runs)
                .toArray();
        for (int i = 0; i < seeds.length; i++) {
            Optional<Detection> finding = trySeed(seeds[i], i + 1);
            if (finding.isPresent()) {
                return finding;
            }
        }
        return Optional.empty();
    }

    private boolean matchesProfile(long seed) {
        return bug.profile().isEmpty()
                || RUNNERS.containsKey(bug.profile().get())
                || bug.profile().get().equals(Scenario.of(seed).profile().name());
    }

    /** Tries one seed. {@code runs} is the number of seeds tried so far, including this one. */
    Optional<Detection> trySeed(long seed, int runs) {
        String report = simulator.apply(seed);
        boolean found = !report.isEmpty() && withoutBug.apply(seed).isEmpty();
        return found ? Optional.of(new Detection(seed, runs, extractFailedCheck(report))) : Optional.empty();
    }

    /** Extracts the violated invariant's ID and name from a failure report, or else the library's own error message. */
    private static String extractFailedCheck(String report) {
        if (report.matches("[A-Z]\\d+[a-z]? .*")) {
            int colon = report.indexOf(':');
            String name = colon < 0 ? report : report.substring(0, colon);
            return name.replaceFirst("[;,].*", "");
        }
        if (report.contains("InvariantViolation")) {
            return "a check in the core stops the member";
        }
        return report.replaceFirst("member \\d+", "a member").replaceFirst("[:;].*", "");
    }
}
