package io.fairlead.server.service.environment;

import io.fairlead.kv.auth.Rights;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The differences between the documents of two namespaces or groups.
 *
 * @param differences the documents that are not the same, in the order of group and name
 * @param same the number of documents that are
 */
public record Comparison(List<Difference> differences, int same) {
    /**
     * A document that is not the same on both sides.
     *
     * @param id its name in the target
     * @param source null if only the target has it
     * @param target null if only the source has it
     * @param parts what differs if both have it: content, type or the names of details
     */
    public record Difference(
            DocumentId id,
            @Nullable DocumentSummary source,
            @Nullable DocumentSummary target,
            List<String> parts) {}

    /** Compares the documents that the caller may read on both sides. Others would seem to be missing on one. */
    public static CompletionStage<Comparison> of(
            DocumentScanner scanner, Caller caller, DocumentScope source, DocumentScope target) {
        Rights rights = scanner.replica().rights(caller);
        return scanner.list(
                        caller,
                        List.of(source),
                        id -> rights.mayRead(DocumentScope.of(target.place(id)).range()))
                .thenCombine(
                        scanner.list(
                                caller,
                                List.of(target),
                                id -> rights.mayRead(
                                        DocumentScope.of(source.place(id)).range())),
                        (sources, targets) -> of(sources, targets, target));
    }

    private static Comparison of(List<DocumentSummary> sources, List<DocumentSummary> targets, DocumentScope target) {
        Map<DocumentId, DocumentSummary> unmatched = new HashMap<>();
        targets.forEach(one -> unmatched.put(one.id(), one));
        List<Difference> differences = new ArrayList<>();
        for (DocumentSummary source : sources) {
            DocumentId id = target.place(source.id());
            DocumentSummary other = unmatched.remove(id);
            List<String> parts = other == null
                    ? List.of()
                    : IncomingDocument.copyOf(source, id).differencesFrom(other.version());
            if (other == null || !parts.isEmpty()) {
                differences.add(new Difference(id, source, other, parts));
            }
        }
        int same = sources.size() - differences.size();
        unmatched.forEach((id, one) -> differences.add(new Difference(id, null, one, List.of())));
        differences.sort(
                Comparator.comparing((Difference one) -> one.id.group()).thenComparing(one -> one.id.name()));
        return new Comparison(differences, same);
    }
}
