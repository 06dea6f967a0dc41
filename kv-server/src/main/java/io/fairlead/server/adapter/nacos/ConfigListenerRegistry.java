package io.fairlead.server.adapter.nacos;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.configcenter.ConfigCenter;
import io.fairlead.server.service.configcenter.ConfigListener;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentScope;
import io.fairlead.server.service.configcenter.DocumentSnapshot;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The configuration listeners on this member. All listeners of a document share one store watch, so each
 * must check its owner's permission before it notifies a client.
 *
 * <p><b>Threads:</b> thread-safe; listeners run on the thread {@code client-events}.
 */
final class ConfigListenerRegistry {

    private final ConfigCenter center;
    private final Replica replica;
    private final Map<DocumentId, SharedWatch> watches = new ConcurrentHashMap<>();

    /** The readable documents, those of them that differ from the client's copies at a revision, and the others. */
    record Comparison(List<DataId> readable, List<DataId> changed, List<DataId> denied, long revision) {}

    /** A listener, with the digest of the content that its client has. */
    record Listening(DocumentId document, String address, String md5) {
        private static final int MD5_LENGTH = 32;

        /** Keeps no more of the client's text than a digest has. */
        static Listening of(DataId document, String address, Map<DataId, String> digests) {
            String md5 = digests.getOrDefault(document, "");
            return new Listening(document.id(), address, md5.substring(0, Math.min(md5.length(), MD5_LENGTH)));
        }
    }

    ConfigListenerRegistry(ConfigCenter center, Replica replica) {
        this.center = center;
        this.replica = replica;
    }

    /** Fails unless the caller may read all of these documents. Only a refusal is audited. */
    CompletionStage<?> requireRead(Caller caller, List<DocumentId> documents) {
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        documents.forEach(id -> reads.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(ByteString.copyFrom(DocumentScope.of(id).range().from())));
        return replica.require(caller, Need.of(reads.build()));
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
        Rights rights = replica.rights(reader.caller());
        List<DataId> readable = new ArrayList<>();
        List<DataId> denied = new ArrayList<>();
        digests.keySet().forEach(one -> (rights.isRoot() || rights.mayRead(one.range()) ? readable : denied).add(one));
        if (readable.isEmpty()) {
            return compare(reader, digests, denied, List.of()); // The read decides, with the latest permissions.
        }
        if (!denied.isEmpty()) {
            var unused =
                    requireRead(reader.caller(), denied.stream().map(DataId::id).toList()); // For the audit log.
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
    Runnable add(Listening client, long after, Runnable listener) {
        DocumentId id = client.document;
        SharedWatch watch = requireNonNull(watches.compute(id, (same, before) -> {
            SharedWatch joined = before == null ? new SharedWatch(id, after) : before;
            joined.listeners.put(listener, client);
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

    Stream<Listening> listenersOf(DocumentId id) {
        var watch = watches.get(id);
        return watch == null ? Stream.empty() : watch.listeners.values().stream();
    }

    /** Slow if there are many listeners. */
    Stream<Listening> listenersAt(String address) {
        return watches.keySet().stream().flatMap(this::listenersOf).filter(one -> one.address.equals(address));
    }

    private final class SharedWatch implements ConfigListener {
        private final Map<Runnable, Listening> listeners = new ConcurrentHashMap<>();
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
            listeners.keySet().forEach(Runnable::run);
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
