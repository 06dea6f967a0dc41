package io.fairlead.bench.load;

/** A connection to a server, which can have many calls in flight. It is confined to its event loop. */
public interface Session {
    /** Sends a request, at the next {@link #flush} at the latest. The call may end before this returns. */
    void sendRequest(Operation operation, long key, Call call);

    /**
     * Writes the buffered requests to the socket. Requests that are sent from a response callback are flushed
     * automatically.
     */
    void flush();

    /** Closes the connection and fails the calls in flight. Any thread may call this method. */
    void close();
}
