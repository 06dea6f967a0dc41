package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.replaceControlCharacters;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.service.configcenter.SecretMask;
import io.fairlead.server.service.configcenter.TextDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a change request for a terminal. */
final class ChangeRequestText {
    private ChangeRequestText() {}

    /** Returns the state and the next step. */
    static String status(JsonNode request) {
        long id = request.path("id").asLong();
        String state = request.path("state").asText();
        String line = "Change request " + id + " (revision "
                + request.path("revision").asLong() + ") in namespace "
                + replaceControlCharacters(request.path("namespace").asText()) + " is " + state + ".";
        if (state.equals("published") || state.equals("closed")) {
            return line;
        }
        if (request.path("stale").asBoolean()) {
            return line + " Its documents have changed since: kvctl config request rebase " + id;
        }
        if (state.equals("open")
                && request.path("protected").asBoolean()
                && request.path("approvalsNeeded").asInt() > 1) {
            return line + " It has " + request.path("approvals").size() + " of the 2 approvals that a token with a role"
                    + " needs unless it was created with --pipeline: kvctl config request approve " + id;
        }
        return state.equals("open") && request.path("protected").asBoolean()
                ? line + " A second person must approve it: kvctl config request approve " + id
                : line + " To publish it: kvctl config request publish " + id;
    }

    /** Returns everything that a reviewer approves. */
    static String details(JsonNode request, boolean showsSecrets) {
        List<String> lines = new ArrayList<>();
        lines.add("Author: " + request.path("author").asText() + " "
                + request.path("created").asText());
        if (request.path("editors").size() > 1) {
            lines.add("Editors: "
                    + ConfigCommands.printableRow(request, "editors")
                            .path("editors")
                            .asText());
        }
        lines.add("Comment: " + request.path("comment").asText());
        if (request.has("approvals")) {
            request.path("approvals").forEach(approval -> addDecision(lines, "Approved", approval));
        } else {
            addDecision(lines, "Approved", request.path("approval"));
        }
        addDecision(
                lines,
                request.path("overridden").asBoolean()
                        ? "Published by override"
                        : request.path("state").asText().equals("closed") ? "Closed" : "Published",
                request.path("closing"));
        if (request.has("closing") && !request.at("/changes/0").has("diff")) {
            lines.add("The texts were deleted to stay within the quota.");
        }
        for (JsonNode change : request.path("changes")) {
            long base = change.path("base").asLong();
            lines.add(String.format(
                    Locale.ROOT,
                    "%-12s%s/%s (%s%s)",
                    change.path("action").asText(),
                    change.path("group").asText(),
                    change.path("name").asText(),
                    base == 0 ? "new" : "based on version " + base,
                    change.path("stale").asBoolean() ? ", changed since" : ""));
            if (change.hasNonNull("rule")) {
                lines.add("  for: " + DocumentRef.describeCanaryRule(change.path("rule")));
            }
            Stream.of("type", "description", "tags", "application")
                    .filter(change::hasNonNull)
                    .forEach(field ->
                            lines.add("  " + field + ": " + change.path(field).asText()));
            String name =
                    change.path("group").asText() + "/" + change.path("name").asText();
            String diff = showsSecrets
                    ? TextDiff.of(
                            name + " (version " + base + ")",
                            change.path("baseContent").asText(),
                            name + " (requested)",
                            change.path("content").asText())
                    : change.path("diff").asText();
            diff.lines().forEach(lines::add);
        }
        // A mask can cover the rest of a line, including settings that are not secret.
        if (!showsSecrets
                && lines.stream()
                        .anyMatch(
                                line -> (line.startsWith("+") || line.startsWith("-")) && SecretMask.isMasked(line))) {
            lines.add("Some changes are masked. To see them: kvctl config request show --show-secrets "
                    + request.path("id").asLong());
        }
        return lines.stream().map(ConfigApi::replaceControlCharacters).collect(Collectors.joining("\n"));
    }

    private static void addDecision(List<String> lines, String label, JsonNode decision) {
        if (decision.isObject()) {
            lines.add((label + ": " + decision.path("user").asText() + " "
                            + decision.path("time").asText() + " "
                            + decision.path("comment").asText())
                    .strip());
        }
    }
}
