package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.HistoryReader;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl history} command. */
@Command(
        name = "history",
        description = "Shows the changes of a key, newest first. Changes before the last compaction are not available.",
        footer = {
            "  kvctl history /config/app.yaml",
            "  kvctl history --prefix /config/ --limit 20",
            "  kvctl get /config/app.yaml --rev 42    # the value at revision 42"
        })
public final class HistoryCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key whose changes are shown.")
    String key = "";

    @Option(names = "--prefix", description = "Select all keys that have KEY as their prefix.")
    boolean prefix;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Show only the last N changes. Default: 1000.")
    int limit = 1_000;

    public HistoryCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        Deque<Event> events = new ArrayDeque<>();
        HistoryReader.read(session.client(), RequestRange.of(key, null, prefix, false), event -> {
            events.addFirst(event);
            if (events.size() > limit) {
                events.removeLast();
            }
        });
        session.print(new HistoryResult(new ArrayList<>(events)));
    }

    /** The output of {@code kvctl history}: the change events, newest first. */
    final class HistoryResult implements CommandResult {
        private final List<Event> events;

        HistoryResult(List<Event> events) {
            this.events = events;
        }

        @Override
        public void printSimple(Terminal terminal) {
            if (events.isEmpty()) {
                terminal.warn("no changes found");
            } else {
                toTable().printAligned(terminal);
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            for (Event event : events) {
                fields.printValue("Type", event.getType());
                fields.printKeyValue("", event.getKv());
                fields.printBlankLine();
            }
        }

        @Override
        public Object toJson() {
            return events;
        }

        @Override
        public Table toTable() {
            List<Long> revisions =
                    events.stream().map(event -> event.getKv().getModRevision()).toList();
            List<String> times = revisions.isEmpty()
                    ? Collections.emptyList()
                    : RevisionTimeLookup.lookUp(
                            new HttpApiClient(session.client().config()), revisions);
            Table table = (prefix
                            ? new Table("revision", "time", "change", "key", "value")
                            : new Table("revision", "time", "change", "value"))
                    .alignLeft();
            for (int i = 0; i < events.size(); i++) {
                KeyValue kv = events.get(i).getKv();
                boolean isDeletion = events.get(i).getType() == Event.EventType.DELETE;
                List<String> row = new ArrayList<>(List.of(
                        String.valueOf(kv.getModRevision()),
                        times.get(i),
                        isDeletion ? "deleted" : kv.getVersion() == 1 ? "created" : "changed"));
                if (prefix) {
                    row.add(Escapes.singleLine(kv.getKey()));
                }
                row.add(Escapes.singleLine(kv.getValue()));
                table.addRow(row.toArray(String[]::new));
            }
            return table;
        }
    }
}
