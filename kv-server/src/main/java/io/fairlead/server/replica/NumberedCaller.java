package io.fairlead.server.replica;

import io.fairlead.kv.remote.WriteNumber;

/** The caller of one write, which the store applies at most once for its number. <b>Threads:</b> any. */
public final class NumberedCaller extends ForwardingCaller {
    final WriteNumber number;
    final boolean isDeferrable;
    private final Runnable onProposed;
    private volatile boolean isProposed;

    /**
     * Creates the caller.
     *
     * @param isDeferrable whether the write may wait briefly for another one
     * @param onProposed runs when the write has passed its admission, so that a later one cannot overtake it
     */
    public NumberedCaller(Caller caller, WriteNumber number, boolean isDeferrable, Runnable onProposed) {
        super(caller);
        this.isDeferrable = isDeferrable;
        this.number = number;
        this.onProposed = onProposed;
    }

    void markProposed() {
        if (!isProposed) {
            isProposed = true;
            onProposed.run();
        }
    }

    /** {@return whether the write has passed its admission} */
    public boolean isProposed() {
        return isProposed;
    }
}
