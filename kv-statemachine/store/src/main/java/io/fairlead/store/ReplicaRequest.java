package io.fairlead.store;

import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.kv.rocks.StorageException;
import io.fairlead.raft.RaftException;
import io.fairlead.store.StoreException.Reason;
import org.jspecify.annotations.Nullable;

/** An operation on the local replica. It is repeated after a failure of Raft or the store that had no effect. */
abstract class ReplicaRequest<T> extends PendingRequests.Request<Replica, T> {
    ReplicaRequest(PendingRequests<Replica> owner, boolean writes, int payloadBytes) {
        super(owner, writes, payloadBytes);
    }

    @Override
    final void attemptFailed(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (writes && cause instanceof RaftException raft && raft.effect() != RaftException.Effect.NONE) {
            fail(Failures.withUnknownOutcome(new StoreException(Reason.UNAVAILABLE, false, cause.getMessage(), cause)));
        } else if (cause instanceof RaftException
                || cause instanceof StoreClosedException
                || cause instanceof StorageException) {
            retry(cause);
        } else {
            fail(cause);
        }
    }

    @Override
    final Reason reasonOfTimeout(@Nullable Throwable last) {
        return last instanceof StorageException ? Reason.FAILED : Reason.UNAVAILABLE;
    }
}
