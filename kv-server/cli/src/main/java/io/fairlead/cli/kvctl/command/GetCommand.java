package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.KeyValuePrinter;
import io.fairlead.cli.kvctl.output.Table;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeRequest.SortOrder;
import io.fairlead.kv.proto.RangeRequest.SortTarget;
import io.fairlead.kv.proto.RangeResponse;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl get} command. */
@Command(
        name = "get",
        description = "Prints a key or a range of keys with their values.",
        footer = {
            "  kvctl get /orders/17",
            "  kvctl get --prefix /orders/ --keys-only --limit 10",
            "  kvctl get /orders/17 --rev 42",
            "  kvctl get /orders/17 --at '10 minutes ago'"
        })
public final class GetCommand implements Runnable {
    private final CommandContext session;

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "The key, or the first key of the range if END is given.")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The end of the key range (exclusive).")
    @Nullable String end;

    @Option(names = "--prefix", description = "Select all keys that have KEY as their prefix.")
    boolean prefix;

    @Option(names = "--from-key", description = "Select all keys that are greater than or equal to KEY in byte order.")
    boolean fromKey;

    @Option(
            names = "--rev",
            paramLabel = "REV",
            description = "Read the keys as of this revision. Default: the latest revision.")
    long revision;

    @Option(names = "--at", paramLabel = "WHEN", description = "Read the keys as of " + PointInTime.KINDS + ".")
    @Nullable String at;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to return. Default: no limit.")
    long limit;

    @Option(names = "--order", paramLabel = "ORDER", defaultValue = "", description = "Sort order: ASCEND or DESCEND.")
    String order = "";

    @Option(
            names = "--sort-by",
            paramLabel = "TARGET",
            defaultValue = "",
            description = "Field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION.")
    String sortBy = "";

    @Option(names = "--keys-only", description = "Print only the keys.")
    boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the number of keys.")
    boolean countOnly;

    @Option(names = "--print-value-only", description = "Print only the values.")
    boolean onlyValues;

    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            defaultValue = "l",
            description = "l: linearizable read (default). s: serializable read of one member's local data, which may"
                    + " be stale but works without a quorum.")
    String consistency = "l";

    @Option(
            names = "--min-create-rev",
            paramLabel = "REV",
            description = "Return only keys that were created at or after REV.")
    long minCreateRevision;

    @Option(
            names = "--max-create-rev",
            paramLabel = "REV",
            description = "Return only keys that were created at or before REV.")
    long maxCreateRevision;

    @Option(
            names = "--min-mod-rev",
            paramLabel = "REV",
            description = "Return only keys that were last modified at or after REV.")
    long minModRevision;

    @Option(
            names = "--max-mod-rev",
            paramLabel = "REV",
            description = "Return only keys that were last modified at or before REV.")
    long maxModRevision;

    public GetCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        RangeRequest request = buildRequest();
        if (onlyValues && !session.options().outputFormat.equals("simple")) {
            throw CommandException.badArguments("print-value-only is only for `--write-out=simple`");
        }
        session.print(new RangeResult(
                session.client().callIdempotent("etcdserverpb.KV/Range", request, RangeResponse.parser())));
    }

    /** Builds the range request from the command's arguments. */
    RangeRequest buildRequest() {
        RequestRange range = RequestRange.of(key, end, prefix, fromKey);
        if (keysOnly && countOnly) {
            throw CommandException.badArguments(
                    "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }
        return RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setRevision(at == null ? revision : new PointInTime(at).resolveRevision(session))
                .setLimit(limit)
                .setSortOrder(sortOrder())
                .setSortTarget(sortTarget())
                .setKeysOnly(keysOnly)
                .setCountOnly(countOnly)
                .setSerializable(isSerializable())
                .setMinCreateRevision(minCreateRevision)
                .setMaxCreateRevision(maxCreateRevision)
                .setMinModRevision(minModRevision)
                .setMaxModRevision(maxModRevision)
                .build();
    }

    private boolean isSerializable() {
        return switch (consistency) {
            case "l" -> false;
            case "s" -> true;
            default -> throw badOptionException("unknown consistency flag \"" + consistency + "\"");
        };
    }

    /**
     * Returns the sort order for the request. Ascending key order is the server's default, so it needs no explicit
     * sort.
     */
    private SortOrder sortOrder() {
        return switch (order.toUpperCase(Locale.ROOT)) {
            case "" -> sortBy.isEmpty() ? SortOrder.NONE : SortOrder.ASCEND;
            case "ASCEND" -> sortTarget() == SortTarget.KEY ? SortOrder.NONE : SortOrder.ASCEND;
            case "DESCEND" -> SortOrder.DESCEND;
            default -> throw badOptionException("bad sort order " + order);
        };
    }

    private SortTarget sortTarget() {
        return switch (sortBy.toUpperCase(Locale.ROOT)) {
            case "", "KEY" -> SortTarget.KEY;
            case "CREATE" -> SortTarget.CREATE;
            case "MODIFY" -> SortTarget.MOD;
            case "VALUE" -> SortTarget.VALUE;
            case "VERSION" -> SortTarget.VERSION;
            default -> throw badOptionException("bad sort target " + sortBy);
        };
    }

    private static CommandException badOptionException(String message) {
        return new CommandException(CommandException.BAD_OPTION, message);
    }

    /** The output of {@code kvctl get}: the keys and values in a range. */
    final class RangeResult implements CommandResult {
        private final RangeResponse response;

        RangeResult(RangeResponse response) {
            this.response = response;
        }

        @Override
        public void printSimple(Terminal terminal) {
            if (countOnly) {
                terminal.println(String.valueOf(response.getCount()));
            }
            KeyValuePrinter lines = new KeyValuePrinter(terminal, session.options().hex, onlyValues);
            response.getKvsList().forEach(lines::print);
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            response.getKvsList().forEach(kv -> fields.printKeyValue("", kv));
            fields.printValue("More", response.getMore());
            fields.printValue("Count", response.getCount());
        }

        @Override
        public Object toJson() {
            return response;
        }

        @Override
        public Table toTable() {
            Table table = new Table("key", "value", "created", "modified", "version", "lease").alignLeft();
            for (KeyValue kv : response.getKvsList()) {
                table.addRow(
                        escape(kv.getKey()),
                        escape(kv.getValue()),
                        String.valueOf(kv.getCreateRevision()),
                        String.valueOf(kv.getModRevision()),
                        String.valueOf(kv.getVersion()),
                        kv.getLease() == 0 ? "" : Long.toHexString(kv.getLease()));
            }
            return table;
        }

        private String escape(ByteString bytes) {
            return session.options().hex ? Escapes.hex(bytes) : Escapes.singleLine(bytes);
        }
    }
}
