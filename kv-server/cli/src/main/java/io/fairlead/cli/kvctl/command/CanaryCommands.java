package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements the {@code kvctl config canary} command. */
@Command(name = "canary", description = "Starts, shows, promotes and withdraws canary (gray) releases.")
public final class CanaryCommands {
    private final CommandContext context;

    public CanaryCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Publishes a file to the clients that match any of the conditions.",
            footer = "  kvctl config canary start orders.yml --file new.yml --label canary -n prod")
    void start(
            @Mixin DocumentChange change,
            @Option(
                            names = {"-f", "--file"},
                            required = true,
                            paramLabel = "FILE",
                            description = "The new content.")
                    Path file,
            @Option(names = "--label", split = ",", paramLabel = "LABEL", description = "Clients with this label.")
                    @Nullable List<String> labels,
            @Option(
                            names = "--address",
                            split = ",",
                            paramLabel = "CIDR",
                            description = "Clients at this IP address or range.")
                    @Nullable List<String> addresses,
            @Option(names = "--percent", paramLabel = "N", description = "This percentage of clients, from 1 to 100.")
                    @Nullable Integer percent,
            @Option(
                            names = "--base",
                            paramLabel = "N",
                            description =
                                    "The version that the file started from. Later changes are merged into it; a conflict changes nothing.")
                    @Nullable Long base,
            @Option(names = "--no-validate", description = "Skip the syntax check.") boolean skipsValidation) {
        if (labels == null && addresses == null && percent == null) {
            throw CommandException.badArguments("select the clients with --label, --address or --percent");
        }
        ObjectNode rule = Json.MAPPER.createObjectNode().put("percent", percent);
        rule.set("labels", Json.MAPPER.valueToTree(labels));
        rule.set("addresses", Json.MAPPER.valueToTree(addresses));
        change.startCanary(context, file, rule, base, !skipsValidation);
    }

    @Command(
            description = "Opens the canary release in $VISUAL or $EDITOR, and merges later publications into it.",
            footer = "  kvctl config canary edit orders.yml -n prod")
    void edit(
            @Mixin DocumentChange change,
            @Option(names = "--no-validate", description = "Skip the syntax check.") boolean skipsValidation) {
        change.edit(context, !skipsValidation, true);
    }

    @Command(
            description = "Shows who gets the canary release, and how it differs.",
            footer = "  kvctl config canary show orders.yml -n prod")
    void show(@Mixin DocumentRef document) {
        ConfigApi api = new ConfigApi(context);
        JsonNode now = document.fetchCurrent(api);
        JsonNode canary = document.requireCanary(now);
        String diff = document.unifiedDiff(
                now, "canary release", canary.path("content").asText());
        api.printer()
                .printSingleResult(
                        canary,
                        Stream.concat(
                                        Stream.of("Version "
                                                + canary.path("version").asLong() + " is a canary release for "
                                                + DocumentRef.describeCanaryRule(canary) + "."),
                                        diff.lines().map(ConfigApi::replaceControlCharacters))
                                .collect(Collectors.joining("\n")));
    }

    @Command(
            description = "Publishes the canary release to all clients, merged with later publications.",
            footer = "  kvctl config canary promote orders.yml -n prod")
    void promote(@Mixin DocumentChange change) {
        change.promoteCanary(context);
    }

    @Command(
            description = "Ends the canary release. Its clients get the published version.",
            footer = "  kvctl config canary withdraw orders.yml -n prod")
    void withdraw(@Mixin DocumentChange change) {
        change.withdrawCanary(context);
    }
}
