package io.fairlead.chaos.real;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/** A TCP proxy in front of a member's peer port, which applies the faults of each {@link Link} to the traffic. */
final class Relay implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int BACKLOG = 128;

    private final Network network;
    private final Member member;
    private final ServerSocket server;

    /** A task that runs on its own thread until its socket is closed. */
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** Creates the proxy and binds its listening socket. */
    Relay(Network network, Member member) throws IOException {
        this.network = network;
        this.member = member;
        this.server = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    int port() {
        return server.getLocalPort();
    }

    void start() {
        start("relay-" + member, () -> {
            while (true) {
                Socket dialled = server.accept();
                start("to-" + member, () -> connect(dialled));
            }
        });
    }

    private static void start(String name, Task task) {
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

    private void connect(Socket dialled) throws IOException, InterruptedException {
        try (dialled) {
            Optional<Member> sender = network.whoDialled(dialled);
            if (sender.isPresent()) {
                Link there = network.link(sender.get(), member);
                Link back = network.link(member, sender.get());
                there.pass();
                try (Socket accepted = new Socket(InetAddress.getLoopbackAddress(), member.peerPort())) {
                    start("from-" + member, () -> carry(accepted, dialled, back));
                    carry(dialled, accepted, there);
                }
            }
        }
    }

    /**
     * Copies data between two sockets, and closes both when either closes. Members do not use half-open connections.
     */
    private static void carry(Socket from, Socket to, Link link) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        link.add(to);
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            int read = in.read(buffer);
            while (read >= 0) {
                link.pass();
                out.write(buffer, 0, read);
                read = in.read(buffer);
            }
            link.pass();
        } finally {
            link.remove(to);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
