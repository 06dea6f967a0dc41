package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.Compare.CompareResult;
import io.fairlead.kv.proto.Compare.CompareTarget;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Implements the {@code kvctl txn} command. */
@Command(
        name = "txn",
        description = {
            "Runs a transaction: one list of operations if all conditions hold, another list otherwise.",
            "Reads three sections from standard input, each ended by an empty line: the conditions, the"
                    + " operations on success, and the operations on failure. A condition compares the value,"
                    + " version, create (revision), mod (revision) or lease of a key with =, !=, < or >."
        },
        footer = {
            "  kvctl txn <<END",
            "  value(\"/orders/17\") = \"open\"",
            "",
            "  put /orders/17 paid",
            "",
            "  get /orders/17",
            "",
            "  END"
        })
public final class TxnCommand implements Runnable {
    private static final Pattern COMPARISON = Pattern.compile(
            "(\\w+)\\((" + LineTokenizer.QUOTED + ")\\)\\s*(=|!=|<|>)\\s*(" + LineTokenizer.QUOTED + ")");

    private final CommandContext session;

    @Option(
            names = {"-i", "--interactive"},
            description = "Print a prompt before each section.")
    boolean interactive;

    public TxnCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        TxnRequest request = TxnRequest.newBuilder()
                .addAllCompare(readSection("compares:", TxnCommand::parseComparison))
                .addAllSuccess(readSection("success requests (get, put, del):", this::parseOperation))
                .addAllFailure(readSection("failure requests (get, put, del):", this::parseOperation))
                .build();
        session.print(
                new TxnResult(session.client().callAtMostOnce("etcdserverpb.KV/Txn", request, TxnResponse.parser())));
    }

    private <T> List<T> readSection(String title, Function<String, T> read) {
        if (interactive) {
            session.terminal().println(title);
            session.terminal().flush();
        }
        List<T> lines = new ArrayList<>();
        for (String line = session.readRequiredInputLine(); !line.isBlank(); line = session.readRequiredInputLine()) {
            lines.add(read.apply(line.strip()));
        }
        return lines;
    }

    private static Compare parseComparison(String line) {
        Matcher parts = COMPARISON.matcher(line);
        if (!parts.matches()) {
            throw badInputException("malformed comparison: " + line + "\n  example: value(\"key\") = \"text\"");
        }
        Compare.Builder compare = Compare.newBuilder()
                .setKey(LineTokenizer.unquote(parts.group(2)))
                .setResult(parseOperator(parts.group(3)));
        ByteString value = LineTokenizer.unquote(parts.group(4));
        try {
            return switch (parts.group(1)) {
                case "ver", "version" ->
                    compare.setTarget(CompareTarget.VERSION)
                            .setVersion(Long.parseLong(value.toStringUtf8()))
                            .build();
                case "c", "create" ->
                    compare.setTarget(CompareTarget.CREATE)
                            .setCreateRevision(Long.parseLong(value.toStringUtf8()))
                            .build();
                case "m", "mod" ->
                    compare.setTarget(CompareTarget.MOD)
                            .setModRevision(Long.parseLong(value.toStringUtf8()))
                            .build();
                case "lease" ->
                    compare.setTarget(CompareTarget.LEASE)
                            .setLease(Long.parseLong(value.toStringUtf8(), 16))
                            .build();
                case "val", "value" ->
                    compare.setTarget(CompareTarget.VALUE).setValue(value).build();
                default ->
                    throw badInputException(
                            "malformed comparison: " + line + " (unknown target " + parts.group(1) + ")");
            };
        } catch (NumberFormatException e) {
            throw badInputException("invalid txn compare request: " + line + "\n  " + parts.group(1)
                    + " must be compared with a number");
        }
    }

    private static CompareResult parseOperator(String operator) {
        return switch (operator) {
            case "=" -> CompareResult.EQUAL;
            case "!=" -> CompareResult.NOT_EQUAL;
            case "<" -> CompareResult.LESS;
            default -> CompareResult.GREATER;
        };
    }

    /** Parses a transaction operation, which has the syntax of the get, put or del command. */
    private RequestOp parseOperation(String line) {
        List<String> words = LineTokenizer.tokenize(line);
        String name = words.get(0);
        String[] arguments = words.subList(1, words.size()).toArray(String[]::new);
        RequestOp.Builder operation = RequestOp.newBuilder();
        try {
            return switch (name) {
                case "get" ->
                    operation
                            .setRequestRange(parseArguments(new GetCommand(session), arguments)
                                    .buildRequest())
                            .build();
                case "put" ->
                    operation
                            .setRequestPut(parseArguments(new PutCommand(session), arguments)
                                    .buildRequest())
                            .build();
                case "del" ->
                    operation
                            .setRequestDeleteRange(parseArguments(new DelCommand(session), arguments)
                                    .buildRequest())
                            .build();
                default -> throw badInputException("invalid txn request: " + line + "\n  use get, put or del");
            };
        } catch (ParameterException e) {
            throw badInputException("invalid txn request: " + line + "\n  " + e.getMessage());
        }
    }

    private static <C> C parseArguments(C command, String... arguments) {
        new CommandLine(command).setExpandAtFiles(false).parseArgs(arguments);
        return command;
    }

    private static CommandException badInputException(String message) {
        return new CommandException(CommandException.BAD_INPUT, message);
    }

    /** The output of {@code kvctl txn}: which branch ran, and the result of each operation. */
    private final class TxnResult implements CommandResult {
        private final TxnResponse response;

        TxnResult(TxnResponse response) {
            this.response = response;
        }

        private List<CommandResult> operationResults() {
            return response.getResponsesList().stream().map(this::toResult).toList();
        }

        private CommandResult toResult(ResponseOp response) {
            return switch (response.getResponseCase()) {
                case RESPONSE_RANGE -> new GetCommand(session).new RangeResult(response.getResponseRange());
                case RESPONSE_PUT -> new PutCommand(session).new PutResult(response.getResponsePut());
                case RESPONSE_DELETE_RANGE ->
                    new DelCommand(session).new DeleteResult(response.getResponseDeleteRange());
                default -> new TxnResult(response.getResponseTxn());
            };
        }

        @Override
        public void printSimple(Terminal terminal) {
            terminal.println(response.getSucceeded() ? "SUCCESS" : "FAILURE");
            for (CommandResult result : operationResults()) {
                terminal.println("");
                result.printSimple(terminal);
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            fields.printValue("Succeeded", response.getSucceeded());
            operationResults().forEach(result -> result.printFields(fields));
        }

        @Override
        public Object toJson() {
            return response;
        }
    }
}
