package io.fairlead.server.service.environment;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.api.http.BatchedImport;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.CostlyWork;
import io.fairlead.server.service.configcenter.DocumentDraft;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScanner;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.EditRequest;
import io.fairlead.server.service.configcenter.TextDiff;
import io.fairlead.server.service.environment.TransferOptions.Policy;
import io.fairlead.server.service.environment.TransferReport.Outcome;
import io.fairlead.server.service.environment.TransferReport.Step;
import io.fairlead.server.service.release.Release;
import io.fairlead.server.service.release.ReleaseService;
import io.fairlead.server.service.secrets.KeyFile;
import io.fairlead.server.service.secrets.KeyRing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Imports and clones documents. Each is published as a new version, so the target keeps its history. Unchanged documents
 * are not written, so an interrupted transfer can be repeated.
 *
 * <p><b>Permissions:</b> a preview needs read permission on the documents in the target; a transfer also needs write
 * permission on those that it changes.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 *
 * @param replica has the store
 * @param center has the documents
 * @param releases writes each batch in one transaction
 * @param keyFile has the keys with which encrypted values are converted
 */
public record DocumentTransfer(Replica replica, ConfigCenter center, ReleaseService releases, KeyFile keyFile) {
    /** The heap of one batch while it is read, checked and published. */
    private static final long WORKING_BYTES = 2 << 20;

    /** Imports a Nacos export into a namespace; if {@code target} has a group, only that group of the archive. */
    public CompletionStage<TransferReport> importArchive(
            Caller caller, byte[] archive, DocumentScope target, TransferOptions options) {
        KeyRange range = target.range();
        return transfer(
                caller,
                target.namespace(),
                options,
                account -> replica.require(caller, new Need.OnRange(range, (rights, any) -> rights.mayReadAny(range)))
                        .thenCompose(allowed -> new ArchiveReader(archive, account::reserve)
                                .open(center, target.namespace(), target.group())));
    }

    /**
     * Copies documents as they were when they were listed for {@code caller}.
     *
     * @param rename gives the name of each copy, which must be in {@code namespace}
     */
    public CompletionStage<TransferReport> copy(
            Caller caller,
            List<DocumentSummary> originals,
            String namespace,
            UnaryOperator<DocumentId> rename,
            TransferOptions options) {
        return transfer(caller, namespace, options, account -> {
            Map<DocumentId, DocumentSummary> byCopy = new HashMap<>();
            List<IncomingDocument> copies = new ArrayList<>();
            for (DocumentSummary original : originals) {
                IncomingDocument copy = IncomingDocument.copyOf(original, rename.apply(original.id()));
                if (byCopy.put(copy.id(), original) != null) {
                    throw ConfigException.invalid(
                            "two documents would be copied to " + copy.id().path());
                }
                account.reserve(original.heapBytes() + copy.heapBytes());
                copies.add(copy);
            }
            return completedFuture(new StoredSource(new DocumentScanner(replica), caller, copies, byCopy));
        });
    }

    private record StoredSource(
            DocumentScanner scanner,
            Caller caller,
            List<IncomingDocument> documents,
            Map<DocumentId, DocumentSummary> byCopy)
            implements DocumentSource {
        @Override
        public DocumentId originOf(IncomingDocument document) {
            return requireNonNull(byCopy.get(document.id())).id();
        }

        @Override
        public CompletionStage<List<String>> contents(List<IncomingDocument> batch) {
            return scanner.contents(
                    caller,
                    batch.stream()
                            .map(one -> requireNonNull(byCopy.get(one.id())))
                            .toList());
        }
    }

    private CompletionStage<TransferReport> transfer(
            Caller caller,
            String namespace,
            TransferOptions options,
            Function<MemoryBudget.Account, CompletionStage<DocumentSource>> opener) {
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return completedFuture(account)
                .thenCompose(any -> {
                    account.reserve(WORKING_BYTES);
                    return opener.apply(account);
                })
                .thenComposeAsync(source -> withTargetKeys(caller, source), WorkerPools.RENDER)
                .thenCompose(source -> MergedSource.open(source, center, caller, options, account))
                .thenCompose(source -> plan(caller, namespace, source, options, account)
                        .thenCompose(report -> {
                            if (report.steps().stream().anyMatch(source::isOutdated)
                                    || (!options.expectedPlan().isEmpty()
                                            && !options.expectedPlan().equals(report.plan()))) {
                                throw ConfigException.conflict("nothing was written: the source, the target or the"
                                        + " policy has changed since the preview; preview again");
                            }
                            if (options.listsChanges() && !report.isAborted()) {
                                return withChanges(caller, source, report, account);
                            }
                            return options.applies() && !report.isAborted()
                                    ? write(caller, source, report, options).thenApply(any -> report)
                                    : completedFuture(report);
                        }))
                .whenComplete((report, failure) -> account.close());
    }

    private CompletionStage<TransferReport> plan(
            Caller caller,
            String namespace,
            DocumentSource source,
            TransferOptions options,
            MemoryBudget.Account account) {
        Set<DocumentId> ids =
                source.documents().stream().map(IncomingDocument::id).collect(Collectors.toSet());
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        ids.forEach(id -> reads.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(ByteString.copyFrom(DocumentScope.of(id).range().from())));
        return replica.require(caller, Need.of(reads.build()))
                .thenCompose(allowed ->
                        new DocumentScanner(replica).list(caller, List.of(DocumentScope.of(namespace)), ids::contains))
                .thenCompose(listed -> {
                    Map<DocumentId, DocumentSummary> present =
                            listed.stream().collect(Collectors.toMap(DocumentSummary::id, one -> one));
                    List<Step> steps = new ArrayList<>();
                    PlanDigest digest = new PlanDigest();
                    for (IncomingDocument document : source.documents()) {
                        Step step = step(document, present.get(document.id()), options.policy());
                        steps.add(step);
                        digest.add(step.id(), step.outcome(), step.targetVersion(), document.md5(), document.type());
                        digest.add(new TreeMap<>(document.details()));
                    }
                    CompletionStage<Map<DocumentId, String>> diffs =
                            options.showsDiffs() ? diffs(caller, source, present, account) : completedFuture(Map.of());
                    return diffs.thenApply(
                            found -> new TransferReport(steps, source.ignored(), digest.finish(), found, List.of()));
                });
    }

    private CompletionStage<DocumentSource> withTargetKeys(Caller caller, DocumentSource source) {
        KeyRing keys = keyFile.keys();
        return keys.isEmpty()
                ? completedFuture(source)
                : ReencryptedSource.open(
                        source,
                        keys,
                        replica.rights(caller).isRoot(),
                        replica.rights(caller).isAnonymous());
    }

    static BatchedImport<IncomingDocument> readBatches(List<IncomingDocument> documents) {
        return new BatchedImport<>(documents, one -> one.id().path(), IncomingDocument::writtenBytes, WORKING_BYTES);
    }

    /** Compares one document at a time with the version that the plan names, until the report is full. */
    private CompletionStage<Map<DocumentId, String>> diffs(
            Caller caller,
            DocumentSource source,
            Map<DocumentId, DocumentSummary> present,
            MemoryBudget.Account account) {
        Map<DocumentId, String> diffs = new HashMap<>();
        long maxBytes = account.bytes() + WORKING_BYTES;
        CompletionStage<?> done = completedFuture(true);
        for (IncomingDocument document : source.documents()) {
            DocumentSummary old = present.get(document.id());
            if (old != null && old.version().md5().equals(document.md5())) {
                continue;
            }
            String name = document.id().path();
            done = done.thenCompose(any -> account.bytes() > maxBytes
                            ? completedFuture(
                                    "The diff of " + name + " is left out, because the preview is too long.\n")
                            : new DocumentScanner(replica)
                                    .contents(caller, old == null ? List.of() : List.of(old))
                                    .thenCombine(
                                            source.contents(List.of(document)),
                                            (before, after) -> CostlyWork.run(
                                                    document.length() + (old == null ? 0L : old.length()),
                                                    () -> TextDiff.masked(
                                                            name, String.join("", before), name, after.get(0))))
                                    .thenCompose(diff -> diff))
                    .thenAccept(diff -> {
                        account.reserve(2L * diff.length());
                        diffs.put(document.id(), diff);
                    });
        }
        return done.thenApply(any -> diffs);
    }

    private static Step step(IncomingDocument document, @Nullable DocumentSummary present, Policy policy) {
        if (present == null) {
            return new Step(document.id(), Outcome.NEW, List.of(), 0, document.notes());
        }
        List<String> differences = document.differencesFrom(present.version());
        Outcome outcome = differences.isEmpty()
                ? Outcome.UNCHANGED
                : switch (policy) {
                    case ABORT -> Outcome.CONFLICT;
                    case SKIP -> Outcome.SKIPPED;
                    case OVERWRITE -> Outcome.CHANGED;
                };
        List<String> notes = new ArrayList<>(document.notes());
        if (present.hasGray() && outcome == Outcome.CHANGED) {
            notes.add("the canary release of the target stays, and its clients do not get the new version");
        }
        return new Step(document.id(), outcome, differences, present.version().number(), notes);
    }

    /** The content is encrypted for the target, so it is returned only to a caller who may write there. */
    private CompletionStage<TransferReport> withChanges(
            Caller caller, DocumentSource source, TransferReport report, MemoryBudget.Account account) {
        Map<DocumentId, Long> versions =
                report.steps().stream().filter(Step::writes).collect(Collectors.toMap(Step::id, Step::targetVersion));
        List<IncomingDocument> written = source.documents().stream()
                .filter(one -> versions.containsKey(one.id()))
                .toList();
        written.forEach(one -> account.reserve(2L * one.length()));
        Function<IncomingDocument, EditRequest> edit = one -> new EditRequest(
                caller, one.id(), "", OptionalLong.of(requireNonNull(versions.get(one.id()))), one.details());
        List<Release.DocumentUpdate> changes = new ArrayList<>();
        return center.authorizeEdits(caller, List.copyOf(versions.keySet()))
                .thenCompose(allowed -> readBatches(written)
                        .forEach(batch -> toRelease(source, batch, edit)
                                .thenAccept(release -> changes.addAll(release.documents()))))
                .thenApply(done ->
                        new TransferReport(report.steps(), report.ignored(), report.plan(), report.diffs(), changes));
    }

    private CompletionStage<?> write(
            Caller caller, DocumentSource source, TransferReport report, TransferOptions options) {
        Map<DocumentId, Long> versions =
                report.steps().stream().filter(Step::writes).collect(Collectors.toMap(Step::id, Step::targetVersion));
        List<IncomingDocument> changes = source.documents().stream()
                .filter(document -> versions.containsKey(document.id()))
                .toList();
        // Only an overwrite without a preview may replace a version that was published since the plan was made.
        boolean replacesAny = options.policy() == Policy.OVERWRITE
                && options.expectedPlan().isEmpty()
                && options.bases().isEmpty();
        WritePlan plan = new WritePlan(replica, caller);
        Function<IncomingDocument, EditRequest> edit = document -> new EditRequest(
                plan.caller(),
                document.id(),
                options.comment(),
                replacesAny ? OptionalLong.empty() : OptionalLong.of(requireNonNull(versions.get(document.id()))),
                document.details());
        BatchedImport<IncomingDocument> batches = new BatchedImport<>(
                changes,
                document -> document.id().path(),
                document -> document.writtenBytes() + 12L * options.comment().length(),
                Math.min(WORKING_BYTES, replica.admission().sizes().maxRequestBytes()));
        return center.authorizeEdits(caller, List.copyOf(versions.keySet()))
                .thenCompose(allowed -> batches.write(
                        plan,
                        batch -> toRelease(source, batch, edit).thenCompose(release -> releases.plan(plan, release)),
                        batch -> toRelease(source, batch, edit)
                                .thenCompose(release -> releases.apply(plan.caller(), release))));
    }

    private static CompletionStage<Release> toRelease(
            DocumentSource source, List<IncomingDocument> batch, Function<IncomingDocument, EditRequest> edit) {
        return source.contents(batch)
                .thenApply(contents -> new Release(
                        "",
                        List.of(),
                        IntStream.range(0, batch.size())
                                .mapToObj(i -> new Release.DocumentUpdate(
                                        edit.apply(batch.get(i)),
                                        DocumentDraft.unchecked(batch.get(i).type(), contents.get(i))))
                                .toList()));
    }
}
