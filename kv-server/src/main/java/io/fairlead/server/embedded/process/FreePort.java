package io.fairlead.server.embedded.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates ports for test servers. The ports are below the ephemeral range (from 32768 on Linux, from 49152
 * elsewhere), so that an outgoing connection cannot take the port of a member that is stopped or not yet started.
 */
public final class FreePort {
    private static final int COUNT = 2_000;

    /** The first port of this JVM's range. Test JVMs that run in parallel use separate ranges. */
    private static final int FIRST = 15_000 + Integer.getInteger("fork", 0) % 8 * COUNT;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePort() {}

    /** Returns the next unused port of this JVM's range. */
    public static int next() {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no port is free");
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
