package io.fairlead.server.service.configcenter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.WritePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Looks through many documents, with only a page of their content in memory. Documents that the caller may not read
 * are left out.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 *
 * @param replica has the store
 */
public record DocumentScanner(Replica replica) {
    /** Lists the documents with accepted names, in the order of group and name. Each scope is read at one revision. */
    public CompletionStage<List<DocumentSummary>> list(
            Caller caller, List<DocumentScope> scopes, Predicate<DocumentId> names) {
        return collect(caller, scopes, names, one -> Optional.of(DocumentSummary.of(one)), DocumentSummary::heapBytes);
    }

    /**
     * Collects what {@code mapper} makes of each document, within the limit for a response that is built in memory.
     *
     * @param mapper is called on a worker thread, for one document after another
     */
    public <T> CompletionStage<List<T>> collect(
            Caller caller,
            List<DocumentScope> scopes,
            Predicate<DocumentId> names,
            Function<DocumentSnapshot, Optional<T>> mapper,
            ToLongFunction<T> heapBytes) {
        List<T> items = new ArrayList<>();
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        Consumer<DocumentSnapshot> visitor = document -> mapper.apply(document).ifPresent(item -> {
            long bytes = heapBytes.applyAsLong(item);
            replica.memory().checkResponseSize(account.bytes() + bytes);
            account.reserve(bytes);
            items.add(item);
        });
        CompletionStage<?> done = completedFuture(true);
        for (DocumentScope scope : scopes) {
            done = done.thenCompose(any -> visit(
                    new PagedScan<>(replica, caller, scope.range(), scope::need, 0, Optional::of), names, visitor));
        }
        return done.whenComplete((any, failure) -> account.close()).thenApply(any -> items);
    }

    private static CompletionStage<Boolean> visit(
            PagedScan<KeyValue> scan, Predicate<DocumentId> names, Consumer<DocumentSnapshot> visitor) {
        return scan.next()
                .thenComposeAsync(
                        page -> {
                            for (KeyValue entry : page.items()) {
                                DocumentCodec.readId(entry)
                                        .filter(names)
                                        .map(id -> new DocumentSnapshot(
                                                id, DocumentCodec.readDocument(entry), page.revision(), false))
                                        .filter(DocumentSnapshot::isPublished)
                                        .ifPresent(visitor);
                            }
                            return page.isLast() ? completedFuture(true) : visit(scan, names, visitor);
                        },
                        WorkerPools.RENDER);
    }

    /** Returns the content that documents had when they were listed for this caller, which checked its permissions. */
    public CompletionStage<List<String>> contents(Caller caller, List<DocumentSummary> listed) {
        return replica.read(
                WritePlan.counted(caller),
                Need.NOTHING,
                Freshness.LOCAL,
                Length.LONG,
                store -> listed.stream()
                        .map(one -> PagedScan.entries(
                                        store,
                                        RangeRequest.newBuilder()
                                                .setKey(ConfigKeys.documentKey(one.id()))
                                                .setRevision(one.revision()))
                                .stream()
                                .flatMap(entry -> Optional.ofNullable(DocumentCodec.readDocument(entry)).stream())
                                .findFirst()
                                .orElseThrow(() -> ConfigException.notFound(one.id()))
                                .current()
                                .content())
                        .toList());
    }

    /** Returns the unified diff of two documents; one that is not published counts as empty. */
    public CompletionStage<String> diff(DocumentSnapshot from, DocumentSnapshot to, boolean masks) {
        if (!from.isPublished() && !to.isPublished()) {
            throw ConfigException.notFound(from.id());
        }
        return CostlyWork.runCharged(
                replica.memory(),
                from.heapBytes() + to.heapBytes(),
                () -> masks
                        ? TextDiff.masked(label(from), content(from), label(to), content(to))
                        : TextDiff.of(label(from), content(from), label(to), content(to)));
    }

    private static String label(DocumentSnapshot one) {
        return one.id().namespace() + "/" + one.id().path() + "\t"
                + (one.isPublished()
                        ? "version " + one.requireDocument().current().number()
                        : "not published");
    }

    private static String content(DocumentSnapshot one) {
        return one.isPublished() ? one.requireDocument().current().content() : "";
    }
}
