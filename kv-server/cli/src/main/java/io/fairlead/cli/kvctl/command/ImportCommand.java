package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.file.DirectoryFormat;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.KeyFileFormat;
import io.fairlead.cli.kvctl.file.SourceFile;
import io.fairlead.cli.kvctl.output.Plurals;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl import} command. */
@Command(
        name = "import",
        description = "Imports keys from a file or directory under a prefix. Keys that already have the same value"
                + " are skipped, so an interrupted import can be run again.",
        footer = {
            "  kvctl import /config/ config.yaml",
            "  kvctl import /config/ config.properties --dry-run",
            "  kvctl import '' everything.jsonl",
            "",
            "Keys that are not in the file are neither changed nor deleted."
        })
public final class ImportCommand implements Runnable {
    /** The maximum number of keys per transaction, chosen to stay within etcd's default limit. */
    private static final int MAX_BATCH_KEYS = 100;

    private static final int MAX_BATCH_BYTES = 512 << 10;

    private final CommandContext session;
    private final ReviewRecordFilter reviewRecords = new ReviewRecordFilter();

    @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix to add to each imported key.")
    String prefix = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The source: NAME.jsonl, NAME.yaml, NAME.properties or a directory, in the format of 'kvctl"
                    + " export'.")
    @Nullable Path file;

    @Option(names = "--dry-run", description = "Print how many keys would change, without changing them.")
    boolean isDryRun;

    @Option(
            names = "--charset",
            paramLabel = "NAME",
            description = "The charset of the file, such as GBK or ISO-8859-1. By default it is detected.")
    String charset = "";

    @Option(names = "--no-validate", description = "Do not warn of duplicate keys in YAML.")
    boolean skipsValidation;

    /** The puts of the next transaction, by key. A transaction may write a key only once, so the last value wins. */
    private final Map<ByteString, PutRequest> batch = new LinkedHashMap<>();

    private long batchBytes;
    private long keysRead;

    public ImportCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        Path source = Objects.requireNonNull(file);
        if (!Files.exists(source)) {
            throw CommandException.badArguments("no such file or directory: " + source);
        }
        KeyFileFormat format = KeyFileFormat.forPath(source);
        if (format instanceof DirectoryFormat && !Files.isDirectory(source)) {
            throw CommandException.badArguments(source
                    + " is not a .jsonl, .yaml or .properties file or a directory\n  to store a file as"
                    + " a single value, run: kvctl put KEY < FILE");
        }
        if (format instanceof DirectoryFormat && !charset.isEmpty()) {
            throw CommandException.badArguments(
                    "--charset does not apply to a directory, whose files are imported as bytes");
        }
        ByteString keyPrefix = LosslessUtf8.encode(prefix);
        long changed;
        try (PutBatchPipeline batches = new PutBatchPipeline(this::putChangedKeys);
                ProgressBar progress = new ProgressBar(session.terminal(), "import", 0)) {
            try {
                format.read(
                        new SourceFile(source, charset, !skipsValidation, session.terminal()::warn), (key, value) -> {
                            addToBatch(keyPrefix.concat(key), value, batches);
                            progress.update(keysRead);
                        });
            } catch (IOException e) {
                changed = batches.awaitAll();
                throw new CommandException(
                        CommandException.FAILED,
                        FileErrors.describe(e)
                                + (changed == 0
                                        ? ""
                                        : "\n  changed before the error: " + Plurals.formatKeyCount(changed)));
            }
            submitBatch(batches);
            changed = batches.awaitAll();
        }
        session.terminal()
                .println((isDryRun ? "Would change " : "Changed ") + changed + " of " + Plurals.formatKeyCount(keysRead)
                        + ".");
    }

    private void addToBatch(ByteString key, ByteString value, PutBatchPipeline batches) {
        if (reviewRecords.skips(key, session.terminal())) {
            return;
        }
        long bytes = (long) key.size() + value.size();
        if (batch.size() == MAX_BATCH_KEYS || (!batch.isEmpty() && batchBytes + bytes > MAX_BATCH_BYTES)) {
            submitBatch(batches);
        }
        batch.put(key, PutRequest.newBuilder().setKey(key).setValue(value).build());
        batchBytes += bytes;
        keysRead++;
    }

    private void submitBatch(PutBatchPipeline batches) {
        batches.submit(new LinkedHashMap<>(batch));
        batch.clear();
        batchBytes = 0;
    }

    /** Writes the keys that are missing or have a different value, and returns their number. */
    private int putChangedKeys(Map<ByteString, PutRequest> all) {
        List<PutRequest> puts = findChangedKeys(all);
        if (!puts.isEmpty() && !isDryRun) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            puts.forEach(put -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
            TxnResponse unused =
                    session.client().callAtMostOnce("etcdserverpb.KV/Txn", txn.build(), TxnResponse.parser());
        }
        return puts.size();
    }

    /** Returns the puts whose key is missing or currently has a different value. */
    private List<PutRequest> findChangedKeys(Map<ByteString, PutRequest> all) {
        if (all.isEmpty()) {
            return List.of();
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        all.keySet()
                .forEach(key -> txn.addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key))));
        TxnResponse present = session.client().callIdempotent("etcdserverpb.KV/Txn", txn.build(), TxnResponse.parser());
        List<PutRequest> different = new ArrayList<>();
        int position = 0;
        for (PutRequest put : all.values()) {
            RangeResponse found = present.getResponses(position++).getResponseRange();
            if (found.getKvsCount() == 0 || !found.getKvs(0).getValue().equals(put.getValue())) {
                different.add(put);
            }
        }
        return different;
    }
}
