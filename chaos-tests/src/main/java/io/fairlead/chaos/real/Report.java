package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What became of an experiment.
 *
 * @param timeline of all calls
 * @param faults by time
 * @param skipped nemeses that cannot be had here, and why
 * @param elections how many terms began after the first leader was found
 * @param verdicts what was judged, and how
 * @param figures what the workloads measured, one line each
 * @param directory with history, logs and data; it is gone if everything was right
 */
public record Report(
        Timeline timeline,
        List<Fault> faults,
        Map<String, String> skipped,
        long elections,
        Map<String, Verdict> verdicts,
        List<String> figures,
        Path directory) {
    /** Tells if everything was judged, and found to be right. */
    public boolean isRight() {
        return verdicts.values().stream().allMatch(Verdict::isLinearizable);
    }

    /** Tells if anything was found to be wrong. */
    public boolean isWrong() {
        return verdicts.values().stream().anyMatch(Verdict.NotLinearizable.class::isInstance);
    }
}
