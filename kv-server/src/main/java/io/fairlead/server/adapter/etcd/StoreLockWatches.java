package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LockPositions;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.remote.LockWatch;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.watch.WatchEvents;
import io.fairlead.kv.watch.WatchSpec;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ChangeListener;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the queues of store locks for this member's clients, with one watch for each lock. A client is told only
 * when its own request is first or deleted.
 *
 * <p><b>Threads:</b> any; this object's lock guards all queues, so that a handover needs no further thread.
 */
final class StoreLockWatches {
    private final Replica replica;
    private final Map<ByteString, Queue> queues = new HashMap<>();

    StoreLockWatches(Replica replica) {
        this.replica = replica;
    }

    /** Returns whether a write joins a queue that has a waiter, so that it gains nothing before the next release. */
    boolean mustWait(TxnRequest write) {
        if (write.getCompareCount() != 1 || write.getFailureCount() != 1) {
            return false;
        }
        synchronized (this) {
            Queue queue = queues.get(write.getCompare(0).getKey());
            return queue != null && queue.waiters.size() > 1;
        }
    }

    /** Starts to follow a request, and returns the action that stops it. */
    synchronized Runnable watch(Caller caller, LockWatch request, Responses responses) {
        ByteString key = request.getKey();
        int end = key.size();
        while (end > 0 && key.byteAt(end - 1) != '/') {
            end--;
        }
        if (end == 0 || request.getCreateRevision() <= 0) {
            throw StoreService.invalid("a lock watch needs the key and the create revision of a lock request");
        }
        ByteString prefix = key.substring(0, end);
        Waiter waiter = new Waiter(caller, Need.reading(KeyRange.ofPrefix(prefix.toByteArray())), responses);
        if (!waiter.checkPermission()) {
            return () -> {};
        }
        Queue queue = queues.computeIfAbsent(prefix, Queue::new);
        queue.waiters.add(waiter);
        queue.positions.add(key, request.getCreateRevision(), waiter);
        if (queue.waiters.size() == 1) {
            queue.load();
        }
        return () -> {
            synchronized (this) {
                queue.waiters.remove(waiter);
                if (queue.positions.remove(key, request.getCreateRevision(), waiter)) {
                    queue.close();
                }
            }
        };
    }

    private final class Queue implements ChangeListener {
        final LockPositions positions;
        final Set<Waiter> waiters = new HashSet<>();
        private final ByteString prefix;
        private @Nullable WatchStream stream;

        Queue(ByteString prefix) {
            this.prefix = prefix;
            positions = new LockPositions(prefix);
        }

        void load() {
            var unused = ServerReads.read(
                            replica, Freshness.LOCAL, Length.LONG, store -> LockPositions.scan(store, prefix))
                    .thenAccept(this::follow)
                    .whenComplete((any, failure) -> {
                        if (failure != null) {
                            aborted();
                        }
                    });
        }

        private void follow(KeyMap.Scan scan) {
            synchronized (StoreLockWatches.this) {
                if (!waiters.isEmpty()) {
                    stream = replica.watch(Caller.SERVER, this);
                    stream.create(WatchSpec.of(KeyRange.ofPrefix(prefix.toByteArray()), scan.revision() + 1));
                    positions.load(scan);
                }
            }
        }

        void close() {
            queues.remove(prefix, this);
            if (stream != null) {
                stream.close();
                stream = null;
            }
        }

        @Override
        public void changed(long watchId, WatchEvents events) {
            synchronized (StoreLockWatches.this) {
                positions.apply(events.events());
            }
        }

        @Override
        public void compacted(long watchId, long compactedRevision) {
            aborted();
        }

        @Override
        public void aborted() {
            synchronized (StoreLockWatches.this) {
                close();
                List.copyOf(waiters)
                        .forEach(waiter ->
                                waiter.responses.fail(new RpcError(Code.ABORTED, "the lock watch was interrupted")));
            }
        }
    }

    private final class Waiter implements LockPositions.Observer {
        final Responses responses;
        private final Caller caller;
        private final Need need;
        private boolean isFirst;

        Waiter(Caller caller, Need need, Responses responses) {
            this.caller = caller;
            this.need = need;
            this.responses = responses;
        }

        boolean checkPermission() {
            boolean isAllowed = replica.allows(caller, need);
            if (!isAllowed) {
                responses.fail(EtcdErrors.of(KvError.PERMISSION_DENIED));
            }
            return isAllowed;
        }

        @Override
        public void onFirst(long revision) {
            if (!isFirst && checkPermission()) {
                responses.send(
                        StoreResult.newBuilder().setRevision(revision).build().toByteArray());
            }
            isFirst = true;
        }

        @Override
        public void onWaiting() {
            // The result of its write has told the client.
        }

        @Override
        public void onDeleted() {
            responses.send(StoreResult.getDefaultInstance().toByteArray());
        }
    }
}
