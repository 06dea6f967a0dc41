package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.WritePlan;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores configuration documents with their version history. Each change is one compare-and-swap transaction: if two
 * clients edit the same version, one gets a conflict.
 *
 * <p><b>Permissions:</b> lists and watches of a namespace or group leave out the documents that the caller may not
 * read. A request for such a document by name is refused, whether or not it exists.
 *
 * <p><b>Failure:</b> an invalid request fails its stage with a {@link ConfigException}; other failures are those of
 * {@link Replica}.
 *
 * <p><b>Threads:</b> thread-safe; no method blocks.
 */
public final class ConfigCenter {
    /** An estimate of the heap that the watch of a long poll uses. */
    private static final int WATCH_BYTES = 1 << 10;

    private final Replica replica;
    private final DocumentCache cache;
    private final DocumentStore documents;
    private final ClientVersionTracker versionTracker;

    /**
     * Uses the store of {@code replica}. If {@code trimsAtQuota}, old versions are deleted before they fill the store.
     */
    public ConfigCenter(Replica replica, boolean trimsAtQuota) {
        this.replica = replica;
        this.versionTracker = new ClientVersionTracker(Clock.systemUTC(), replica.memory());
        this.cache = new DocumentCache(replica.memory());
        this.documents = new DocumentStore(replica, cache, trimsAtQuota);
        replica.admission().checkDirectWrites(ConfigKeys.ROOT.toStringUtf8(), new AuthorCheck(replica));
    }

    /** Fails unless the caller may change the documents. Call it before their content is parsed. */
    public CompletionStage<?> authorizeEdits(Caller caller, List<DocumentId> ids) {
        return documents.authorizeEdits(caller, ids);
    }

    /** Rejects content that is too long to be published. Call it before the content is parsed. */
    public void checkLength(long bytes) {
        int max = replica.admission().sizes().contentBytes();
        if (bytes > max) {
            throw ConfigLimits.DOCUMENT.tooLarge(
                    max + " bytes; document too large: split it, or raise --max-request-bytes");
        }
    }

    /** Like {@link #checkLength(long)}, for the size of a text in UTF-8. */
    public void checkLength(String content) {
        checkLength(content.length()
                + content.chars()
                        .mapToLong(c -> c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate((char) c) ? 1 : 2)
                        .sum());
    }

    /**
     * Decodes and validates an uploaded file on a worker pool, after checking the caller's permission and the size.
     *
     * @param charset the charset that the sender declared; empty if none
     * @param validates false to skip the syntax check
     */
    public CompletionStage<DocumentDraft> draft(
            Caller caller, DocumentId id, ContentType type, byte[] file, String charset, boolean validates) {
        return authorizeEdits(caller, List.of(id)).thenCompose(allowed -> {
            checkLength(file.length / 2); // UTF-16 shrinks to half when it is stored.
            return CostlyWork.run(file.length, () -> {
                DecodedText decoded = DecodedText.read(file, charset);
                checkLength(decoded.text());
                DocumentDraft draft = DocumentDraft.unchecked(type, decoded);
                return validates ? validate(draft) : draft;
            });
        });
    }

    /** Like {@link DocumentDraft#of}, within the memory budget. Slow for large content. */
    public DocumentDraft validate(ContentType type, String content) {
        return validate(DocumentDraft.unchecked(type, content));
    }

    /** Returns why a draft fails its syntax check, if it does. Slow for large content. */
    public Optional<String> syntaxProblem(DocumentDraft draft) {
        try {
            checkSyntax(draft);
            return Optional.empty();
        } catch (ConfigException | LimitExceededException e) {
            if (e instanceof LimitExceededException exceeded && exceeded.isTemporary()) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private DocumentDraft checkSyntax(DocumentDraft draft) {
        try (MemoryBudget.Account account = replica.memory().open(MemoryBudget.Use.RESPONSES)) {
            long bytes = SyntaxValidator.treeBytes(draft.type(), draft.content());
            if (bytes > MemoryBudget.SMALL_BYTES) {
                // A small heap accepts the same documents, when it has nothing else to do.
                account.reserve(Math.min(bytes, replica.memory().maxBytes() / 2));
            }
            return draft.checked();
        }
    }

    private DocumentDraft validate(DocumentDraft draft) {
        try {
            return checkSyntax(draft);
        } catch (ConfigException e) {
            throw ConfigException.invalid(e.getMessage()
                    + ". If your application reads it, skip this check with validate=false (kvctl: --no-validate)");
        }
    }

    /** Publishes content to all clients. If it is unchanged, writes nothing and returns the current version. */
    public CompletionStage<ChangeResult> publish(EditRequest edit, DocumentDraft draft) {
        return applyEdit(edit, base -> base.publish(draft.type(), draft.content()));
    }

    /** Prepares the change that {@link #publish} makes, for use in a larger transaction. */
    public CompletionStage<ConfigChange> prepare(EditRequest edit, DocumentDraft draft) {
        return documents.prepare(edit, base -> base.publish(draft.type(), draft.content()));
    }

    /** Prepares a stored change. Fails with a conflict if the document no longer has the versions that it is based on. */
    public CompletionStage<ConfigChange> prepare(Caller caller, String comment, ProposedChange change) {
        EditRequest edit =
                new EditRequest(caller, change.target().id(), comment, OptionalLong.empty(), change.details());
        return documents.prepare(
                change.rule() == null
                        ? edit
                        : edit.withOtherVersion(OptionalLong.of(change.target().base())),
                change::applyTo);
    }

    /** The result of a rollback, and whether the restored version had been a canary (gray) release. */
    public record Rollback(ChangeResult change, boolean wasGray) {}

    /** Republishes the content of an earlier version, even if the document has been deleted. */
    public CompletionStage<Rollback> rollback(EditRequest edit, long number) {
        return authorizeEdits(edit.caller(), List.of(edit.id()))
                .thenCompose(allowed -> version(edit.caller(), edit.id(), number))
                .thenCompose(old -> {
                    if (!old.hasContent()) {
                        throw ConfigException.invalid("cannot roll back to version " + number + ": it has no content");
                    }
                    return applyEdit(
                                    edit,
                                    base -> base.withDefaultComment("rolled back to version " + number)
                                            .withDetailsIfDeleted(old)
                                            .publish(old.type(), old.content()),
                                    change -> restoresPrevious(edit, change, number)
                                            .thenCompose(isPrevious -> isPrevious
                                                    ? documents.commitRollback(edit.caller(), change, number)
                                                    : documents.commit(edit.caller(), change, false)))
                            .thenApply(change -> new Rollback(change, old.rule() != null));
                });
    }

    /** The history is read after the change was prepared, so the commit fails if a publication comes in between. */
    private CompletionStage<Boolean> restoresPrevious(EditRequest edit, ConfigChange change, long number) {
        return history(WritePlan.counted(edit.caller()), edit.id())
                .thenApply(newestFirst -> edit.details().isEmpty()
                        && newestFirst.stream()
                                .filter(version -> version.action() == DocumentVersion.Action.PUBLISHED
                                        && version.number() != change.replacedVersion())
                                .limit(1)
                                .anyMatch(version -> version.number() == number));
    }

    /** Deletes a document and keeps its history. */
    public CompletionStage<ChangeResult> delete(EditRequest edit) {
        return applyEdit(edit, EditContext::delete);
    }

    /** Prepares the change that {@link #delete} makes, for use in a larger transaction. */
    public CompletionStage<ConfigChange> prepareDeletion(EditRequest edit) {
        return documents.prepare(edit, EditContext::delete);
    }

    /** Starts or replaces a canary (gray) release: publishes content to the clients that match the rule. */
    public CompletionStage<ChangeResult> releaseGray(EditRequest edit, DocumentDraft draft, GrayRule rule) {
        return applyEdit(edit, base -> base.releaseGray(draft.type(), draft.content(), rule));
    }

    /** Publishes the gray release to all clients, merged with the publications since its base. */
    public CompletionStage<ChangeResult> promoteGray(EditRequest edit) {
        return OptimisticUpdate.run(
                "the document " + edit.id().name(),
                attempt -> authorizeEdits(edit.caller(), List.of(edit.id()))
                        .thenCompose(allowed -> merger().promotion(edit.caller(), edit.id()))
                        .thenCompose(merged -> commitPromotion(edit, merged)));
    }

    /** Returns empty if the document has changed since the merge. */
    private CompletionStage<Optional<ChangeResult>> commitPromotion(EditRequest edit, DocumentMerger.Result merged) {
        AtomicBoolean isCurrent = new AtomicBoolean();
        return documents
                .prepare(edit, base -> {
                    isCurrent.set(Objects.equals(base.document(), merged.document()));
                    ConfigChange change = base.promoteGray(merged.draft());
                    if (!merged.isClean()) {
                        throw ConfigException.conflict("cannot promote the canary release of "
                                + edit.id().name() + ": " + merged.problem()
                                + "; edit the canary release in the console or with kvctl config canary edit, or resend it with base="
                                + merged.version());
                    }
                    return change;
                })
                .thenCompose(change -> isCurrent.get()
                        ? documents.commit(edit.caller(), change, false)
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    /** Returns the three-way merge that all tools use. */
    public DocumentMerger merger() {
        return new DocumentMerger(this, replica.memory());
    }

    /** Withdraws the gray release, so that all clients get the current version. */
    public CompletionStage<ChangeResult> withdrawGray(EditRequest edit) {
        return applyEdit(edit, EditContext::withdrawGray, change -> documents.commit(edit.caller(), change, true));
    }

    private CompletionStage<ChangeResult> applyEdit(
            EditRequest edit, Function<EditContext, ConfigChange> changeFactory) {
        return applyEdit(edit, changeFactory, change -> documents.commit(edit.caller(), change, false));
    }

    private CompletionStage<ChangeResult> applyEdit(
            EditRequest edit,
            Function<EditContext, ConfigChange> changeFactory,
            Function<ConfigChange, CompletionStage<Optional<ChangeResult>>> commit) {
        return OptimisticUpdate.run(
                "the document " + edit.id().name(),
                attempt -> documents.prepare(edit, changeFactory).thenCompose(commit));
    }

    /** Returns the tracker of which client has which version. Code that serves a version must record it there. */
    public ClientVersionTracker versionTracker() {
        return versionTracker;
    }

    /** Returns the version that a client gets, and records that it has it; null if the document is not published. */
    public @Nullable DocumentVersion serve(DocumentSnapshot document, ConfigClient client) {
        if (!document.isPublished()) {
            return null;
        }
        DocumentVersion version = document.forClient(client);
        versionTracker.recordRead(document.id(), client, version.number());
        return version;
    }

    /** Reads a document. The snapshot is empty if the document is not published. */
    public CompletionStage<DocumentSnapshot> read(Caller caller, DocumentId id) {
        return documents.read(caller, List.of(id), true).thenApply(found -> found.get(0));
    }

    /** Reads several documents at one revision, in the order of {@code ids}. */
    public CompletionStage<List<DocumentSnapshot>> read(Caller caller, List<DocumentId> ids) {
        return documents.read(caller, ids, true);
    }

    /**
     * Like {@link #read(Caller, List)}, but a document that the caller may not read appears to be unpublished.
     *
     * @param anyOf the request is refused unless the caller may read at least one of these, and it is published
     * @param evenIfMissing those of {@code anyOf} that need not be published
     */
    public CompletionStage<List<DocumentSnapshot>> readPermitted(
            Caller caller, List<DocumentId> ids, List<DocumentId> anyOf, List<DocumentId> evenIfMissing) {
        return documents.readPermitted(caller, ids, anyOf, evenIfMissing);
    }

    /** Reads documents at a revision that this member has. Those that {@code rights} do not cover appear to be unpublished. */
    public CompletionStage<List<DocumentSnapshot>> readAt(long revision, Rights rights, List<DocumentId> ids) {
        return ids.isEmpty() ? CompletableFuture.completedFuture(List.of()) : documents.readAt(revision, rights, ids);
    }

    /** Returns the state of a document after the last of some events, from a watcher on its key. */
    public DocumentSnapshot decode(DocumentId id, WatchEvents events) {
        KeyValue entry = events.events().get(events.events().size() - 1).getKv();
        return entry.getVersion() == 0
                ? new DocumentSnapshot(id, null, entry.getModRevision(), false)
                : cache.decode(id, entry, entry.getModRevision());
    }

    /** Like {@link #read(Caller, List)}, but without the content, so that the documents may have any size. */
    public CompletionStage<List<DocumentSnapshot>> readWithoutContent(Caller caller, List<DocumentId> ids) {
        return documents.read(caller, ids, false);
    }

    /**
     * Reads a document as soon as it satisfies {@code condition}, or when {@code timeout} expires.
     *
     * @param conditionBytes the heap that the condition uses
     */
    public CompletionStage<DocumentSnapshot> awaitChange(
            Caller caller,
            DocumentId id,
            Predicate<DocumentSnapshot> condition,
            long conditionBytes,
            Duration timeout) {
        return read(caller, id).thenCompose(now -> {
            if (condition.test(now) || timeout.isZero()) {
                return CompletableFuture.completedFuture(now);
            }
            caller.reserveForWait(WATCH_BYTES + conditionBytes);
            Caller owner = replica.ownerOf(caller); // The login token may expire during the wait.
            return LongPoll.start(replica.staleReads().quorum(), caller, timeout)
                    .awaitChange(matchesAfter(owner, id, now.revision(), condition))
                    .thenCompose(match -> match.map(CompletableFuture::completedStage)
                            .orElseGet(() -> read(caller.isCancelled() ? caller : owner, id)));
        });
    }

    private LongPoll.ChangeSource<DocumentSnapshot> matchesAfter(
            Caller caller, DocumentId id, long revision, Predicate<DocumentSnapshot> condition) {
        return waiter ->
                watch(caller, DocumentScope.of(id), revision, new DocumentChangeListener(condition, waiter))::close;
    }

    /** Lists any number of documents, without content, as they were published at a revision; 0 means the current one. */
    public PagedScan<DocumentSnapshot> scan(Caller caller, DocumentScope scope, long asOf) {
        return new PagedScan<>(replica, caller, scope.range(), scope::need, asOf, DocumentSnapshot::summaryOf);
    }

    /** The names of the namespaces in which the caller may read a document or its history. */
    public CompletionStage<List<String>> namespaces(Caller caller) {
        return documents.namespaces(caller);
    }

    /** Returns a document's versions, newest first, without content. The history outlives a deleted document. */
    public CompletionStage<List<DocumentVersion>> history(Caller caller, DocumentId id) {
        KeyRange all = KeyRange.ofPrefix(ConfigKeys.historyPrefix(id).toByteArray());
        return new PagedScan<>(
                        replica,
                        caller,
                        all,
                        Need::reading,
                        0,
                        entry -> DocumentCodec.readVersion(id, entry).map(DocumentVersion::withoutContent))
                .collect(DocumentVersion::heapBytes)
                .thenApply(versions -> versions.items().stream()
                        .sorted(Comparator.comparingLong(DocumentVersion::number)
                                .reversed())
                        .toList());
    }

    /** Returns one version with its content. */
    public CompletionStage<DocumentVersion> version(Caller caller, DocumentId id, long number) {
        KeyRange one = KeyRange.of(ConfigKeys.versionKey(id, number).toByteArray());
        return new PagedScan<>(
                        replica,
                        caller,
                        one,
                        Need::reading,
                        0,
                        entry -> DocumentCodec.readVersion(id, entry).or(() -> {
                            throw ConfigException.notFound("the stored record of version " + number + " of " + id.name()
                                    + " is malformed, probably because its key was written directly");
                        }))
                .next()
                .thenApply(found -> found.items().stream()
                        .findFirst()
                        .orElseThrow(() -> ConfigException.notFound("version " + number + " of " + id.name()
                                + " not found; the history keeps at most the last " + ConfigChange.KEPT_VERSIONS
                                + " versions, and fewer near the quota of the namespace or the store")));
    }

    /**
     * Returns the unified diff of two versions; empty if they do not differ.
     *
     * @param from 0 for the publication before {@code to}
     * @param to 0 for the last publication
     */
    public CompletionStage<String> diff(Caller caller, DocumentId id, long from, long to) {
        return history(caller, id).thenCompose(all -> {
            long after = to > 0 ? to : publicationBefore(Long.MAX_VALUE, id, all);
            long before = from > 0 ? from : publicationBefore(after, id, all);
            return version(caller, id, before)
                    .thenCombine(
                            version(caller, id, after),
                            (old, now) -> CostlyWork.runCharged(
                                    replica.memory(),
                                    old.heapBytes() + now.heapBytes(),
                                    () -> TextDiff.of(id, old, now)))
                    .thenCompose(diff -> diff);
        });
    }

    private static long publicationBefore(long number, DocumentId id, List<DocumentVersion> newestFirst) {
        return newestFirst.stream()
                .filter(version -> version.action() == DocumentVersion.Action.PUBLISHED && version.number() < number)
                .findFirst()
                .orElseThrow(() -> ConfigException.notFound(id.name() + " has no earlier published version"))
                .number();
    }

    /** Returns the current revision. Fails unless the caller may list or watch {@code scope}. */
    public CompletionStage<Long> revision(Caller caller, DocumentScope scope) {
        return replica.read(
                caller, scope.need(scope.range()), Freshness.LINEARIZABLE, Length.SHORT, KvStore::currentRevision);
    }

    /**
     * Reports all changes after a revision that the caller may read, until it cancels, disconnects or loses its last
     * permission in the scope. The watch counts toward the caller's limits.
     *
     * @return the stream, which must be resumed when the listener becomes ready again
     */
    public WatchStream watch(Caller caller, DocumentScope scope, long after, ConfigListener listener) {
        return ConfigWatch.open(replica, cache, caller, scope, after, listener);
    }
}
