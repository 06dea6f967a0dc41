package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.cli.kvctl.store.StoreContents;
import io.fairlead.cli.kvctl.store.StoreImport;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.LockOwner;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** Implements the {@code kvctl store} command. */
@Command(name = "store", description = "Manages the maps, counters and locks of fairlead-store's clients.")
public final class StoreCommands {
    private final CommandContext context;

    @Option(
            names = "--key-prefix",
            paramLabel = "PREFIX",
            scope = ScopeType.INHERIT,
            description = "The keyPrefix of the application. Default: " + KeyLayout.DEFAULT_PREFIX + ".")
    private String keyPrefix = KeyLayout.DEFAULT_PREFIX;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "The namespace of the store. Default: none.")
    private @Nullable String namespace;

    public StoreCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Lists the maps with their sizes, and the counters with their values.",
            footer = "  kvctl store list --key-prefix orders/")
    void list() {
        AccessApi printer = new AccessApi(context);
        StoreContents contents = new StoreContents(context.client(), layout());
        if (contents.isImporting()) {
            context.terminal().warn("Warning: an import has not finished, and clients wait for it");
        }
        ObjectNode json = Json.MAPPER.createObjectNode().put("importing", contents.isImporting());
        ArrayNode maps = json.putArray("maps");
        ArrayNode counters = json.putArray("counters");
        List<JsonNode> rows = new ArrayList<>();
        contents.mapSizes().forEach((name, size) -> {
            maps.addObject().put("name", name).put("size", size);
            rows.add(row(name).put("type", "map").put("size or value", size));
        });
        contents.counters().forEach((name, value) -> {
            counters.addObject().put("name", name).put("value", value);
            rows.add(row(name).put("type", "counter").put("size or value", value));
        });
        printer.printRows(json, rows, "type", "name", "size or value");
    }

    @Command(
            description = "Lists the holder of each lock or singleton task, and then its waiters in order.",
            footer = {"  kvctl store locks", "  kvctl store locks billing -w json"})
    void locks(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "Show only this lock.") @Nullable String name) {
        AccessApi printer = new AccessApi(context);
        ObjectNode json = Json.MAPPER.createObjectNode();
        ArrayNode locks = json.putArray("locks");
        List<JsonNode> rows = new ArrayList<>();
        lockQueues(name).forEach((lock, queue) -> {
            List<ObjectNode> requests =
                    queue.stream().map(StoreCommands::describeRequest).toList();
            ObjectNode described = locks.addObject().put("name", lock);
            described.set("holder", requests.get(0));
            described.putArray("waiters").addAll(requests.subList(1, requests.size()));
            for (int i = 0; i < requests.size(); i++) {
                JsonNode request = requests.get(i);
                rows.add(row(lock)
                        .put("state", i == 0 ? "holder" : "waiter")
                        .put("instance", cell(request.path("instance").asText()))
                        .put("requested", request.path("requested").asText())
                        .put("revision", request.path("revision").asLong()));
            }
        });
        printer.printRows(json, rows, "name", "state", "instance", "requested", "revision");
    }

    @Command(
            description = "Shows the holder of a lock, and releases that holder's lock. The holder is notified, but may"
                    + " still be running when the next one starts.",
            footer = {"  kvctl store unlock billing", "  kvctl store unlock billing --revision 1742 --yes"})
    void unlock(
            @Parameters(paramLabel = "NAME", description = "The name of the lock.") String name,
            @Option(
                            names = "--revision",
                            paramLabel = "REVISION",
                            description = "Release only the holder that 'store locks' showed with this revision.")
                    @Nullable Long revision,
            @Option(
                            names = "--yes",
                            description =
                                    "Skip the confirmation prompt. Required when standard error is not a terminal.")
                    boolean isConfirmed) {
        AccessApi printer = new AccessApi(context);
        List<KeyValue> queue = lockQueues(name).get(name);
        if (queue == null) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the lock " + quoted(name) + " is not held below the key prefix " + quoted(keyPrefix));
        }
        KeyValue holder = queue.get(0);
        ObjectNode described = describeRequest(holder);
        String holderText =
                quoted(described.path("instance").asText()) + " (revision " + holder.getCreateRevision() + ")";
        context.terminal().warn("The lock " + quoted(name) + " is held by " + holderText + ".");
        if (revision != null && revision != holder.getCreateRevision()) {
            throw new CommandException(
                    CommandException.FAILED, "nothing was changed: the holder does not have revision " + revision);
        }
        ConfirmationPrompt.confirm(context.terminal(), isConfirmed, "Release it?");
        release(holder);
        printer.printSingleResult(
                described
                        .put("instance", cell(described.path("instance").asText()))
                        .put("name", cell(name)),
                "Released the lock " + quoted(name) + " of " + holderText + ".");
    }

    private void release(KeyValue holder) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(holder.getKey())
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(holder.getCreateRevision());
        txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(holder.getKey());
        if (!context.client()
                .callAtMostOnce("etcdserverpb.KV/Txn", txn.build(), TxnResponse.parser())
                .getSucceeded()) {
            throw new CommandException(
                    CommandException.FAILED, "nothing was changed: that holder no longer has the lock");
        }
    }

    @Command(
            name = "import",
            description = "Copies the maps and counters of an embedded store's backup below an empty key prefix."
                    + " Stop the application first. An interrupted import can be run again.",
            footer = "  kvctl store import store.backup --key-prefix orders/")
    void importBackup(
            @Parameters(paramLabel = "BACKUP", description = "A file that FairleadStore.backup has written.")
                    Path file) {
        AccessApi printer = new AccessApi(context);
        try {
            StoreImport.Result result = new StoreImport(context.client(), layout()).run(file, context.terminal());
            printer.printSingleResult(
                    Json.MAPPER.valueToTree(result),
                    "Imported map entries: " + result.entries() + " (" + result.expiringEntries()
                            + " expiring), counters: " + result.counters() + ". Skipped lock requests: "
                            + result.skippedLockRequests() + ", Lifetime.MEMBER entries: "
                            + result.skippedMemberEntries() + ".");
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
    }

    private KeyLayout.Prefixed layout() {
        try {
            return namespace == null
                    ? KeyLayout.below(keyPrefix)
                    : KeyLayout.below(keyPrefix).inNamespace(namespace);
        } catch (IllegalArgumentException e) {
            throw new CommandException(CommandException.BAD_OPTION, "invalid --key-prefix: " + e.getMessage());
        }
    }

    private Map<String, List<KeyValue>> lockQueues(@Nullable String name) {
        StoreContents contents = new StoreContents(context.client(), layout());
        try {
            return contents.lockQueues(name);
        } catch (IllegalArgumentException e) {
            throw CommandException.badArguments("invalid NAME: " + e.getMessage());
        }
    }

    private static ObjectNode describeRequest(KeyValue request) {
        LockOwner owner = LockOwner.parse(request.getValue());
        ObjectNode json = Json.MAPPER.createObjectNode().put("instance", owner.instance());
        if (owner.requestedMillis() > 0) {
            json.put("requested", Instant.ofEpochMilli(owner.requestedMillis()).toString());
        }
        return json.put("revision", request.getCreateRevision());
    }

    private ObjectNode row(String name) {
        return Json.MAPPER.createObjectNode().put("name", cell(name));
    }

    /** Escapes stored text, unless the output format does that itself. */
    private String cell(String text) {
        String format = context.options().outputFormat;
        return format.equals("json") || format.equals("fields")
                ? text
                : Escapes.singleLine(ByteString.copyFromUtf8(text));
    }

    private static String quoted(String text) {
        return Escapes.quoted(ByteString.copyFromUtf8(text));
    }
}
