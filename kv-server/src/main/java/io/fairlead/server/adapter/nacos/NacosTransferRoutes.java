package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.ImportReport;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.environment.ArchiveWriter;
import io.fairlead.server.service.environment.DocumentTransfer;
import io.fairlead.server.service.environment.TransferOptions;
import io.fairlead.server.service.environment.TransferOptions.Policy;
import io.fairlead.server.service.environment.TransferReport;
import io.fairlead.server.service.environment.TransferReport.Outcome;
import io.fairlead.server.service.environment.TransferReport.Step;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Nacos' export, import and clone, and the deletion of several documents. */
record NacosTransferRoutes(DocumentTransfer transfer, DocumentScanner scanner, NacosConfigService documents) {
    private static final String IMPORT_COMMENT = "imported from Nacos";
    private static final int DATA_EMPTY = 100005;
    private static final int NO_SELECTED_CONFIG = 100006;

    /** The names of the target namespace's parameter, and of the fields in the body. */
    private record CloneFields(String namespace, String id, String group, String name) {
        static final CloneFields V1 = new CloneFields("tenant", "cfgId", "group", "dataId");
        static final CloneFields CONSOLE = new CloneFields("targetNamespaceId", "cfgId", "group", "dataId");
        static final CloneFields ADMIN = new CloneFields("namespaceId", "configId", "targetGroupName", "targetDataId");
    }

    void addTo(WebRoutes routes) {
        RoutePolicy policy = RoutePolicy.DEFAULT
                .withErrors(failure -> NacosHttpApi.errorResponse(failure, true))
                .withToken(NacosHttpApi::findToken)
                .withDocuments();
        routes.with(policy)
                .add(
                        "POST",
                        NacosHttpApi.ROOT + "/import",
                        request -> previewOrApply(request).exceptionally(policy.errors()));
    }

    /** Fairlead's import endpoint: reports in plain text what would change, and applies it with {@code ?apply}. */
    private CompletionStage<WebResponse> previewOrApply(WebRequest request) {
        if (request.query().get("policy") != null) {
            throw new WebException(
                    400, "this route always overwrites; for the parameter policy, use /config/v1/import");
        }
        boolean applies = request.query().isEnabled("apply");
        return transfer.importArchive(
                        request.caller(),
                        request.body().plain(),
                        DocumentScope.of(request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE)),
                        new TransferOptions(Policy.OVERWRITE, applies, "", IMPORT_COMMENT))
                .thenApply(report -> {
                    ImportReport text = new ImportReport();
                    for (Step step : report.steps()) {
                        text.add(step.id().path(), step.outcome() != Outcome.NEW, step.outcome() == Outcome.UNCHANGED);
                        if (step.outcome() != Outcome.UNCHANGED) {
                            step.notes()
                                    .forEach(note ->
                                            text.addLine("note", step.id().path() + ": " + note));
                        }
                    }
                    report.ignored().forEach(file -> text.addLine("ignored", file));
                    return text.toResponse(applies);
                });
    }

    CompletionStage<ObjectNode> importUpload(NacosHttpRequest request) {
        if (request.form().file().length == 0) {
            return completedFuture(failure(DATA_EMPTY, "the form has no file"));
        }
        return transfer.importArchive(
                        request.caller(),
                        request.form().file(),
                        // Nacos' console also sends the tenant, but only the namespace takes effect.
                        DocumentScope.of(
                                NacosServiceName.namespace(request.param("namespace", "namespaceId", "tenant"))),
                        options(request, IMPORT_COMMENT))
                .thenApply(report -> toJson(request, report, "imported"));
    }

    /** The body lists the documents by number, each with an optional new name and group. */
    CompletionStage<ObjectNode> copy(NacosHttpRequest request) {
        CloneFields fields =
                request.version() == 1 ? CloneFields.V1 : request.isConsole() ? CloneFields.CONSOLE : CloneFields.ADMIN;
        String namespace = NacosServiceName.namespace(request.presentParam(fields.namespace));
        TransferOptions options = options(request, "cloned");
        Map<Long, JsonNode> selected = new HashMap<>();
        for (JsonNode item : parseList(request.json().plain(), fields)) {
            if (!item.isNull()) {
                selected.putIfAbsent(
                        NacosConfigIds.parse(fields.id, item.path(fields.id).asText()), item);
            }
        }
        if (selected.isEmpty()) {
            return completedFuture(failure(NO_SELECTED_CONFIG, "no documents are selected"));
        }
        UnaryOperator<DocumentId> rename = id -> {
            JsonNode item = requireNonNull(selected.get(NacosConfigIds.of(id)));
            return new DocumentId(
                    namespace, textOr(item, fields.group, id.group()), textOr(item, fields.name, id.name()));
        };
        return NacosConfigIds.find(transfer.center(), scanner, request.caller(), selected.keySet())
                .thenCompose(originals -> originals.isEmpty()
                        ? completedFuture(failure(DATA_EMPTY, "no document has one of these ids"))
                        : transfer.copy(request.caller(), originals, namespace, rename, options)
                                .thenApply(report -> toJson(request, report, "cloned")));
    }

    private static JsonNode parseList(byte[] body, CloneFields fields) {
        String expected = "the body must be a JSON list such as [{\"%s\":1,\"%s\":\"a\",\"%s\":\"G\"}]"
                .formatted(fields.id, fields.name, fields.group);
        try {
            JsonNode list = RequestJson.parse(body);
            if (!list.isArray()) {
                throw new IllegalArgumentException(expected);
            }
            return list;
        } catch (IOException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    private static String textOr(JsonNode item, String field, String otherwise) {
        String text = item.path(field).asText("");
        return text.isBlank() ? otherwise : text;
    }

    private static TransferOptions options(NacosHttpRequest request, String comment) {
        return new TransferOptions(
                request.form().find("policy").map(Policy::parse).orElse(Policy.ABORT), true, "", comment);
    }

    private static ObjectNode failure(int code, String message) {
        return NacosHttpApi.envelope(code, message, NacosHttpApi.object().put("succCount", 0));
    }

    private static ObjectNode toJson(NacosHttpRequest request, TransferReport report, String done) {
        boolean aborts = report.isAborted();
        List<Step> refused = report.with(aborts ? Outcome.CONFLICT : Outcome.SKIPPED);
        int skipped = aborts ? report.steps().size() : refused.size();
        ObjectNode result = NacosHttpApi.object()
                .put("succCount", report.steps().size() - skipped)
                .put("skipCount", skipped);
        ArrayNode named = result.putArray(aborts ? "failData" : "skipData");
        refused.forEach(step -> named.addObject()
                .put("dataId", step.id().name())
                .put("group", step.id().group()));
        report.steps()
                .forEach(step -> step.notes()
                        .forEach(note ->
                                result.withArray("warnings").add(step.id().path() + ": " + note)));
        if (!report.ignored().isEmpty()) {
            ArrayNode files =
                    result.put("unrecognizedCount", report.ignored().size()).putArray("unrecognizedData");
            report.ignored().forEach(file -> files.addObject().put("itemName", file));
        }
        return request.version() == 3
                ? NacosHttpApi.envelope(0, "success", result)
                : NacosHttpApi.envelope(200, aborts ? "nothing was " + done : done, result);
    }

    /** Numbers take precedence over all other parameters, as in Nacos. */
    CompletionStage<WebResponse> export(NacosHttpRequest request) {
        Set<Long> ids = NacosConfigIds.parse(request);
        Predicate<String> name = ConfigSearch.wildcard(request.param("dataId"));
        String application = request.param("appName");
        DocumentScope scope = new DocumentScope(
                request.namespace(),
                request.form().find(request.version() == 3 ? "groupName" : "group"),
                Optional.empty());
        CompletionStage<List<DocumentSummary>> selected = ids.isEmpty()
                ? scanner.list(request.caller(), List.of(scope), id -> name.test(id.name()))
                        .thenApply(all -> all.stream()
                                .filter(one -> application.isEmpty()
                                        || application.equals(
                                                one.version().details().get(DocumentDetails.APPLICATION)))
                                .toList())
                : NacosConfigIds.find(transfer.center(), scanner, request.caller(), ids);
        return selected.thenApply(all -> ArchiveWriter.toResponse(
                scanner,
                request.caller(),
                all,
                request.version() == 3 || request.booleanParam("exportV2")
                        ? ArchiveWriter.Format.V2
                        : ArchiveWriter.Format.V1));
    }

    CompletionStage<Boolean> removeByIds(NacosHttpRequest request) {
        if (request.form().get("ids") == null) {
            throw request.missing("ids");
        }
        Caller caller = request.caller();
        return NacosConfigIds.find(transfer.center(), scanner, caller, NacosConfigIds.parse(request))
                .thenCompose(found -> {
                    List<DocumentId> ids =
                            found.stream().map(DocumentSummary::id).toList();
                    CompletionStage<?> done = transfer.center().authorizeEdits(caller, ids);
                    for (DocumentId id : ids) {
                        done = done.thenCompose(any -> documents.remove(caller, id, ""));
                    }
                    return done.thenApply(any -> true);
                });
    }
}
