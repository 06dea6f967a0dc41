package io.fairlead.cli.kvctl.output;

import com.google.protobuf.Message;
import io.fairlead.cli.kvctl.common.CommandException;
import java.util.function.Consumer;

/**
 * The result of a command, in each format that {@code --write-out} accepts. The formats match etcdctl's byte for byte,
 * because scripts parse them.
 */
public interface CommandResult {
    /** Prints the result in the default {@code simple} format. */
    void printSimple(Terminal terminal);

    /** Prints the result in the {@code fields} format, with one value per line. */
    void printFields(FieldPrinter fields);

    /** Returns the value to encode as JSON: a protobuf message, map, list, string or number. */
    Object toJson();

    /** Returns the result as a table, or throws if the command does not support that format. */
    default Table toTable() {
        throw unsupportedFormatException("table");
    }

    /** Returns the result as a protobuf message, or throws if the command does not support that format. */
    default Message toProtobuf() {
        if (toJson() instanceof Message message) {
            return message;
        }
        throw unsupportedFormatException("protobuf");
    }

    private static CommandException unsupportedFormatException(String form) {
        return new CommandException(CommandException.BAD_OPTION, form + " not supported as output format");
    }

    /** Creates a result whose {@code simple} format is a single line. */
    static CommandResult ofLine(Message message, String line) {
        return of(message, terminal -> terminal.println(line));
    }

    /**
     * Creates a result with a custom {@code simple} format. Its {@code fields} format shows only the response header.
     */
    static CommandResult of(Message message, Consumer<Terminal> simple) {
        return new CommandResult() {
            @Override
            public void printSimple(Terminal terminal) {
                simple.accept(terminal);
            }

            @Override
            public void printFields(FieldPrinter fields) {
                fields.printHeader(message);
            }

            @Override
            public Object toJson() {
                return message;
            }
        };
    }
}
