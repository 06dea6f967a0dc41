package io.fairlead.cli.kvctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A table of text cells. */
public final class Table {
    private final List<String> header;
    private final List<List<String>> rows = new ArrayList<>();
    private boolean isLeftAligned;

    /** Creates an empty table with the given column titles. */
    public Table(String... header) {
        this.header = List.of(header);
    }

    /**
     * Left-aligns the cells of a framed table, which suits long text. The default is right alignment, as in etcdctl.
     */
    public Table alignLeft() {
        isLeftAligned = true;
        return this;
    }

    /** Adds a row. */
    public Table addRow(String... cells) {
        rows.add(List.of(cells));
        return this;
    }

    /** Prints the table with borders, like etcdctl. */
    public void printFramed(Terminal terminal) {
        int[] widths = columnWidths();
        StringBuilder rule = new StringBuilder("+");
        for (int width : widths) {
            rule.append("-".repeat(width + 2)).append('+');
        }
        terminal.out().println(rule);
        StringBuilder line = new StringBuilder("|");
        for (int i = 0; i < widths.length; i++) {
            String title = columnTitle(i);
            int left = (widths[i] - title.length()) / 2;
            line.append(' ').append(" ".repeat(left)).append(terminal.colorize(Terminal.Color.BOLD, title));
            line.append(" ".repeat(widths[i] - title.length() - left)).append(" |");
        }
        terminal.out().println(line);
        terminal.out().println(rule);
        for (List<String> row : rows) {
            line.setLength(0);
            line.append('|');
            for (int i = 0; i < widths.length; i++) {
                String space = " ".repeat(widths[i] - cellWidth(row.get(i)));
                line.append(' ').append(isLeftAligned ? row.get(i) + space : space + row.get(i));
                line.append(" |");
            }
            terminal.println(line.toString());
        }
        terminal.out().println(rule);
    }

    /** Prints aligned columns on a terminal, and comma-separated rows otherwise. */
    public void printSimple(Terminal terminal) {
        if (terminal.isStdoutTty()) {
            printAligned(terminal);
        } else {
            rows.forEach(row -> terminal.println(String.join(", ", row)));
        }
    }

    /** Prints aligned columns without borders. */
    public void printAligned(Terminal terminal) {
        int[] widths = columnWidths();
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            line.append(padRight(columnTitle(i), widths[i]));
        }
        terminal.out()
                .println(terminal.colorize(Terminal.Color.BOLD, line.toString().stripTrailing()));
        for (List<String> row : rows) {
            line.setLength(0);
            for (int i = 0; i < widths.length; i++) {
                line.append(padRight(row.get(i), widths[i]));
            }
            terminal.println(line.toString().stripTrailing());
        }
    }

    private static String padRight(String cell, int width) {
        return cell + " ".repeat(width - cellWidth(cell) + 2);
    }

    private String columnTitle(int column) {
        return header.get(column).replace('_', ' ').toUpperCase(Locale.ROOT);
    }

    private int[] columnWidths() {
        int[] widths = new int[header.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = cellWidth(header.get(i));
            for (List<String> row : rows) {
                widths[i] = Math.max(widths[i], cellWidth(row.get(i)));
            }
        }
        return widths;
    }

    private static int cellWidth(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
