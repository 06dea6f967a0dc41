package io.fairlead.server.service.webhook;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The stored queue of a webhook, and the rules by which events leave it. <b>Threads:</b> one that allows long reads. */
final class EventQueue {
    private final KvStore store;
    private final WebhookId id;
    private final long statusRevision;
    private final DeliveryStatus status;
    private final long size;

    /** Events after the cursor may still lack their predecessors, and may be written again. */
    private final KeyRange released;

    /** The oldest event. */
    record Head(ByteString key, WebhookEvent event) {}

    /** A write, and the status that it stores. */
    record Update(TxnRequest txn, DeliveryStatus status) {}

    EventQueue(KvStore store, WebhookId id) {
        this.store = store;
        this.id = id;
        statusRevision = WebhookRecords.get(store, id.statusKey())
                .map(KeyValue::getModRevision)
                .orElse(0L);
        status = WebhookRecords.status(store, id);
        size = WebhookRecords.count(store, id.queuePrefix());
        released = id.queueRange(0, WebhookRecords.cursor(store));
    }

    long size() {
        return size;
    }

    DeliveryStatus status() {
        return status;
    }

    Optional<Head> head() {
        List<Head> found = new ArrayList<>();
        RefusedException.throwIfError(store.scanWhile(released, 0, entry -> {
            WebhookRecords.decode(entry, WebhookEvent.class)
                    .ifPresent(event -> found.add(new Head(entry.getKey(), event)));
            return found.isEmpty();
        }));
        return found.stream().findFirst();
    }

    /** Events expire only when the receiver has just failed, so an outage of the cluster alone drops none. */
    Update afterAttempt(Head head, String error, long nowMillis) {
        boolean isDelivered = error.isEmpty();
        long oldestMillis = nowMillis - TimeUnit.HOURS.toMillis(WebhookLimits.RETRY_HOURS.max());
        AtomicLong bytes = new AtomicLong();
        StoreOps.scan(
                store, released, 0, entry -> bytes.addAndGet(entry.getValue().size()));
        List<ByteString> removed = new ArrayList<>();
        RefusedException.throwIfError(store.scanWhile(released, 0, entry -> {
            long bytesFromHere = bytes.getAndAdd(-entry.getValue().size());
            if ((isDelivered && entry.getKey().equals(head.key))
                    || WebhookLimits.QUEUE.isExceededBy(size - removed.size())
                    || WebhookLimits.QUEUE_BYTES.isExceededBy(bytesFromHere)) {
                return removed.add(entry.getKey());
            }
            Optional<WebhookEvent> event = WebhookRecords.decode(entry, WebhookEvent.class);
            boolean isExpired = !isDelivered && event.isPresent() && event.get().queuedMillis() < oldestMillis;
            if (isExpired) {
                WebhookLimits.RETRY_HOURS.count();
            }
            return (isExpired || event.isEmpty()) && removed.add(entry.getKey());
        }));
        DeliveryStatus next = status.after(error, removed.size() - (isDelivered ? 1L : 0L), nowMillis);
        // The head is gone if the webhook was removed meanwhile.
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(StoreOps.exists(head.key.toStringUtf8()))
                .addCompare(StoreOps.unchanged(id.statusKey(), statusRevision))
                .addSuccess(WebhookRecords.put(id.statusKey(), next));
        if (!removed.isEmpty()) {
            txn.addSuccess(WebhookRecords.deleteBefore(
                    id.queuePrefix(), removed.get(removed.size() - 1).concat(ByteString.copyFrom(new byte[1]))));
        }
        return new Update(txn.build(), next);
    }
}
