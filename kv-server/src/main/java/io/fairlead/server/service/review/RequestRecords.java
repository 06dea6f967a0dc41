package io.fairlead.server.service.review;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.StoreOps;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.ProposedChange;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keys and values of change requests:
 *
 * <pre>
 * &#64;sys/review/last-id                 the last ID
 * &#64;sys/review/ids/ID                  the namespace of a request
 * &#64;sys/review/requests/NAMESPACE/ID   the request
 * &#64;sys/config/NAMESPACE/requests/ID   its texts
 * </pre>
 *
 * <p>The texts are below the namespace, so that its quotas apply. Clients can write there until it is protected, so the
 * request has their digest. Use the methods that read only on a thread that allows long reads.
 */
final class RequestRecords {
    private static final String LAST_ID = SystemKeys.REVIEW_LAST_ID;
    private static final String IDS = SystemKeys.REVIEW_IDS;
    private static final String REQUESTS = SystemKeys.REVIEW_REQUESTS;
    private static final ObjectMapper JSON = Json.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** A request, and the revision at which its key was last written. */
    record Stored(ChangeRequest request, long modRevision) {
        /** Returns a transaction that replaces the request if it has not changed. */
        TxnRequest.Builder replaceWith(ChangeRequest next) {
            String key = key(request.namespace(), request.id());
            return TxnRequest.newBuilder()
                    .addCompare(StoreOps.unchanged(key, modRevision))
                    .addSuccess(StoreOps.put(key, encode(next), 0));
        }
    }

    private RequestRecords() {}

    private static String prefix(String namespace) {
        return REQUESTS + URLEncoder.encode(namespace, UTF_8) + "/";
    }

    private static String key(String namespace, long id) {
        return prefix(namespace) + id;
    }

    static String textsKey(String namespace, long id) {
        return Protection.prefixOf(namespace) + "requests/" + id;
    }

    private static Optional<KeyValue> get(KvStore store, String key, long revision) {
        return StoreOps.read(store, StoreOps.key(key).setRevision(revision)).getKvsList().stream()
                .findFirst();
    }

    static Optional<Stored> find(KvStore store, long id, long revision) {
        return get(store, IDS + id, revision)
                .flatMap(index -> get(store, key(index.getValue().toStringUtf8(), id), revision))
                .flatMap(entry -> parse(entry).map(request -> new Stored(request, entry.getModRevision())));
    }

    /** Visits the requests of one namespace, or of all if it is empty. */
    static void scan(KvStore store, String namespace, long revision, Consumer<ChangeRequest> visitor) {
        StoreOps.scan(
                store,
                StoreOps.range(namespace.isEmpty() ? REQUESTS : prefix(namespace)),
                revision,
                entry -> parse(entry).ifPresent(visitor));
    }

    private static Optional<ChangeRequest> parse(KeyValue entry) {
        return Optional.ofNullable(MalformedRecords.parseOrSkip(
                "change request", entry, any -> decode(entry.getValue(), ChangeRequest.class)));
    }

    /** Returns the changes of a request; none if their key was overwritten or deleted. */
    static List<ProposedChange> changes(KvStore store, ChangeRequest request, long revision) {
        return get(store, textsKey(request.namespace(), request.id()), revision)
                .map(KeyValue::getValue)
                .filter(texts -> digest(texts).equals(request.draft().digest()))
                .map(texts -> List.of(decode(texts, ProposedChange[].class)))
                .orElse(List.of());
    }

    /** Adds the writes that reserve the next ID. None is used twice, even after a restore. */
    static long reserveId(KvStore store, String namespace, TxnRequest.Builder txn) {
        Optional<KeyValue> last = get(store, LAST_ID, 0);
        long id = 1
                + Math.max(
                        store.restoredRevision(),
                        last.map(entry -> decode(entry.getValue(), Long.class)).orElse(0L));
        while (get(store, IDS + id, 0).isPresent()) {
            id++; // The counter can be deleted while nothing is protected.
        }
        txn.addCompare(StoreOps.unchanged(
                        LAST_ID, last.map(KeyValue::getModRevision).orElse(0L)))
                .addSuccess(StoreOps.put(LAST_ID, encode(id), 0))
                .addSuccess(StoreOps.put(IDS + id, ByteString.copyFromUtf8(namespace), 0));
        return id;
    }

    static RequestOp putTexts(ChangeRequest request, ByteString texts) {
        return StoreOps.put(textsKey(request.namespace(), request.id()), texts, 0);
    }

    /** Returns the deletions that keep the closed requests of a namespace within their limits when one more is closed. */
    static List<RequestOp> trim(KvStore store, ChangeRequest closing) {
        record Closed(long id, long time, long bytes) {}
        String namespace = closing.namespace();
        List<Closed> closed = new ArrayList<>();
        scan(store, namespace, store.currentRevision(), one -> {
            if (one.closing() != null && one.id() != closing.id()) {
                closed.add(new Closed(one.id(), one.updated(), one.draft().bytes()));
            }
        });
        closed.sort(Comparator.comparingLong(Closed::time)
                .thenComparingLong(Closed::id)
                .reversed());
        List<RequestOp> deletions = new ArrayList<>();
        long count = 1;
        long bytes = closing.draft().bytes();
        for (Closed one : closed) {
            count++;
            bytes += one.bytes;
            if (ConfigLimits.CLOSED_REQUESTS.isExceededBy(count)
                    || ConfigLimits.CLOSED_REQUEST_BYTES.isExceededBy(bytes)) {
                Stream.of(IDS + one.id, key(namespace, one.id), textsKey(namespace, one.id))
                        .map(StoreOps::delete)
                        .forEach(deletions::add);
            }
        }
        return deletions;
    }

    static ByteString encode(Object value) {
        try {
            return ByteString.copyFrom(JSON.writeValueAsBytes(value));
        } catch (IOException e) {
            throw new IllegalStateException("cannot serialize the change request", e);
        }
    }

    private static <T> T decode(ByteString value, Class<T> type) {
        try {
            return JSON.readValue(value.newInput(), type);
        } catch (IOException e) {
            throw new IllegalArgumentException("the value is not in the format of change requests", e);
        }
    }

    static String digest(ByteString texts) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(texts.toByteArray()));
    }
}
