package io.fairlead.server.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The ports of one cluster, which have to be free again when a member comes back. So they lie below those that the system gives to
 * whoever asks for any, and the first of them stays taken, which keeps clusters of other JVMs away from the rest.
 */
final class PortBlock implements AutoCloseable {
    private static final int FIRST = 10_000;
    private static final int SIZE = 40;
    private static final int BLOCKS = 125;

    /** In turn: clients of the last cluster may still be calling. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(BLOCKS));

    private final ServerSocket claim;

    private PortBlock(ServerSocket claim) {
        this.claim = claim;
    }

    /** Takes one in which {@code count} ports are free, less than {@value #SIZE}. */
    static PortBlock take(int count) throws IOException {
        BindException taken = null;
        for (int tries = 0; tries < BLOCKS; tries++) {
            try {
                return at(FIRST + Math.floorMod(NEXT.getAndIncrement(), BLOCKS) * SIZE, count);
            } catch (BindException e) {
                taken = e;
            }
        }
        throw new IOException("too few ports are free from " + FIRST + " to " + (FIRST + BLOCKS * SIZE), taken);
    }

    private static PortBlock at(int first, int count) throws IOException {
        PortBlock block = new PortBlock(bind(first));
        try {
            for (int i = 0; i < count; i++) {
                bind(block.get(i)).close();
            }
            return block;
        } catch (IOException e) {
            block.close();
            throw e;
        }
    }

    private static ServerSocket bind(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    /** One of its ports, counted from 0. */
    int get(int number) {
        return claim.getLocalPort() + 1 + number;
    }

    @Override
    public void close() {
        try {
            claim.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
