package io.fairlead.bench.report;

import java.util.ArrayList;
import java.util.List;

/** A horizontal SVG bar chart, with one group of bars per benchmark case and one bar per system. */
public final class BarChart {
    private static final int WIDTH = 760;
    private static final int LABELS = 210;
    private static final int BAR = 18;
    private static final int GAP = 14;

    private final String title;
    private final List<Group> groups = new ArrayList<>();

    /** A benchmark case and the value for each system. */
    private record Group(String name, List<String> systems, List<Double> values) {}

    /**
     * Creates an empty chart.
     *
     * @param title the title, which should state the unit and whether lower or higher is better
     */
    public BarChart(String title) {
        this.title = title;
    }

    /** Starts a new group of bars. */
    public BarChart startGroup(String name) {
        groups.add(new Group(name, new ArrayList<>(), new ArrayList<>()));
        return this;
    }

    /** Adds a bar to the last group. */
    public BarChart addBar(String system, double value) {
        Group last = groups.get(groups.size() - 1);
        last.systems.add(system);
        last.values.add(value);
        return this;
    }

    /** Renders the chart. Each group of bars has its own scale. */
    public String toSvg() {
        int bars = groups.stream().mapToInt(group -> group.values.size()).sum();
        StringBuilder out = new StringBuilder();
        Svg.startDocument(WIDTH, 40 + bars * BAR + groups.size() * (GAP + BAR), out);
        Svg.drawText(WIDTH / 2.0, 20, "middle", "bold", title, out);
        double y = 40;
        List<String> seen = new ArrayList<>();
        for (Group group : groups) {
            Svg.drawText(10, y + 10, "start", "bold", group.name, out);
            y += BAR;
            double max =
                    group.values.stream().mapToDouble(Double::doubleValue).max().orElse(1);
            for (int i = 0; i < group.values.size(); i++) {
                String system = group.systems.get(i);
                if (!seen.contains(system)) {
                    seen.add(system);
                }
                double value = group.values.get(i);
                double width = max > 0 ? value / max * (WIDTH - LABELS - 80) : 0;
                String colour = Chart.COLOURS[seen.indexOf(system) % Chart.COLOURS.length];
                Svg.drawText(LABELS - 6.0, y + 12, "end", "normal", system, out);
                Svg.drawBar(LABELS, y + 2, width, BAR - 4.0, colour, out);
                Svg.drawText(LABELS + width + 5, y + 12, "start", "normal", Svg.formatNumber(value), out);
                y += BAR;
            }
            y += GAP;
        }
        return out.append("</svg>\n").toString();
    }
}
