package io.fairlead.server.bootstrap;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.local.AbstractBackend;
import io.fairlead.kv.local.LocalMember;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.kv.watch.WatchListener;
import io.fairlead.kv.watch.WatchStream;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ServerReads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** A server as the application in its process uses it, across restarts. <b>Threads:</b> any. */
public final class ReplicaMember extends AbstractBackend implements LocalMember {
    private final Supplier<Replica> replica;

    /** The newest revision of a completed operation. During a repair, the store is closed or behind it. */
    private final AtomicLong seenRevision = new AtomicLong(1);

    /** Creates a member that sends each request to the server's current replica. */
    public ReplicaMember(Supplier<Replica> replica) {
        super("kv-");
        this.replica = replica;
    }

    @Override
    public CompletionStage<KvResult> write(KvCommand.Kind kind, MessageLite request) {
        return call(current -> current.write(Caller.SERVER, kind, request).thenApply(result -> {
            seenRevision.accumulateAndGet(result.revision(), Math::max);
            return result;
        }));
    }

    @Override
    public <T> CompletionStage<T> read(boolean linearizable, boolean scans, Function<KvStore, T> reader) {
        Replica.Freshness freshness = linearizable ? Replica.Freshness.LINEARIZABLE : Replica.Freshness.LOCAL;
        Replica.Length length = scans ? Replica.Length.LONG : Replica.Length.SHORT;
        return call(current -> {
            if (!linearizable && !current.hasCaughtUp()) {
                throw current.incomplete();
            }
            return ServerReads.read(current, freshness, length, store -> {
                T value = reader.apply(store);
                seenRevision.accumulateAndGet(store.currentRevision(), Math::max);
                return value;
            });
        });
    }

    @Override
    public CompletionStage<Long> renew(long lease) {
        return call(current -> current.renew(Caller.SERVER, lease));
    }

    private <T> CompletionStage<T> call(Function<Replica, CompletionStage<T>> request) {
        RuntimeException stopped = stopCause();
        if (stopped != null) {
            return CompletableFuture.failedFuture(stopped);
        }
        return CompletableFuture.completedFuture(replica.get())
                .thenCompose(request)
                .exceptionally(failure -> {
                    Throwable cause = Failures.unwrap(failure);
                    throw new CompletionException(
                            cause instanceof StoreClosedException
                                    ? ReplicaException.stopped("this member is stopping or restarting")
                                    : cause);
                });
    }

    @Override
    public long revision() {
        try {
            Replica current = replica.get();
            boolean hasCaughtUp = current.hasCaughtUp();
            long revision = current.revision();
            long seen = seenRevision.accumulateAndGet(revision, Math::max);
            return hasCaughtUp ? revision : seen; // A discarded store may have been ahead of the cluster.
        } catch (StoreClosedException e) {
            return seenRevision.get();
        }
    }

    @Override
    public WatchStream watch(WatchListener listener) {
        return replica.get().watch(Caller.SERVER, listener);
    }

    @Override
    public boolean isReady() {
        return replica.get().raftStatus().hasLeader();
    }

    @Override
    public RuntimeException unavailable(String message) {
        return ReplicaException.timedOut(message);
    }

    @Override
    public RuntimeException toException(KvResult error) {
        return RefusedException.of(error.error(), error.errorMessage());
    }

    /** Ends all watches, leases and lock requests, and rejects further requests with the given message. */
    public void stop(String message) {
        stop(ReplicaException.stopped(message));
    }
}
