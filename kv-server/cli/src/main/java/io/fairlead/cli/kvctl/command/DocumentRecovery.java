package io.fairlead.cli.kvctl.command;

import static io.fairlead.cli.kvctl.command.ConfigApi.queryParameter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.RateLimitRetry;
import io.fairlead.cli.kvctl.command.RecoveryPlan.Outcome;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.BackupExtract;
import io.fairlead.cli.kvctl.output.Escapes;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.Document;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.TextDiff;
import io.fairlead.server.service.environment.NacosTypes;
import io.fairlead.server.service.environment.Namespace;
import io.fairlead.server.service.environment.NamespaceStore;
import io.fairlead.server.service.secrets.CipherText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Recovers documents by publishing them as new versions. Copying their records instead would reuse version numbers that
 * clients have seen, and bypass the review. The syntax is not checked, because the texts were published before.
 */
final class DocumentRecovery implements RecoverCommands.Recovery {
    private static final List<String> DETAILS =
            List.of(DocumentDetails.DESCRIPTION, DocumentDetails.TAGS, DocumentDetails.APPLICATION);
    private static final String DESCRIPTION = "the description of the namespace";

    private final CommandContext context;
    private final ConfigApi api;
    private final DocumentScope scope;
    private final String namespace;
    private final String comment;
    private final KeyRange documents;
    private final KeyRange descriptionKey;
    private final KeyRange protectionKey;

    /** The documents of the cluster that have not been compared yet, without their content. */
    private final Map<DocumentId, JsonNode> listed = new LinkedHashMap<>();

    private boolean hasSavedDocuments;

    DocumentRecovery(CommandContext context, DocumentScope scope, String comment) {
        this.context = context;
        this.api = new ConfigApi(context);
        this.scope = scope;
        this.namespace = scope.namespace();
        this.comment = comment;
        this.documents = scope.range();
        this.descriptionKey = NamespaceStore.descriptionKey(namespace);
        this.protectionKey = KeyRange.of((SystemKeys.REVIEW_PROTECTIONS + namespace).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public boolean selects(ByteString key) {
        byte[] bytes = key.toByteArray();
        return documents.contains(bytes)
                || (scope.group().isEmpty() && (descriptionKey.contains(bytes) || protectionKey.contains(bytes)));
    }

    @Override
    public void run(BackupExtract backup, RecoveryPlan plan) throws IOException {
        compareDocuments(backup, plan);
        Optional<Runnable> describe = compareDescription(plan, backup.find(descriptionKey));
        boolean isProtected = RateLimitRetry.call(() -> api.isProtected(namespace));
        if (!isProtected && backup.find(protectionKey) != null) {
            context.terminal().warn("Note: the namespace was protected, but is not now; see 'kvctl namespace protect'");
        }
        String target = ConfigApi.formatDocumentCount(plan.size()) + " in namespace " + namespace;
        if (plan.confirm(backup.revision(), (isProtected ? "Request a change of " : "Change ") + target + "?")) {
            plan.write(
                    ConfigLimits.RELEASE_CHANGES.maxInt(),
                    CallException::isTooLarge,
                    batch -> write(plan, batch, isProtected));
            if (!isProtected && plan.size() > 0) {
                plan.reportApplied("Changed " + target + ".");
            }
            describe.ifPresent(Runnable::run);
        }
    }

    private void compareDocuments(BackupExtract backup, RecoveryPlan plan) throws IOException {
        if (scope.name().isEmpty()) {
            String path = "/documents?" + queryParameter("namespace", namespace)
                    + queryParameter("group", scope.group().orElse(null));
            for (JsonNode one : RateLimitRetry.call(() -> api.get(path)).path("documents")) {
                listed.put(
                        new DocumentId(
                                namespace,
                                one.path("group").asText(),
                                one.path("document").asText()),
                        one);
            }
        }
        backup.forEach(entry -> {
            if (!documents.contains(entry.getKey().toByteArray())) {
                return;
            }
            DocumentSnapshot saved = DocumentSnapshot.decode(entry).orElse(null);
            JsonNode summary = saved == null ? null : listed.remove(saved.id());
            if (saved == null || saved.isMalformed()) {
                plan.show(Outcome.SKIP, Escapes.singleLine(entry.getKey()), "malformed in the backup", "");
            } else {
                hasSavedDocuments = true;
                compare(plan, saved.id(), saved.requireDocument(), summary);
            }
        });
        // With --prune, the wrong backup would otherwise empty the namespace.
        if (!hasSavedDocuments) {
            throw backup.notFound(
                    scope.name().map(name -> "document " + name).orElse("documents") + " in namespace " + namespace
                            + scope.group().map(group -> " and group " + group).orElse(""));
        }
        for (Map.Entry<DocumentId, JsonNode> newer : listed.entrySet()) {
            DocumentId id = newer.getKey();
            JsonNode present = newer.getValue();
            if (plan.decide(true, false) == Outcome.KEEP) {
                plan.show(Outcome.KEEP, id.path(), "not in the backup", "");
            } else if (present.has("gray")) {
                plan.show(Outcome.KEEP, id.path(), "not in the backup, but it has a canary release", "");
            } else {
                plan.show(Outcome.DELETE, id.path(), ApplyPlan.describeVersion(present), "");
                plan.add(Outcome.DELETE, encode(id, present, null));
            }
        }
    }

    private void compare(RecoveryPlan plan, DocumentId id, Document document, @Nullable JsonNode summary)
            throws IOException {
        DocumentVersion saved = document.current();
        boolean hasSameText = summary != null && summary.path("md5").asText().equals(saved.md5());
        // Nacos clients can publish under these names, but no URL path can contain them.
        boolean isUnreadable = scope.name().isEmpty() && List.of(".", "..").contains(id.name());
        if (isUnreadable && summary != null && !hasSameText) {
            plan.show(Outcome.SKIP, id.path(), "a document with this name cannot be compared; delete it first", "");
            return;
        }
        // A list omits what the caller may not read, so only a request for the document shows that it is missing.
        JsonNode present = hasSameText || isUnreadable
                ? Objects.requireNonNullElse(summary, Json.MAPPER.missingNode())
                : find("/documents/" + AccessApi.encodePathSegment("document", id.name()) + "?format=json"
                        + queryParameter("namespace", namespace) + queryParameter("group", id.group()));
        boolean exists = !present.isMissingNode();
        String before = exists && !present.has("content")
                ? saved.content()
                : present.path("content").asText();
        ObjectNode fields =
                Json.MAPPER.createObjectNode().put("type", saved.type().label());
        DETAILS.forEach(field -> fields.put(field, saved.details().get(field)));
        List<String> notes = new ArrayList<>();
        fields.forEachEntry((field, value) -> {
            if (exists && !value.asText().equals(ApplyPlan.joined(present.path(field), ","))) {
                notes.add("sets " + field + " to '" + value.asText() + "'");
            }
        });
        Outcome outcome = exists && notes.isEmpty() && before.equals(saved.content())
                ? Outcome.UNCHANGED
                : plan.decide(exists, true);
        if (present.has("gray")) {
            notes.add("the active canary release stays");
        } else if (document.gray() != null) {
            notes.add("its canary release is not recovered");
        }
        if (outcome == Outcome.UNCHANGED || outcome == Outcome.KEEP) {
            plan.show(
                    outcome,
                    id.path(),
                    outcome == Outcome.KEEP ? "differs from the backup" : String.join("; ", notes),
                    "");
            return;
        }
        if (exists) {
            notes.add(0, ApplyPlan.describeVersion(present));
        }
        if (saved.content().contains(CipherText.MARKER)) {
            notes.add("the members need the key that encrypted its values");
        }
        plan.show(
                outcome,
                id.path(),
                String.join("; ", notes),
                TextDiff.masked("cluster", before, "backup", saved.content()));
        if (NacosTypes.isDeclaredOnly(saved.declaredType())) {
            fields.put("type", saved.declaredType());
        }
        plan.add(outcome, encode(id, present, fields.put("content", saved.content())));
    }

    /** Returns the step that writes the description, if there is to be one. */
    private Optional<Runnable> compareDescription(RecoveryPlan plan, @Nullable KeyValue entry) {
        if (entry == null) {
            return Optional.empty();
        }
        Namespace saved;
        try {
            saved = NamespaceStore.parse(entry);
        } catch (IllegalArgumentException e) {
            plan.show(Outcome.SKIP, DESCRIPTION, "malformed in the backup", "");
            return Optional.empty();
        }
        String path = "/namespaces/" + AccessApi.encodePathSegment("NAMESPACE", namespace);
        List<String> wanted =
                List.of(saved.displayName().isEmpty() ? namespace : saved.displayName(), saved.description());
        List<String> present = readDescription(path);
        if (present.equals(wanted)) {
            return Optional.empty();
        }
        // The route has no condition, so it is used only where there is nothing to lose.
        if (!present.equals(List.of(namespace, ""))) {
            plan.show(Outcome.KEEP, DESCRIPTION, "the backup has " + wanted, "");
            return Optional.empty();
        }
        plan.show(Outcome.CREATE, DESCRIPTION, wanted.toString(), "");
        return Optional.of(() -> {
            if (!readDescription(path).equals(present)) {
                throw new CommandException(
                        CommandException.FAILED, DESCRIPTION + " has changed since the preview, and was kept");
            }
            String query = "?" + queryParameter("displayName", saved.displayName())
                    + queryParameter("description", saved.description());
            RateLimitRetry.call(() -> api.printer().sendWriteRequest("PUT", path + query, null));
            plan.report().put("described", true);
            api.printIfSimpleFormat("Recovered " + DESCRIPTION + ".");
        });
    }

    private List<String> readDescription(String path) {
        JsonNode found = find(path);
        return List.of(
                found.path("displayName").asText(namespace),
                found.path("description").asText());
    }

    private JsonNode find(String path) {
        try {
            return RateLimitRetry.call(() -> api.get(path));
        } catch (CallException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return Json.MAPPER.missingNode();
        }
    }

    private static byte[] encode(DocumentId id, JsonNode present, @Nullable ObjectNode fields) throws IOException {
        return Json.MAPPER.writeValueAsBytes(
                new ApplyPlan.Change(id, present.path("version").asLong(), fields));
    }

    private void write(RecoveryPlan plan, List<byte[]> batch, boolean isProtected) throws IOException {
        List<ApplyPlan.Change> changes = new ArrayList<>();
        for (byte[] change : batch) {
            changes.add(Json.MAPPER.readValue(change, ApplyPlan.Change.class));
        }
        if (isProtected) {
            JsonNode request = RateLimitRetry.call(() -> ChangeRequestCommands.open(
                    api,
                    namespace,
                    comment,
                    changes.stream().map(AppliedRequests::toJson).toList(),
                    false));
            plan.report().withArray("changeRequests").add(request.path("id"));
            api.printIfSimpleFormat(ChangeRequestText.status(request));
        } else {
            RateLimitRetry.call(() -> ApplyCommand.release(api, namespace, changes, comment, false));
        }
    }
}
