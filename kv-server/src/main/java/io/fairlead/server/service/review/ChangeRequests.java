package io.fairlead.server.service.review;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ForwardingCaller;
import io.fairlead.server.replica.NamespaceQuotas;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.replica.WritePlan;
import io.fairlead.server.service.access.ApiTokenStore;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.ProposedChange;
import io.fairlead.server.service.release.ReleaseService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, edits, approves, publishes and closes change requests. Each step is one write that compares the stored request,
 * so an approval or publication never applies to another revision than the one that it names.
 *
 * <p><b>Permissions:</b> see {@link Participant}. A request that the caller may not read appears not to exist.
 */
public final class ChangeRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeRequests.class);
    private static final Need LISTING = Need.listing(StoreOps.range(SystemKeys.CONFIG));

    private final Replica replica;
    private final ConfigCenter center;
    private final ReleaseService releases;
    private final ChangeResolver resolver;

    /** A request as one caller sees it. {@code changes} is empty in lists, and if the stored texts were overwritten. */
    public record View(ChangeRequest request, List<ProposedChange> changes, boolean isProtected, Participant viewer) {
        View with(ChangeRequest next, List<ProposedChange> nextChanges) {
            return new View(next, nextChanges, isProtected, viewer);
        }
    }

    /** The result of {@link #create}. */
    public record Creation(View view, boolean isNew) {}

    /** Some requests, newest first, and the number of all that match. */
    public record Page(List<View> requests, long total) {}

    private record Loaded(RequestRecords.Stored stored, View view, long restoredRevision) {}

    /** Creates the service. {@code center} and {@code releases} must use {@code replica}. */
    public ChangeRequests(Replica replica, ConfigCenter center, ReleaseService releases) {
        this.replica = replica;
        this.center = center;
        this.releases = releases;
        this.resolver = new ChangeResolver(center, releases);
        replica.admission().setFinishedRequests(new FinishedTexts(replica));
    }

    /** Lists the requests with an ID below {@code before}, of all namespaces if {@code namespace} is empty. */
    public CompletionStage<Page> list(
            Caller caller, String namespace, Predicate<ChangeRequest> filter, long before, int limit) {
        return replica.read(caller, LISTING, Freshness.LINEARIZABLE, Length.LONG, store -> {
            Participant viewer = Participant.of(replica, caller);
            long revision = store.currentRevision();
            NavigableSet<Long> ids = new TreeSet<>();
            RequestRecords.scan(store, namespace, revision, one -> {
                if (filter.test(one) && viewer.mayRead(one)) {
                    ids.add(one.id());
                }
            });
            List<View> views = new ArrayList<>();
            long bytes = 0;
            for (long id : ids.headSet(before, false).descendingSet().stream()
                    .limit(limit)
                    .toList()) {
                RequestRecords.Stored found =
                        RequestRecords.find(store, id, revision).orElse(null);
                if (found != null) {
                    bytes += 4L * RequestRecords.encode(found.request()).size();
                    replica.memory().checkResponseSize(bytes);
                    views.add(new View(
                            found.request(),
                            List.of(),
                            Protection.isOn(store, found.request().namespace()),
                            viewer));
                }
            }
            return new Page(views, ids.size());
        });
    }

    /** Reads a request with its texts. */
    public CompletionStage<View> get(Caller caller, long id) {
        return withLoaded(caller, id, loaded -> completedFuture(loaded.view));
    }

    /** Returns the documents that have changed since the base of an open request. */
    public CompletionStage<Set<DocumentId>> staleDocuments(Caller caller, ChangeRequest request) {
        if (request.closing() != null) {
            return completedFuture(Set.of());
        }
        return center.readWithoutContent(WritePlan.counted(caller), request.documents())
                .thenApply(now -> IntStream.range(0, now.size())
                        .filter(i -> !request.draft()
                                .targets()
                                .get(i)
                                .matches(now.get(i).document()))
                        .mapToObj(i -> now.get(i).id())
                        .collect(Collectors.toSet()));
    }

    /** Stores a request. If its author has an open one with the same changes, returns that, so that a retry is safe. */
    public CompletionStage<Creation> create(
            Caller client, String namespace, String comment, String source, List<ChangeResolver.Input> inputs) {
        ConfigLimits.COMMENT.check(source.length());
        Caller caller = WritePlan.counted(client);
        return authorize(client, inputs)
                .thenCompose(allowed -> resolver.resolve(
                        caller,
                        inputs,
                        List.of(),
                        changes -> OptimisticUpdate.run(
                                "the change requests",
                                attempt -> withStore(
                                        store -> tryCreate(store, caller, namespace, comment, source, changes)))));
    }

    private CompletionStage<Optional<Creation>> tryCreate(
            KvStore store,
            Caller caller,
            String namespace,
            String comment,
            String source,
            List<ProposedChange> changes) {
        Protection.requireFeature(replica);
        Participant author = Participant.of(replica, caller);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        long id = RequestRecords.reserveId(store, namespace, txn);
        ByteString texts = RequestRecords.encode(changes);
        ChangeRequest.Draft draft = draft(1, author, comment, null, changes, texts);
        ChangeRequest request =
                new ChangeRequest(id, namespace, draft.edit().time(), draft, null, null, List.of(), source);
        View view = new View(request, changes, Protection.isOn(store, namespace), author);
        List<ChangeRequest> open = new ArrayList<>();
        Set<DocumentId> awaitingDeletion = new HashSet<>();
        long revision = store.currentRevision();
        RequestRecords.scan(store, namespace, revision, one -> {
            if (one.closing() == null && one.author().equals(author.name())) {
                open.add(one);
            }
            if (one.closing() == null && one.onlyDeletes()) {
                awaitingDeletion.addAll(one.documents());
            }
        });
        for (ChangeRequest one : open) {
            if (one.draft().digest().equals(draft.digest())) {
                return reuse(
                                caller,
                                RequestRecords.find(store, one.id(), revision).orElseThrow(),
                                view)
                        .thenApply(done -> done.map(found -> new Creation(found, false)));
            }
        }
        if (ConfigLimits.OPEN_REQUESTS.isExceededBy(open.size() + 1L)) {
            throw ConfigException.conflict("you have " + open.size()
                    + " open change requests in this namespace, which is the limit; publish or close some");
        }
        txn.mergeFrom(new RequestRecords.Stored(request, 0).replaceWith(request).build())
                .addSuccess(RequestRecords.putTexts(request, texts));
        // Deleting is the way out of a full namespace. One such request for each document bounds the excess.
        boolean mayExceedQuota = request.onlyDeletes() && Collections.disjoint(awaitingDeletion, request.documents());
        return commit(caller, AtomicWriteRequest.newBuilder().setTxn(txn), view)
                .exceptionallyCompose(failure -> mayExceedQuota && NamespaceQuotas.isExceeded(failure)
                        ? commit(
                                caller,
                                AtomicWriteRequest.newBuilder().setTxn(txn).setIgnoresQuota(true),
                                view)
                        : CompletableFuture.failedFuture(withRemedy(failure)))
                .thenApply(done -> done.map(any -> new Creation(view, true)));
    }

    private static Throwable withRemedy(Throwable failure) {
        return NamespaceQuotas.isExceeded(failure)
                ? RefusedException.of(
                        KvError.CAPACITY_EXCEEDED,
                        Failures.unwrap(failure).getMessage()
                                + "; closing open change requests frees space, and a request that only deletes documents is still accepted")
                : failure;
    }

    /** Gives an equal request the source of the new one, so that its tool can replace it later. */
    private CompletionStage<Optional<View>> reuse(Caller caller, RequestRecords.Stored equal, View wanted) {
        String source = wanted.request.source();
        if (source.isEmpty() || source.equals(equal.request().source())) {
            return completedFuture(Optional.of(wanted.with(equal.request(), wanted.changes)));
        }
        ChangeRequest next = equal.request().withSource(source);
        return commit(
                caller,
                AtomicWriteRequest.newBuilder().setTxn(equal.replaceWith(next)),
                wanted.with(next, wanted.changes));
    }

    /** An edit keeps all who took part before, because their text may still be in the request. */
    private ChangeRequest.Draft draft(
            long revision,
            Participant editor,
            String comment,
            ChangeRequest.@Nullable Draft before,
            List<ProposedChange> changes,
            ByteString texts) {
        // The previous release knows no issuers, and finds the creator of a token among the editors.
        String creator = ApiTokenStore.responsibleUser(editor.name(), replica.accounts());
        List<String> editors = creator.equals(Accounts.ROOT) ? List.of(editor.name()) : List.of(editor.name(), creator);
        return new ChangeRequest.Draft(
                revision,
                editor.sign(comment),
                union(before == null ? List.of() : before.editors(), editors),
                changes.stream().map(ProposedChange::target).toList(),
                RequestRecords.digest(texts),
                texts.size(),
                union(before == null ? List.of() : before.issuers(), editor.issuers()),
                Math.max(before == null ? 1 : before.approvalsNeeded(), editor.approvalsNeeded()));
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /**
     * Replaces the comment, the changes or both, which voids the approval.
     *
     * @param inputsIn returns the new changes for the namespace of the request; null to keep them
     */
    public CompletionStage<View> edit(
            Caller client,
            long id,
            long revision,
            @Nullable String comment,
            @Nullable Function<String, List<ChangeResolver.Input>> inputsIn) {
        return update(client, id, OptionalLong.of(revision), (caller, old) -> {
            if (inputsIn == null) {
                return replace(caller, old, comment, requireChanges(old.view));
            }
            List<ChangeResolver.Input> inputs = inputsIn.apply(old.view.request.namespace());
            return authorize(caller, inputs)
                    .thenCompose(allowed -> resolver.resolve(
                            caller, inputs, old.view.changes, changes -> replace(caller, old, comment, changes)));
        });
    }

    /** Merges later publications into a request. This is an edit. */
    public CompletionStage<View> rebase(Caller client, long id, long revision) {
        return update(
                client,
                id,
                OptionalLong.of(revision),
                (caller, old) -> resolver.rebase(
                        caller, requireChanges(old.view), changes -> replace(caller, old, null, changes)));
    }

    private CompletionStage<Optional<View>> replace(
            Caller caller, Loaded old, @Nullable String comment, List<ProposedChange> changes) {
        ChangeRequest.Draft before = old.view.request.draft();
        String reason = requireNonNullElse(comment, before.edit().comment());
        ByteString texts = RequestRecords.encode(changes);
        // A reviewer may have seen a revision that a restore has lost.
        long revision = Math.max(before.revision(), old.restoredRevision) + 1;
        ChangeRequest next =
                old.view.request.editedTo(draft(revision, old.view.viewer, reason, before, changes, texts));
        return commit(
                caller,
                AtomicWriteRequest.newBuilder()
                        .setTxn(old.stored.replaceWith(next).addSuccess(RequestRecords.putTexts(next, texts))),
                old.view.with(next, changes));
    }

    /** Approves the revision that the caller has seen. An approval beyond those needed replaces the oldest. */
    public CompletionStage<View> approve(Caller client, long id, long revision, String comment) {
        return update(client, id, OptionalLong.of(revision), (caller, old) -> {
            View view = old.view;
            Optional<String> refusal = view.viewer.approvalRefusal(view.request);
            if (refusal.isPresent()) {
                return refuse(caller, refusal.get());
            }
            ChangeRequest next = view.request.approvedBy(
                    new ChangeRequest.Approval(view.viewer.sign(comment), view.viewer.issuers()));
            return commit(
                    caller,
                    AtomicWriteRequest.newBuilder().setTxn(old.stored.replaceWith(next)),
                    view.with(next, requireChanges(view)));
        });
    }

    /** Rejects or withdraws a request. A full store accepts that. */
    public CompletionStage<View> close(Caller client, long id, OptionalLong revision, String comment) {
        return update(
                client,
                id,
                revision,
                (caller, old) -> finish(
                        caller,
                        old,
                        new ChangeRequest.Closing(old.view.viewer.sign(comment), List.of(), false),
                        AtomicWriteRequest.newBuilder().setIgnoresQuota(true).build()));
    }

    /** Publishes all changes of a request at one revision. In a protected namespace it must be approved. */
    public CompletionStage<View> publish(Caller client, long id, long revision) {
        return update(
                client,
                id,
                OptionalLong.of(revision),
                (caller, old) -> old.view.isProtected && old.view.request.approval() == null
                        ? refuse(
                                caller,
                                "the namespace '" + old.view.request.namespace()
                                        + "' is protected and requires an approved change request; another user must approve request "
                                        + id
                                        + (old.view.request.draft().approvalsNeeded() > 1
                                                ? ", which needs two approvals because a token with a role has written it"
                                                : ""))
                        : release(caller, old, ""));
    }

    /** Publishes a request without approval. Requires the root role and a reason. */
    public CompletionStage<View> override(Caller client, long id, long revision, String reason) {
        if (reason.isBlank()) {
            throw ConfigException.invalid("'override' must state the reason for publishing without approval");
        }
        Caller audited = new ForwardingCaller(client) {
            @Override
            public String call() {
                return client.call() + " (override)";
            }
        };
        return update(
                        audited,
                        id,
                        OptionalLong.of(revision),
                        (caller, old) -> old.view.viewer.rights().isRoot()
                                ? release(caller, old, reason)
                                : refuse(caller, "an override needs the root role"))
                .thenApply(view -> {
                    LOG.warn(
                            "change request published by override: id={} namespace={} user={}",
                            id,
                            view.request.namespace(),
                            view.viewer.name());
                    return view;
                });
    }

    private CompletionStage<Optional<View>> release(Caller caller, Loaded old, String override) {
        ChangeRequest request = old.view.request;
        ChangeRequest.Signature signature = old.view.viewer.sign(override);
        String comment = historyComment(request, override);
        return releases.withDocuments(
                requireChanges(old.view), change -> center.prepare(caller, comment, change), (changes, release) -> {
                    AtomicWriteRequest.Builder write = release.toBuilder();
                    if (!old.view.isProtected) {
                        write.getTxnBuilder().addCompare(StoreOps.unchanged(Protection.key(request.namespace()), 0));
                    }
                    List<Long> versions = changes.stream()
                            .map(change -> change.version().number())
                            .toList();
                    return finish(
                            caller,
                            old,
                            new ChangeRequest.Closing(signature, versions, !override.isEmpty()),
                            write.build());
                });
    }

    /** The history outlives the request. The server's part comes first, so that a long comment cannot push it out. */
    private static String historyComment(ChangeRequest request, String override) {
        String approvers =
                request.approvals().stream().map(one -> one.signature().user()).collect(Collectors.joining(" and "));
        String comment = request.draft().edit().comment();
        String text = "change request " + request.id() + (request.author().isEmpty() ? "" : " by " + request.author())
                + (approvers.isEmpty() ? "" : ", approved by " + approvers)
                + (override.isEmpty() ? "" : ", override (" + override + ")")
                + (comment.isEmpty() ? "" : ": " + comment);
        return text.substring(0, Math.min(text.length(), ConfigLimits.COMMENT.maxInt()));
    }

    private CompletionStage<Optional<View>> finish(
            Caller caller, Loaded old, ChangeRequest.Closing closing, AtomicWriteRequest effects) {
        ChangeRequest next = old.view.request.closedWith(closing);
        return withStore(store -> {
            AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder()
                    .setTxn(old.stored.replaceWith(next).addAllSuccess(RequestRecords.trim(store, next)))
                    .mergeFrom(effects);
            // This write finishes the request, so its texts also give way before any history does.
            long missing = replica.admission().missingBytes(next.namespace(), effects);
            if (missing > 0 && missing > FinishedTexts.bytes(store, next.namespace())) {
                write.getTxnBuilder().addSuccess(StoreOps.delete(RequestRecords.textsKey(next.namespace(), next.id())));
            }
            return commit(caller, write, old.view.with(next, old.view.changes));
        });
    }

    private static List<ProposedChange> requireChanges(View view) {
        if (view.changes.isEmpty()) {
            throw ConfigException.conflict("the texts of change request " + view.request.id()
                    + " were overwritten through the etcd API; replace its changes or close it");
        }
        return view.changes;
    }

    /** Runs a step on an open request, again if a concurrent write has changed what it compares. */
    private CompletionStage<View> update(
            Caller client,
            long id,
            OptionalLong revision,
            BiFunction<Caller, Loaded, CompletionStage<Optional<View>>> step) {
        Caller caller = WritePlan.counted(client);
        return OptimisticUpdate.run(
                "change request " + id,
                attempt -> withLoaded(client, id, old -> {
                    ChangeRequest request = old.view.request;
                    if (request.closing() != null) {
                        throw ConfigException.conflict("change request " + id + " is already " + request.state());
                    }
                    if (!old.view.viewer.mayEdit(request)) {
                        return refuse(caller, "this needs write permission on all documents of the change request");
                    }
                    long actual = request.draft().revision();
                    if (revision.orElse(actual) != actual) {
                        throw ConfigException.conflict("change request " + id + " has been edited and is at revision "
                                + actual + "; review it again");
                    }
                    return step.apply(caller, old);
                }));
    }

    private <T> CompletionStage<T> withLoaded(Caller caller, long id, Function<Loaded, CompletionStage<T>> action) {
        MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES);
        return replica.read(caller, LISTING, Freshness.LINEARIZABLE, Length.LONG, store -> {
                    Participant viewer = Participant.of(replica, caller);
                    long revision = store.currentRevision();
                    RequestRecords.Stored stored = RequestRecords.find(store, id, revision)
                            .filter(found -> viewer.mayRead(found.request()))
                            .orElseThrow(() -> ConfigException.notFound(
                                    "change request " + id + " not found, or you may not read all of its documents"));
                    ChangeRequest request = stored.request();
                    account.reserve(2 * request.draft().bytes());
                    View view = new View(
                            request,
                            RequestRecords.changes(store, request, revision),
                            Protection.isOn(store, request.namespace()),
                            viewer);
                    return new Loaded(stored, view, store.restoredRevision());
                })
                .thenCompose(action)
                .whenComplete((result, failure) -> account.close());
    }

    private <T> CompletionStage<T> withStore(Function<KvStore, CompletionStage<T>> action) {
        return ServerReads.localLong(replica, action).thenCompose(stage -> stage);
    }

    private CompletionStage<?> authorize(Caller caller, List<ChangeResolver.Input> inputs) {
        List<DocumentId> documents =
                inputs.stream().map(ChangeResolver.Input::id).toList();
        return replica.read(
                caller,
                (rights, attached) -> Participant.mayWrite(rights, documents),
                Freshness.LINEARIZABLE,
                Length.LONG,
                store -> true);
    }

    /** Fails with an entry in the audit log. */
    private CompletionStage<Optional<View>> refuse(Caller caller, String reason) {
        return replica.auditWrite(
                caller,
                TxnRequest.getDefaultInstance(),
                CompletableFuture.failedFuture(RefusedException.of(KvError.PERMISSION_DENIED, reason)));
    }

    /** The permissions on the documents cover the records of the request. */
    private CompletionStage<Optional<View>> commit(Caller caller, AtomicWriteRequest.Builder write, View result) {
        result.request
                .documents()
                .forEach(id -> write.addPermissionKeys(
                        ByteString.copyFrom(DocumentScope.of(id).range().from())));
        return AtomicWrites.executeReviewed(replica, caller, write.build())
                .thenApply(response -> response.getSucceeded() ? Optional.of(result) : Optional.empty());
    }
}
