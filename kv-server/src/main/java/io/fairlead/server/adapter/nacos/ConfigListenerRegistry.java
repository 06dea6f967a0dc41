package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigListener;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The configuration listeners on this member. All listeners of a document share one store watch, so each
 * must check its owner's permission before it notifies a client.
 *
 * <p><b>Threads:</b> thread-safe; listeners run on the watch thread.
 */
final class ConfigListenerRegistry {

    private final ConfigCenter center;
    private final NacosAccess access;
    private final Map<DocumentId, SharedWatch> watches = new ConcurrentHashMap<>();

    /** The readable documents, those of them that differ from the client's copies at a revision, and the others. */
    record Comparison(List<DataId> readable, List<DataId> changed, List<DataId> denied, long revision) {}

    ConfigListenerRegistry(ConfigCenter center, NacosAccess access) {
        this.center = center;
        this.access = access;
    }

    /** Throws if a listen request names too many documents. */
    static void checkCount(int documents) {
        if (NacosLimits.LISTENED_DOCUMENTS.isExceededBy(documents)) {
            throw new IllegalArgumentException("too many documents in one listen request; the limit "
                    + NacosLimits.LISTENED_DOCUMENTS.name() + " is " + NacosLimits.LISTENED_DOCUMENTS.max());
        }
    }

    /**
     * Compares digests; that of a missing document is empty. Fails only if the caller may read none of the documents,
     * because clients put all their listeners into one request. An unreadable document counts as unchanged: if it were
     * reported, the client would fail to read it and ask again without a pause.
     */
    CompletionStage<Comparison> compare(NacosConfigClient reader, Map<DataId, String> digests) {
        Rights rights = access.replica().rights(reader.caller());
        List<DataId> readable = new ArrayList<>();
        List<DataId> denied = new ArrayList<>();
        digests.keySet().forEach(one -> (rights.isRoot() || rights.mayRead(one.range()) ? readable : denied).add(one));
        if (readable.isEmpty()) {
            return compare(reader, digests, denied, List.of()); // The read decides, with the latest permissions.
        }
        if (!denied.isEmpty()) {
            var unused = access.requireRead(
                    reader.caller(), denied.stream().map(DataId::id).toList()); // For the audit log.
        }
        return compare(reader, digests, readable, denied);
    }

    private CompletionStage<Comparison> compare(
            NacosConfigClient reader, Map<DataId, String> digests, List<DataId> dataIds, List<DataId> denied) {
        return center.readWithoutContent(
                        reader.caller(), dataIds.stream().map(DataId::id).toList())
                .thenApply(found -> new Comparison(
                        dataIds,
                        IntStream.range(0, dataIds.size())
                                .filter(i -> !reader.selectVersion(found.get(i))
                                        .map(DocumentVersion::md5)
                                        .orElse("")
                                        .equals(digests.get(dataIds.get(i))))
                                .mapToObj(dataIds::get)
                                .toList(),
                        denied,
                        found.isEmpty() ? 0 : found.get(0).revision()));
    }

    /** Runs a listener whenever a document may have changed after a revision. Returns an action that removes it. */
    Runnable add(DocumentId id, long after, Runnable listener) {
        SharedWatch watch = requireNonNull(watches.compute(id, (same, before) -> {
            SharedWatch joined = before == null ? new SharedWatch(id, after) : before;
            joined.listeners.add(listener);
            return joined;
        }));
        if (watch.notifiedRevision > after) {
            listener.run();
        }
        return () -> watches.computeIfPresent(id, (same, left) -> {
            left.listeners.remove(listener);
            if (!left.listeners.isEmpty()) {
                return left;
            }
            left.stream.close();
            return null;
        });
    }

    private final class SharedWatch implements ConfigListener {
        private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
        private final DocumentId id;
        private final WatchStream stream;
        private volatile long notifiedRevision;

        SharedWatch(DocumentId id, long after) {
            this.id = id;
            notifiedRevision = after;
            stream = center.watch(Caller.SERVER, DocumentScope.of(id), after, this);
        }

        private void notifyListeners(long revision) {
            notifiedRevision = revision;
            listeners.forEach(Runnable::run);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onStart(long revision, boolean hasGap) {
            if (hasGap) {
                notifyListeners(revision);
            }
        }

        @Override
        public void onChanges(List<DocumentSnapshot> documents) {
            documents.forEach(document -> notifyListeners(document.revision()));
        }

        /** Notifies all listeners, so that their clients read again and re-subscribe. */
        @Override
        public void onEnd(RuntimeException cause) {
            watches.remove(id, this);
            notifyListeners(Long.MAX_VALUE);
        }
    }
}
