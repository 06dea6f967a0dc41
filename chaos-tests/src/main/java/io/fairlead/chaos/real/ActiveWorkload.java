package io.fairlead.chaos.real;

import io.fairlead.chaos.check.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A workload of a run, with the history of its calls. */
record ActiveWorkload(String name, Workload workload, HistoryRecorder recorder) {
    /** Checks the history. A check that has found no violation is undecided if it had no case of some kind to judge. */
    Verdict checkHistory() throws IOException {
        if (recorder.successCount() == 0) {
            return new Verdict.Unknown("no call succeeded");
        }
        Verdict verdict = workload.checkHistory(recorder);
        List<String> missing = workload.judgedCases(recorder).entrySet().stream()
                .filter(kind -> kind.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
        return verdict.isLinearizable() && !missing.isEmpty()
                ? new Verdict.Unknown("there was no case of: " + String.join(", ", missing))
                : verdict;
    }

    /** Returns an undecided result for each check that needs the clients to run for longer, by the check's name. */
    Map<String, Verdict> checksNotAppliedIn(Duration duration) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        for (TimedCheck check : workload.timedChecks()) {
            if (duration.compareTo(check.minimumDuration()) < 0) {
                verdicts.put(
                        name + ": " + check.name(),
                        new Verdict.Unknown("not applied, because it needs --duration "
                                + check.minimumDuration().toSeconds() + "s"));
            }
        }
        return verdicts;
    }
}
