package io.fairlead.chaos.report;

import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.real.Fault;
import io.fairlead.chaos.real.OperationCounts;
import io.fairlead.chaos.real.Rate;
import io.fairlead.chaos.real.Report;
import io.fairlead.chaos.real.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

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
        summary.appendCallStatistics();
        summary.appendRate();
        report.operations().forEach(summary::appendFailures);
        summary.appendFaults();
        report.measurements().forEach(figure -> summary.appendLine("measured", "%s", figure));
        report.skipped().forEach((nemesis, reason) -> summary.appendLine("skipped", "%s: %s", nemesis, reason));
        report.verdicts().forEach(summary::appendCheck);
        return summary.text.toString();
    }

    private void appendCallStatistics() {
        Timeline timeline = report.timeline();
        appendLine(
                "calls",
                "%,d succeeded, %,d rejected, %,d with unknown outcome",
                timeline.countCalls(Outcome.OK),
                timeline.countCalls(Outcome.FAILED),
                timeline.countCalls(Outcome.UNKNOWN));
        appendLine(
                "latency",
                "median %.1f ms, p99 %.1f ms, max %,.0f ms",
                timeline.latencyMicros(50) / 1e3,
                timeline.latencyMicros(99) / 1e3,
                timeline.latencyMicros(100) / 1e3);
        appendLine("elections", "%d", report.elections());
    }

    private void appendRate() {
        Rate rate = report.rate();
        if (rate.time().isZero()) {
            return;
        }
        appendLine(
                "rate",
                "%s%,.0f of %,d calls per second, in %,.1f s outside faults",
                rate.isMissed() ? "MISSED: " : "",
                rate.reached(),
                rate.asked(),
                rate.time().toMillis() / 1e3);
        if (!rate.isMissed()) {
            return;
        }
        double waiting = rate.waitingShare();
        if (waiting >= 0.5) {
            appendLine(
                    "",
                    "the %d clients waited for responses %.0f%% of the time, %,d ms per call; use more --clients, or a lower --rate if the cluster is saturated",
                    rate.clients(),
                    waiting * 100,
                    rate.waiting().toMillis() / Math.max(1, rate.calls()));
        } else {
            appendLine(
                    "",
                    "the %d clients spent %.0f%% of the time between calls: connecting, pausing after failures, or waiting for a processor; use more --clients, or a lower --rate if the machine is busy",
                    rate.clients(),
                    (1 - waiting) * 100);
        }
    }

    private void appendFailures(OperationCounts counts) {
        if (counts.failures() > 0) {
            appendLine(
                    "failed",
                    "%s %s: %,d of %,d calls, %,d outside faults",
                    counts.workload(),
                    counts.operation(),
                    counts.failures(),
                    counts.failures() + counts.successes(),
                    counts.failuresOutsideFaults());
            counts.causes().forEach(cause -> appendLine("", "%,d x %s", cause.getValue(), cause.getKey()));
        }
    }

    private void appendCheck(String check, Verdict verdict) {
        appendLine("check", "%s: %s", check, describeVerdict(verdict));
        Map<String, Long> cases = report.cases().getOrDefault(check, Map.of());
        if (!cases.isEmpty()) {
            appendLine(
                    "",
                    "cases: %s",
                    cases.entrySet().stream()
                            .map(kind -> String.format(Locale.ROOT, "%s %,d", kind.getKey(), kind.getValue()))
                            .collect(Collectors.joining("; ")));
        }
    }

    /** Appends how often each kind of fault was injected, and the outages during it. */
    private void appendFaults() {
        Map<String, List<Fault>> byNemesis = new TreeMap<>();
        for (Fault fault : report.faults()) {
            byNemesis
                    .computeIfAbsent(fault.nemesis(), nemesis -> new ArrayList<>())
                    .add(fault);
        }
        byNemesis.forEach((nemesis, injected) -> {
            appendLine("fault", "%s: injected %s", nemesis, injected.size() == 1 ? "once" : injected.size() + " times");
            appendLine("", "outage with a majority available: %s", describeOutages(injected, true));
            appendLine("", "outage without a majority (expected): %s", describeOutages(injected, false));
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
                "in %d of %d injections, median %,d ms, max %,d ms",
                millis.length,
                injected.size(),
                millis[millis.length / 2],
                millis[millis.length - 1]);
    }

    private static String describeVerdict(Verdict verdict) {
        if (verdict instanceof Verdict.NotLinearizable violation) {
            return "FAILED: " + violation.explanation();
        }
        return verdict instanceof Verdict.Unknown unknown ? "undecided: " + unknown.reason() : "passed";
    }

    private void appendLine(String name, String format, Object... values) {
        text.append(String.format(Locale.ROOT, "%-10s ", name))
                .append(String.format(Locale.ROOT, format, values))
                .append('\n');
    }
}
