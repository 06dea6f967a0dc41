package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.FieldPrinter;
import io.fairlead.cli.kvctl.output.KeyValuePrinter;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.DeleteRangeResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl del} command. */
@Command(
        name = "del",
        description = "Deletes a key or a range of keys, and prints the number of deleted keys.",
        footer = {"  kvctl del /orders/17", "  kvctl del --prefix /orders/ --prev-kv"})
public final class DelCommand implements Runnable {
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

    @Option(names = "--prev-kv", description = "Also print the deleted keys and their values.")
    boolean previous;

    @Option(
            names = "--range",
            description = "Delete the range from KEY to END immediately, without the 2-second warning in a terminal.")
    boolean isRangeConfirmed;

    public DelCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        DeleteRangeRequest request = buildRequest();
        if (end != null && !isRangeConfirmed && session.terminal().isStderrTty()) {
            warnBeforeRangeDelete();
        }
        session.print(new DeleteResult(
                session.client().callAtMostOnce("etcdserverpb.KV/DeleteRange", request, DeleteRangeResponse.parser())));
    }

    /**
     * Gives an interactive user two seconds to cancel, because {@code del a b} is easily mistaken for deleting two keys
     * instead of a range.
     */
    private void warnBeforeRangeDelete() {
        session.terminal()
                .warn("All keys from '" + key + "' to '" + end
                        + "' will be deleted in 2 seconds. Press Ctrl-C to cancel. Use --range to skip this delay.");
        Sleeps.sleepMillis(2000);
    }

    /** Builds the delete request from the command's arguments. */
    DeleteRangeRequest buildRequest() {
        RequestRange range = RequestRange.of(key, end, prefix, fromKey);
        return DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setPrevKv(previous)
                .build();
    }

    /** The output of a delete: the number of deleted keys, and optionally their previous values. */
    final class DeleteResult implements CommandResult {
        private final DeleteRangeResponse response;

        DeleteResult(DeleteRangeResponse response) {
            this.response = response;
        }

        @Override
        public void printSimple(Terminal terminal) {
            terminal.println(String.valueOf(response.getDeleted()));
            response.getPrevKvsList().forEach(new KeyValuePrinter(terminal, session.options().hex, false)::print);
        }

        @Override
        public void printFields(FieldPrinter fields) {
            fields.printHeader(response);
            fields.printValue("Deleted", response.getDeleted());
            response.getPrevKvsList().forEach(kv -> fields.printKeyValue("Prev", kv));
        }

        @Override
        public Object toJson() {
            return response;
        }
    }
}
