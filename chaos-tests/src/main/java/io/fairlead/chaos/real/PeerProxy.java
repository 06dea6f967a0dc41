package io.fairlead.chaos.real;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/** A TCP proxy in front of a port of a member, which applies the faults of each {@link Link} to the traffic. */
final class PeerProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int BACKLOG = 128;

    private final Network network;
    private final Member member;
    private final int targetPort;
    private final ServerSocket server;

    /** A task that runs on its own thread until its socket is closed. */
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Creates the proxy and binds its listening socket. */
    PeerProxy(Network network, Member member, int targetPort) throws IOException {
        this.network = network;
        this.member = member;
        this.targetPort = targetPort;
        this.server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    int port() {
        return server.getLocalPort();
    }

    void start() {
        startDaemonThread("relay-" + member, () -> {
            while (true) {
                Socket inbound = server.accept();
                startDaemonThread("to-" + member, () -> proxyConnection(inbound));
            }
        });
    }

    private static void startDaemonThread(String name, Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // One side closed the connection, which is expected under faults.
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    private void proxyConnection(Socket inbound) throws IOException, InterruptedException {
        try (inbound) {
            Optional<Member> sender = network.findConnectingMember(inbound);
            if (sender.isPresent()) {
                Link requestLink = network.linkBetween(sender.get(), member);
                Link responseLink = network.linkBetween(member, sender.get());
                requestLink.awaitDelivery();
                try (Socket outbound = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
                    startDaemonThread("from-" + member, () -> forwardBytes(outbound, inbound, responseLink));
                    forwardBytes(inbound, outbound, requestLink);
                }
            }
        }
    }

    /**
     * Copies data between two sockets, and closes both when either closes. Members do not use half-open connections.
     */
    private static void forwardBytes(Socket from, Socket to, Link link) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            int read = in.read(buffer);
            while (read >= 0) {
                link.awaitDelivery();
                out.write(buffer, 0, read);
                read = in.read(buffer);
            }
            link.awaitDelivery();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
