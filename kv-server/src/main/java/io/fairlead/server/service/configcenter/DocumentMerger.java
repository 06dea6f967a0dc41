package io.fairlead.server.service.configcenter;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Merges a text with the changes that others have made since the version it started from. Writes nothing.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public record DocumentMerger(ConfigCenter center, MemoryBudget memory) {
    /** Stands for a version that the history no longer has. */
    private static final long UNKNOWN = -1;

    /**
     * The result of a merge.
     *
     * @param draft the merged text, with markers around conflicts
     * @param conflicts the number of marked conflicts
     * @param problem why the text must not be published as it is; empty if it may
     * @param from the version that an edit of this text starts from
     * @param document the state that was merged; null if the document is not published
     */
    public record Result(
            DocumentDraft draft,
            int conflicts,
            String problem,
            long from,
            @Nullable Document document) {
        /** {@return whether the text may be published} */
        public boolean isClean() {
            return problem.isEmpty();
        }

        /** {@return the published version; 0 if there is none} */
        public long version() {
            return document == null ? 0 : document.current().number();
        }

        /** {@return the version of the canary release; 0 if there is none} */
        public long canaryVersion() {
            return document == null ? 0 : document.grayNumber();
        }
    }

    /**
     * Merges later publications into a text.
     *
     * @param from the published or canary version that the text started from; 0 for a new document
     * @param withCanary whether the changes of the active canary release are merged too
     */
    public CompletionStage<Result> merge(
            Caller caller, DocumentId id, long from, DocumentDraft draft, boolean withCanary) {
        return center.read(caller, id).thenCompose(now -> {
            Document document = now.document();
            if (TextMerge.hasMarkers(draft.content())) {
                return completedFuture(new Result(draft, 0, "the text still has conflict markers", from, document));
            }
            if (document == null) {
                return completedFuture(new Result(draft, 0, from == 0 ? "" : "the document has been deleted", 0, null));
            }
            DocumentVersion canary = document.gray();
            return baseOf(caller, now, from).thenCompose(base -> {
                if (!withCanary || canary == null || canary.number() == from) {
                    return mergeWith(caller, now, base, draft, document.current());
                }
                return baseOf(caller, now, canary.number()).thenCompose(canaryBase -> {
                    long ancestor = base == from ? Math.min(base, canaryBase) : from;
                    return mergeWith(caller, now, ancestor, draft, canary)
                            .thenCompose(first -> first.isClean()
                                    ? mergeWith(
                                            caller, now, Math.max(base, canaryBase), first.draft, document.current())
                                    : completedFuture(first));
                });
            });
        });
    }

    /** Returns what a promotion would publish: the canary release with the publications since its base. */
    public CompletionStage<Result> promotion(Caller caller, DocumentId id) {
        return center.read(caller, id).thenCompose(now -> {
            Document document = now.requireDocument();
            DocumentVersion canary = document.grayRelease().orElseThrow(() -> ConfigException.noCanary(id));
            DocumentDraft draft = DocumentDraft.unchecked(canary.type(), canary.content());
            return baseOf(caller, now, canary.number())
                    .thenCompose(base -> mergeWith(caller, now, base, draft, document.current()));
        });
    }

    /** Returns the newest publication that a version includes. */
    private CompletionStage<Long> baseOf(Caller caller, DocumentSnapshot now, long number) {
        return find(caller, now, number).thenCompose(found -> {
            if (found.isEmpty() || found.get().action() != DocumentVersion.Action.GRAY) {
                return completedFuture(number);
            }
            long base = found.get().base();
            return base > 0 && base < number ? baseOf(caller, now, base) : inferBase(caller, now, number);
        });
    }

    /** A canary release without a stored base counts as based on the publication before it. */
    private CompletionStage<Long> inferBase(Caller caller, DocumentSnapshot now, long canary) {
        long current = now.requireDocument().current().number();
        return current < canary
                ? completedFuture(current)
                : center.history(caller, now.id())
                        .thenApply(newestFirst -> newestFirst.stream()
                                .filter(version -> version.action() == DocumentVersion.Action.PUBLISHED
                                        && version.number() < canary)
                                .map(DocumentVersion::number)
                                .findFirst()
                                .orElse(UNKNOWN));
    }

    private CompletionStage<Optional<DocumentVersion>> find(Caller caller, DocumentSnapshot now, long number) {
        Document document = now.requireDocument();
        if (number <= 0) {
            return completedFuture(Optional.empty());
        }
        if (number == document.current().number()) {
            return completedFuture(Optional.of(document.current()));
        }
        if (number == document.grayNumber()) {
            return completedFuture(document.grayRelease());
        }
        return center.version(caller, now.id(), number)
                .thenApply(version -> Optional.of(version).filter(DocumentVersion::hasContent))
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof ConfigException
                        ? completedFuture(Optional.empty())
                        : failedFuture(failure));
    }

    private CompletionStage<Result> mergeWith(
            Caller caller, DocumentSnapshot now, long ancestor, DocumentDraft mine, DocumentVersion theirs) {
        if (ancestor == theirs.number()) {
            return completedFuture(new Result(mine, 0, "", ancestor, now.document()));
        }
        return find(caller, now, ancestor)
                .thenCompose(base -> CostlyWork.runCharged(
                        memory,
                        2L * mine.content().length()
                                + theirs.heapBytes()
                                + base.map(DocumentVersion::heapBytes).orElse(0L),
                        () -> {
                            TextMerge text = TextMerge.of(
                                    base.map(DocumentVersion::content).orElse(null),
                                    mine.content(),
                                    theirs.content(),
                                    theirs.number());
                            boolean keptType = base.isPresent() && base.get().type() == mine.type();
                            DocumentDraft merged =
                                    DocumentDraft.unchecked(keptType ? theirs.type() : mine.type(), text.text());
                            String problem;
                            if (text.conflicts() == 0) {
                                problem = newProblem(
                                        merged, mine, DocumentDraft.unchecked(theirs.type(), theirs.content()));
                            } else if (base.isPresent() || ancestor == 0) {
                                problem = "version " + theirs.number() + " has other changes to the same lines";
                            } else {
                                problem =
                                        "the history does not have the base version, so every difference from version "
                                                + theirs.number() + " is a conflict";
                            }
                            return new Result(merged, text.conflicts(), problem, theirs.number(), now.document());
                        }));
    }

    /** Describes an error that neither side had; empty if there is none. */
    private String newProblem(DocumentDraft merged, DocumentDraft mine, DocumentDraft theirs) {
        center.checkLength(merged.content());
        Optional<String> syntax = center.syntaxProblem(merged);
        if (syntax.isPresent()
                && center.syntaxProblem(mine).isEmpty()
                && center.syntaxProblem(theirs).isEmpty()) {
            return "the merged text is " + syntax.get();
        }
        Set<String> keys = DuplicateKeys.in(merged.type(), merged.content());
        keys.removeAll(DuplicateKeys.in(mine.type(), mine.content()));
        keys.removeAll(DuplicateKeys.in(theirs.type(), theirs.content()));
        return keys.isEmpty()
                ? ""
                : "the merged text has the duplicate key '" + keys.iterator().next() + "'";
    }
}
