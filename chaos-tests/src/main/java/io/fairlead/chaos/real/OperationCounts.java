package io.fairlead.chaos.real;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The outcomes of the calls of one operation of a workload. */
public final class OperationCounts {
    private final String workload;
    private final String operation;
    private final Map<Phase, Long> successes;
    private final Map<Phase, Long> failures;
    private final Map<String, Long> causes;

    OperationCounts(
            String workload,
            String operation,
            Map<Phase, Long> successes,
            Map<Phase, Long> failures,
            Map<String, Long> causes) {
        this.workload = workload;
        this.operation = operation;
        this.successes = successes;
        this.failures = failures;
        this.causes = causes;
    }

    public String workload() {
        return workload;
    }

    public String operation() {
        return operation;
    }

    public long successes() {
        return successesIn(Phase.values());
    }

    public long failures() {
        return failuresIn(Phase.values());
    }

    /** Returns the number of calls that failed although all members were serving. */
    public long failuresOutsideFaults() {
        return failures() - failuresIn(Phase.FAULT);
    }

    /** Returns the number of failed calls for each cause, the most frequent first. */
    public List<Map.Entry<String, Long>> causes() {
        return causes.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .toList();
    }

    long successesIn(Phase... phases) {
        return sum(successes, phases);
    }

    long failuresIn(Phase... phases) {
        return sum(failures, phases);
    }

    private static long sum(Map<Phase, Long> counts, Phase... phases) {
        return Stream.of(phases)
                .mapToLong(each -> counts.getOrDefault(each, 0L))
                .sum();
    }
}
