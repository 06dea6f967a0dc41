package io.fairlead.server.adapter.springconfig;

import io.fairlead.kv.KeyRange;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.NamespaceLookup;
import io.fairlead.server.service.environment.NamespaceStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Maps labels, which are Git branches for Config Server, to namespaces. An unknown label is 404 whatever the caller may
 * read, because that is the only status after which Spring's client tries its next label.
 */
final class Labels {
    /** They stand for the default namespace, unless a namespace of that name has documents that Spring reads. */
    private static final Set<String> DEFAULT_BRANCHES = Set.of("main", "master");

    private Labels() {}

    /** Returns the namespaces of a label, highest precedence first. Of several labels, the last takes precedence. */
    static CompletionStage<List<String>> namespaces(Replica replica, Caller caller, @Nullable String label) {
        if (label == null || label.equals(DocumentId.DEFAULT_NAMESPACE)) {
            return CompletableFuture.completedFuture(List.of(DocumentId.DEFAULT_NAMESPACE));
        }
        List<String> labels = SpringEnvironment.split(label, SpringLimits.LABELS);
        List<String> candidates = new ArrayList<>(labels);
        if (!labels.contains(label)) {
            candidates.add(label); // The name of a namespace can contain commas.
        }
        return NamespaceLookup.existing(replica, caller, candidates, Labels::keysOf)
                .thenApply(existing -> existing.contains(label) ? List.of(label) : select(labels, existing));
    }

    private static List<KeyRange> keysOf(String namespace) {
        if (DEFAULT_BRANCHES.contains(namespace)) {
            return List.of(
                    new DocumentScope(namespace, Optional.of(DocumentId.DEFAULT_GROUP), Optional.empty()).range());
        }
        return List.of(DocumentScope.of(namespace).range(), NamespaceStore.descriptionKey(namespace));
    }

    private static List<String> select(List<String> labels, List<String> existing) {
        List<String> namespaces = new ArrayList<>();
        for (String label : labels) {
            if (existing.contains(label)) {
                namespaces.add(0, label);
            } else if (DEFAULT_BRANCHES.contains(label) || label.equals(DocumentId.DEFAULT_NAMESPACE)) {
                namespaces.add(0, DocumentId.DEFAULT_NAMESPACE);
            } else {
                throw new WebException(
                        404, "no such label: " + label + "; use the name of a namespace, or main for the default one");
            }
        }
        return namespaces.stream().distinct().toList();
    }
}
