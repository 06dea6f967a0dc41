package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.TemporaryIndex;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Shows the changes of a recovery, keeps them on disk until they are confirmed, and writes exactly those in batches. */
final class RecoveryPlan implements AutoCloseable {
    private static final int MAX_BATCH_BYTES = 1 << 20;

    /** Formats other than the simple one are built in memory. */
    private static final int MAX_ROWS = 10_000;

    /** What happens to a key or document. */
    enum Outcome {
        CREATE,
        REPLACE,
        DELETE,
        KEEP,
        SKIP,
        UNCHANGED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Writes encoded changes atomically. Fails if one of their targets has changed since the preview. */
    interface Writer {
        void write(List<byte[]> batch) throws IOException;
    }

    private final CommandContext context;
    private final ConfigApi api;
    private final RecoverCommands.Options options;
    private final boolean prunes;
    private final boolean isSimpleFormat;
    private final TemporaryIndex changes;
    private final ObjectNode report = Json.MAPPER.createObjectNode().put("applied", false);
    private final ObjectNode counts = report.putObject("counts");
    private final ArrayNode rows = report.putArray("items");
    private boolean isPreviewComplete;
    private long size;
    private long written;
    private long batchBytes;

    RecoveryPlan(CommandContext context, RecoverCommands.Options options, boolean prunes) throws IOException {
        this.context = context;
        this.api = new ConfigApi(context);
        this.options = options;
        this.prunes = prunes;
        this.isSimpleFormat = context.options().outputFormat.equals("simple");
        this.changes = new TemporaryIndex();
        for (Outcome outcome : Outcome.values()) {
            counts.put(outcome.label(), 0);
        }
    }

    /** Returns what the options prescribe for something that differs between the cluster and the backup. */
    Outcome decide(boolean isInCluster, boolean isInBackup) {
        if (!isInBackup) {
            return prunes ? Outcome.DELETE : Outcome.KEEP;
        }
        if (!isInCluster) {
            return Outcome.CREATE;
        }
        return options.isOnlyMissing ? Outcome.KEEP : Outcome.REPLACE;
    }

    /** Adds a line to the preview. What is unchanged and has no note is only counted. */
    void show(Outcome outcome, String name, String note, String diff) {
        counts.put(outcome.label(), count(outcome) + 1);
        if (outcome == Outcome.UNCHANGED && note.isEmpty()) {
            return;
        }
        printPreview(
                String.format(Locale.ROOT, "%-10s%s", outcome.label(), name) + (note.isEmpty() ? "" : ": " + note));
        diff.lines().forEach(this::printPreview);
        if (rows.size() == MAX_ROWS) {
            report.put("truncated", true);
        } else if (!isSimpleFormat) {
            rows.addObject()
                    .put("outcome", outcome.label())
                    .put("name", name)
                    .put("note", note)
                    .put("diff", diff);
        }
    }

    private long count(Outcome outcome) {
        return counts.path(outcome.label()).asLong();
    }

    private void printPreview(String line) {
        if (isSimpleFormat) {
            context.terminal().println(ConfigApi.replaceControlCharacters(line));
        } else if (!options.isConfirmed && !options.isDryRun) {
            context.terminal().warn(ConfigApi.replaceControlCharacters(line));
        }
    }

    /** Stores a change. Deletions are written last, so that a recovery that stops has removed as little as possible. */
    void add(Outcome outcome, byte[] change) throws IOException {
        byte phase = (byte) (outcome == Outcome.DELETE ? 1 : 0);
        changes.put(
                ByteBuffer.allocate(1 + Long.BYTES).put(phase).putLong(size++).array(), change);
    }

    long size() {
        return size;
    }

    /** Ends the preview, and returns whether there are confirmed changes to write. */
    boolean confirm(long backupRevision, String question) {
        isPreviewComplete = true;
        report.put("backupRevision", backupRevision);
        printPreview(counts.propertyStream()
                .filter(count -> count.getValue().asLong() > 0)
                .map(count -> count.getValue()
                        + (count.getKey().equals(Outcome.UNCHANGED.label()) ? " " : " to ")
                        + count.getKey())
                .collect(Collectors.joining(", ", "Backup revision " + backupRevision + ": ", ".")));
        if (options.isDryRun || count(Outcome.CREATE) + count(Outcome.REPLACE) + count(Outcome.DELETE) == 0) {
            api.printIfSimpleFormat("Nothing was changed" + (options.isDryRun ? " (dry run)." : "."));
            return false;
        }
        ConfirmationPrompt.confirm(context.terminal(), options.isConfirmed, question);
        return true;
    }

    void write(int maxBatchSize, Predicate<CallException> isTooLarge, Writer writer) throws IOException {
        List<byte[]> batch = new ArrayList<>();
        try {
            changes.forEach(change -> {
                if (batch.size() == maxBatchSize || batchBytes + change.length > MAX_BATCH_BYTES) {
                    writeBatch(batch, isTooLarge, writer);
                    batch.clear();
                    batchBytes = 0;
                }
                batch.add(change);
                batchBytes += change.length;
            });
            writeBatch(batch, isTooLarge, writer);
        } catch (CommandException e) {
            boolean isUnknown = e instanceof CallException call && call.isUnavailableOrTimedOut();
            throw new CommandException(
                    e.exitCode(),
                    "stopped after " + (isUnknown ? "at least " : "") + written + " of " + size + " changes: "
                            + e.getMessage() + "\n  run the command again to review and apply the rest");
        }
    }

    /** Splits a batch that exceeds a member's limits, which a client cannot query. */
    private void writeBatch(List<byte[]> batch, Predicate<CallException> isTooLarge, Writer writer) throws IOException {
        if (batch.isEmpty()) {
            return;
        }
        try {
            writer.write(batch);
            written += batch.size();
        } catch (CallException e) {
            if (batch.size() == 1 || !isTooLarge.test(e)) {
                throw e;
            }
            writeBatch(batch.subList(0, batch.size() / 2), isTooLarge, writer);
            writeBatch(batch.subList(batch.size() / 2, batch.size()), isTooLarge, writer);
        }
    }

    /** Returns the result for the formats other than the simple one. */
    ObjectNode report() {
        return report;
    }

    void reportApplied(String line) {
        report.put("applied", true);
        api.printIfSimpleFormat(line);
    }

    @Override
    public void close() {
        changes.close();
        if (isPreviewComplete && !isSimpleFormat) {
            ConfigActivityCommands.printRows(api, report, "items", "outcome", "name", "note");
            if (report.has("truncated")) {
                context.terminal().warn("Note: only the first " + MAX_ROWS + " items are listed; -w simple lists all");
            }
        }
    }
}
