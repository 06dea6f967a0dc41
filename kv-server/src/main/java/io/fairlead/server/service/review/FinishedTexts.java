package io.fairlead.server.service.review;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.server.replica.AtomicWrites;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ReclaimableSpace;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.replica.StoreOps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Deletes the texts of published and closed requests in a full namespace, the oldest first. The records of who wrote
 * and approved them stay. A finished request never opens again, so the deletion needs no comparison.
 */
record FinishedTexts(Replica replica) implements ReclaimableSpace {
    private record Texts(String key, long time, long bytes) {}

    private static List<Texts> oldestFirst(KvStore store, String namespace) {
        List<Texts> found = new ArrayList<>();
        RequestRecords.scan(store, namespace, store.currentRevision(), request -> {
            String key = RequestRecords.textsKey(namespace, request.id());
            long bytes = request.closing() == null ? 0 : store.storedSize(ByteString.copyFromUtf8(key));
            if (bytes > 0) {
                found.add(new Texts(key, request.updated(), bytes));
            }
        });
        found.sort(Comparator.comparingLong(Texts::time));
        return found;
    }

    static long bytes(KvStore store, String namespace) {
        return oldestFirst(store, namespace).stream().mapToLong(Texts::bytes).sum();
    }

    @Override
    public CompletionStage<Long> bytes(String namespace) {
        return ServerReads.localLong(replica, store -> bytes(store, namespace));
    }

    @Override
    public CompletionStage<?> delete(String namespace, long maxBytes) {
        return ServerReads.localLong(replica, store -> deletion(store, namespace, maxBytes))
                .thenCompose(write -> write.hasTxn()
                        ? AtomicWrites.executeReviewed(replica, Caller.SERVER, write)
                                .thenApply(response -> true)
                        : CompletableFuture.completedFuture(true));
    }

    private static AtomicWriteRequest deletion(KvStore store, String namespace, long maxBytes) {
        AtomicWriteRequest.Builder write = AtomicWriteRequest.newBuilder();
        long missing = store.namespaceUsage(namespace).configBytes() - maxBytes;
        for (Texts texts : oldestFirst(store, namespace)) {
            if (missing > 0) {
                write.getTxnBuilder().addSuccess(StoreOps.delete(texts.key));
                missing -= texts.bytes;
            }
        }
        return write.build();
    }
}
