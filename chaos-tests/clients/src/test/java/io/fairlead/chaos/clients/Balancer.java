package io.fairlead.chaos.clients;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP load balancer on a loopback address, with faults. */
final class Balancer implements AutoCloseable {
    /** How many of the next connections reach a server that hangs. */
    final AtomicInteger hungConnections = new AtomicInteger();

    /** The response that exceeds this number of further bytes stalls. */
    final AtomicLong bytesUntilStall = new AtomicLong(Long.MAX_VALUE);

    final AtomicLong responseBytes = new AtomicLong();

    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Link> links = new CopyOnWriteArrayList<>();

    Balancer(String address, List<Integer> ports) throws IOException {
        listener = new ServerSocket(0, 50, InetAddress.getAllByName(address)[0]);
        var unused = threads.submit(() -> {
            for (int turn = 0; ; turn++) {
                Socket client = listener.accept();
                try {
                    new Link(client, new Socket(InetAddress.getLoopbackAddress(), ports.get(turn % ports.size())))
                            .start();
                } catch (IOException serverIsDown) {
                    client.close();
                }
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The open connections still deliver requests, but no responses. */
    void loseResponses() {
        links.forEach(link -> link.isMuted = true);
    }

    /** The open connections keep their requests until {@code released} completes, as a paused server does. */
    void holdRequests(CompletableFuture<?> released) {
        links.forEach(link -> link.gate = released);
    }

    List<Integer> connectedPorts() {
        return links.stream().map(link -> link.server.getPort()).toList();
    }

    void disconnect() throws IOException {
        for (Link link : links) {
            link.client.close();
            link.server.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        disconnect();
        threads.shutdown();
    }

    private final class Link {
        final Socket client;
        final Socket server;
        volatile boolean isMuted = hungConnections.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        volatile CompletableFuture<?> gate = CompletableFuture.completedFuture(true);

        Link(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void start() {
            links.add(this);
            threads.execute(() -> copy(client, server, true));
            threads.execute(() -> copy(server, client, false));
        }

        private void copy(Socket from, Socket to, boolean isRequest) {
            byte[] buffer = new byte[1 << 14];
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                for (int size = from.getInputStream().read(buffer);
                        size > 0;
                        size = from.getInputStream().read(buffer)) {
                    gate.join();
                    if (isRequest || passes(size)) {
                        to.getOutputStream().write(buffer, 0, size);
                    }
                }
            } catch (IOException expected) {
                // One side has closed the connection.
            } finally {
                links.remove(this);
            }
        }

        private boolean passes(int size) {
            responseBytes.addAndGet(size);
            if (bytesUntilStall.addAndGet(-size) < 0) {
                bytesUntilStall.set(Long.MAX_VALUE);
                isMuted = true;
            }
            return !isMuted;
        }
    }
}
