package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The results of an experiment.
 *
 * @param timeline the statistics of all calls over time
 * @param operations the outcomes of the calls, by workload and operation
 * @param rate the requested and the reached rate
 * @param faults the injected faults, in chronological order
 * @param skipped the nemeses that this machine cannot run, each with the reason
 * @param elections the number of terms that began after the first leader was elected
 * @param verdicts the result of each check, by name
 * @param cases the number of cases of each kind that a check has judged, by the name of the check
 * @param measurements the workloads' measurements, one line each
 * @param directory the directory with histories, logs and data, which is deleted if all checks passed
 */
public record Report(
        Timeline timeline,
        List<OperationCounts> operations,
        Rate rate,
        List<Fault> faults,
        Map<String, String> skipped,
        long elections,
        Map<String, Verdict> verdicts,
        Map<String, Map<String, Long>> cases,
        List<String> measurements,
        Path directory) {
    /** Returns whether every check passed. An undecided check has not passed. */
    public boolean allChecksPassed() {
        return verdicts.values().stream().allMatch(Verdict::isLinearizable);
    }

    /** Returns whether any check failed. */
    public boolean anyCheckFailed() {
        return verdicts.values().stream().anyMatch(Verdict.NotLinearizable.class::isInstance);
    }
}
