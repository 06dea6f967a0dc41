package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.KeyValuePrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.PutResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl put} command. */
@Command(
        name = "put",
        description = "Sets the value of a key.",
        footer = {
            "  kvctl put /orders/17 paid",
            "  kvctl put /config/app.yaml < app.yaml",
            "  kvctl put /temperature -- -4"
        })
public final class PutCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key to write.")
    String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value. If omitted, it is read from standard input.")
    @Nullable String value;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            defaultValue = "0",
            converter = LeaseIdConverter.class,
            description = "Attach the key to this lease (hexadecimal ID). The key is deleted when the lease ends.")
    long lease;

    @Option(names = "--prev-kv", description = "Also print the key with its previous value.")
    boolean previous;

    @Option(names = "--ignore-value", description = "Keep the key's current value.")
    boolean keepsValue;

    @Option(names = "--ignore-lease", description = "Keep the key's current lease.")
    boolean keepsLease;

    public PutCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        session.print(new PutResult(
                session.client().callAtMostOnce("etcdserverpb.KV/Put", buildRequest(), PutResponse.parser())));
    }

    /** Builds the put request from the command's arguments. */
    PutRequest buildRequest() {
        if (keepsValue && value != null) {
            throw CommandException.badArguments("put command needs only 1 argument when 'ignore-value' is set");
        }
        return PutRequest.newBuilder()
                .setKey(LosslessUtf8.encode(key))
                .setValue(
                        keepsValue
                                ? ByteString.EMPTY
                                : value == null ? readValueFromStdin() : LosslessUtf8.encode(value))
                .setLease(lease)
                .setPrevKv(previous)
                .setIgnoreValue(keepsValue)
                .setIgnoreLease(keepsLease)
                .build();
    }

    private ByteString readValueFromStdin() {
        try {
            ByteString bytes = ByteString.readFrom(session.terminal().in());
            if (!bytes.isEmpty()) {
                return bytes;
            }
        } catch (IOException e) {
            // Treat unreadable input like empty input.
        }
        throw CommandException.badArguments("put command needs 1 argument and input from stdin or 2 arguments");
    }

    /** The output of {@code kvctl put}, optionally with the previous value. */
    final class PutResult implements CommandResult {
        private final PutResponse response;

        PutResult(PutResponse response) {
            this.response = response;
        }

        @Override
        public void printSimple(Terminal terminal) {
            terminal.println("OK");
            if (response.hasPrevKv()) {
                new KeyValuePrinter(terminal, session.options().hex, false).print(response.getPrevKv());
            }
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            if (response.hasPrevKv()) {
                fields.printKeyValue("Prev", response.getPrevKv());
            }
        }

        @Override
        public Object toJson() {
            return response;
        }
    }
}
