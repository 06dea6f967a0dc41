package io.fairlead.server.hostile;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** A rolling window of connections whose clients neither finish their requests nor read the responses. */
final class AbandonedConnections implements AutoCloseable {
    static final int WINDOW = 200;
    static final Duration TIMEOUT = Duration.ofMillis(20);

    private final Deque<RawConnection> open = new ArrayDeque<>();
    private int total;

    /** Sends the bytes on a new connection, and closes the oldest one if the window is full. */
    RawConnection openAndSend(int port, byte[] bytes) throws IOException {
        RawConnection connection = new RawConnection(port);
        open.add(connection);
        total++;
        connection.send(bytes, TIMEOUT);
        if (open.size() > WINDOW) {
            open.remove().close();
        }
        return connection;
    }

    int totalOpened() {
        return total;
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            open.remove().close();
        }
    }
}
