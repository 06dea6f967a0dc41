package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl diff} command. */
@Command(
        name = "diff",
        description = "Shows the keys that differ between two revisions or points in time.",
        footer = {
            "  kvctl diff 1200 1250 /config/",
            "  kvctl diff '10 minutes ago' now /config/",
            "",
            "FROM and TO can each be " + PointInTime.FORMS + "."
        })
public final class DiffCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "FROM", description = "The earlier revision or point in time.")
    String from = "";

    @Parameters(index = "1", paramLabel = "TO", description = "The later revision or point in time, or 'now'.")
    String to = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "PREFIX",
            defaultValue = "",
            description = "Compare only keys with this prefix. Default: all keys.")
    String prefix = "";

    public DiffCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        RequestRange range = RequestRange.of(prefix, null, true, false);
        long older = new PointInTime(from).resolveRevision(session);
        long newer = new PointInTime(to).resolveRevision(session);
        session.print(new DiffResult(KeyDifference.betweenRevisions(session.client(), range, older, newer)));
    }

    /** The output of {@code kvctl diff}: the keys that differ. */
    static final class DiffResult implements CommandResult {
        private final List<KeyDifference> differences;

        DiffResult(List<KeyDifference> differences) {
            this.differences = differences;
        }

        @Override
        public void printSimple(Terminal terminal) {
            differences.forEach(difference -> difference.print(terminal));
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (KeyDifference difference : differences) {
                fields.printQuoted("Key", difference.key());
                fields.printQuoted("Before", formatValue(difference.before()));
                fields.printQuoted("After", formatValue(difference.after()));
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return differences.stream()
                    .map(difference -> {
                        Map<String, Object> item = new LinkedHashMap<>();
                        item.put("key", difference.key());
                        if (difference.before() != null) {
                            item.put("before", difference.before());
                        }
                        if (difference.after() != null) {
                            item.put("after", difference.after());
                        }
                        return item;
                    })
                    .toList();
        }

        @Override
        public Table toTable() {
            Table table = new Table("key", "before", "after").alignLeft();
            differences.forEach(difference -> table.addRow(
                    Escapes.singleLine(difference.key()),
                    formatValue(difference.before()),
                    formatValue(difference.after())));
            return table;
        }

        private static String formatValue(@Nullable KeyValue keyValue) {
            return keyValue == null ? "" : Escapes.singleLine(keyValue.getValue());
        }
    }
}
