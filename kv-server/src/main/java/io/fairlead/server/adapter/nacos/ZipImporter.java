package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.server.api.http.BatchedImport;
import io.fairlead.server.api.http.ImportReport;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.release.Release;
import io.fairlead.server.service.release.ReleaseService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Publishes the documents parsed by {@link ExportZipParser}. Unchanged ones are skipped, so an interrupted import can be
 * repeated.
 */
record ZipImporter(NacosConfigService documents, ReleaseService releases, NacosAccess access) {
    private static final String COMMENT = "imported from Nacos";

    /** The heap of one batch while it is unpacked, checked and published. */
    private static final long WORKING_BYTES = 2 << 20;

    private enum Effect {
        NEW,
        CHANGED,
        SAME
    }

    private record Step(DocumentId id, ExportZipParser.Item item, Effect effect) {}

    void addTo(WebRoutes routes) {
        RoutePolicy policy = RoutePolicy.DEFAULT
                .withErrors(failure -> NacosHttpApi.errorResponse(failure, true))
                .withToken(NacosHttpApi::findToken);
        routes.with(policy)
                .add(
                        "POST",
                        NacosHttpApi.ROOT + "/import",
                        request -> previewOrApply(request).exceptionally(policy.errors()));
    }

    /** Fairlead's import endpoint: reports what would change, and applies it with {@code ?apply}. */
    private CompletionStage<WebResponse> previewOrApply(WebRequest request) {
        boolean applies = request.query().isEnabled("apply");
        byte[] zip = request.body().plain();
        return withPlan(
                request.caller(),
                zip,
                request.query().find("namespace").orElse(DocumentId.DEFAULT_NAMESPACE),
                steps -> {
                    ImportReport report = new ImportReport();
                    steps.forEach(step -> report.add(
                            step.id.group() + "/" + step.id.name(),
                            step.effect != Effect.NEW,
                            step.effect == Effect.SAME));
                    return publish(request.caller(), zip, applies ? steps : List.of(), true)
                            .thenApply(any -> report.toResponse(applies));
                });
    }

    /** Nacos's import endpoint: {@code policy} decides how to treat existing documents with different content. */
    CompletionStage<ObjectNode> importUpload(NacosHttpRequest request) {
        String policy = request.form().find("policy").orElse("ABORT");
        if (!policy.matches("ABORT|SKIP|OVERWRITE")) {
            throw new WebException(400, "policy must be ABORT, SKIP or OVERWRITE, not " + policy);
        }
        byte[] zip = request.form().file();
        return withPlan(request.caller(), zip, request.namespace(), steps -> {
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
            conflicting.forEach(
                    step -> named.addObject().put("dataId", step.id.name()).put("group", step.id.group()));
            return publish(request.caller(), zip, accepted, policy.equals("OVERWRITE"))
                    .thenApply(any -> NacosHttpApi.envelope(200, aborts ? "nothing was imported" : "imported", result));
        });
    }

    /** Compares an export with a namespace, and runs an action while the memory of the plan is reserved. */
    private <T> CompletionStage<T> withPlan(
            Caller caller, byte[] zip, String namespace, Function<List<Step>, CompletionStage<T>> action) {
        MemoryBudget.Account account = access.replica().memory().open(MemoryBudget.Use.RESPONSES);
        DocumentScope scope = new DocumentScope(namespace, Optional.empty(), Optional.empty());
        KeyRange range = scope.range();
        return access.require(caller, new Need.OnRange(range, (rights, attached) -> rights.mayReadAny(range)))
                .thenCompose(any -> {
                    account.reserve(WORKING_BYTES);
                    // A small archive can be as much work as a large one.
                    return WorkerPools.costly(
                            NacosLimits.IMPORT_BYTES.max(), () -> ExportZipParser.parse(zip, namespace));
                })
                .thenCompose(items -> {
                    account.reserve(items.stream()
                            .mapToLong(item -> 512
                                    + 4L
                                            * (item.id().group().length()
                                                    + item.id().name().length()))
                            .sum());
                    Set<DocumentId> ids =
                            items.stream().map(ExportZipParser.Item::id).collect(Collectors.toSet());
                    return access.requireRead(caller, ids)
                            .thenCompose(allowed -> documents.center().list(caller, scope, ids::contains))
                            .thenApply(present -> plan(items, present));
                })
                .thenCompose(action)
                .whenComplete((result, failure) -> account.close());
    }

    private static List<Step> plan(List<ExportZipParser.Item> items, List<DocumentSnapshot> present) {
        Map<DocumentId, String> digests = new HashMap<>();
        present.forEach(
                one -> digests.put(one.id(), one.requireDocument().current().md5()));
        List<Step> steps = new ArrayList<>();
        for (ExportZipParser.Item item : items) {
            String currentMd5 = digests.get(item.id());
            steps.add(new Step(
                    item.id(),
                    item,
                    currentMd5 == null ? Effect.NEW : currentMd5.equals(item.md5()) ? Effect.SAME : Effect.CHANGED));
        }
        return steps;
    }

    /** Unless it {@code overwrites}, the import fails at a document that was created since the plan was made. */
    private CompletionStage<?> publish(Caller caller, byte[] zip, List<Step> steps, boolean overwrites) {
        OptionalLong expectedVersion = overwrites ? OptionalLong.empty() : OptionalLong.of(0);
        List<Step> changes =
                steps.stream().filter(step -> step.effect != Effect.SAME).toList();
        // Content is stored twice, and a character can take six bytes in JSON.
        BatchedImport<Step> batches = new BatchedImport<>(
                changes,
                step -> step.id.group() + "/" + step.id.name(),
                step -> 2048
                        + 12L * step.item.length()
                        + 30L
                                * (step.id.namespace().length()
                                        + step.id.group().length()
                                        + step.id.name().length()),
                Math.min(WORKING_BYTES, access.replica().maxRequestBytes()));
        WritePlan plan = new WritePlan(access.replica(), caller);
        // The archive is unpacked twice, because its documents may not fit into memory together.
        ExportZipParser checked = new ExportZipParser(zip);
        ExportZipParser written = new ExportZipParser(zip);
        return documents
                .center()
                .authorizeEdits(caller, changes.stream().map(Step::id).toList())
                .thenCompose(allowed -> batches.write(
                        plan,
                        batch -> unpack(checked, batch, plan.caller(), expectedVersion)
                                .thenCompose(release -> releases.plan(plan, release)),
                        batch -> unpack(written, batch, plan.caller(), expectedVersion)
                                .thenCompose(release -> releases.apply(plan.caller(), release))))
                .whenComplete((result, failure) -> {
                    checked.close();
                    written.close();
                });
    }

    private CompletionStage<Release> unpack(
            ExportZipParser files, List<Step> batch, Caller caller, OptionalLong expectedVersion) {
        return WorkerPools.costly(
                NacosLimits.IMPORT_DOCUMENT.max(),
                () -> new Release(
                        COMMENT,
                        List.of(),
                        batch.stream()
                                .map(step -> new Release.DocumentUpdate(
                                        new EditRequest(caller, step.id, COMMENT, expectedVersion),
                                        documents.draft(step.id, step.item.type(), files.read(step.item))))
                                .toList()));
    }
}
