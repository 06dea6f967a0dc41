package io.fairlead.server.service.configcenter;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.server.replica.DirectWriteCheck;
import io.fairlead.server.replica.PagedScan;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps clients of the etcd API from forging authors and versions. They cannot write or delete the history, and a document that
 * they write must name them as its author and must not contradict the history.
 *
 * <p><b>Threads:</b> any.
 */
record AuthorCheck(Replica replica) implements DirectWriteCheck {
    private static final String REMEDY = "; publish through /config/v1/documents instead";

    @Override
    public Optional<String> refusal(Rights rights, PutRequest put) {
        if (ConfigKeys.isInHistory(put.getKey())) {
            return Optional.of("only the root role may write the history of a document directly,"
                    + " because it records who made each change" + REMEDY);
        }
        // With ignore_value, the value is empty and the stored author stays. Malformed records are never shown.
        Document document = DocumentCodec.decodeDocument(put.getValue());
        Optional<DocumentId> id = ConfigKeys.parseDocumentId(put.getKey());
        if (document == null || id.isEmpty()) {
            return Optional.empty();
        }
        return Stream.concat(Stream.of(document.current()), document.grayRelease().stream())
                .flatMap(version -> refusal(rights, id.get(), version).stream())
                .findFirst();
    }

    @Override
    public Optional<String> deletionRefusal(Rights rights, KeyRange range) {
        return ConfigKeys.mayIncludeHistory(range) && !rights.mayWrite(ALL_KEYS)
                ? Optional.of("deleting the history of a document needs the root role or permission on all keys")
                : Optional.empty();
    }

    private Optional<String> refusal(Rights rights, DocumentId id, DocumentVersion version) {
        if (!version.author().user().equals(rights.user())) {
            return Optional.of("a document that is written directly must name its writer as the author" + REMEDY);
        }
        return matchesHistory(id, version)
                ? Optional.empty()
                : Optional.of("the history of the document has a different version " + version.number() + REMEDY);
    }

    /** A short local read completes at once. */
    private boolean matchesHistory(DocumentId id, DocumentVersion version) {
        RangeRequest.Builder key = RangeRequest.newBuilder().setKey(ConfigKeys.versionKey(id, version.number()));
        return ServerReads.localShort(replica, store -> {
                    List<KeyValue> found = PagedScan.entries(store, key);
                    return found.isEmpty()
                            || DocumentCodec.readVersion(id, found.get(0)).equals(Optional.of(version));
                })
                .exceptionally(failure -> false)
                .toCompletableFuture()
                .getNow(false);
    }
}
