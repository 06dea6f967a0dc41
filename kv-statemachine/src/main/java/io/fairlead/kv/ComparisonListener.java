package io.fairlead.kv;

import io.fairlead.kv.proto.StoreHashRequest;

/**
 * Receives the events of corruption checks, in which members compare the hashes of their stores.
 *
 * <p><b>Threads:</b> called on the applier thread; must not block.
 */
public interface ComparisonListener {
    /**
     * Called when a check requests the hash of every member's store.
     *
     * @param store the current state of the store; the listener must close it
     */
    default void onHashRequested(FrozenStore store) {
        asked(store);
    }

    /** @deprecated Use {@link #onHashRequested(FrozenStore)}. */
    @Deprecated
    default void asked(FrozenStore store) {
        store.close();
    }

    /**
     * Called when a member's hash differs from that of the majority.
     *
     * @param mismatch the member and its hash. It may describe an earlier store of that member, because replaying the
     *     log repeats this call
     */
    default void onMismatch(StoreHashRequest mismatch) {
        found(mismatch);
    }

    /** @deprecated Use {@link #onMismatch(StoreHashRequest)}. */
    @Deprecated
    default void found(StoreHashRequest mismatch) {}

    /** A listener that ignores all events. */
    ComparisonListener NONE = new ComparisonListener() {};
}
