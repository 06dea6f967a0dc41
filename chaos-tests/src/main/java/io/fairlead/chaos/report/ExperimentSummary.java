package io.fairlead.chaos.report;

import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Fault;
import io.fairlead.chaos.real.Report;
import io.fairlead.chaos.real.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What became of an experiment, in a few lines. */
public final class ExperimentSummary {
    private final Report report;
    private final StringBuilder text = new StringBuilder();

    private ExperimentSummary(Report report) {
        this.report = report;
    }

    /** The lines. */
    public static String of(Report report) {
        ExperimentSummary summary = new ExperimentSummary(report);
        summary.calls();
        summary.faults();
        report.figures().forEach(figure -> summary.line("measured", "%s", figure));
        report.skipped().forEach((nemesis, reason) -> summary.line("skipped", "%s: %s", nemesis, reason));
        report.verdicts().forEach((what, verdict) -> summary.line("verdict", "%s: %s", what, inWords(verdict)));
        return summary.text.toString();
    }

    private void calls() {
        Timeline timeline = report.timeline();
        line(
                "calls",
                "%,d answered, %,d refused, %,d of unknown outcome",
                timeline.count(Outcome.OK),
                timeline.count(Outcome.FAILED),
                timeline.count(Outcome.UNKNOWN));
        line(
                "latency",
                "%.1f ms in the median, %.1f ms at 99 %%, %,.0f ms at worst",
                timeline.micros(50) / 1e3,
                timeline.micros(99) / 1e3,
                timeline.micros(100) / 1e3);
        line("elections", "%d", report.elections());
    }

    /** For each nemesis how often it struck, and how long no call succeeded then. */
    private void faults() {
        Map<String, List<Long>> gaps = new TreeMap<>();
        for (Fault fault : report.faults()) {
            gaps.computeIfAbsent(fault.nemesis(), nemesis -> new ArrayList<>())
                    .add(report.timeline()
                            .longestGap(fault.struck(), fault.healed())
                            .toMillis());
        }
        gaps.forEach((nemesis, millis) -> {
            millis.sort(null);
            line(
                    "fault",
                    "%s %d times; no call succeeded for %,d ms in the median, %,d ms at worst",
                    nemesis,
                    millis.size(),
                    millis.get(millis.size() / 2),
                    millis.get(millis.size() - 1));
        });
    }

    private static String inWords(Verdict verdict) {
        if (verdict instanceof Verdict.NotLinearizable wrong) {
            return "WRONG: " + wrong.explanation();
        }
        return verdict instanceof Verdict.Unknown unknown ? "undecided: " + unknown.reason() : "right";
    }

    private void line(String name, String format, Object... values) {
        text.append(String.format(Locale.ROOT, "%-10s ", name))
                .append(String.format(Locale.ROOT, format, values))
                .append('\n');
    }
}
