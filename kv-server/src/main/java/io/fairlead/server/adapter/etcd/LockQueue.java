package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.proto.Event;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.ResponseHeader;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ReplicaException.Reason;
import io.fairlead.server.rpc.RpcError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The wait queues of etcd's locks and elections. {@link LockKeys} defines their keys. Every read and watch
 * uses the client's permissions. A waiter watches only its predecessor, so a deletion wakes one waiter.
 *
 * <p><b>Threads:</b> any; never blocks.
 */
record LockQueue(Replica replica, KvOperations kv) {
    /** The heap of a waiter or observer, apart from its name and value. */
    private static final int WAITER_BYTES = 2 << 10;

    /**
     * An entry in a queue.
     *
     * @param name the name of the lock or election
     * @param key the entry's key
     * @param lease the lease that the key is attached to
     * @param revision the revision that created the key
     * @param header the header of the response that created or found the entry
     * @param keyValue the existing key-value if the lease was already queued, otherwise the new one
     */
    record QueueEntry(
            ByteString name, ByteString key, long lease, long revision, ResponseHeader header, KeyValue keyValue) {}

    /** The heap of a waiter or observer, which has several copies of its name and value. */
    static long waiterBytes(ByteString name, ByteString value) {
        return WAITER_BYTES + 3L * name.size() + 2L * value.size();
    }

    /** Runs a call that may wait in a queue. It is rejected before it has any effect if there is no memory for it. */
    <T> CompletionStage<T> withMemory(ByteString name, ByteString value, Supplier<CompletionStage<T>> call) {
        return MemoryCharge.during(
                replica.memory().open(MemoryBudget.Use.SUBSCRIPTIONS), waiterBytes(name, value), call);
    }

    /** Appends an entry to a queue, or returns the lease's existing entry. */
    CompletionStage<QueueEntry> enqueue(Caller caller, ByteString name, long lease, ByteString value) {
        ByteString key = LockKeys.keyOf(LockKeys.prefixOf(name), lease);
        RequestOp readKey = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key))
                .build();
        TxnRequest request = TxnRequest.newBuilder()
                .addCompare(LockKeys.createRevisionEquals(key, 0))
                .addSuccess(LockKeys.put(key, value, lease))
                .addSuccess(readKey)
                .addFailure(readKey)
                .build();
        return kv.txn(caller, request).thenApply(response -> {
            KeyValue keyValue = keyValueOf(response);
            return new QueueEntry(name, key, lease, keyValue.getCreateRevision(), response.getHeader(), keyValue);
        });
    }

    private static KeyValue keyValueOf(TxnResponse response) {
        return response.getResponses(response.getResponsesCount() - 1)
                .getResponseRange()
                .getKvs(0);
    }

    /** Completes when no older entry remains, even if the entry itself has been deleted. */
    private CompletionStage<Void> awaitPredecessors(Caller caller, QueueEntry entry) {
        RangeRequest before = LockKeys.firstByCreateRevision(
                        LockKeys.prefixOf(entry.name), RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(entry.revision - 1)
                .setKeysOnly(true)
                .build();
        return kv.range(caller, before).thenCompose(found -> {
            if (entry.revision <= 1 || found.getKvsCount() == 0) {
                return CompletableFuture.completedFuture(null);
            }
            return awaitDeletion(caller, found).thenCompose(gone -> awaitPredecessors(caller, entry));
        });
    }

    /**
     * Waits until an entry is first. Fails with {@code lostError} if the entry was deleted in the meantime, for example
     * because its lease expired.
     */
    CompletionStage<ResponseHeader> awaitTurn(Caller caller, QueueEntry entry, RpcError lostError) {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(entry.key).setKeysOnly(true).build();
        return awaitPredecessors(caller, entry)
                .thenCompose(first -> kv.range(caller, request))
                .thenApply(own -> {
                    if (own.getKvsCount() == 0 || own.getKvs(0).getCreateRevision() != entry.revision) {
                        throw new RequestException(lostError);
                    }
                    return own.getHeader();
                });
    }

    /**
     * Removes the entry of a failed call, but not a later one that the same lease created under the same key. The entry stays
     * if this member is cut off or stopping: the client resumes with it on another member, and a late removal would take
     * away the lock that it gets there.
     */
    void abandonIfFailed(QueueEntry entry, @Nullable Throwable failure) {
        if (failure == null) {
            return;
        }
        if (Failures.unwrap(failure) instanceof ReplicaException known
                && (known.reason() == Reason.NO_LEADER || known.reason() == Reason.STOPPED)) {
            return;
        }
        var unused = kv.txn(
                Caller.SERVER,
                TxnRequest.newBuilder()
                        .addCompare(LockKeys.createRevisionEquals(entry.key, entry.revision))
                        .addSuccess(LockKeys.delete(entry.key))
                        .build());
    }

    private CompletionStage<Boolean> awaitDeletion(Caller caller, RangeResponse found) {
        return LongPoll.withoutTimeout(replica.staleReads().quorum(), caller)
                .<Boolean>awaitChange(waiter -> {
                    KeyWatch predecessor = new KeyWatch(
                            replica,
                            caller,
                            KeyRange.of(found.getKvs(0).getKey().toByteArray()),
                            found.getHeader().getRevision() + 1,
                            event -> {
                                if (event.getType() == Event.EventType.DELETE) {
                                    waiter.wake(true);
                                }
                            },
                            () -> waiter.wake(true),
                            error -> waiter.fail(new RequestException(error)),
                            resume -> true);
                    return predecessor::close;
                })
                .thenApply(change -> change.orElseThrow(() -> new RequestException(EtcdErrors.GIVEN_UP)));
    }

    /** Reads the first key of a queue. The response has no keys if the queue is empty. */
    CompletionStage<RangeResponse> head(Caller caller, ByteString name) {
        return kv.range(
                caller,
                LockKeys.firstByCreateRevision(LockKeys.prefixOf(name), RangeRequest.SortOrder.ASCEND)
                        .build());
    }
}
