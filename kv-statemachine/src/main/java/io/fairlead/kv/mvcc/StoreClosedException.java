package io.fairlead.kv.mvcc;

/** Thrown by a read of a store whose Raft group has stopped. Other members can still serve the request. */
public final class StoreClosedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public StoreClosedException() {
        super("the store is closed");
    }
}
