package io.fairlead.chaos.report;

import io.fairlead.chaos.check.Operation;
import io.fairlead.chaos.check.Operation.Outcome;
import io.fairlead.chaos.check.WrongHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Renders a history that failed its check as a self-contained HTML page without scripts. Each process has a horizontal
 * lane, and each call is a bar from invocation to response. A line connects the calls in a valid order up to the
 * violating response, which is red. A list repeats that order with the state after each call.
 *
 * <p>The time axis is not to scale. For a long history, only the last calls before the violation are shown.
 */
public final class HistoryPage {
    private static final int MAX_CALLS_SHOWN = 150;
    private static final int WIDTH = 1_400;
    private static final int NARROW = 34;
    private static final int WIDE = 140;
    private static final int LANE = 34;
    private static final int BAR = 20;
    private static final int LEFT = 70;
    private static final int TOP = 30;
    private static final double LETTER = 6.7;
    private static final String STYLE = """
            body{font:13px sans-serif;margin:16px;background:#fff;color:#222}
            pre{background:#f4f4f4;padding:8px;white-space:pre-wrap}
            .times{overflow-x:auto;border:1px solid #ddd}
            svg text{font:11px monospace}
            rect{stroke:#7a9a7a;fill:#dcefdc}rect.open{stroke:#999;fill:#eee}rect.late{stroke:#ccc;fill:#fafafa}
            rect.unknown{stroke-dasharray:4 3}rect.wrong{stroke:#c00;fill:#fcc;stroke-width:2}
            polyline{fill:none;stroke:#2a6fb0;stroke-width:1.5;opacity:.7}circle{fill:#2a6fb0}
            ol{font:12px monospace}li:hover{background:#ffd}li.wrong{color:#c00;font-weight:bold;list-style:none}
            """;

    private final String head;
    private final WrongHistory history;
    private final List<Operation<?, ?>> shown = new ArrayList<>();
    private final Map<Long, Integer> lanes = new LinkedHashMap<>();
    private final TreeMap<Long, Integer> columns = new TreeMap<>();
    private final Map<List<Object>, Integer> positions = new HashMap<>();
    private final Set<List<Object>> visible = new HashSet<>();
    private final int column;
    private final StringBuilder out = new StringBuilder();

    /**
     * Creates the page.
     *
     * @param head a description of the violation, whose first line becomes the title
     * @param history the history to show
     */
    public HistoryPage(String head, WrongHistory history) {
        this.head = head;
        this.history = history;
        long end = history.breaking().returnedAt();
        List<Operation<?, ?>> before = new ArrayList<>(history.calls());
        before.removeIf(call -> call.invokedAt() > end);
        shown.addAll(before.subList(Math.max(0, before.size() - MAX_CALLS_SHOWN), before.size()));
        if (!shown.contains(history.breaking())) {
            shown.add(0, history.breaking());
        }
        TreeSet<Long> times = new TreeSet<>();
        for (Operation<?, ?> call : shown) {
            visible.add(callKey(call));
            lanes.putIfAbsent(call.process(), lanes.size());
            times.add(call.invokedAt());
            times.add(Math.min(call.returnedAt(), end));
        }
        times.forEach(time -> columns.put(time, columns.size()));
        column = Math.max(NARROW, Math.min(WIDE, WIDTH / (columns.size() + 1)));
        for (int i = 0; i < history.prefix().size(); i++) {
            positions.put(callKey(history.prefix().get(i).call()), i + 1);
        }
    }

    /** Returns a key that identifies a call regardless of its response. */
    private static List<Object> callKey(Operation<?, ?> call) {
        return List.of(call.process(), call.invokedAt(), String.valueOf(call.input()));
    }

    /** Renders the page as HTML. */
    public String renderHtml() {
        out.setLength(0);
        out.append("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">")
                .append("<meta http-equiv=\"Content-Security-Policy\"")
                .append(" content=\"default-src 'none'; style-src 'unsafe-inline'\"><title>")
                .append(Html.escape(head.lines().findFirst().orElse("Invalid history")))
                .append("</title><style>\n")
                .append(STYLE)
                .append("</style></head><body>\n<pre>")
                .append(Html.escape(head))
                .append("</pre>\n");
        int hidden = history.calls().size() - shown.size();
        out.append(String.format(
                Locale.ROOT,
                "<p>%d calls%s. Green: part of the valid order (blue line); gray: not part of it; dashed: no result;"
                        + " red: the response that violates the model.</p>%n",
                shown.size(),
                hidden > 0 ? " of " + history.calls().size() + ", ending at the violation" : ""));
        int width = LEFT + column * (columns.size() + 1);
        out.append(String.format(
                Locale.ROOT,
                "<div class=\"times\"><svg width=\"%d\" height=\"%d\">%n",
                width,
                TOP + LANE * lanes.size() + 10));
        lanes.forEach((process, lane) -> out.append(
                String.format(Locale.ROOT, "<text x=\"4\" y=\"%d\">p%d</text>%n", yForLane(lane) + 14, process)));
        shown.forEach(this::drawCall);
        drawLinearization();
        out.append("</svg></div>\n");
        appendLinearizationList();
        return out.append("</body></html>\n").toString();
    }

    private int xForTime(long time) {
        Map.Entry<Long, Integer> place = columns.floorEntry(time);
        return LEFT + column * (place == null ? 0 : place.getValue());
    }

    private static int yForLane(int lane) {
        return TOP + LANE * lane;
    }

    private int laneOf(Operation<?, ?> call) {
        return lanes.getOrDefault(call.process(), 0);
    }

    private void drawCall(Operation<?, ?> call) {
        int from = xForTime(call.invokedAt());
        int width = xForTime(call.returnedAt()) - from + column / 2;
        String text = call.input() + (call.outcome() == Outcome.OK ? " -> " + call.output() : "");
        int letters = (int) ((width - 6) / LETTER);
        String style = call.equals(history.breaking()) ? "wrong" : positions.containsKey(callKey(call)) ? "" : "open";
        out.append(String.format(
                Locale.ROOT,
                "<g><title>%s</title><rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"3\"/>"
                        + "<text x=\"%d\" y=\"%d\">%s</text></g>%n",
                Html.escape(call.toString()),
                call.outcome() == Outcome.OK ? style : style + " unknown",
                from,
                yForLane(laneOf(call)),
                width,
                BAR,
                from + 4,
                yForLane(laneOf(call)) + 14,
                Html.escape(text.length() <= letters ? text : text.substring(0, Math.max(0, letters - 1)) + "…")));
    }

    /** Draws a line through the earliest possible linearization point of each call. */
    private void drawLinearization() {
        StringBuilder points = new StringBuilder();
        StringBuilder dots = new StringBuilder();
        long now = Long.MIN_VALUE;
        int atOnce = 0;
        for (WrongHistory.Step step : history.prefix()) {
            atOnce = step.call().invokedAt() > now ? 0 : atOnce + 1;
            now = Math.max(now, step.call().invokedAt());
            if (visible.contains(callKey(step.call()))) {
                int x = xForTime(now) + Math.min(4 + 3 * atOnce, column / 2);
                int y = yForLane(laneOf(step.call())) + BAR;
                points.append(x).append(',').append(y).append(' ');
                dots.append(String.format(Locale.ROOT, "<circle cx=\"%d\" cy=\"%d\" r=\"2.5\"/>%n", x, y));
            }
        }
        out.append("<polyline points=\"").append(points).append("\"/>\n").append(dots);
    }

    private void appendLinearizationList() {
        List<WrongHistory.Step> steps = history.prefix();
        int first = Math.max(0, steps.size() - MAX_CALLS_SHOWN);
        out.append("<p>A valid order of the calls before the violation:</p>\n<ol start=\"")
                .append(first + 1)
                .append("\">\n");
        for (WrongHistory.Step step : steps.subList(first, steps.size())) {
            String state = step.state().isEmpty() ? "" : "   => " + step.state();
            out.append("<li>").append(Html.escape(step.call() + state)).append("</li>\n");
        }
        out.append("<li class=\"wrong\">")
                .append(Html.escape(history.breaking().toString()))
                .append("</li>\n</ol>\n");
    }
}
