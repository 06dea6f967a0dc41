package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.formatDocumentName;
import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.file.DocumentDirectory;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.TextDiff;
import io.fairlead.server.service.environment.NacosTypes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a directory with the published documents. Writes nothing. */
final class ApplyPlan {
    /** These are valid properties and text, so the syntax check does not find them. */
    private static final Pattern CONFLICT_MARKER = Pattern.compile("(?m)^<{7} \\S");

    private static final String LFS_POINTER = "version https://git-lfs.github.com/spec/";

    /**
     * A document to publish or delete.
     *
     * @param base the version that the diff starts from; 0 for a new document
     * @param fields the content, type and details; null for a deletion
     */
    record Change(DocumentId id, long base, @Nullable ObjectNode fields) {
        /** A deletion gets a field that makes it fail if a canary release has started since the preview. */
        ObjectNode toJson(String canaryField) {
            ObjectNode json =
                    Json.MAPPER.createObjectNode().put("group", id.group()).put("name", id.name());
            return fields == null ? json.put(canaryField, 0) : json.setAll(fields);
        }
    }

    private final ConfigApi api;
    private final DocumentDirectory directory;
    private final boolean validates;
    private final List<Change> changes = new ArrayList<>();
    private final List<String> problems;
    private final ObjectNode report = Json.MAPPER.createObjectNode().put("applied", false);
    private final ObjectNode counts = report.putObject("counts");
    private final ArrayNode rows = report.putArray("documents");

    ApplyPlan(ConfigApi api, DocumentDirectory directory, NamespaceOptions scope, boolean prunes, boolean validates) {
        this.api = api;
        this.directory = directory;
        this.validates = validates;
        this.problems = new ArrayList<>(directory.problems());
        Stream.of("new", "changed", "deleted", "unchanged", "kept").forEach(outcome -> counts.put(outcome, 0));
        directory.ignored().forEach(report.putArray("ignored")::add);
        Map<DocumentId, JsonNode> published = new LinkedHashMap<>();
        for (JsonNode one : api.get("/documents" + scope.toQueryString()).path("documents")) {
            published.put(
                    new DocumentId(
                            one.path("namespace").asText(),
                            one.path("group").asText(),
                            one.path("document").asText()),
                    one);
        }
        directory
                .documents()
                .forEach((id, file) ->
                        compare(file, Objects.requireNonNullElse(published.remove(id), Json.MAPPER.missingNode())));
        published.forEach((id, present) -> {
            if (directory.ignores(id)) {
                addRow("kept", id, List.of("its name or group is ignored"));
            } else if (!prunes) {
                addRow("kept", id, List.of("it has no file; --prune deletes it"));
            } else if (present.has("gray")) {
                problems.add(id.path() + ": cannot be deleted during its canary release; withdraw that first");
            } else {
                addRow("deleted", id, List.of(describeVersion(present)));
                changes.add(new Change(id, present.path("version").asLong(), null));
            }
        });
    }

    /** Returns the changes, with the deletions last. */
    List<Change> changes() {
        return changes;
    }

    /** Returns whether some clients get another text than the directory has. */
    boolean hasDrift() {
        return !changes.isEmpty() || report.has("canaries");
    }

    List<String> problems() {
        return problems;
    }

    /** Returns the plan for display. It has masked diffs, and no other content. */
    ObjectNode report() {
        return report;
    }

    private void compare(DocumentDirectory.Entry file, JsonNode listed) {
        DocumentId id = file.id();
        boolean isNew = listed.isMissingNode();
        boolean hasSameDigest = DocumentDraft.unchecked(ContentType.TEXT, file.content())
                .md5()
                .equals(listed.path("md5").asText());
        JsonNode present = isNew || hasSameDigest
                ? listed
                : api.get("/documents/" + AccessApi.encodePathSegment("document", id.name()) + "?format=json"
                        + queryParameter("namespace", id.namespace()) + queryParameter("group", id.group()));
        String before = hasSameDigest ? file.content() : present.path("content").asText();
        ContentType type = NacosTypes.storedType(
                id, file.type().isEmpty() ? present.path("type").asText() : file.type());
        List<String> notes = isNew ? new ArrayList<>() : changedDetails(file, type, present);
        if (present.has("gray")) {
            report.withArray("canaries").add(id.path());
        }
        // Git converts line endings on Windows, so two checkouts of one commit would otherwise undo each other.
        if (!isNew
                && notes.isEmpty()
                && before.replace("\r\n", "\n").equals(file.content().replace("\r\n", "\n"))) {
            if (!hasSameDigest) {
                notes.add("only the line endings differ");
            }
            if (present.has("gray")) {
                notes.add("drift: a canary release for " + DocumentRef.describeCanaryRule(present.path("gray"))
                        + " is active; promote or withdraw it");
            }
            addRow("unchanged", id, notes);
            return;
        }
        if (validates) {
            // Nacos clients publish YAML as text by default.
            validate(file, type == ContentType.TEXT ? ContentType.fromDocumentName(id.name()) : type);
        }
        long base = present.path("version").asLong();
        String diff = TextDiff.masked(
                id.path() + (isNew ? " (new)" : " (version " + base + ")"), before, file.file(), file.content());
        if (!isNew) {
            if (diff.isEmpty() && !hasSameDigest) {
                notes.add("only line breaks differ in the content");
            }
            notes.add("replaces " + describeVersion(present));
        }
        if (present.has("gray")) {
            notes.add("the canary release stays, and its clients do not get the new version");
        }
        if (directory.isUntracked(file)) {
            notes.add("untracked in Git");
        }
        addRow(isNew ? "new" : "changed", id, notes).put("diff", diff);
        ObjectNode fields = Json.MAPPER
                .createObjectNode()
                .put("content", file.content())
                .put("type", NacosTypes.isDeclaredOnly(file.type()) ? file.type() : type.label());
        file.details().forEach(fields::put);
        changes.add(new Change(id, base, fields));
    }

    private static List<String> changedDetails(DocumentDirectory.Entry file, ContentType type, JsonNode present) {
        Map<String, String> wanted = new TreeMap<>(file.details());
        wanted.computeIfPresent(
                DocumentDetails.TAGS, (field, tags) -> String.join(",", DocumentDetails.splitTags(tags)));
        wanted.put("type", type.label());
        List<String> notes = new ArrayList<>();
        wanted.forEach((field, value) -> {
            if (!value.equals(joined(present.path(field), ","))) {
                notes.add("sets " + field + " to '" + value + "'");
            }
        });
        return notes;
    }

    private void validate(DocumentDirectory.Entry file, ContentType type) {
        if (CONFLICT_MARKER.matcher(file.content()).find()) {
            problems.add(file.file() + ": unresolved merge conflict (<<<<<<<)");
        } else if (file.content().startsWith(LFS_POINTER)) {
            problems.add(file.file() + ": a Git LFS pointer instead of the content; run 'git lfs pull'");
        } else {
            try {
                DocumentDraft.of(type, file.content());
            } catch (ConfigException | LimitExceededException e) {
                problems.add(file.file() + ": " + e.getMessage());
            }
        }
    }

    /** Names the author, so that a hotfix that is not in Git can be noticed before it is replaced. */
    static String describeVersion(JsonNode version) {
        String user = version.path("user").asText();
        String comment = version.path("comment").asText();
        return "version " + version.path("version").asLong() + (user.isEmpty() ? "" : " by " + user)
                + (comment.isEmpty() ? "" : " (" + comment + ")");
    }

    private ObjectNode addRow(String outcome, DocumentId id, List<String> notes) {
        counts.put(outcome, counts.path(outcome).asInt() + 1);
        ObjectNode row = rows.addObject()
                .put("outcome", outcome)
                .put("group", id.group())
                .put("document", id.name());
        notes.forEach(row.putArray("notes")::add);
        return row;
    }

    /** Returns the plan as text. */
    String describe() {
        List<String> lines = new ArrayList<>();
        report.path("ignored").forEach(file -> lines.add("ignored     " + file.asText()));
        for (JsonNode row : rows) {
            String notes = joined(row.path("notes"), "; ");
            if (row.has("diff") || !notes.isEmpty()) {
                lines.add(String.format(
                                Locale.ROOT, "%-12s%s", row.path("outcome").asText(), formatDocumentName(row))
                        + (notes.isEmpty() ? "" : ": " + notes));
                row.path("diff").asText().lines().forEach(lines::add);
            }
        }
        lines.add(counts.propertyStream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ", "", ".")));
        return lines.stream().map(ConfigApi::replaceControlCharacters).collect(Collectors.joining("\n"));
    }

    static String joined(JsonNode value, String separator) {
        return value.isArray()
                ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(separator))
                : value.asText();
    }
}
