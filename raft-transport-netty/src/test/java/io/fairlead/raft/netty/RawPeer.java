package io.fairlead.raft.netty;

import io.fairlead.raft.message.RaftMessage;
import io.fairlead.raft.netty.codec.FrameAssembler;
import io.fairlead.raft.netty.codec.HandshakeCodec;
import io.fairlead.raft.netty.codec.HandshakeRefusal;
import io.fairlead.raft.netty.codec.Hello;
import io.fairlead.raft.netty.codec.HelloReply;
import io.fairlead.raft.netty.codec.MessageEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Simulates a peer with plain sockets, so that tests can send invalid data or stay silent. */
final class RawPeer {
    private RawPeer() {}

    /** Connects to a member. */
    static Socket dial(String address) throws IOException {
        Address parsed = Address.parse(address);
        Socket socket = new Socket(parsed.host(), parsed.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Returns a valid handshake request from member {@code from} to member {@code to}. */
    static Hello handshakeRequest(long from, long to) {
        return new Hello(1, 1, 0, Nodes.CLUSTER, from, 0, to, 0, "", 0);
    }

    static byte[] encode(Hello hello) {
        ByteBuf bytes = Unpooled.buffer();
        HandshakeCodec.encode(hello, bytes);
        return ByteBufUtil.getBytes(bytes);
    }

    static byte[] encode(RaftMessage message) {
        ByteBuf bytes = Unpooled.buffer();
        new MessageEncoder().encode(1, message, Integer.MAX_VALUE, bytes);
        return ByteBufUtil.getBytes(bytes);
    }

    /** Reads a handshake frame, including the magic number before it. */
    static byte[] readHandshake(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] head = new byte[8];
        in.readFully(head);
        int length = Unpooled.wrappedBuffer(head).getInt(4);
        byte[] rest = new byte[4 + length];
        in.readFully(rest);
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(head, rest));
    }

    /** Waits until the other side closes the connection. */
    static void awaitClose(Socket socket) throws IOException {
        try {
            while (socket.getInputStream().read() >= 0) {
                // Discard all data until the end of the stream.
            }
        } catch (SocketException reset) {
            // A reset also means that the connection is closed.
        }
    }

    /**
     * A peer with small receive buffers that accepts every handshake. It reads the urgent lane normally, and the other
     * lanes slowly or not at all.
     */
    static final class StalledPeer implements AutoCloseable {
        private final long memberId;
        private final ServerSocket server = new ServerSocket();
        private final List<Socket> sockets = new CopyOnWriteArrayList<>();
        private final AtomicLong urgentBytes = new AtomicLong();

        private final AtomicLong bulkBytes = new AtomicLong();
        private final int bytesPerSecond;

        StalledPeer(long memberId) throws IOException {
            this(memberId, 0);
        }

        StalledPeer(long memberId, int bytesPerSecond) throws IOException {
            this.memberId = memberId;
            this.bytesPerSecond = bytesPerSecond;
            server.setReceiveBufferSize(bytesPerSecond == 0 ? 4096 : 256 << 10);
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            runInBackground(() -> {
                while (true) {
                    Socket socket = server.accept();
                    sockets.add(socket);
                    runInBackground(() -> serveConnection(socket));
                }
            });
        }

        private void serveConnection(Socket socket) throws IOException {
            AtomicBoolean urgent = new AtomicBoolean();
            new FrameAssembler(4096)
                    .readFrames(
                            Unpooled.wrappedBuffer(readHandshake(socket)),
                            frame ->
                                    urgent.set(HandshakeCodec.decodeHello(frame).lane() == 0));
            ByteBuf reply = Unpooled.buffer();
            HandshakeCodec.encode(
                    new HelloReply(HandshakeRefusal.NONE, "", 1, 0, Nodes.CLUSTER, memberId, 0, 64 << 20, 0), reply);
            socket.getOutputStream().write(ByteBufUtil.getBytes(reply));
            while (urgent.get() && socket.getInputStream().read() >= 0) {
                urgentBytes.incrementAndGet();
            }
            if (!urgent.get() && bytesPerSecond > 0) {
                readSlowly(socket.getInputStream());
            }
        }

        private void readSlowly(InputStream in) throws IOException {
            byte[] buffer = new byte[64 << 10];
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                bulkBytes.addAndGet(read);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(read) / bytesPerSecond);
            }
        }

        /** Returns the number of bytes received on the entry and snapshot connections. */
        long bulkBytesReceived() {
            return bulkBytes.get();
        }

        private interface Work {
            void run() throws IOException;
        }

        private static void runInBackground(Work work) {
            Thread thread = new Thread(
                    () -> {
                        try {
                            work.run();
                        } catch (IOException e) {
                            // The connection was closed, or the test has ended.
                        }
                    },
                    "stalled-peer");
            thread.setDaemon(true);
            thread.start();
        }

        /** Returns the number of bytes received on the connection for urgent messages. */
        long urgentBytesReceived() {
            return urgentBytes.get();
        }

        String address() {
            return "127.0.0.1:" + server.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            server.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
