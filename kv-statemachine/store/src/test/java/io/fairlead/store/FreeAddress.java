package io.fairlead.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Allocates ports in the same way as kv-server's {@code FreePort}, on which this module cannot depend. */
final class FreeAddress {
    private static final int RANGE_SIZE = 1_000;
    private static final ServerSocket CLAIM = bindFirstFree(15_000, 32_000, RANGE_SIZE);
    private static int last = CLAIM.getLocalPort();

    private FreeAddress() {}

    static String next() {
        return "127.0.0.1:" + nextPort();
    }

    static synchronized int nextPort() {
        try (ServerSocket free = bindFirstFree(last + 1, CLAIM.getLocalPort() + RANGE_SIZE, 1)) {
            last = free.getLocalPort();
            return last;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ServerSocket bindFirstFree(int first, int end, int step) {
        for (int port = first; port < end; port += step) {
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                // The port is in use, so try the next.
            }
        }
        throw new IllegalStateException("no port is free from " + first + " to " + end);
    }
}
