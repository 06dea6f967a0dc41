package io.fairlead.server.adapter.rest;

import static io.fairlead.server.api.http.WebException.validated;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.ConfigErrors;
import io.fairlead.server.adapter.shared.ConfigRequest;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.environment.NacosTypes;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.release.Release;
import io.fairlead.server.service.release.ReleaseService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The route that changes instances and configuration atomically: {@code /registry/v1/releases}. */
public final class ReleaseRoutes {
    private static final List<String> FIELDS =
            List.of("namespace", "group", "service", "id", "status", "weight", "zone", "metadata");
    private static final List<String> DOCUMENT_FIELDS =
            List.of("namespace", "group", "name", "content", "type", "known", "description", "tags", "application");
    private static final List<String> DELETION_FIELDS = List.of("namespace", "group", "name", "known", "knownCanary");

    private final ReleaseService releases;
    private final ConfigCenter center;
    private final RequestBodies bodies;

    /** Routes to {@code releases}. */
    public ReleaseRoutes(ReleaseService releases, ConfigCenter center, Replica replica) {
        this.center = center;
        this.bodies = new RequestBodies(replica);
        this.releases = releases;
    }

    /** Adds the route. */
    public void addTo(WebRoutes routes) {
        routes.forDocuments()
                .add(
                        "POST",
                        RegistryRoutes.ROOT + "/releases",
                        ConfigErrors.withErrorMapping(
                                request -> bodies.parse(request, body -> release(request, body))));
    }

    private CompletionStage<WebResponse> release(WebRequest request, ObjectNode body) {
        UnknownInput.checkParameters(request, "validate");
        UnknownInput.checkFields(request, body, List.of("why", "instances", "documents", "deletions"));
        String reason = body.path("why").asText("released");
        ConfigLimits.COMMENT.check(reason.length());
        List<ObjectNode> documents = changes(body, "documents");
        documents.forEach(one -> UnknownInput.checkFields(request, one, DOCUMENT_FIELDS));
        List<ObjectNode> deletionNodes = changes(body, "deletions");
        deletionNodes.forEach(one -> RegistryJson.rejectUnknownFields(one, DELETION_FIELDS));
        List<ObjectNode> instanceNodes = changes(body, "instances");
        ConfigLimits.RELEASE_CHANGES.check((long) instanceNodes.size() + documents.size() + deletionNodes.size());
        if (instanceNodes.isEmpty() && documents.isEmpty() && deletionNodes.isEmpty()) {
            throw new WebException(400, "the release is empty: add 'instances', 'documents' or 'deletions'");
        }
        List<Release.InstanceUpdate> instances =
                instanceNodes.stream().map(ReleaseRoutes::parseInstanceUpdate).toList();
        Caller caller = request.caller();
        boolean validates = new ConfigRequest(request).validates();
        List<EditRequest> deletions = deletionNodes.stream()
                .map(one -> new EditRequest(caller, ConfigJson.documentId(one), reason, version(one, "known"))
                        .withOtherVersion(version(one, "knownCanary")))
                .toList();
        return center.authorizeEdits(
                        caller,
                        Stream.concat(documents.stream(), deletionNodes.stream())
                                .map(ConfigJson::documentId)
                                .toList())
                .thenCompose(allowed -> bodies.authorizeWrites(
                        caller,
                        instances.stream().map(Release.InstanceUpdate::key).toList()))
                .thenCompose(allowed -> CostlyWork.run(
                        request.body().plain().length,
                        () -> documents.stream()
                                .map(one -> parseDocumentUpdate(caller, reason, one, validates))
                                .toList()))
                .thenCompose(updates -> releases.apply(caller, new Release(reason, instances, updates, deletions)))
                .handle((result, failure) -> {
                    if (failure == null) {
                        return toResponse(result);
                    }
                    if (Failures.unwrap(failure) instanceof ReleaseService.InstanceNotFoundException missing) {
                        return WebErrors.of(404, String.valueOf(missing.getMessage()));
                    }
                    throw new CompletionException(Failures.unwrap(failure));
                });
    }

    /** Lua and PHP encode some lists as objects, so the values of an object count as a list. */
    private static List<ObjectNode> changes(ObjectNode body, String name) {
        if (body.get(name) instanceof ObjectNode keyed) {
            body.putArray(name).addAll(keyed.valueStream().toList());
        }
        return RegistryJson.objectList(body, name);
    }

    private static WebResponse toResponse(ReleaseService.Result result) {
        List<RegisteredInstance> instances = result.instances();
        // Converted at once, so that a slow client does not keep the content.
        List<JsonNode> documents = result.documents().stream()
                .<JsonNode>map(one -> RegistryJson.object()
                        .put("namespace", one.id().namespace())
                        .put("group", one.id().group())
                        .put("name", one.id().name())
                        .put("version", one.version().number()))
                .toList();
        return JsonStream.text(RegistryJson.object().put("revision", result.revision()))
                .add("instances", () -> instances, InstanceResponse::of)
                .add("documents", () -> documents, json -> json)
                .toResponse();
    }

    /** Parses an instance update. Its field names, key and status are validated before the store is read. */
    private static Release.InstanceUpdate parseInstanceUpdate(ObjectNode one) {
        RegistryJson.rejectUnknownFields(one, FIELDS);
        return validated(() -> {
            InstanceKey key = new InstanceKey(
                    RegistryJson.field(one, "namespace", InstanceKey.DEFAULT_NAMESPACE),
                    RegistryJson.field(one, "group", InstanceKey.DEFAULT_GROUP),
                    RegistryJson.field(one, "service", ""),
                    RegistryJson.field(one, "id", ""));
            JsonNode status = one.path("status");
            InstanceStatus override = status.isMissingNode() || status.isNull()
                    ? null
                    : InstanceStatus.of(RegistryJson.excerpt(status.asText()));
            return new Release.InstanceUpdate(key, old -> {
                Instance patched = validated(() -> InstancePatcher.apply(old, one));
                return status.isMissingNode()
                        ? patched
                        : patched.toBuilder().override(override).build();
            });
        });
    }

    private Release.DocumentUpdate parseDocumentUpdate(
            Caller caller, String reason, ObjectNode one, boolean validates) {
        DocumentId id = ConfigJson.documentId(one);
        String content = RegistryJson.field(one, "content", "");
        if (one.path("content").isContainerNode() || one.path("content").isNull()) {
            throw new WebException(
                    400, "'content' of " + id.name() + " must be a string with the text of the document");
        }
        center.checkLength(content);
        Map<String, String> details = parseDetails(one);
        ContentType type = details.containsKey(DocumentDetails.DECLARED_TYPE)
                ? ContentType.TEXT
                : one.has("type")
                        ? ContentType.fromName(one.get("type").asText())
                        : ContentType.fromDocumentName(id.name());
        return new Release.DocumentUpdate(
                new EditRequest(caller, id, reason, version(one, "known"), details),
                validates ? center.validate(type, content) : DocumentDraft.unchecked(type, content));
    }

    private static Map<String, String> parseDetails(ObjectNode one) {
        Map<String, String> details = new HashMap<>();
        for (String field : List.of(DocumentDetails.DESCRIPTION, DocumentDetails.TAGS, DocumentDetails.APPLICATION)) {
            if (one.hasNonNull(field)) {
                JsonNode value = one.get(field);
                String text = value.isContainerNode()
                        ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","))
                        : value.asText();
                ConfigLimits.DETAIL.check(text.length());
                details.put(field, text);
            }
        }
        String type = one.path("type").asText();
        return NacosTypes.isDeclaredOnly(type) ? NacosTypes.withDeclaredType(details, type) : details;
    }

    private static OptionalLong version(ObjectNode one, String field) {
        return one.has(field) ? OptionalLong.of(one.get(field).asLong()) : OptionalLong.empty();
    }
}
