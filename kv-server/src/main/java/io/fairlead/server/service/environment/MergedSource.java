package io.fairlead.server.service.environment;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentMerger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The documents of another source, merged with what was published in the target since their base versions. */
record MergedSource(
        DocumentSource source, List<IncomingDocument> documents, Map<DocumentId, DocumentMerger.Result> merges)
        implements DocumentSource {
    /** Fails with a conflict that names the first document that cannot be merged. */
    static CompletionStage<MergedSource> open(
            DocumentSource source,
            ConfigCenter center,
            Caller caller,
            TransferOptions options,
            MemoryBudget.Account account) {
        MergedSource merged = new MergedSource(source, new ArrayList<>(source.documents()), new HashMap<>());
        Map<String, Long> unused = new HashMap<>(options.bases());
        Map<Integer, Long> bases = new HashMap<>();
        for (int i = 0; i < merged.documents.size(); i++) {
            DocumentId id = merged.documents.get(i).id();
            Long base = unused.remove(id.group() + "/" + id.name());
            if (base != null) {
                bases.put(i, base);
            }
        }
        if (!unused.isEmpty()) {
            throw ConfigException.invalid(
                    "targetBase names documents that the source does not have: " + unused.keySet());
        }
        CompletionStage<?> done = completedFuture(true);
        for (Map.Entry<Integer, Long> entry : bases.entrySet()) {
            IncomingDocument one = merged.documents.get(entry.getKey());
            long base = entry.getValue();
            done = done.thenCompose(any -> source.contents(List.of(one)))
                    .thenCompose(texts -> center.merger()
                            .merge(caller, one.id(), base, DocumentDraft.unchecked(one.type(), texts.get(0)), false))
                    .thenCompose(result -> {
                        if (options.policy() == TransferOptions.Policy.SKIP && result.version() > 0) {
                            return completedFuture(one);
                        }
                        if (!result.isClean()) {
                            throw ConfigException.conflict(
                                    "nothing was written: " + one.id().path()
                                            + " has a conflict with a change after the preview: " + result.problem());
                        }
                        DocumentDraft draft = result.draft();
                        account.reserve(6L * draft.content().length());
                        merged.merges.put(one.id(), result);
                        List<String> notes = new ArrayList<>(one.notes());
                        notes.add("merged with version " + result.version() + " of the target");
                        return changedDetails(center, caller, one, base)
                                .thenApply(details -> new IncomingDocument(
                                        one.id(),
                                        draft.type(),
                                        draft.md5(),
                                        draft.content().length(),
                                        details,
                                        notes));
                    })
                    .thenAccept(document -> merged.documents.set(entry.getKey(), document));
        }
        return done.thenApply(any -> merged);
    }

    /** Leaves out the details that equal the base's, so that the target keeps later changes to them. */
    private static CompletionStage<Map<String, String>> changedDetails(
            ConfigCenter center, Caller caller, IncomingDocument document, long base) {
        if (base == 0) {
            return completedFuture(document.details());
        }
        return center.version(caller, document.id(), base).thenApply(version -> {
            Map<String, String> details = new HashMap<>(document.details());
            details.entrySet()
                    .removeIf(one -> one.getValue().equals(version.details().get(one.getKey())));
            return details;
        });
    }

    /** Whether the plan would replace a version that the merge did not include. */
    boolean isOutdated(TransferReport.Step step) {
        DocumentMerger.Result merge = merges.get(step.id());
        return merge != null && merge.version() != step.targetVersion();
    }

    @Override
    public CompletionStage<List<String>> contents(List<IncomingDocument> batch) {
        return source.contents(batch)
                .thenApply(texts -> IntStream.range(0, batch.size())
                        .mapToObj(i -> {
                            DocumentMerger.Result merge =
                                    merges.get(batch.get(i).id());
                            return merge == null ? texts.get(i) : merge.draft().content();
                        })
                        .toList());
    }

    @Override
    public List<String> ignored() {
        return source.ignored();
    }
}
