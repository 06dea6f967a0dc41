package io.fairlead.chaos.report;

import io.fairlead.chaos.faults.Fault;
import io.fairlead.chaos.sim.Trace;
import io.fairlead.raft.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Renders a simulation trace and its space-time diagram as a self-contained HTML page. Time runs downward, and each
 * member has a lane colored by its role. Delivered messages are arrows, lost messages are short dashed lines, and
 * faults are bars on the left.
 */
public final class SpaceTimePage {
    private static final int ROW = 16;
    private static final int LANE = 90;
    private static final int TOP = 30;
    private static final int BAR = 7;
    private static final int BARS = 8;
    private static final String STYLE = """
            body{font:13px sans-serif;margin:16px;background:#fff;color:#222}
            pre{background:#f4f4f4;padding:8px;white-space:pre-wrap}
            .page{display:flex}
            ol{list-style:none;margin:0;padding:22px 0 0 8px;font:12px monospace}
            li{height:16px;line-height:16px;white-space:nowrap}
            li:hover{background:#ffd}
            .n0{color:#a03000}.bad{font-weight:bold;color:#c00}
            line.FOLLOWER{stroke:#8fb4d8}line.CANDIDATE{stroke:#e0b030}line.LEADER{stroke:#2a8f3c}
            line.UP{stroke:#bbb}line.SAME{stroke:#ddd}line.DOWN{stroke:#d33;stroke-dasharray:2 5}
            .lane{stroke-width:5}.gets{stroke:#456;stroke-width:1}.misses,.lost{stroke:#d33;stroke-dasharray:3 3}
            .fault{fill:#e8743b;opacity:.55}.fault:hover{opacity:1}
            """;

    private final String head;
    private final List<Long> members;
    private final List<Trace.TraceEvent> rows;
    private final List<Fault> faults;
    private final StringBuilder out = new StringBuilder();

    /**
     * Creates the page.
     *
     * @param head a description of the failure, whose first line becomes the title
     * @param members the member IDs, in lane order
     * @param rows the trace events, oldest first
     * @param faults the planned faults; those that overlap the trace are shown
     */
    public SpaceTimePage(String head, List<Long> members, List<Trace.TraceEvent> rows, List<Fault> faults) {
        this.head = head;
        this.members = List.copyOf(members);
        this.rows = List.copyOf(rows);
        this.faults = List.copyOf(faults);
    }

    /** Renders the page as HTML. */
    public String renderHtml() {
        out.setLength(0);
        String title = head.lines().findFirst().orElse("a run");
        out.append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>")
                .append(Html.escape(title))
                .append("</title><style>\n")
                .append(STYLE)
                .append("</style></head><body>\n<pre>")
                .append(Html.escape(head))
                .append("</pre>\n<div class=\"page\">\n");
        int height = TOP + ROW * (rows.size() + 1);
        out.append(String.format("<svg width=\"%d\" height=\"%d\">%n", xForLane(members.size()), height));
        out.append("<defs><marker id=\"tip\" viewBox=\"0 0 8 8\" refX=\"8\" refY=\"4\" markerWidth=\"7\""
                + " markerHeight=\"7\" orient=\"auto\"><path d=\"M0 0L8 4L0 8z\" fill=\"#456\"/></marker></defs>\n");
        if (!rows.isEmpty()) {
            drawFaultBars();
            drawLanes();
            drawMessages();
        }
        out.append("</svg>\n<ol>\n");
        for (Trace.TraceEvent row : rows) {
            String style = row.text().startsWith("FAILED") ? "bad" : "n" + row.actor();
            out.append(String.format("<li class=\"%s\">%s</li>%n", style, Html.escape(row.toString())));
        }
        return out.append("</ol>\n</div>\n</body></html>\n").toString();
    }

    private int xForLane(int lane) {
        return BAR * BARS + 20 + LANE / 2 + lane * LANE;
    }

    private static double yCoordinate(int row) {
        return TOP + ROW * (row + 0.5);
    }

    /** Returns the y coordinate of a time. Rows are evenly spaced, and times between two rows are interpolated. */
    private double yCoordinate(long time) {
        int low = 0;
        int high = rows.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rows.get(middle).time() < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == 0 || low == rows.size()) {
            return low == 0 ? TOP - ROW / 2.0 : yCoordinate(rows.size() - 1) + ROW / 2.0;
        }
        long before = rows.get(low - 1).time();
        double share = (double) (time - before) / (rows.get(low).time() - before);
        return yCoordinate(low - 1) + ROW * share;
    }

    private void drawLanes() {
        for (int lane = 0; lane < members.size(); lane++) {
            long member = members.get(lane);
            out.append(String.format("<text x=\"%d\" y=\"14\">n%d</text>%n", xForLane(lane) - 8, member));
            Trace.State state = initialStateOf(member);
            double from = TOP;
            for (int row = 0; row < rows.size(); row++) {
                Trace.TraceEvent event = rows.get(row);
                if (event.actor() == member && event.state() != Trace.State.SAME) {
                    drawLine(
                            "lane " + state,
                            xForLane(lane),
                            from,
                            xForLane(lane),
                            yCoordinate(row),
                            "n" + member + " " + state);
                    state = event.state();
                    from = yCoordinate(row);
                }
            }
            drawLine(
                    "lane " + state,
                    xForLane(lane),
                    from,
                    xForLane(lane),
                    yCoordinate(rows.size()),
                    "n" + member + " " + state);
        }
    }

    private Trace.State initialStateOf(long member) {
        for (Trace.TraceEvent row : rows) {
            if (row.actor() == member && row.state() != Trace.State.SAME) {
                return row.state() == Trace.State.UP ? Trace.State.DOWN : Trace.State.SAME;
            }
        }
        return Trace.State.SAME;
    }

    private void drawMessages() {
        for (int row = 0; row < rows.size(); row++) {
            Trace.TraceEvent event = rows.get(row);
            if (!(event.detail() instanceof RaftMessage message)) {
                continue;
            }
            int from = xForLane(members.indexOf(message.from()));
            int to = xForLane(members.indexOf(message.to()));
            if (event.sentAt() >= 0) {
                String style = event.description().equals("misses") ? "misses" : "gets";
                drawLine(style, from, yCoordinate(event.sentAt()), to, yCoordinate(row), event.toString());
            } else {
                drawLine(
                        "lost",
                        from,
                        yCoordinate(row),
                        from + (to - from) / 3,
                        yCoordinate(row) + ROW / 2.0,
                        event.toString());
            }
        }
    }

    private void drawFaultBars() {
        long first = rows.get(0).time();
        long last = rows.get(rows.size() - 1).time();
        List<Fault> shown = new ArrayList<>();
        for (Fault fault : faults) {
            if (fault.at() <= last && fault.at() + fault.duration() >= first) {
                shown.add(fault);
            }
        }
        for (int i = 0; i < shown.size(); i++) {
            Fault fault = shown.get(i);
            double from = yCoordinate(fault.at());
            out.append(String.format(
                    Locale.ROOT,
                    "<rect class=\"fault\" x=\"%d\" y=\"%.1f\" width=\"%d\" height=\"%.1f\"><title>%s</title></rect>%n",
                    BAR * (i % BARS),
                    from,
                    BAR - 1,
                    Math.max(4, yCoordinate(fault.at() + fault.duration()) - from),
                    Html.escape(fault.toString())));
        }
    }

    private void drawLine(String style, int x1, double y1, int x2, double y2, String title) {
        out.append(String.format(
                Locale.ROOT,
                "<line class=\"%s\" x1=\"%d\" y1=\"%.1f\" x2=\"%d\" y2=\"%.1f\"%s><title>%s</title></line>%n",
                style,
                x1,
                y1,
                x2,
                y2,
                style.equals("gets") ? " marker-end=\"url(#tip)\"" : "",
                Html.escape(title)));
    }
}
