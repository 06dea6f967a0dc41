package io.fairlead.cli.kvctl.command;

import com.google.protobuf.ByteString;
import io.fairlead.cli.backup.BackupStreams;
import io.fairlead.cli.kvctl.client.RequestRange;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.BackupExtract;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl recover} command. It makes only ordinary writes, so all rules of the cluster apply. */
@Command(
        name = "recover",
        description = "Copies a document, a namespace or keys from a backup into the running cluster.")
public final class RecoverCommands {
    private static final String COMMENT =
            "The reason, which is stored in the history. Default: the name of the backup.";

    private final CommandContext context;

    /** The arguments of all recoveries. */
    static final class Options {
        @Parameters(index = "0", paramLabel = "FILE", description = "A backup file, or - for standard input.")
        Path file = Path.of("");

        @Option(
                names = "--revision",
                paramLabel = "N",
                description = "The revision to recover. Default: the newest in the backup.")
        long revision;

        @Option(names = "--only-missing", description = "Replace nothing that exists in the cluster.")
        boolean isOnlyMissing;

        @Option(names = "--skip-hash-check", description = "Accept a copied etcd database, which has no checksum.")
        boolean skipsHashCheck;

        @Option(names = "--dry-run", description = "Show the changes without applying them.")
        boolean isDryRun;

        @Option(
                names = "--yes",
                description = "Skip the confirmation prompt. Required when standard error is not a terminal.")
        boolean isConfirmed;
    }

    /** Recovers one kind of data. */
    interface Recovery {
        /** Returns whether a key of the backup is needed. */
        boolean selects(ByteString key);

        /** Fills the plan, and applies it if it is confirmed. */
        void run(BackupExtract backup, RecoveryPlan plan) throws IOException;
    }

    public RecoverCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Publishes a document of a backup as a new version, after a preview. In a protected"
                    + " namespace, it opens a change request.",
            footer = "  kvctl recover document backup.db orders.yml -n prod")
    void document(
            @Mixin Options options,
            @Parameters(index = "1", paramLabel = "DOCUMENT", description = "The name of the document.") String name,
            @Mixin LocationOptions location,
            @Option(names = "--comment", paramLabel = "TEXT", description = COMMENT) @Nullable String comment) {
        DocumentScope scope = new DocumentScope(
                Objects.requireNonNullElse(location.namespace, DocumentId.DEFAULT_NAMESPACE),
                Optional.of(Objects.requireNonNullElse(location.group, DocumentId.DEFAULT_GROUP)),
                Optional.of(name));
        recoverDocuments(options, scope, false, comment);
    }

    @Command(
            description = "Recovers the documents and the description of a namespace, after a preview. In a protected"
                    + " namespace, it opens a change request.",
            footer = {
                "  kvctl recover namespace backup.db prod --dry-run",
                "",
                "Earlier versions, canary releases, service instances, grants and quotas are not recovered.",
                "Neither are the notes use, effect and schema of Nacos."
            })
    void namespace(
            @Mixin Options options,
            @Parameters(index = "1", paramLabel = "NAMESPACE", description = "The name that clients use.") String name,
            @Option(names = "--group", paramLabel = "NAME", description = "Only the documents of this group.") @Nullable String group,
            @Option(names = "--prune", description = "Delete the documents that the backup lacks.") boolean prunes,
            @Option(names = "--comment", paramLabel = "TEXT", description = COMMENT) @Nullable String comment) {
        recoverDocuments(
                options, new DocumentScope(name, Optional.ofNullable(group), Optional.empty()), prunes, comment);
    }

    @Command(
            description = "Recovers a key or a range of keys, after a preview.",
            footer = {
                "  kvctl recover keys backup.db /shop/color",
                "  kvctl recover keys backup.db /shop/ --prefix --only-missing",
                "",
                "The server's keys below " + SystemKeys.ROOT
                        + ", which include znodes and the flags of Consul keys, are left out."
            })
    void keys(
            @Mixin Options options,
            @Parameters(index = "1", paramLabel = "KEY", description = "The key, or the start of the range.")
                    String key,
            @Parameters(
                            index = "2",
                            arity = "0..1",
                            paramLabel = "END",
                            description = "The exclusive end of the range.")
                    @Nullable String end,
            @Option(names = "--prefix", description = "All keys that start with KEY.") boolean isPrefix,
            @Option(names = "--from-key", description = "KEY and all keys after it.") boolean isFromKey,
            @Option(names = "--prune", description = "Delete the keys that the backup lacks.") boolean prunes,
            @Option(
                            names = "--leased",
                            description =
                                    "Include keys with a lease, unless it has ended. This can change who holds a lock.")
                    boolean includesLeased) {
        run(options, prunes, new KeyRecovery(context, RequestRange.of(key, end, isPrefix, isFromKey), includesLeased));
    }

    private void recoverDocuments(Options options, DocumentScope scope, boolean prunes, @Nullable String comment) {
        try {
            DocumentId.checkName("namespace", scope.namespace());
            scope.group().ifPresent(group -> DocumentId.checkName("group", group));
            scope.name().ifPresent(name -> DocumentId.checkName("document", name));
        } catch (ConfigException e) {
            throw CommandException.badArguments(String.valueOf(e.getMessage()));
        }
        String source =
                options.file.equals(BackupStreams.STANDARD) ? "a backup" : String.valueOf(options.file.getFileName());
        run(
                options,
                prunes,
                new DocumentRecovery(context, scope, Objects.requireNonNullElse(comment, "recovered from " + source)));
    }

    private void run(Options options, boolean prunes, Recovery recovery) {
        if (prunes && options.isOnlyMissing) {
            throw CommandException.badArguments("use either --prune or --only-missing");
        }
        if (options.file.equals(BackupStreams.STANDARD) && !options.isConfirmed && !options.isDryRun) {
            throw CommandException.badArguments("a backup on standard input needs --dry-run or --yes");
        }
        try (RecoveryPlan plan = new RecoveryPlan(context, options, prunes);
                BackupExtract backup = new BackupExtract()) {
            backup.read(
                    BackupStreams.fileOrInput(options.file, context.terminal().in()),
                    !options.skipsHashCheck,
                    options.revision,
                    recovery::selects);
            recovery.run(backup, plan);
        } catch (IOException e) {
            throw new CommandException(CommandException.FAILED, FileErrors.describe(e));
        }
    }
}
