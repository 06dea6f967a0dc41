package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;

import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigListener;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The configuration listeners on this member. All listeners of a document share one store watch.
 *
 * <p><b>Threads:</b> thread-safe; listeners run on the watch thread.
 */
final class ConfigListenerRegistry {

    private final ConfigCenter center;
    private final Map<DocumentId, SharedWatch> watches = new ConcurrentHashMap<>();

    /** The documents that differ from the client's copies at a revision. */
    record Comparison(List<DataId> changed, long revision) {}

    ConfigListenerRegistry(ConfigCenter center) {
        this.center = center;
    }

    /** Throws if a listen request names too many documents. */
    static void checkCount(int documents) {
        if (NacosLimits.LISTENED_DOCUMENTS.isExceededBy(documents)) {
            throw new IllegalArgumentException("too many documents in one listen request; the limit "
                    + NacosLimits.LISTENED_DOCUMENTS.name() + " is " + NacosLimits.LISTENED_DOCUMENTS.max());
        }
    }

    /** Compares digests; that of a missing document is empty. Requires read permission on all the documents. */
    CompletionStage<Comparison> compare(NacosConfigClient reader, Map<DataId, String> digests) {

        List<DataId> dataIds = List.copyOf(digests.keySet());
        return center.readWithoutContent(
                        reader.caller(), dataIds.stream().map(DataId::id).toList())
                .thenApply(found -> new Comparison(
                        IntStream.range(0, dataIds.size())
                                .filter(i -> !reader.selectVersion(found.get(i))
                                        .map(DocumentVersion::md5)
                                        .orElse("")
                                        .equals(digests.get(dataIds.get(i))))
                                .mapToObj(dataIds::get)
                                .toList(),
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
