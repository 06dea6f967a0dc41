package io.fairlead.server.embedded.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * Allocates ports for test servers. The ports are below the ephemeral range (from 32768 on Linux, from 49152
 * elsewhere), so that an outgoing connection cannot take the port of a member that is stopped or not yet started.
 */
public final class FreePort {
    private static final int FIRST = 15_000;
    private static final int RANGES = 17;
    private static final int RANGE_SIZE = 1_000;

    /** The first port of this JVM's range. It stays bound, which keeps other JVMs, also of other builds, out of the range. */
    private static @Nullable ServerSocket claim;

    private static int offset;

    private FreePort() {}

    /** Returns the next unused port of this JVM's range. */
    public static synchronized int next() {
        if (claim == null) {
            claim = claimRange();
        }
        for (int tries = 0; tries < RANGE_SIZE; tries++) {
            int port = claim.getLocalPort() + ++offset % RANGE_SIZE;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no port is free");
    }

    private static ServerSocket claimRange() {
        for (int range = 0; ; range++) {
            try {
                return new ServerSocket(FIRST + range * RANGE_SIZE, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                if (range == RANGES - 1) {
                    throw new IllegalStateException("other processes use all " + RANGES + " ranges of test ports", e);
                }
            }
        }
    }

    /** Returns whether the port can be bound on the loopback address. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false; // The port is in use.
        }
    }
}
