package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.api.http.ImportReport;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.EditRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Publishes the documents parsed by {@link ExportZipParser}. Unchanged ones are skipped, so an interrupted import can be
 * repeated.
 */
record ZipImporter(ConfigCenter center) {
    private enum Effect {
        NEW,
        CHANGED,
        SAME
    }

    private record Step(DocumentId id, DocumentDraft draft, Effect effect) {}

    void addTo(WebRoutes routes) {
        RoutePolicy policy = RoutePolicy.DEFAULT.withErrors(failure -> NacosHttpApi.errorResponse(failure, true));
        routes.with(policy)
                .add(
                        "POST",
                        NacosHttpApi.ROOT + "/import",
                        request -> previewOrApply(request).exceptionally(policy.errors()));
    }

    /** Fairlead's import endpoint: reports what would change, and applies it with {@code ?apply}. */
    private CompletionStage<WebResponse> previewOrApply(WebRequest request) {
        boolean applies = request.query().isEnabled("apply");
        return plan(
                        request.caller(),
                        request.body().plain(),
                        request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE))
                .thenCompose(steps -> {
                    ImportReport report = new ImportReport();
                    steps.forEach(step -> report.add(
                            step.id.group() + "/" + step.id.name(),
                            step.effect != Effect.NEW,
                            step.effect == Effect.SAME));
                    return publish(request.caller(), applies ? steps : List.of(), true)
                            .thenApply(any -> report.toResponse(applies));
                });
    }

    /** Nacos's import endpoint: {@code policy} decides how to treat existing documents with different content. */
    CompletionStage<ObjectNode> importUpload(NacosHttpRequest request) {
        String policy = request.form().find("policy").orElse("ABORT");
        if (!policy.matches("ABORT|SKIP|OVERWRITE")) {
            throw new WebException(400, "policy must be ABORT, SKIP or OVERWRITE, not " + policy);
        }
        return plan(request.caller(), request.form().file(), request.namespace())
                .thenCompose(steps -> {
                    Map<Boolean, List<Step>> byConflict = steps.stream()
                            .collect(Collectors.partitioningBy(
                                    step -> step.effect == Effect.CHANGED && !policy.equals("OVERWRITE")));
                    List<Step> conflicting = requireNonNull(byConflict.get(true));
                    boolean aborts = policy.equals("ABORT") && !conflicting.isEmpty();
                    List<Step> accepted = aborts ? List.of() : requireNonNull(byConflict.get(false));
                    ObjectNode result = NacosHttpApi.object()
                            .put("succCount", accepted.size())
                            .put("skipCount", steps.size() - accepted.size());
                    ArrayNode named = result.putArray(aborts ? "failData" : "skipData");
                    conflicting.forEach(step ->
                            named.addObject().put("dataId", step.id.name()).put("group", step.id.group()));
                    return publish(request.caller(), accepted, policy.equals("OVERWRITE"))
                            .thenApply(any ->
                                    NacosHttpApi.envelope(200, aborts ? "nothing was imported" : "imported", result));
                });
    }

    private CompletionStage<List<Step>> plan(Caller caller, byte[] zip, String namespace) {
        return center.list(caller, new DocumentScope(namespace, Optional.empty(), Optional.empty()))
                .thenApplyAsync(listing -> {
                    Map<DocumentId, String> digests = listing.documents().stream()
                            .collect(Collectors.toMap(
                                    DocumentSnapshot::id,
                                    one -> one.requireDocument().current().md5()));
                    List<Step> steps = new ArrayList<>();
                    ExportZipParser.parse(zip, namespace).forEach((id, draft) -> {
                        String currentMd5 = digests.get(id);
                        steps.add(new Step(
                                id,
                                draft,
                                currentMd5 == null
                                        ? Effect.NEW
                                        : currentMd5.equals(draft.md5()) ? Effect.SAME : Effect.CHANGED));
                    });
                    return steps;
                });
    }

    /** Unless it {@code overwrites}, the import fails at a document that was created since the plan was made. */
    private CompletionStage<?> publish(Caller caller, List<Step> steps, boolean overwrites) {
        OptionalLong expectedVersion = overwrites ? OptionalLong.empty() : OptionalLong.of(0);
        CompletionStage<?> done = completedFuture(true);
        for (Step step : steps) {
            if (step.effect != Effect.SAME) {
                done = done.thenCompose(any -> center.publish(
                        new EditRequest(caller, step.id, "imported from Nacos", expectedVersion), step.draft));
            }
        }
        return done;
    }
}
