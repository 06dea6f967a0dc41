package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The newest entry in the history of a document. It outlives a deletion, a compaction and the trimming of histories.
 *
 * @param version its number; 0 if this cluster has never had the document
 * @param millis its time, in epoch milliseconds; 0 likewise
 */
public record LastChange(long version, long millis) {
    /** Reads at a revision that this member has. The caller checks the permissions. */
    public static CompletionStage<Map<DocumentId, LastChange>> read(
            Replica replica, long revision, List<DocumentSnapshot> documents) {
        if (documents.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return ServerReads.localLong(replica, store -> {
            Map<DocumentId, LastChange> changes = new HashMap<>();
            documents.forEach(one -> changes.computeIfAbsent(one.id(), id -> of(store, revision, one)));
            return changes;
        });
    }

    /** The newest entry of a history, if there is one. */
    static Stream<DocumentVersion> newest(KvStore store, long revision, DocumentId id) {
        return PagedScan.entries(
                        store,
                        ConfigKeys.prefixRange(ConfigKeys.historyPrefix(id))
                                .setKeysOnly(true)
                                .setRevision(revision))
                .stream()
                .max(Comparator.comparingLong(entry -> ConfigKeys.parseVersionNumber(entry.getKey())))
                .stream()
                .flatMap(
                        entry -> PagedScan.entries(
                                store,
                                RangeRequest.newBuilder().setKey(entry.getKey()).setRevision(revision))
                                .stream())
                .flatMap(entry -> DocumentCodec.readVersion(id, entry).stream());
    }

    private static LastChange of(KvStore store, long revision, DocumentSnapshot snapshot) {
        // A document that was written directly has a version that the history lacks.
        return Stream.concat(
                        newest(store, revision, snapshot.id()),
                        Stream.ofNullable(snapshot.document()).map(Document::current))
                .max(Comparator.comparingLong(DocumentVersion::number))
                .map(last -> new LastChange(last.number(), last.time()))
                .orElse(new LastChange(0, 0));
    }
}
