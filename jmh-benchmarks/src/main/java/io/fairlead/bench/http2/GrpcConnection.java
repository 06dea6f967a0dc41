package io.fairlead.bench.http2;

import io.fairlead.bench.load.Call;
import io.fairlead.bench.load.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements the subset of HTTP/2 (RFC 9113) that gRPC calls to a trusted server need. Working directly on bytes was
 * measured to take half the CPU time of a general codec. Requests that are sent while responses are handled are flushed
 * together afterward.
 *
 * <p><b>Threads:</b> confined to the channel's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty futures can be ignored: a failed operation closes the channel.
final class GrpcConnection extends ChannelInboundHandlerAdapter {
    private static final int WINDOW = 1 << 30;
    private static final int OUT_BYTES = 1 << 16;
    /** The error for a {@link Operation#GRANT} of an existing lease, which this client treats as success. */
    private static final String LEASE_EXISTS = "lease already exists";

    private final String authority;
    private final String token;
    private final CompletableFuture<GrpcConnection> ready = new CompletableFuture<>();
    private final ResponseHeaders responseHeaders = new ResponseHeaders();
    private final UnaryStreamTable streams = new UnaryStreamTable();
    private final BidiStreamTable bidiStreams = new BidiStreamTable();
    private final FlowController flowController = new FlowController();
    private @Nullable ChannelHandlerContext context;
    private @Nullable RequestHeaders requestHeaders;
    private ByteBuf cumulation = Unpooled.EMPTY_BUFFER;
    private @Nullable ByteBuf out;
    private @Nullable ByteBuf unfinishedBlock;
    private int unfinishedFlags;
    private int nextStream = 1;
    private int maxStreams = Integer.MAX_VALUE;
    private int received;
    private @Nullable String closeReason;

    GrpcConnection(String authority, String token) {
        this.token = token;
        this.authority = authority;
    }

    /** Returns a future that completes when the server's first SETTINGS frame arrives. */
    CompletableFuture<GrpcConnection> whenReady() {
        return ready;
    }

    /** Returns whether the connection is open and below the server's limit on concurrent streams. */
    boolean canOpenStream() {
        return closeReason == null && streams.size() + bidiStreams.size() < maxStreams;
    }

    /** Returns the reason why the connection accepts no more calls, or null if it is open. */
    @Nullable String closeReason() {
        return closeReason;
    }

    /** Starts a call; {@link #canOpenStream} must be true and {@link #ready} complete. */
    void startCall(Operation operation, byte[] message, Call call) {
        if (BidiStreamTable.isStreamingOperation(operation)) {
            sendOnBidiStream(operation, message, call);
            return;
        }
        int stream = openStream(operation);
        streams.add(stream, call, operation == Operation.GET || operation == Operation.SGET);
        flowController.sendAndEndStream(stream, message, message.length, outputBuffer());
    }

    private void sendOnBidiStream(Operation operation, byte[] message, Call call) {
        BidiStream bidiStream = bidiStreams.findStream(operation, call);
        if (bidiStream == null) {
            int stream = openStream(operation);
            flowController.trackOpenStream(stream);
            bidiStream = bidiStreams.registerStream(operation, call, stream);
        }
        bidiStream.registerCall(call);
        flowController.sendOnOpenStream(bidiStream.id, message, message.length, outputBuffer());
    }

    /** Opens a stream with the headers of a request. */
    private int openStream(Operation operation) {
        RequestHeaders headers = requestHeaders;
        if (headers == null || !canOpenStream()) {
            throw new IllegalStateException("not ready for a call");
        }
        int stream = nextStream;
        nextStream += 2;
        ByteBuf target = outputBuffer();
        int frame = target.writerIndex();
        Frames.writeHeader(0, Frames.HEADERS, Frames.END_HEADERS, stream, target);
        headers.writeHeaderBlock(operation, target);
        target.setMedium(frame, target.writerIndex() - frame - Frames.HEADER_BYTES);
        return stream;
    }

    private ByteBuf outputBuffer() {
        ByteBuf present = out;
        if (present == null) {
            present = requireChannelContext().alloc().ioBuffer(OUT_BYTES);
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

    /** Writes the buffered frames to the socket. */
    void flush() {
        ByteBuf full = out;
        if (full != null && full.isReadable()) {
            out = null;
            requireChannelContext().writeAndFlush(full, requireChannelContext().voidPromise());
        }
    }

    /** Fails with a timeout all calls that were sent before {@code limit}, a {@link System#nanoTime} value. */
    void expireCalls(long limit) {
        streams.forEach(stream -> {
            Call call = stream.call;
            if (call != null && call.sentNanos() - limit < 0) {
                Frames.writeRstStream(stream.id, Frames.CANCEL, outputBuffer());
                failCall(stream, "timeout");
            }
        });
        bidiStreams.forEach(bidiStream -> {
            if (bidiStream.hasOverdueRequest(limit)) {
                Frames.writeRstStream(bidiStream.id, Frames.CANCEL, outputBuffer());
                endBidiStream(bidiStream, "timeout");
            }
        });
        flush();
    }

    private void endBidiStream(BidiStream bidiStream, String reason) {
        flowController.onStreamEnd(bidiStream.id);
        bidiStreams.removeStreamAndFailCalls(bidiStream, reason);
    }

    private void failCall(UnaryStreamTable.Stream stream, String error) {
        flowController.onStreamEnd(stream.id);
        streams.remove(stream).onError(error);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        if (ctx.channel().isActive()) {
            sendPreface();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        sendPreface();
    }

    private void sendPreface() {
        Frames.writePreface(WINDOW, outputBuffer());
        flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Http2Exception {
        ByteBuf in = (ByteBuf) message;
        if (cumulation.isReadable()) {
            ByteBuf whole = ctx.alloc().ioBuffer(cumulation.readableBytes() + in.readableBytes());
            whole.writeBytes(cumulation).writeBytes(in);
            cumulation.release();
            in.release();
            in = whole;
        }
        cumulation = Unpooled.EMPTY_BUFFER;
        try {
            readFrames(in);
            if (in.isReadable()) {
                cumulation = in.retain();
            }
        } finally {
            in.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        flush();
    }

    private void readFrames(ByteBuf in) throws Http2Exception {
        while (in.readableBytes() >= Frames.HEADER_BYTES) {
            int at = in.readerIndex();
            int length = in.getUnsignedMedium(at);
            if (in.readableBytes() < Frames.HEADER_BYTES + length) {
                return;
            }
            int type = in.getUnsignedByte(at + 3);
            int flags = in.getUnsignedByte(at + 4);
            int stream = in.getInt(at + 5) & Integer.MAX_VALUE;
            int from = at + Frames.HEADER_BYTES;
            in.readerIndex(from + length);
            onFrame(type, flags, stream, in, from, from + length);
        }
    }

    private void onFrame(int type, int flags, int stream, ByteBuf in, int from, int to) throws Http2Exception {
        switch (type) {
            case Frames.DATA -> onData(flags, stream, in, from, to);
            case Frames.HEADERS -> onHeaders(flags, stream, in, from, to);
            case Frames.CONTINUATION -> onContinuation(flags, stream, in, from, to);
            case Frames.RST_STREAM -> onStreamReset(stream, in.getInt(from));
            case Frames.SETTINGS -> onSettings(flags, in, from, to);
            case Frames.PING -> {
                if ((flags & Frames.ACK) == 0) {
                    Frames.writePingAck(in.getLong(from), outputBuffer());
                }
            }
            case Frames.GOAWAY -> onGoAway(in, from, to);
            case Frames.WINDOW_UPDATE ->
                flowController.onWindowUpdate(stream, in.getInt(from) & Integer.MAX_VALUE, outputBuffer());
            default -> {
                // Unknown frames are ignored (RFC 9113, section 4.1).
            }
        }
    }

    private void onData(int flags, int id, ByteBuf in, int from, int to) {
        received += to - from;
        if (received > WINDOW / 2) {
            Frames.writeWindowUpdate(0, received, outputBuffer());
            received = 0;
        }
        UnaryStreamTable.Stream stream = streams.get(id);
        if (stream == null) {
            onBidiStreamData(flags, id, in, from, to);
            return;
        }
        int start = (flags & Frames.PADDED) != 0 ? from + 1 : from;
        if (!stream.messageSeen && to - start >= 5) {
            stream.messageSeen = true;
            stream.found = !stream.read || EtcdRequests.rangeResponseHasKey(in, start + 5, to);
        }
        if ((flags & Frames.END_STREAM) != 0) {
            failCall(stream, "ended without a status");
        }
    }

    private void onBidiStreamData(int flags, int id, ByteBuf in, int from, int to) {
        BidiStream bidiStream = bidiStreams.get(id);
        if (bidiStream == null) {
            return;
        }
        boolean padded = (flags & Frames.PADDED) != 0;
        bidiStream.onData(in, padded ? from + 1 : from, padded ? to - in.getUnsignedByte(from) : to);
        int taken = bidiStream.takeByteCountForWindowUpdate(WINDOW / 2);
        if (taken > 0) {
            Frames.writeWindowUpdate(id, taken, outputBuffer());
        }
        if ((flags & Frames.END_STREAM) != 0) {
            endBidiStream(bidiStream, "ended without a status");
        }
    }

    private void onHeaders(int flags, int id, ByteBuf in, int from, int to) throws Http2Exception {
        int start = from;
        int end = to;
        if ((flags & Frames.PADDED) != 0) {
            end -= in.getUnsignedByte(from);
            start += 1;
        }
        if ((flags & Frames.PRIORITY) != 0) {
            start += 5;
        }
        if ((flags & Frames.END_HEADERS) == 0) {
            unfinishedFlags = flags;
            unfinishedBlock = requireChannelContext().alloc().buffer().writeBytes(in, start, end - start);
            return;
        }
        onHeaderBlock(id, responseHeaders.readStatus(in, start, end), (flags & Frames.END_STREAM) != 0);
    }

    private void onContinuation(int flags, int id, ByteBuf in, int from, int to) throws Http2Exception {
        ByteBuf block = unfinishedBlock;
        if (block == null) {
            throw new IllegalStateException("CONTINUATION frame without a preceding HEADERS frame");
        }
        block.writeBytes(in, from, to - from);
        if ((flags & Frames.END_HEADERS) != 0) {
            unfinishedBlock = null;
            ResponseHeaders.Status status = responseHeaders.readStatus(block, 0, block.writerIndex());
            block.release();
            onHeaderBlock(id, status, (unfinishedFlags & Frames.END_STREAM) != 0);
        }
    }

    private void onHeaderBlock(int id, ResponseHeaders.Status status, boolean end) {
        UnaryStreamTable.Stream stream = streams.get(id);
        if (stream == null) {
            BidiStream bidiStream = bidiStreams.get(id);
            if (bidiStream != null && end) {
                endBidiStream(bidiStream, GrpcStatus.statusCodeName(status.grpcStatus()) + " " + status.message());
            }
            return;
        }
        if (status.httpStatus() != ResponseHeaders.ABSENT) {
            stream.httpStatus = status.httpStatus();
        }
        if (!end) {
            return;
        }
        flowController.onStreamEnd(id);
        if (status.grpcStatus() == 0 && stream.messageSeen) {
            boolean found = stream.found;
            streams.remove(stream).onResponse(found);
        } else if (status.message().endsWith(LEASE_EXISTS)) {
            streams.remove(stream).onResponse(true);
        } else if (status.grpcStatus() > 0) {
            failCall(stream, GrpcStatus.statusCodeName(status.grpcStatus()) + " " + status.message());
        } else {
            failCall(stream, "HTTP status " + stream.httpStatus + " without a response message");
        }
    }

    private void onStreamReset(int id, int error) {
        UnaryStreamTable.Stream stream = streams.get(id);
        if (stream != null) {
            failCall(stream, "reset by the server, error " + error);
        }
        BidiStream bidiStream = bidiStreams.get(id);
        if (bidiStream != null) {
            endBidiStream(bidiStream, "reset by the server, error " + error);
        }
    }

    private void onSettings(int flags, ByteBuf in, int from, int to) {
        if ((flags & Frames.ACK) != 0) {
            return;
        }
        int tableBytes = 4096;
        for (int at = from; at + 6 <= to; at += 6) {
            long value = in.getUnsignedInt(at + 2);
            switch (in.getUnsignedShort(at)) {
                case Frames.SETTINGS_HEADER_TABLE_SIZE -> tableBytes = (int) Math.min(value, 4096);
                case Frames.SETTINGS_MAX_CONCURRENT_STREAMS -> maxStreams = (int) Math.min(value, Integer.MAX_VALUE);
                case Frames.SETTINGS_INITIAL_WINDOW_SIZE -> flowController.onInitialWindow(value, outputBuffer());
                default -> {
                    // The other settings limit features that this client does not use.
                }
            }
        }
        Frames.writeSettingsAck(outputBuffer());
        if (requestHeaders == null) {
            requestHeaders = new RequestHeaders(authority, token, tableBytes);
            ready.complete(this);
        }
    }

    private void onGoAway(ByteBuf in, int from, int to) {
        String reason = in.toString(from + 8, to - from - 8, StandardCharsets.US_ASCII);
        closeReason = "goaway " + in.getInt(from + 4) + " " + reason;
        if (streams.size() + bidiStreams.size() == 0) {
            requireChannelContext().close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (closeReason == null) {
            closeReason = "connection lost";
        }
        if (cumulation.isReadable()) {
            cumulation.release();
            cumulation = Unpooled.EMPTY_BUFFER;
        }
        ByteBuf unsent = out;
        if (unsent != null) {
            unsent.release();
            out = null;
        }
        ready.completeExceptionally(new IOException(closeReason));
        streams.forEach(stream -> failCall(stream, "connection lost"));
        bidiStreams.forEach(bidiStream -> endBidiStream(bidiStream, "connection lost"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (closeReason == null) {
            closeReason = "connection lost: " + cause;
        }
        ctx.close();
    }
}
