package io.fairlead.server.adapter.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.GrayRule;
import io.fairlead.server.service.configcenter.ProposedChange;
import io.fairlead.server.service.configcenter.TextDiff;
import io.fairlead.server.service.environment.NacosTypes;
import io.fairlead.server.service.release.Release;
import io.fairlead.server.service.review.ChangeRequest;
import io.fairlead.server.service.review.ChangeRequests;
import io.fairlead.server.service.review.ChangeResolver;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Converts change requests from and to the JSON of the HTTP API. */
final class ChangeRequestJson {
    private static final List<String> DETAILS =
            List.of(DocumentDetails.DESCRIPTION, DocumentDetails.TAGS, DocumentDetails.APPLICATION);

    private ChangeRequestJson() {}

    static List<ChangeResolver.Input> inputs(ObjectNode body, String namespace, boolean validates) {
        List<ObjectNode> changes = RegistryJson.objectList(body, "changes");
        ConfigLimits.RELEASE_CHANGES.check(changes.size());
        return changes.stream().map(one -> input(one, namespace, validates)).toList();
    }

    private static ChangeResolver.Input input(ObjectNode json, String namespace, boolean validates) {
        String label = text(json, "action").orElse("publish");
        ProposedChange.Action action = Stream.of(ProposedChange.Action.values())
                .filter(one -> label(one).equals(label))
                .findFirst()
                .orElseThrow(() -> new WebException(
                        400,
                        "'action' must be publish, delete, canary or promote, not '" + RegistryJson.excerpt(label)
                                + "'"));
        String fields = switch (action) {
            case PUBLISH, PROMOTE -> " content type description tags application";
            case CANARY -> " content type rule";
            case DELETE -> "";
        };
        RegistryJson.rejectUnknownFields(json, List.of(("group name action base canary" + fields).split(" ", -1)));
        DocumentId id = new DocumentId(
                namespace,
                text(json, "group").orElse(DocumentId.DEFAULT_GROUP),
                text(json, "name").orElse(""));
        Map<String, String> details = new HashMap<>();
        DETAILS.forEach(field -> text(json, field).ifPresent(value -> details.put(field, value)));
        details.computeIfPresent(
                DocumentDetails.TAGS, (field, tags) -> String.join(",", DocumentDetails.splitTags(tags)));
        String stated = text(json, "type").orElse("");
        String declared = NacosTypes.withDeclaredType(Map.of(), stated).getOrDefault(DocumentDetails.DECLARED_TYPE, "");
        if (!stated.isEmpty() && action != ProposedChange.Action.CANARY) {
            details.put(DocumentDetails.DECLARED_TYPE, declared);
        }
        ContentType type =
                stated.isEmpty() ? null : declared.isEmpty() ? ContentType.fromName(stated) : ContentType.TEXT;
        return new ChangeResolver.Input(
                id,
                action,
                number(json, "base"),
                number(json, "canary"),
                type,
                text(json, "content").orElse(null),
                details,
                action == ProposedChange.Action.CANARY ? rule(json) : null,
                validates);
    }

    /** Returns a publication in the form that {@link #inputs} reads. */
    static ObjectNode of(Release.DocumentUpdate update) {
        Map<String, String> details = update.edit().details();
        String declared = details.getOrDefault(DocumentDetails.DECLARED_TYPE, "");
        ObjectNode json = RegistryJson.object()
                .put("group", update.edit().id().group())
                .put("name", update.edit().id().name())
                .put("base", update.edit().expectedVersion().orElseThrow())
                .put("type", declared.isEmpty() ? update.draft().type().label() : declared)
                .put("content", update.draft().content());
        DETAILS.stream().filter(details::containsKey).forEach(field -> json.put(field, details.get(field)));
        return json;
    }

    private static GrayRule rule(ObjectNode change) {
        if (!(change.get("rule") instanceof ObjectNode rule)) {
            throw new WebException(400, "a canary release needs 'rule', an object with labels, addresses or percent");
        }
        RegistryJson.rejectUnknownFields(rule, List.of("labels", "addresses", "percent"));
        return new GrayRule(texts(rule, "labels"), texts(rule, "addresses"), (int)
                Math.min(Integer.MAX_VALUE, number(rule, "percent").orElse(0)));
    }

    private static Optional<JsonNode> field(
            ObjectNode json, String name, Predicate<JsonNode> isValid, String expected) {
        if (!json.hasNonNull(name)) {
            return Optional.empty();
        }
        if (!isValid.test(json.get(name))) {
            throw new WebException(400, "'" + name + "' must be " + expected);
        }
        return Optional.of(json.get(name));
    }

    static Optional<String> text(ObjectNode json, String name) {
        return field(json, name, JsonNode::isTextual, "a string").map(JsonNode::asText);
    }

    static OptionalLong number(ObjectNode json, String name) {
        return field(json, name, value -> value.asText().matches("\\d{1,18}"), "an integer of at least 0").stream()
                .mapToLong(JsonNode::asLong)
                .findFirst();
    }

    private static List<String> texts(ObjectNode json, String name) {
        return field(
                        json,
                        name,
                        value -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual),
                        "an array of strings")
                .stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .toList();
    }

    private static String label(ProposedChange.Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }

    static ObjectNode summary(ChangeRequests.View view) {
        ChangeRequest request = view.request();
        ChangeRequest.Signature approval = request.approval();
        ChangeRequest.Closing closing = request.closing();
        boolean mayEdit = view.viewer().mayEdit(request);
        boolean needsApproval = view.isProtected() && approval == null;
        ObjectNode json = RegistryJson.object()
                .put("id", request.id())
                .put("namespace", request.namespace())
                .put("revision", request.draft().revision())
                .put("state", request.state())
                .put("comment", request.draft().edit().comment())
                .put("author", request.author())
                .put("created", Instant.ofEpochMilli(request.created()).toString())
                .put("updated", Instant.ofEpochMilli(request.updated()).toString())
                .put("overridden", closing != null && closing.overridden())
                .put("protected", view.isProtected())
                .put("mayEdit", mayEdit)
                .put(
                        "mayApprove",
                        mayEdit
                                && approval == null
                                && view.viewer().approvalRefusal(request).isEmpty())
                .put("mayPublish", mayEdit && !needsApproval)
                .put(
                        "mayOverride",
                        mayEdit && needsApproval && view.viewer().rights().isRoot());
        json.set("editors", ConfigJson.array(request.draft().editors()));
        if (approval != null) {
            json.set("approval", of(approval));
        }
        json.put("approvalsNeeded", request.draft().approvalsNeeded())
                .putArray("approvals")
                .addAll(request.approvals().stream()
                        .map(one -> of(one.signature()))
                        .toList());
        if (!request.source().isEmpty()) {
            json.put("source", request.source());
        }
        if (closing != null) {
            json.set("closing", of(closing.signature()));
        }
        ArrayNode changes = json.putArray("changes");
        for (ProposedChange.Target target : request.draft().targets()) {
            ObjectNode change = changes.addObject()
                    .put("group", target.id().group())
                    .put("name", target.id().name())
                    .put("action", label(target.action()))
                    .put("base", target.base());
            if (target.action() != ProposedChange.Action.PUBLISH) {
                change.put("canary", target.canary());
            }
            if (closing != null && !closing.versions().isEmpty()) {
                change.put("version", closing.versions().get(changes.size() - 1));
            }
        }
        return json;
    }

    private static ObjectNode of(ChangeRequest.Signature signature) {
        return RegistryJson.object()
                .put("user", signature.user())
                .put("time", Instant.ofEpochMilli(signature.time()).toString())
                .put("comment", signature.comment());
    }

    /** Slow for large texts. */
    static ObjectNode of(ChangeRequests.View view, Set<DocumentId> stale) {
        ObjectNode json = summary(view).put("stale", !stale.isEmpty());
        for (int i = 0; i < view.changes().size(); i++) {
            ProposedChange change = view.changes().get(i);
            DocumentId id = change.target().id();
            String declared = change.details().getOrDefault(DocumentDetails.DECLARED_TYPE, "");
            ObjectNode one = ((ObjectNode) json.get("changes").get(i))
                    .put("type", declared.isEmpty() ? change.type().label() : declared)
                    .put("content", change.content())
                    .put("baseContent", change.baseContent())
                    .put("stale", stale.contains(id))
                    .put(
                            "diff",
                            TextDiff.masked(
                                    id.path() + " (version " + change.target().base() + ")",
                                    change.baseContent(),
                                    id.path() + " (requested)",
                                    change.content()));
            DETAILS.stream()
                    .filter(change.details()::containsKey)
                    .forEach(field -> one.put(field, change.details().get(field)));
            GrayRule rule = change.rule();
            if (rule != null) {
                one.putObject("rule")
                        .put("percent", rule.percent())
                        .<ObjectNode>set("labels", ConfigJson.array(rule.labels()))
                        .set("addresses", ConfigJson.array(rule.addresses()));
            }
        }
        return json;
    }
}
