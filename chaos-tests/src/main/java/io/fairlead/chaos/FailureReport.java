package io.fairlead.chaos;

import io.fairlead.chaos.cluster.SimCluster;
import io.fairlead.chaos.report.SpaceTimePage;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.chaos.workload.Workload;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The report of a failed simulation run.
 *
 * @param id the short, stable ID of the failed check, such as {@code I1}; failures with equal IDs are treated as the
 *     same failure
 * @param summary a one-line description of the failure
 * @param text the full report for a terminal: the failure, where it occurred, the replay command, one line per member,
 *     and the last events
 * @param page the last events as a self-contained HTML page
 */
public record FailureReport(String id, String summary, String text, String page) {
    private static final int TEXT_EVENTS = 60;
    private static final int HTML_EVENTS = 600;

    static FailureReport of(Scenario scenario, SimCluster<?> cluster, Workload<?> workload, Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        String summary = message.lines().findFirst().orElse(message);
        int space = summary.indexOf(' ');
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        out.println(message);
        out.printf(
                "seed %d profile %s members %d+%d time %.6fs event %d%n",
                scenario.seed(),
                scenario.profile(),
                scenario.voters(),
                scenario.spares(),
                cluster.scheduler().now() / 1e9,
                cluster.scheduler().executedEvents());
        out.println("faults: " + scenario.plan().kinds());
        out.println("calls: " + workload.summary());
        out.println("replay: " + scenario.replay() + workload.options());
        out.print(cluster.status());
        out.flush();
        String head = text.toString();
        out.println("last events:");
        cluster.trace().lastEvents(TEXT_EVENTS).forEach(out::println);
        rootCause(failure).printStackTrace(out);
        out.flush();
        List<Trace.TraceEvent> rows = cluster.trace().lastEvents(HTML_EVENTS);
        List<Long> members = List.copyOf(cluster.members().keySet());
        return new FailureReport(
                space < 0 ? summary : summary.substring(0, space),
                summary,
                text.toString(),
                new SpaceTimePage(head, members, rows, scenario.plan().faults()).renderHtml());
    }

    private static Throwable rootCause(Throwable failure) {
        Set<Throwable> seen = new HashSet<>();
        Throwable root = failure;
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            root = cause;
        }
        return root;
    }

    /**
     * @return the same as the new name
     * @deprecated Use {@link #summary()}.
     */
    @Deprecated
    public String what() {
        return summary;
    }
}
