package io.fairlead.server.adapter.rest;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.rest.SubscriptionRequest.DocumentEntry;
import io.fairlead.server.adapter.rest.SubscriptionRequest.ServiceEntry;
import io.fairlead.server.adapter.spi.AdapterContext;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import io.fairlead.server.service.configcenter.LastChange;
import io.fairlead.server.service.registry.InstanceKey;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.Registry.CurrentSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The first events of a subscription, which bring the client to the state of one revision. They are computed from that
 * state and not from the history, so a client can resume after any time, also after a compaction.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class SubscriptionState {
    private static final int PENDING_EVENT_BYTES = 32;

    private final long revision;
    private final Rights rights;
    private final Queue<Supplier<String>> events = new ArrayDeque<>();
    private long heapBytes;

    private SubscriptionState(long revision, Rights rights) {
        this.revision = revision;
        this.rights = rights;
    }

    /** Reads linearizably, so that a client that changes members never goes back in time. */
    static CompletionStage<SubscriptionState> read(AdapterContext context, Caller caller, SubscriptionRequest request) {
        Replica replica = context.replica();
        return replica.read(caller, Need.USER, Freshness.LINEARIZABLE, Length.SHORT, store -> store.currentRevision())
                .thenCompose(now -> request.services().isEmpty()
                        ? CompletableFuture.completedFuture(new SubscriptionState(now, replica.rights(caller)))
                        : context.registry()
                                .currentSnapshot(Caller.SERVER, InstanceKey.all(), Freshness.LOCAL)
                                .thenApplyAsync(
                                        current -> withServices(current, replica.rights(caller), request),
                                        WorkerPools.RENDER))
                .thenCompose(state -> context.configCenter()
                        .readAt(
                                state.revision,
                                state.rights,
                                request.documents().stream()
                                        .map(DocumentEntry::id)
                                        .toList())
                        .thenCompose(documents -> LastChange.read(
                                        replica, state.revision, state.differing(request, documents))
                                .thenApply(changes -> state.withDocuments(context, request, documents, changes))));
    }

    /** The documents of which the client has other content than it would get. */
    private List<DocumentSnapshot> differing(SubscriptionRequest request, List<DocumentSnapshot> documents) {
        List<DocumentSnapshot> found = new ArrayList<>();
        for (int i = 0; i < documents.size(); i++) {
            DocumentEntry entry = request.documents().get(i);
            DocumentSnapshot document = documents.get(i);
            String md5 = document.isPublished()
                    ? document.forClient(request.client()).md5()
                    : "";
            if (!entry.md5().isEmpty() && !entry.md5().equals(md5) && isReadable(entry.range())) {
                found.add(document);
            }
        }
        return found;
    }

    private static SubscriptionState withServices(CurrentSnapshot current, Rights rights, SubscriptionRequest request) {
        SubscriptionState state = new SubscriptionState(current.storeRevision(), rights);
        for (int i = 0; i < request.services().size(); i++) {
            ServiceEntry entry = request.services().get(i);
            if (state.isReadable(entry.range())) {
                long after = entry.after();
                boolean isRestored = after > state.revision || (after > 0 && after < current.restoredRevision());
                state.addService(
                        i,
                        current.snapshot().instances(entry.key()),
                        isRestored ? 0 : after,
                        isRestored,
                        current.restoredRevision());
            } else {
                state.addRefusal("service", i, state.denial());
            }
        }
        return state;
    }

    private void addService(
            int index,
            Collection<RegisteredInstance> instances,
            long after,
            boolean isRestored,
            long restoredRevision) {
        List<RegisteredInstance> unchanged = new ArrayList<>();
        events.add(() -> SubscriptionEvents.service(index, unchanged, isRestored, restoredRevision));
        for (RegisteredInstance one : instances) {
            if (one.revision() <= after) {
                unchanged.add(one);
            } else {
                events.add(() -> SubscriptionEvents.instance(index, one));
            }
        }
        heapBytes += (long) PENDING_EVENT_BYTES * instances.size();
    }

    private SubscriptionState withDocuments(
            AdapterContext context,
            SubscriptionRequest request,
            List<DocumentSnapshot> documents,
            Map<DocumentId, LastChange> changes) {
        for (int i = 0; i < documents.size(); i++) {
            int index = i;
            DocumentEntry entry = request.documents().get(i);
            DocumentSnapshot document = documents.get(i);
            if (!isReadable(entry.range())) {
                addRefusal("document", i, denial());
            } else if (document.isMalformed()) {
                addRefusal("document", i, WebErrors.of(409, "the stored record of the document is malformed"));
            } else {
                DocumentVersion version = context.configCenter().serve(document, request.client());
                boolean isKnown = version == null
                        || (!entry.md5().isEmpty() && entry.md5().equals(version.md5()));
                heapBytes += isKnown ? 0 : document.heapBytes();
                events.add(() -> SubscriptionEvents.document(index, version, !isKnown, changes.get(entry.id())));
            }
        }
        events.add(() -> SubscriptionEvents.commit(revision));
        return this;
    }

    private WebResponse denial() {
        return WebErrors.of(new AuthException(rights.denial()));
    }

    private void addRefusal(String kind, int index, WebResponse error) {
        events.add(() -> SubscriptionEvents.refused(kind, index, error));
    }

    long revision() {
        return revision;
    }

    /** Whether the caller had the permission on a service or document when the state was read. */
    boolean isReadable(KeyRange range) {
        return rights.mayRead(range);
    }

    /** An estimate of the heap that the events keep alive until they are sent. */
    long heapBytes() {
        return heapBytes;
    }

    /** Removes and returns the next event; null after the last. */
    @Nullable String nextEvent() {
        Supplier<String> next = events.poll();
        return next == null ? null : next.get();
    }
}
