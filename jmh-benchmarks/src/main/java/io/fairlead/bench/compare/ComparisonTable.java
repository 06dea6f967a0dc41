package io.fairlead.bench.compare;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Prints a table of each product's median results and the ratios between products. */
final class ComparisonTable {
    private static final String[][] COLUMNS = {
        {Outcome.OPS, "ops/s", "%,.0f"},
        {Outcome.CPU, "CPU us/op", "%.1f"},
        {Outcome.P50, "p50 us", "%,.0f"},
        {Outcome.P99, "p99 us", "%,.0f"},
        {Outcome.RSS, "MiB", "%,.0f"},
    };

    private final Medians medians;
    private final String subject;
    private final List<String> products;

    /**
     * Creates a table.
     *
     * @param subject the product that is compared with each of the others
     */
    ComparisonTable(Medians medians, String subject, List<String> products) {
        this.medians = medians;
        this.subject = subject;
        this.products = products;
    }

    void print(List<String> tests, PrintStream out) {
        for (List<String> row : buildRows(tests)) {
            out.printf("%-17s %-12s %10s %10s %10s %10s %8s %6s  %s%n", row.toArray());
        }
    }

    List<List<String>> buildRows(List<String> tests) {
        List<List<String>> rows = new ArrayList<>();
        List<String> head = new ArrayList<>(List.of("case", "product"));
        for (String[] column : COLUMNS) {
            head.add(column[1]);
        }
        head.add("rounds");
        head.add("");
        rows.add(head);
        for (String test : tests) {
            for (String product : products) {
                if (medians.countUsableRounds(product, test) > 0) {
                    rows.add(buildValueRow(product, test));
                }
            }
            for (String product : products) {
                if (!product.equals(subject)
                        && medians.countUsableRounds(product, test) > 0
                        && medians.countUsableRounds(subject, test) > 0) {
                    rows.add(buildRatioRow(product, test));
                }
            }
        }
        return rows;
    }

    private List<String> buildValueRow(String product, String test) {
        List<String> row = new ArrayList<>(List.of(test, product));
        for (String[] column : COLUMNS) {
            row.add(Outcome.formatValue(column[2], medians.median(product, test, column[0])));
        }
        row.add(Integer.toString(medians.countUsableRounds(product, test)));
        row.add(medians.wasDiskThrottledInAllRounds(product, test) ? "throttled disk" : "");
        return row;
    }

    private List<String> buildRatioRow(String product, String test) {
        List<String> row = new ArrayList<>(List.of("", "x " + product));
        for (String[] column : COLUMNS) {
            double ratio = medians.median(subject, test, column[0]) / medians.median(product, test, column[0]);
            row.add(Outcome.formatValue("%.2f", ratio));
        }
        row.add("");
        row.add("");
        return row;
    }
}
