package io.fairlead.store.shedlock;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A TCP proxy on the loopback address that can lose a request, or its response. */
final class FaultyProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile @Nullable Fault fault;
    private volatile boolean isDown;

    private record Fault(String text, boolean isDelivered, Runnable meanwhile) {}

    FaultyProxy(URI server) throws IOException {
        var unused = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket upstream = new Socket(server.getHost(), server.getPort());
                AtomicBoolean isMuted = new AtomicBoolean();
                threads.execute(() -> copy(client, upstream, true, isMuted));
                threads.execute(() -> copy(upstream, client, false, isMuted));
            }
        });
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** At the next request that contains a text, drops all responses, runs an action, and breaks the connection. */
    void breakAt(String text, boolean isDelivered, Runnable meanwhile) {
        fault = new Fault(text, isDelivered, meanwhile);
    }

    boolean hasBroken() {
        return fault == null;
    }

    void setDown(boolean down) {
        isDown = down;
    }

    private void copy(Socket from, Socket to, boolean isRequest, AtomicBoolean isMuted) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 16];
            for (int size; (size = from.getInputStream().read(buffer)) > 0 && !isDown; ) {
                String text = new String(buffer, 0, size, StandardCharsets.ISO_8859_1);
                Fault next = fault;
                if (isRequest && next != null && text.contains(next.text())) {
                    fault = null;
                    isMuted.set(true);
                    to.getOutputStream().write(buffer, 0, next.isDelivered() ? size : 0);
                    next.meanwhile().run();
                    return;
                }
                to.getOutputStream().write(buffer, 0, isMuted.get() ? 0 : size);
            }
        } catch (IOException expected) {
            // The other direction has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
