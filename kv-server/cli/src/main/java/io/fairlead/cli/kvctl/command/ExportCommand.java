package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.RangeIterator;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.LosslessUtf8;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.KeyFileFormat;
import io.fairlead.cli.kvctl.file.TempPath;
import io.fairlead.cli.kvctl.output.Plurals;
import io.fairlead.cli.kvctl.output.ProgressBar;
import io.fairlead.kv.proto.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl export} command. */
@Command(
        name = "export",
        description = "Exports all keys with a prefix to a file or directory. All keys are read at the same revision.",
        footer = {
            "  kvctl export /config/ config.yaml",
            "  kvctl export /config/ config.properties --at '10 minutes ago'",
            "  kvctl export '' everything.jsonl",
            "  kvctl export /config/ config          # a directory with one file per key",
            "",
            "The prefix is removed from the exported keys; 'kvctl import' adds the same or another prefix.",
            "Values are preserved byte for byte. Binary values need .jsonl, .yaml or a directory."
        })
public final class ExportCommand implements Runnable {
    private final CommandContext session;

    @Parameters(index = "0", paramLabel = "PREFIX", description = "Export all keys with this prefix.")
    String prefix = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The target: NAME.jsonl, NAME.yaml, NAME.properties, or a directory that does not exist yet.")
    @Nullable Path file;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "Export the keys as of " + PointInTime.KINDS + ". Default: now.")
    @Nullable String at;

    @Option(
            names = "--leased",
            description = "Also export keys that are attached to a lease. After an import they no longer expire.")
    boolean includesLeased;

    public ExportCommand(CommandContext session) {
        this.session = session;
    }

    @Override
    public void run() {
        Path target = Objects.requireNonNull(file).toAbsolutePath();
        if (Files.isDirectory(target)) {
            throw CommandException.badArguments(file + " already exists: specify a new directory");
        }
        RangeIterator keys = new RangeIterator(
                session.client(),
                RequestRange.of(prefix, null, true, false),
                at == null ? 0 : new PointInTime(at).resolveRevision(session),
                false);
        Path draft = target.resolveSibling("." + target.getFileName() + ".part");
        int prefixBytes = LosslessUtf8.encode(prefix).size();
        long written = 0;
        long leased = 0;
        try (ProgressBar progress = new ProgressBar(session.terminal(), "export", keys.count());
                TempPath unfinished = new TempPath(draft)) {
            try (KeyFileFormat.Sink out = KeyFileFormat.forPath(target).openForWriting(draft)) {
                while (keys.hasNext()) {
                    KeyValue keyValue = keys.next();
                    if (keyValue.getLease() != 0 && !includesLeased) {
                        leased++;
                    } else {
                        out.put(keyValue.getKey().substring(prefixBytes), keyValue.getValue());
                        written++;
                    }
                    progress.update(written + leased);
                }
            }
            unfinished.moveTo(target);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, "cannot write " + file + ": " + FileErrors.describe(e));
        }
        session.terminal()
                .println("Exported " + Plurals.formatKeyCount(written) + " at revision " + keys.revision() + " to "
                        + file
                        + (leased == 0 ? "" : "; skipped " + leased + " with a lease (use --leased to include them)")
                        + ".");
    }
}
