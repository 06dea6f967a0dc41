package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentCount;
import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.DocumentDirectory;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.SourceFile;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl config apply} command. */
@Command(
        name = "apply",
        description =
                "Makes a namespace match a directory, such as a Git checkout. Checks the syntax, shows the changes, asks,"
                        + " and publishes them atomically. In a protected namespace it opens a change request, and closes those of your earlier runs.",
        footer = {
            "  kvctl config apply config/prod -n prod --dry-run",
            "  kvctl config apply config/prod -n prod --prune --yes --comment 'commit 1a2b3c'",
            "",
            "A dry run exits with 6 if there are changes to apply or a file has a canary release, and otherwise with 0."
        })
public final class ApplyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIRECTORY", description = "Has the files NAME, for DEFAULT_GROUP, or GROUP/NAME.")
    Path directory = Path.of("");

    @Mixin
    ConfigCommands.ScopeOptions scope = new ConfigCommands.ScopeOptions();

    @Mixin
    ConfigApi.Confirmation confirmation = new ConfigApi.Confirmation();

    @Option(names = "--prune", description = "Delete the documents that have no file. Their history is kept.")
    boolean prunes;

    @Option(
            names = "--exclude",
            paramLabel = "GLOB",
            description = "Neither publish nor delete what has this name or relative path. May be repeated.")
    List<String> exclusions = new ArrayList<>();

    @Option(
            names = "--batch-size",
            paramLabel = "N",
            description = "Apply at most N changes at a time. Each batch is atomic, but the whole is not.")
    @Nullable Integer batchSize;

    @Option(
            names = "--charset",
            paramLabel = "NAME",
            description = "The charset of the files, such as GBK. By default it is detected for each.")
    String charset = "";

    @Option(names = "--no-validate", description = "Skip the syntax check.")
    boolean skipsValidation;

    @Option(
            names = "--source",
            paramLabel = "NAME",
            description =
                    "Tells apart the change requests of directories that share a namespace. Default: the path in the Git checkout.")
    @Nullable String source;

    private final CommandContext context;

    public ApplyCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        int maxChanges = ConfigLimits.RELEASE_CHANGES.maxInt();
        if (batchSize != null && (batchSize < 1 || batchSize > maxChanges)) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "--batch-size must be from 1 to " + maxChanges + ", not " + batchSize);
        }
        ConfigApi api = new ConfigApi(context);
        DocumentDirectory files = readDirectory();
        AppliedRequests requests = new AppliedRequests(
                api,
                files,
                namespace(),
                scope.group,
                Objects.requireNonNullElse(source, files.pathInCheckout()),
                prunes);
        // Before the plan, or a request that is published in between would be missing from both.
        List<Long> earlier = requests.findEarlier(context);
        ApplyPlan plan = new ApplyPlan(api, files, scope, prunes, !skipsValidation);
        if (!plan.problems().isEmpty()) {
            throw new CommandException(
                    CommandException.BAD_INPUT,
                    plan.problems().stream()
                            .sorted()
                            .map(ConfigApi::replaceControlCharacters)
                            .collect(Collectors.joining(
                                    "\n  ",
                                    "nothing was changed:\n  ",
                                    "\n--exclude leaves a file out, and --no-validate skips the syntax check.")));
        }
        boolean isSimpleFormat = context.options().outputFormat.equals("simple");
        if (isSimpleFormat) {
            context.terminal().println(plan.describe());
        }
        try {
            List<Long> outdated = earlier.stream()
                    .filter(id -> !requests.matchesAny(id, batches(plan)))
                    .toList();
            outdated.forEach(id -> {
                plan.report().withArray("outdatedRequests").add(id);
                api.printIfSimpleFormat("Change request " + id + " of an earlier run no longer matches the directory.");
            });
            if (confirmation.isDryRun || (plan.changes().isEmpty() && outdated.isEmpty())) {
                api.printIfSimpleFormat("Nothing was changed" + (confirmation.isDryRun ? " (dry run)." : "."));
                return confirmation.isDryRun && plan.hasDrift() ? CommandException.DRIFT : 0;
            }
            if (!isSimpleFormat && !confirmation.isConfirmed) {
                context.terminal().warn(plan.describe());
            }
            boolean isProtected = api.isProtected(namespace());
            ConfirmationPrompt.confirm(context.terminal(), confirmation.isConfirmed, question(plan, isProtected));
            // First, so that their space is free, and a failure below does not leave them publishable.
            outdated.forEach(id -> close(requests, plan, id));
            List<Long> opened = apply(requests, plan, isProtected);
            earlier.stream()
                    .filter(id -> !outdated.contains(id) && !opened.contains(id))
                    .forEach(id -> close(requests, plan, id));
            return 0;
        } finally {
            if (!isSimpleFormat) {
                ConfigActivityCommands.printRows(
                        api, plan.report(), "documents", "outcome", "group", "document", "notes");
            }
        }
    }

    private String namespace() {
        return Objects.requireNonNullElse(scope.namespace, DocumentId.DEFAULT_NAMESPACE);
    }

    private DocumentDirectory readDirectory() {
        // An unset variable in a script must not select the working directory or the default namespace.
        if (directory.toString().isEmpty() || !Files.isDirectory(directory)) {
            throw CommandException.badArguments("not a directory: '" + directory + "'");
        }
        if (namespace().isBlank() || (scope.group != null && scope.group.isBlank())) {
            throw new CommandException(CommandException.BAD_OPTION, "--namespace and --group must not be empty");
        }
        try {
            DocumentDirectory files = new DocumentDirectory(
                    new SourceFile(
                            directory,
                            charset,
                            !skipsValidation,
                            note -> context.terminal().warn(replaceControlCharacters(note))),
                    namespace(),
                    scope.group,
                    exclusions.stream().map(this::toMatcher).reduce(path -> false, Predicate::or));
            if (files.documents().isEmpty() && files.problems().isEmpty()) {
                throw new CommandException(
                        CommandException.BAD_INPUT,
                        "nothing was changed: " + directory + " has no configuration files");
            }
            return files;
        } catch (IOException e) {
            throw new CommandException(
                    CommandException.BAD_INPUT, "nothing was changed: cannot read " + FileErrors.describe(e));
        }
    }

    private Predicate<String> toMatcher(String glob) {
        try {
            PathMatcher matcher = directory.getFileSystem().getPathMatcher("glob:" + glob.replaceAll("^\\.?/|/$", ""));
            return path -> {
                try {
                    return matcher.matches(Path.of(path));
                } catch (InvalidPathException e) {
                    return true; // No file can have the name of this document, so it is kept.
                }
            };
        } catch (PatternSyntaxException e) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "invalid --exclude '" + glob + "': " + e.getDescription());
        }
    }

    private String question(ApplyPlan plan, boolean isProtected) {
        return plan.changes().isEmpty()
                ? "Close the outdated change requests?"
                : (isProtected ? "Request a change of " : "Change ")
                        + formatDocumentCount(plan.changes().size()) + " in namespace " + namespace() + "?";
    }

    private static void close(AppliedRequests requests, ApplyPlan plan, long id) {
        requests.close(id);
        plan.report().withArray("closedRequests").add(id);
        requests.api().printIfSimpleFormat("Closed change request " + id + ".");
    }

    private List<List<ApplyPlan.Change>> batches(ApplyPlan plan) {
        List<ApplyPlan.Change> changes = plan.changes();
        int size = Objects.requireNonNullElse(batchSize, changes.size());
        List<List<ApplyPlan.Change>> batches = new ArrayList<>();
        for (int from = 0; from < changes.size(); from += size) {
            batches.add(changes.subList(from, Math.min(changes.size(), from + size)));
        }
        return batches;
    }

    /** Publishes or requests the changes, and returns the IDs of the requests. */
    private List<Long> apply(AppliedRequests requests, ApplyPlan plan, boolean isProtected) {
        ConfigApi api = requests.api();
        List<ApplyPlan.Change> changes = plan.changes();
        List<Long> opened = new ArrayList<>();
        int done = 0;
        for (List<ApplyPlan.Change> batch : batches(plan)) {
            try {
                if (isProtected) {
                    JsonNode request = requests.open(batch, comment(), !skipsValidation);
                    opened.add(request.path("id").asLong());
                    plan.report().withArray("changeRequests").add(request.path("id"));
                    api.printIfSimpleFormat(ChangeRequestText.status(request));
                } else {
                    JsonNode revision = release(api, namespace(), batch, comment(), !skipsValidation)
                            .path("revision");
                    plan.report().set("revision", revision);
                    api.printIfSimpleFormat("Changed " + formatDocumentCount(batch.size()) + " in namespace "
                            + namespace() + " at revision " + revision + ".");
                }
            } catch (CallException e) {
                throw new CommandException(
                        e.exitCode(),
                        (done == 0
                                        ? "nothing was changed: "
                                        : "stopped after " + done + " of " + changes.size() + " changes: ")
                                + e.getMessage()
                                + (e.isTooLarge() && batch.size() > 1
                                        ? "\n  to apply the changes in several steps, set --batch-size to less than "
                                                + batch.size()
                                        : ""));
            }
            done += batch.size();
        }
        plan.report().put("applied", !isProtected && done > 0);
        return opened;
    }

    private String comment() {
        return Objects.requireNonNullElse(confirmation.comment, AppliedRequests.DEFAULT_COMMENT);
    }

    /** Publishes changes atomically, unless one of the documents has changed since it was read. */
    static JsonNode release(
            ConfigApi api, String namespace, List<ApplyPlan.Change> changes, String comment, boolean validates) {
        ObjectNode body = Json.MAPPER.createObjectNode().put("why", comment);
        changes.forEach(change -> body.withArray(change.fields() == null ? "deletions" : "documents")
                .add(change.toJson("knownCanary").put("namespace", namespace).put("known", change.base())));

        return api.sendChangeWithoutRetry(
                "POST",
                RegistryApi.ROOT + "/releases?validate=" + validates,
                body.toString().getBytes(StandardCharsets.UTF_8));
    }
}
