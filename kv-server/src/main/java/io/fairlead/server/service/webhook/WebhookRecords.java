package io.fairlead.server.service.webhook;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MalformedRecords;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reads and encodes the records below {@code @sys/webhooks/}. {@link WebhookId} has their keys. */
final class WebhookRecords {
    /** A webhook, and the revision at which its settings were written. */
    record Stored(Webhook hook, long revision) {}

    private WebhookRecords() {}

    static Optional<KeyValue> get(KvStore store, String key) {
        return get(store, ByteString.copyFromUtf8(key), 0);
    }

    static Optional<KeyValue> get(KvStore store, ByteString key, long revision) {
        return StoreOps.read(store, RangeRequest.newBuilder().setKey(key).setRevision(revision)).getKvsList().stream()
                .findFirst();
    }

    static long count(KvStore store, String prefix) {
        return StoreOps.read(store, StoreOps.prefix(prefix).setCountOnly(true)).getCount();
    }

    static boolean hasAny(KvStore store, KeyRange range) {
        AtomicBoolean isFound = new AtomicBoolean();
        RefusedException.throwIfError(store.scanWhile(range, 0, entry -> {
            isFound.set(true);
            return false;
        }));
        return isFound.get();
    }

    static Optional<Stored> find(KvStore store, WebhookId id) {
        return get(store, id.settingsKey()).flatMap(WebhookRecords::settings);
    }

    static List<Stored> all(KvStore store, long revision) {
        List<Stored> found = new ArrayList<>();
        StoreOps.scan(
                store,
                StoreOps.range(SystemKeys.WEBHOOK_SETTINGS),
                revision,
                entry -> settings(entry).ifPresent(found::add));
        return found;
    }

    private static Optional<Stored> settings(KeyValue entry) {
        return decode(entry, Webhook.class)
                .filter(hook -> hook.id().settingsKey().equals(entry.getKey().toStringUtf8()))
                .map(hook -> new Stored(hook, entry.getModRevision()));
    }

    static DeliveryStatus status(KvStore store, WebhookId id) {
        return get(store, id.statusKey())
                .flatMap(entry -> decode(entry, DeliveryStatus.class))
                .orElse(DeliveryStatus.NONE);
    }

    /** The revision through which the queues are complete. It cannot be later than its own write. */
    static long cursor(KvStore store) {
        return get(store, SystemKeys.WEBHOOK_CURSOR)
                .flatMap(entry -> decode(entry, Long.class).map(value -> Math.min(value, entry.getModRevision())))
                .orElse(0L);
    }

    static <T> Optional<T> decode(KeyValue entry, Class<T> type) {
        try {
            return Optional.ofNullable(Json.MAPPER
                    .reader()
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(entry.getValue().toByteArray(), type));
        } catch (IOException mayQuoteSecrets) {
            MalformedRecords.report(
                    "record", entry.getKey(), entry.getModRevision(), "expected the JSON of " + type.getSimpleName());
            return Optional.empty();
        }
    }

    static RequestOp put(String key, Object value) {
        return StoreOps.put(
                key, ByteString.copyFromUtf8(Json.MAPPER.valueToTree(value).toString()), 0);
    }

    static RequestOp deleteAll(String prefix) {
        return deleteBefore(prefix, StoreOps.prefix(prefix).getRangeEnd());
    }

    static RequestOp deleteBefore(String prefix, ByteString end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(end))
                .build();
    }
}
