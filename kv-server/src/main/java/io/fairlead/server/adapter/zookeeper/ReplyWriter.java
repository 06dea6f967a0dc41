package io.fairlead.server.adapter.zookeeper;

import io.fairlead.kv.tree.TreeException;
import io.fairlead.kv.tree.TreeException.Reason;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelProgressivePromise;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies and events of one connection, batching each event loop iteration into one buffer. Unlike replies,
 * events have no back pressure: a client that leaves too much unread is disconnected, and catches up when it reconnects.
 */
final class ReplyWriter {
    private static final int FLUSH_THRESHOLD_BYTES = 64 << 10;

    /** One change can fill the buffers of all connections, and they are charged only when they are flushed. */
    private static final int EVENT_FLUSH_THRESHOLD_BYTES = 3 << 10;

    private static final int WRITE_OVERHEAD_BYTES = 256;
    private static final int CONNECTED = 3;

    private final Channel channel;
    private final ConnectionStats stats;
    private final MemoryBudget budget;
    private final MemoryBudget.Account unread;
    private final String client;
    private @Nullable ByteBuf buffer;

    ReplyWriter(Channel channel, ConnectionStats stats, MemoryBudget budget, String client) {
        this.channel = channel;
        this.stats = stats;
        this.budget = budget;
        this.client = client;
        unread = budget.open(MemoryBudget.Use.RESPONSES, this::disconnect);
    }

    /** Throws if a reply of this size may not be built. */
    void checkSize(long bytes) {
        budget.checkResponseSize(bytes);
    }

    /** Writes a reply, or an error reply if {@code body} throws a {@link TreeException} or exceeds a limit. */
    void reply(int xid, long zxid, Consumer<ByteBuf> body) {
        stats.recordReply(xid, zxid);
        writeFrame(out -> {
            int error = out.writeInt(xid).writeLong(zxid).writerIndex();
            try {
                body.accept(out.writeInt(0));
            } catch (TreeException e) {
                out.writerIndex(error).writeInt(e.reason().code());
            } catch (LimitExceededException e) {
                RefusalLog.log(e, client);
                out.writerIndex(error).writeInt(Reason.QUOTA_EXCEEDED.code());
            }
        });
    }

    /** Writes a SASL token, or a failure if there is none. Clients read the token even then. */
    void replySasl(int xid, Optional<String> token) {
        writeFrame(out -> {
            out.writeInt(xid).writeLong(0).writeInt(token.isPresent() ? 0 : Reason.AUTH_FAILED.code());
            token.ifPresentOrElse(text -> Jute.writeString(out, text), () -> out.writeInt(-1));
        });
    }

    void sendEvent(int type, String path, long zxid) {
        reply(-1, zxid, out -> Jute.writeString(out.writeInt(type).writeInt(CONNECTED), path));
        if (buffer != null && buffer.writerIndex() > EVENT_FLUSH_THRESHOLD_BYTES) {
            flush();
        }
    }

    /** Writes the output of a four-letter command, and closes the connection once it is sent. */
    void writeLast(String text) {
        send(ByteBufUtil.writeUtf8(channel.alloc(), text)).addListener(ChannelFutureListener.CLOSE);
    }

    void writeFrame(Consumer<ByteBuf> content) {
        if (buffer == null) {
            channel.eventLoop().execute(this::flush);
            buffer = channel.alloc().ioBuffer(channel.isWritable() ? 4096 : 256);
        }
        ByteBuf out = buffer;
        int start = out.writerIndex();
        try {
            content.accept(out.writeInt(0));
        } catch (RuntimeException e) {
            out.writerIndex(start);
            throw e;
        }
        out.setInt(start, out.writerIndex() - start - Integer.BYTES);
        stats.recordSent();
        if (out.capacity() > FLUSH_THRESHOLD_BYTES) {
            flush();
        }
    }

    void flush() {
        ByteBuf out = buffer;
        buffer = null;
        if (out != null) {
            stats.recordFlush();
            long unreadBytes =
                    channel.bytesBeforeWritable(); // without this buffer: one znode may be as large as the limit
            var unused = send(out);
            if (channel.isOpen() && unreadBytes > ZooKeeperLimits.UNREAD.max()) {
                RefusalLog.exceeded(ZooKeeperLimits.UNREAD, client);
                close();
            }
        }
    }

    /** Sends a buffer, and charges it for as long as the socket has not taken all of it. */
    private ChannelFuture send(ByteBuf out) {
        long bytes = (long) out.capacity() + WRITE_OVERHEAD_BYTES;
        ChannelProgressivePromise sent = channel.newProgressivePromise();
        var unused = channel.writeAndFlush(out, sent);
        if (!sent.isDone()) {
            unread.charge(bytes);
            sent.addListener(new ChannelProgressiveFutureListener() {
                private long reported;

                @Override
                public void operationProgressed(ChannelProgressiveFuture future, long progress, long total) {
                    unread.markProgress(progress - reported);
                    reported = progress;
                }

                @Override
                public void operationComplete(ChannelProgressiveFuture future) {
                    unread.markProgress(reported == 0 ? bytes : 0); // TLS reports no progress
                    unread.release(bytes);
                }
            });
        }
        return sent;
    }

    /** Flushes as much as the socket accepts immediately, then closes the connection. */
    void close() {
        flush();
        disconnect();
    }

    /** May be called on any thread. */
    void disconnect() {
        var unused = channel.close();
    }
}
