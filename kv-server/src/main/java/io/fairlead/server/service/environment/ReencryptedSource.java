package io.fairlead.server.service.environment;

import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.secrets.KeyRing;
import io.fairlead.server.service.secrets.ReencryptedText;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The documents of another source, with their encrypted values converted to the keys of the target. */
record ReencryptedSource(
        DocumentSource source, KeyRing keys, boolean isRoot, boolean isAnonymous, List<IncomingDocument> documents)
        implements DocumentSource {
    /** Reads all content once, because the plan needs the digests of the converted texts. */
    static CompletionStage<DocumentSource> open(
            DocumentSource source, KeyRing keys, boolean isRoot, boolean isAnonymous) {
        ReencryptedSource converted = new ReencryptedSource(source, keys, isRoot, isAnonymous, new ArrayList<>());
        return DocumentTransfer.readBatches(source.documents())
                .forEach(batch -> converted.convert(batch).thenAccept(texts -> {
                    for (int i = 0; i < batch.size(); i++) {
                        converted.documents.add(describe(batch.get(i), texts.get(i)));
                    }
                }))
                .thenApply(done -> converted);
    }

    private static IncomingDocument describe(IncomingDocument original, ReencryptedText text) {
        return text.notes().isEmpty()
                ? original
                : new IncomingDocument(
                        original.id(),
                        original.type(),
                        DocumentDraft.unchecked(original.type(), text.text()).md5(),
                        original.length(),
                        original.details(),
                        Stream.concat(original.notes().stream(), text.notes().stream())
                                .toList());
    }

    private CompletionStage<List<ReencryptedText>> convert(List<IncomingDocument> batch) {
        return source.contents(batch)
                .thenApplyAsync(
                        texts -> IntStream.range(0, batch.size())
                                .mapToObj(i -> ReencryptedText.of(
                                        keys,
                                        texts.get(i),
                                        isAnonymous ? null : source.originOf(batch.get(i)),
                                        batch.get(i).id(),
                                        isRoot))
                                .toList(),
                        WorkerPools.RENDER);
    }

    @Override
    public CompletionStage<List<String>> contents(List<IncomingDocument> batch) {
        return convert(batch)
                .thenApply(texts -> texts.stream().map(ReencryptedText::text).toList());
    }

    @Override
    public List<String> ignored() {
        return source.ignored();
    }
}
