package io.fairlead.server.hostile;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;

/** A loopback connection that sends arbitrary bytes. The member may close it, or stop reading, at any time. */
final class RawConnection implements AutoCloseable {
    private final SocketChannel channel = SocketChannel.open();

    RawConnection(int port) throws IOException {
        // A small receive buffer forces the member to hold unread responses. SO_LINGER=0 frees the local port
        // immediately on close.
        channel.setOption(StandardSocketOptions.SO_RCVBUF, 16 << 10);
        channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        channel.configureBlocking(false);
    }

    /** Sends as much as the member accepts. */
    void send(byte[] bytes, Duration timeout) throws IOException {
        int offset = 0;
        do {
            try {
                offset += channel.write(ByteBuffer.wrap(bytes, offset, Math.min(256 << 10, bytes.length - offset)));
            } catch (IOException closedByMember) {
                return;
            }
        } while (offset < bytes.length && awaitChannelReady(SelectionKey.OP_WRITE, timeout));
    }

    /**
     * Reads until {@code isComplete} accepts the text, 64 KiB have arrived, or the connection ends. Returns null on a
     * timeout.
     */
    String readUntil(Predicate<String> isComplete, Duration timeout) throws IOException {
        StringBuilder text = new StringBuilder();
        ByteBuffer buffer = ByteBuffer.allocate(16 << 10);
        while (!isComplete.test(text.toString()) && text.length() < 64 << 10) {
            if (!awaitReadable(timeout)) {
                return null;
            }
            try {
                if (channel.read(buffer.clear()) < 0) {
                    break;
                }
            } catch (IOException closedByMember) {
                break;
            }
            text.append(new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1));
        }
        return text.toString();
    }

    /** Waits until there is something to read, without reading it. */
    boolean awaitReadable(Duration timeout) throws IOException {
        return awaitChannelReady(SelectionKey.OP_READ, timeout);
    }

    private boolean awaitChannelReady(int operation, Duration timeout) throws IOException {
        try (Selector selector = Selector.open()) {
            channel.register(selector, operation);
            return selector.select(timeout.toMillis()) > 0;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
