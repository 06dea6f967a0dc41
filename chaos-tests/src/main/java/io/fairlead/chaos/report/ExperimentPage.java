package io.fairlead.chaos.report;

import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.real.Fault;
import io.fairlead.chaos.real.Report;
import io.fairlead.chaos.real.Timeline;
import io.fairlead.chaos.real.Timeline.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Renders an experiment as a self-contained HTML page without scripts. Over a horizontal time axis, it shows faults,
 * outages, latency and throughput. A table lists each fault with its time, duration and outages.
 */
public final class ExperimentPage {
    private static final int LEFT = 130;
    private static final int WIDTH = 1_200;
    private static final int LANE = 18;
    private static final int PLOT = 200;
    private static final int SPACE = 30;
    /** The number of powers of ten on the logarithmic latency axis, from 0.1 ms to 10 s. */
    private static final int DECADES = 5;

    private static final double MIN_MICROS = 100;
    private static final String STYLE = """
            body{font:13px sans-serif;margin:16px;background:#fff;color:#222}
            pre{background:#f4f4f4;padding:8px;white-space:pre-wrap}
            svg text,td{font:11px monospace}td{padding-right:16px}
            .band{fill:#e8743b;opacity:.10}.fault{fill:#e8743b;opacity:.7}.fault:hover{opacity:1}
            .grid{stroke:#ddd}path{fill:none;stroke-width:1.2}
            .median{stroke:#2a8f3c}.high{stroke:#2a6fb0}.worst{stroke:#b9b9b9}
            .ok{fill:#9ccf9c}.unknown{fill:#d33}
            .with-majority{fill:#d33}.no-majority{fill:#777}th{text-align:left;padding-right:16px}
            """;

    private static final String LEGEND = """
            <p>Faults are orange. Outages, in which no call succeeded, are red while a majority was available, and gray
            without a majority.<br>Latency: median in green, p99 in blue, maximum in gray.
            Calls: successful in green, unknown outcome in red.</p>
            """;

    private final String head;
    private final Report report;
    private final List<Slice> slices;
    private final double column;
    private final List<String> lanes = new ArrayList<>();
    private final StringBuilder out = new StringBuilder();

    /**
     * Creates the page.
     *
     * @param head the summary text, whose first line becomes the title
     * @param report the results to show
     */
    public ExperimentPage(String head, Report report) {
        this.head = head;
        this.report = report;
        this.slices = report.timeline().slices();
        this.column = (double) WIDTH / Math.max(1, slices.size());
        report.faults().stream().map(Fault::nemesis).distinct().forEach(lanes::add);
    }

    /** Renders the page as HTML. */
    public String renderHtml() {
        out.setLength(0);
        out.append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")
                .append("<meta http-equiv=\"Content-Security-Policy\"")
                .append(" content=\"default-src 'none'; style-src 'unsafe-inline'\"><title>")
                .append(Html.escape(head.lines().findFirst().orElse("an experiment")))
                .append("</title><style>\n")
                .append(STYLE)
                .append("</style></head><body>\n<pre>")
                .append(Html.escape(head))
                .append("</pre>\n");
        out.append(LEGEND);
        int latencies = LANE * (lanes.size() + 1) + SPACE;
        int counts = latencies + PLOT + SPACE;
        int height = counts + PLOT + SPACE;
        appendFormatted("<svg width=\"%d\" height=\"%d\">%n", LEFT + WIDTH + 10, height);
        drawFaults(height);
        drawOutages(LANE * lanes.size());
        drawLatencies(latencies);
        drawThroughput(counts);
        drawTimeAxis(height);
        out.append("</svg>\n<table>\n<tr><th>Start</th><th>Fault duration</th><th>Outage with a majority</th>")
                .append("<th>Outage without a majority</th><th>Fault</th><th>Details</th></tr>\n");
        for (Fault fault : report.faults()) {
            appendFormatted(
                    "<tr><td>%.1f s</td><td>%.1f s</td>",
                    fault.injectedAt() / 1e9, (fault.healedAt() - fault.injectedAt()) / 1e9);
            appendFormatted(
                    "<td>%,d ms</td><td>%,d ms</td>",
                    report.timeline().longestOutage(fault, true).toMillis(),
                    report.timeline().longestOutage(fault, false).toMillis());
            appendFormatted(
                    "<td>%s</td><td>%s</td></tr>%n", Html.escape(fault.nemesis()), Html.escape(fault.description()));
        }
        return out.append("</table></body></html>\n").toString();
    }

    private void appendFormatted(String format, Object... values) {
        out.append(String.format(Locale.ROOT, format, values));
    }

    private double xForTime(long nanos) {
        return LEFT + column * nanos / report.timeline().sliceDuration().toNanos();
    }

    private void drawFaults(int height) {
        for (int lane = 0; lane < lanes.size(); lane++) {
            appendFormatted("<text x=\"0\" y=\"%d\">%s</text>%n", LANE * lane + 13, Html.escape(lanes.get(lane)));
        }
        for (Fault fault : report.faults()) {
            double from = xForTime(fault.injectedAt());
            double width = Math.max(1, xForTime(fault.healedAt()) - from);
            int y = LANE * lanes.indexOf(fault.nemesis());
            appendFormatted(
                    "<rect class=\"band\" x=\"%.1f\" y=\"0\" width=\"%.1f\" height=\"%d\"/>",
                    from, width, height - SPACE);
            appendFormatted(
                    "<rect class=\"fault\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\">",
                    from, y, width, LANE - 3);
            appendFormatted("<title>%s</title></rect>%n", Html.escape(fault.description()));
        }
    }

    private void drawOutages(int top) {
        appendFormatted("<text x=\"0\" y=\"%d\">outages</text>%n", top + 13);
        List<Timeline.Outage> outages = report.faults().stream()
                .flatMap(fault -> report.timeline().outagesDuring(fault).stream())
                .distinct()
                .toList();
        for (Timeline.Outage outage : outages) {
            double from = xForTime(outage.from());
            double width = xForTime(outage.to()) - from;
            appendFormatted("<rect class=\"%s\"", outage.hasMajority() ? "with-majority" : "no-majority");
            appendFormatted(" x=\"%.1f\" y=\"%d\" width=\"%.2f\" height=\"%d\">", from, top, width, LANE - 3);
            appendFormatted(
                    "<title>%,d ms %s a majority</title></rect>%n",
                    outage.length().toMillis(), outage.hasMajority() ? "with" : "without");
        }
    }

    private void drawLatencies(int top) {
        appendFormatted("<text x=\"0\" y=\"%d\">latency</text>%n", top);
        for (int decade = 0; decade <= DECADES; decade++) {
            double y = top + PLOT - (double) PLOT * decade / DECADES;
            double millis = MIN_MICROS / 1e3 * Math.pow(10, decade);
            appendFormatted(
                    "<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>", LEFT, LEFT + WIDTH, y, y);
            appendFormatted(
                    "<text x=\"%d\" y=\"%.1f\">%s ms</text>%n",
                    LEFT - 60, y + 4, millis < 1 ? "0.1" : "" + (long) millis);
        }
        drawLatencyLine("worst", top, slice -> slice.latencyMicros(100));
        drawLatencyLine("high", top, slice -> slice.latencyMicros(99));
        drawLatencyLine("median", top, slice -> slice.latencyMicros(50));
    }

    /** Draws one latency percentile. The line has gaps where no call succeeded. */
    private void drawLatencyLine(String style, int top, ToDoubleFunction<Slice> micros) {
        out.append("<path class=\"").append(style).append("\" d=\"");
        boolean isDrawing = false;
        for (int i = 0; i < slices.size(); i++) {
            double value = micros.applyAsDouble(slices.get(i));
            if (value > 0) {
                double decades = Math.log10(Math.max(1, value / MIN_MICROS));
                appendFormatted(
                        "%s%.1f %.1f",
                        isDrawing ? "L" : "M", LEFT + column * (i + 0.5), top + PLOT * (1 - decades / DECADES));
            }
            isDrawing = value > 0;
        }
        out.append("\"/>\n");
    }

    private void drawThroughput(int top) {
        Timeline timeline = report.timeline();
        long maxCalls = 1;
        for (Slice slice : slices) {
            maxCalls = Math.max(maxCalls, slice.countCalls(Outcome.OK) + slice.countCalls(Outcome.UNKNOWN));
        }
        appendFormatted("<text x=\"0\" y=\"%d\">calls</text>%n", top);
        appendFormatted(
                "<text x=\"%d\" y=\"%d\">%,.0f /s</text>%n",
                LEFT - 60, top + 10, maxCalls * 1e9 / timeline.sliceDuration().toNanos());
        for (int i = 0; i < slices.size(); i++) {
            double ok = (double) PLOT * slices.get(i).countCalls(Outcome.OK) / maxCalls;
            double unknown = (double) PLOT * slices.get(i).countCalls(Outcome.UNKNOWN) / maxCalls;
            drawBar("ok", i, top + PLOT - ok, ok);
            drawBar("unknown", i, top + PLOT - ok - unknown, unknown);
        }
    }

    private void drawBar(String style, int slice, double y, double height) {
        if (height > 0) {
            double x = LEFT + column * slice;
            appendFormatted(
                    "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.2f\" height=\"%.1f\"/>%n",
                    style, x, y, column, height);
        }
    }

    private void drawTimeAxis(int bottom) {
        double totalSeconds = slices.size() * report.timeline().sliceDuration().toNanos() / 1e9;
        for (int i = 0; i <= 10; i++) {
            appendFormatted(
                    "<text x=\"%.1f\" y=\"%d\">%.0f s</text>%n",
                    LEFT + WIDTH * i / 10.0 - 10, bottom - 8, totalSeconds * i / 10);
        }
    }
}
