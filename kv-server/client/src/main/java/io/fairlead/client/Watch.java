package io.fairlead.client;

/** A registered listener. */
public interface Watch extends AutoCloseable {
    /** Removes the listener. A call that is in progress is completed. */
    @Override
    void close();
}
