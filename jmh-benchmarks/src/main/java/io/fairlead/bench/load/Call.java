package io.fairlead.bench.load;

/** A request and the callbacks for its response. The object is reused for subsequent requests. */
public abstract class Call {
    /** The requested operation. */
    protected Operation operation = Operation.PUT;
    /** The scheduled time of the request, as a {@link System#nanoTime} value. Latency is measured from this time. */
    protected long dueNanos;
    /** The time at which the request was passed to the session. */
    protected long sentNanos;

    /**
     * Called when the request has succeeded.
     *
     * @param found false if a read found no key
     */
    public abstract void onResponse(boolean found);

    /**
     * Called when a watched key has changed.
     *
     * @param writtenNanos the time at which the writer sent the change, or 0 for a deletion
     */
    public void onEvent(long writtenNanos) {}

    /** Called when the request has failed or timed out. */
    public abstract void onError(String error);

    /** Returns the time at which the request was passed to the session, which uses it to detect timeouts. */
    public final long sentNanos() {
        return sentNanos;
    }
}
