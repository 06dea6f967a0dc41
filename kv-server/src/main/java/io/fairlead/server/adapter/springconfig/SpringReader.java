package io.fairlead.server.adapter.springconfig;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.ResponseCache;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.BudgetedCache;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigClient;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.secrets.KeyFile;
import io.fairlead.server.service.secrets.KeyRing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the documents of a query and renders them. If they lead to further documents, all are read again, so that the
 * documents of a namespace are always those of one revision. All instances of an application ask for the same versions,
 * so these are parsed once.
 *
 * <p><b>Threads:</b> any.
 */
final class SpringReader {
    private static final int WARNINGS_BYTES = 2 << 10;

    private final ConfigCenter center;
    private final Replica replica;
    private final KeyFile keyFile;
    private final ResponseCache bodies;
    private final BudgetedCache<Rendering, Set<DocumentId>> unread;
    private final BudgetedCache<Rendering, Warnings> warningsOfBodies;

    /** A response body, with the store revision that it was read at. */
    record Result(HttpBody body, long revision) {}

    private record Request(Caller caller, ConfigClient client, SpringQuery query, Warnings warnings) {}

    SpringReader(ConfigCenter center, Replica replica, KeyFile keyFile) {
        this.center = center;
        this.replica = replica;
        this.keyFile = keyFile;
        this.bodies = new ResponseCache(replica.memory());
        this.warningsOfBodies = new BudgetedCache<>(replica.memory());
        this.unread = new BudgetedCache<>(replica.memory());
    }

    CompletionStage<Result> read(Caller caller, ConfigClient client, SpringQuery query, Warnings warnings) {
        return read(new Request(caller, client, query, warnings), Set.of(), 0);
    }

    private CompletionStage<Result> read(Request request, Set<DocumentId> further, int attempt) {
        SpringLimits.IMPORT_DEPTH.check(attempt);
        CompletionStage<List<DocumentSnapshot>> all = CompletableFuture.completedFuture(List.of());
        for (String namespace : request.query.namespaces()) {
            all = all.thenCompose(before -> readNamespace(request, namespace, further)
                    .thenApply(found ->
                            Stream.concat(before.stream(), found.stream()).toList()));
        }
        return all.thenCompose(found ->
                render(request, select(request, further, found), found.get(0).revision(), attempt));
    }

    /**
     * No application may start without its own documents for lack of a permission. A grant such as {@code orders-*}
     * covers every profile of {@code orders} by accident, so it counts only if such a document is published.
     */
    private CompletionStage<List<DocumentSnapshot>> readNamespace(
            Request request, String namespace, Set<DocumentId> further) {
        Function<List<String>, List<DocumentId>> ids = names ->
                names.stream().map(name -> SpringQuery.id(namespace, name)).toList();
        SpringEnvironment environment = request.query.environment();
        return center.readPermitted(
                request.caller,
                Stream.concat(
                                ids.apply(request.query.documents()).stream(),
                                further.stream().filter(id -> id.namespace().equals(namespace)))
                        .distinct()
                        .toList(),
                ids.apply(environment.ownDocuments()),
                ids.apply(environment.ownDocumentsWithoutProfile()));
    }

    private Rendering select(Request request, Set<DocumentId> further, List<DocumentSnapshot> found) {
        Rights rights = replica.rights(request.caller);
        Map<DocumentId, DocumentVersion> versions = new HashMap<>();
        Set<DocumentId> forbidden = new HashSet<>();
        for (DocumentSnapshot document : found) {
            if (document.isPublished()) {
                versions.put(document.id(), document.forClient(request.client));
            } else if (!rights.isRoot()
                    && !rights.mayRead(DocumentScope.of(document.id()).range())) {
                forbidden.add(document.id());
            }
        }
        boolean hasSecrets =
                versions.values().stream().anyMatch(version -> version.content().contains("cipher"));
        return new Rendering(request.query, further, versions, forbidden, hasSecrets ? keyFile.keys() : KeyRing.EMPTY);
    }

    private HttpBody renderBody(Rendering rendering) {
        Warnings warnings = new Warnings();
        HttpBody body = rendering.render(replica.memory(), warnings);
        if (!warnings.isEmpty()) {
            warningsOfBodies.put(rendering, warnings, rendering.cost() + WARNINGS_BYTES);
        }
        return body;
    }

    private CompletionStage<Result> render(Request request, Rendering rendering, long revision, int attempt) {
        Set<DocumentId> known = unread.get(rendering);
        if (known != null) {
            return read(request, known, attempt + 1);
        }
        long bytes = rendering.cost();
        ResponseCache.Source source = client ->
                CostlyWork.runCharged(replica.memory(), bytes, () -> WebResponse.of(200, "", renderBody(rendering)));
        return bodies.get(null, rendering, bytes, 0, () -> CompletableFuture.completedFuture(source))
                .thenApply(response -> {
                    rendering
                            .versions()
                            .forEach((id, version) ->
                                    center.versionTracker().recordRead(id, request.client, version.number()));
                    Warnings warnings = warningsOfBodies.get(rendering);
                    if (warnings != null) {
                        request.warnings.addAll(warnings);
                    }
                    return new Result(response.content(), revision);
                })
                .exceptionallyCompose(failure -> {
                    if (!(Failures.unwrap(failure) instanceof Rendering.Incomplete incomplete)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    Set<DocumentId> further = new HashSet<>(rendering.further());
                    further.addAll(incomplete.unread);
                    unread.put(rendering, further, bytes + Rendering.heapBytes(further));
                    return read(request, further, attempt + 1);
                });
    }
}
