package io.fairlead.bench.zookeeper;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.RequestTemplate;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper session, in which responses arrive in request order. Writing a missing node creates it. A linearizable
 * read is a {@code sync} followed by a read, because ZooKeeper serves reads locally.
 *
 * <p><b>Threads:</b> confined to the channel's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class ZooKeeperConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int CREATE = 1;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int SYNC = 9;
    private static final int PING = 11;
    private static final int PING_XID = -2;
    private static final int NO_NODE = -101;
    private static final int NODE_EXISTS = -110;
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int SEQUENTIAL = 2;
    private static final int ALL_PERMISSIONS = 31;

    private final RequestTemplate path;
    private final RequestTemplate value;
    private final ArrayDeque<PendingRequest> pending = new ArrayDeque<>();
    private final CompletableFuture<ZooKeeperConnection> ready = new CompletableFuture<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf out;
    private boolean connected;
    private boolean closed;
    private int xid;

    /** An in-flight request. The call is null for a {@code sync}, whose response is ignored. */
    private record PendingRequest(
            int type,
            long key,
            Operation operation,
            @Nullable Call call) {}

    ZooKeeperConnection(int keyBytes, int valueBytes) {
        super(true);
        byte[] key = new byte[keyBytes + 1];
        key[0] = '/';
        System.arraycopy(RequestTemplate.keyPlaceholder(keyBytes), 0, key, 1, keyBytes);
        path = new RequestTemplate(key, keyBytes, 0);
        value = new RequestTemplate(RequestTemplate.valuePlaceholder(valueBytes), 1, valueBytes);
    }

    CompletableFuture<ZooKeeperConnection> whenReady() {
        return ready;
    }

    boolean isClosed() {
        return closed;
    }

    void startCall(Operation operation, long key, Call call) {
        switch (operation) {
            case PUT -> writeRequest(SET_DATA, key, operation, call);
            case CREATE -> writeRequest(CREATE, key, operation, call);
            case SGET -> writeRequest(GET_DATA, key, operation, call);
            case GET -> {
                writeRequest(SYNC, key, operation, null);
                writeRequest(GET_DATA, key, operation, call);
            }
            default -> call.onError("not supported by this client");
        }
    }

    private void writeRequest(int type, long key, Operation operation, @Nullable Call call) {
        ByteBuf target = outputBuffer();
        int start = target.writerIndex();
        target.writeInt(0).writeInt(++xid).writeInt(type);
        writeLengthPrefixed(path.fillPlaceholders(key), target);
        switch (type) {
            case SET_DATA -> {
                writeLengthPrefixed(value.fillPlaceholders(key), target);
                target.writeInt(-1);
            }
            case CREATE -> {
                writeLengthPrefixed(value.fillPlaceholders(key), target);
                target.writeInt(1).writeInt(ALL_PERMISSIONS);
                writeLengthPrefixed("world".getBytes(StandardCharsets.US_ASCII), target);
                writeLengthPrefixed("anyone".getBytes(StandardCharsets.US_ASCII), target);
                target.writeInt(operation == Operation.CREATE ? SEQUENTIAL : 0);
            }
            case GET_DATA -> target.writeBoolean(false);
            default -> {
                // A ZooKeeper sync request has no fields after its path.
            }
        }
        target.setInt(start, target.writerIndex() - start - 4);
        pending.add(new PendingRequest(type, key, operation, call));
    }

    private static void writeLengthPrefixed(byte[] bytes, ByteBuf target) {
        target.writeInt(bytes.length).writeBytes(bytes);
    }

    private ByteBuf outputBuffer() {
        ByteBuf present = out;
        if (present == null) {
            present = requireChannelContext().alloc().ioBuffer(1 << 16);
            out = present;
        }
        return present;
    }

    private ChannelHandlerContext requireChannelContext() {
        ChannelHandlerContext present = context;
        if (present == null) {
            throw new IllegalStateException("not in a channel");
        }
        return present;
    }

    void flush() {
        ByteBuf full = out;
        if (full != null && full.isReadable()) {
            out = null;
            requireChannelContext().writeAndFlush(full, requireChannelContext().voidPromise());
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // The connect request: protocol version 0, no last zxid, no session ID, an empty password, and not read-only.
        outputBuffer()
                .writeInt(45)
                .writeInt(0)
                .writeLong(0)
                .writeInt(TIMEOUT_MILLIS)
                .writeLong(0);
        writeLengthPrefixed(new byte[16], outputBuffer());
        outputBuffer().writeBoolean(false);
        flush();
        ctx.executor().schedule(this::sendPingAndReschedule, TIMEOUT_MILLIS / 3, TimeUnit.MILLISECONDS);
    }

    private void sendPingAndReschedule() {
        if (!closed) {
            outputBuffer().writeInt(8).writeInt(PING_XID).writeInt(PING);
            flush();
            requireChannelContext()
                    .executor()
                    .schedule(this::sendPingAndReschedule, TIMEOUT_MILLIS / 3, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
        if (!connected) {
            connected = true;
            ready.complete(this);
            return;
        }
        int responseXid = frame.readInt();
        frame.skipBytes(8);
        int error = frame.readInt();
        if (responseXid < 0) {
            return; // Ignore ping responses and watch events.
        }
        PendingRequest head = pending.remove();
        Call call = head.call;
        if (call == null) {
            return;
        }
        if (error == 0) {
            call.onResponse(true);
        } else if (error == NO_NODE && head.type == SET_DATA) {
            writeRequest(CREATE, head.key, head.operation, call);
        } else if (error == NODE_EXISTS && head.type == CREATE) {
            writeRequest(SET_DATA, head.key, head.operation, call);
        } else if (error == NO_NODE) {
            call.onResponse(false);
        } else {
            call.onError("error " + error);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        flush();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closed = true;
        ByteBuf unsent = out;
        if (unsent != null) {
            unsent.release();
            out = null;
        }
        ready.completeExceptionally(new IOException("connection lost"));
        for (int i = pending.size(); i > 0; i--) {
            Call call = pending.remove().call;
            if (call != null) {
                call.onError("connection lost");
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
