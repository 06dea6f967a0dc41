package io.fairlead.chaos.real;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free ports for members. The ports are below the ephemeral range, so that an outgoing connection cannot take the
 * port of a member that is down.
 */
public final class FreePort {
    private static final int COUNT = 1_000;

    /**
     * The first port of this test JVM's own range. All ranges end before 15,000, where the ports of the server tests
     * begin.
     */
    private static final int FIRST = 11_000 + Integer.getInteger("fork", 0) % 4 * COUNT;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePort() {}

    /** Returns a free port. No port is returned twice until the whole range has been used. */
    public static int next() {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no port is free");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false; // The port is in use.
        }
    }
}
