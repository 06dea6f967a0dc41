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

/** Formats the results of an experiment as a short text summary. */
public final class ExperimentSummary {
    private final Report report;
    private final StringBuilder text = new StringBuilder();

    private ExperimentSummary(Report report) {
        this.report = report;
    }

    /** Returns the summary of a report, one item per line. */
    public static String of(Report report) {
        ExperimentSummary summary = new ExperimentSummary(report);
        summary.calls();
        summary.faults();
        report.figures().forEach(figure -> summary.line("measured", "%s", figure));
        report.skipped().forEach((nemesis, reason) -> summary.line("skipped", "%s: %s", nemesis, reason));
        report.verdicts().forEach((what, verdict) -> summary.line("check", "%s: %s", what, inWords(verdict)));
        return summary.text.toString();
    }

    private void calls() {
        Timeline timeline = report.timeline();
        line(
                "calls",
                "%,d succeeded, %,d rejected, %,d with unknown outcome",
                timeline.count(Outcome.OK),
                timeline.count(Outcome.FAILED),
                timeline.count(Outcome.UNKNOWN));
        line(
                "latency",
                "median %.1f ms, p99 %.1f ms, max %,.0f ms",
                timeline.micros(50) / 1e3,
                timeline.micros(99) / 1e3,
                timeline.micros(100) / 1e3);
        line("elections", "%d", report.elections());
    }

    /** Appends how often each kind of fault was injected, and the outages during it. */
    private void faults() {
        Map<String, List<Fault>> byNemesis = new TreeMap<>();
        for (Fault fault : report.faults()) {
            byNemesis
                    .computeIfAbsent(fault.nemesis(), nemesis -> new ArrayList<>())
                    .add(fault);
        }
        byNemesis.forEach((nemesis, injected) -> {
            line("fault", "%s: injected %s", nemesis, injected.size() == 1 ? "once" : injected.size() + " times");
            line("", "outage with a majority available: %s", describeOutages(injected, true));
            line("", "outage without a majority (expected): %s", describeOutages(injected, false));
        });
    }

    /** Summarizes the longest outage of each fault, ignoring faults that had no outage of the given kind. */
    private String describeOutages(List<Fault> injected, boolean hasMajority) {
        long[] millis = injected.stream()
                .mapToLong(fault ->
                        report.timeline().longestOutage(fault, hasMajority).toMillis())
                .filter(length -> length > 0)
                .sorted()
                .toArray();
        if (millis.length == 0) {
            return "none";
        }
        return String.format(
                Locale.ROOT,
                "in %d of %d, median %,d ms, max %,d ms",
                millis.length,
                injected.size(),
                millis[millis.length / 2],
                millis[millis.length - 1]);
    }

    private static String inWords(Verdict verdict) {
        if (verdict instanceof Verdict.NotLinearizable wrong) {
            return "FAILED: " + wrong.explanation();
        }
        return verdict instanceof Verdict.Unknown unknown ? "undecided: " + unknown.reason() : "passed";
    }

    private void line(String name, String format, Object... values) {
        text.append(String.format(Locale.ROOT, "%-10s ", name))
                .append(String.format(Locale.ROOT, format, values))
                .append('\n');
    }
}
