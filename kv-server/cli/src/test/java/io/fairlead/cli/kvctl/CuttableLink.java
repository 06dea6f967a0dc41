package io.fairlead.cli.kvctl;

import io.fairlead.server.common.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/** Forwards a loopback port. While it is cut, connections stay open and carry nothing, as in a network failure. */
final class CuttableLink implements AutoCloseable {
    private static final Executor THREADS = DaemonThreads.perTask("link");

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Socket> clients = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Boolean> healed = CompletableFuture.completedFuture(true);

    CuttableLink(int target) throws IOException {
        THREADS.execute(() -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    clients.add(client);
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                    THREADS.execute(() -> forward(client, server));
                    THREADS.execute(() -> forward(server, client));
                } catch (IOException e) {
                    // The link or its target is closed.
                }
            }
        });
    }

    private void forward(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
                healed.join();
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One end has closed the connection.
        }
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Closes the present connections. */
    void reset() throws IOException {
        for (Socket client : List.copyOf(clients)) {
            client.close();
        }
    }

    void cut() {
        healed = new CompletableFuture<>();
    }

    void heal() {
        healed.complete(true);
    }

    @Override
    public void close() throws IOException {
        heal();
        listener.close();
    }
}
