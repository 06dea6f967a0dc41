package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Writes the headers, messages and trailers of one gRPC stream. All pending data that the flow-control windows allow is
 * written as one buffer, into which the message parts are copied once.
 *
 * <p>Netty's flow controller sees this as a single item that grows while it is queued ({@link #merge}).
 *
 * <p><b>Threads:</b> {@link Responses}' methods any; all else on the connection's event loop.
 */
final class GrpcStreamWriter implements Responses, Http2RemoteFlowController.FlowControlled {
    /** The size of the frames around one small message, once their headers are in the HPACK table. */
    static final int FRAME_OVERHEAD_BYTES = 32;

    /**
     * Go's client also reports INTERNAL for a reset in the middle of a message, if it reads that before its own timer
     * has fired. This leaves it the time to report the deadline, and to reset the stream itself.
     */
    private static final long CANCEL_DELAY_MILLIS = 1_000;

    private static final int HEADERS_RESERVE_BYTES = 64;
    private static final int SHARED_PAYLOAD_BYTES = 4 << 10;
    private static final int ITEM_OVERHEAD_BYTES = 128;
    private static final int TRAILER_FLAGS = Http2Flags.END_HEADERS | Http2Flags.END_STREAM;
    private static final byte[][] NO_PARTS = {};
    private static final AtomicLongFieldUpdater<GrpcStreamWriter> UNREAD =
            AtomicLongFieldUpdater.newUpdater(GrpcStreamWriter.class, "unread");

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final GrpcStream call;
    private final AtomicLong pendingBytes = new AtomicLong();
    /** The pending bytes that are charged to {@link UnreadResponses}; released when nothing is pending. */
    private volatile long unread;

    private volatile boolean hasEnded;

    private final MessageWriter messages = new MessageWriter();
    private @Nullable Item itemToMerge;
    private @Nullable List<SharedPayloads.Hold> holds;
    private boolean isEnqueued;
    private boolean headersSent;
    private @Nullable RpcError status;
    private @Nullable ChannelFuture lastWrite;
    private @Nullable Queue<Runnable> whenDrained;

    /** A message or chunk, the final status, or both. An item with neither only sends the headers. */
    private static final class Item extends MessageWriter.Message {
        private final GrpcStreamWriter writer;
        private final @Nullable RpcError status;
        /** The last part of a message that has several. */
        private final byte @Nullable [] payload;

        Item(GrpcStreamWriter writer, byte[][] parts, int length, int bytes, @Nullable RpcError status) {
            super(parts, length, bytes);
            this.writer = writer;
            this.payload = parts.length > 1 ? parts[parts.length - 1] : null;
            this.status = status;
        }

        Item(GrpcStreamWriter writer, @Nullable RpcError status) {
            this(writer, NO_PARTS, CONTINUATION, 0, status);
        }

        @Override
        void write() {
            writer.add(this);
        }
    }

    GrpcStreamWriter(GrpcConnection connection, Http2Stream stream, GrpcStream call) {
        this.connection = connection;
        this.stream = stream;
        this.call = call;
    }

    // ------------------------------------------------------------------------------------------ from any thread

    /** Sends the headers ahead of the first message, because some clients wait for them. */
    void sendHeaders() {
        connection.loop().responseQueue().push(new Item(this, null));
    }

    @Override
    public void send(byte[]... parts) {
        push(null, parts);
    }

    /** Sends a message and ends the call with status OK. */
    void sendLast(byte[] message) {
        push(GrpcHeaders.OK, message);
    }

    /** Sends the first chunk of a message whose total size is {@code length}. */
    void sendFirstChunk(int length, byte[] chunk) {
        push(chunk.length + MessageReader.PREFIX_BYTES, length, null, chunk);
    }

    /** Sends the next chunk of the current message. */
    void sendNextChunk(byte[] chunk) {
        push(chunk.length, MessageWriter.Message.CONTINUATION, null, chunk);
    }

    private void push(@Nullable RpcError end, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length = Math.addExact(length, part.length);
        }
        push(length + MessageReader.PREFIX_BYTES, length, end, parts);
    }

    private void push(int bytes, int length, @Nullable RpcError end, byte[]... parts) {
        if (hasEnded) {
            return;
        }
        pendingBytes.getAndAdd(bytes);
        if (bytes >= UnreadResponses.MIN_COUNTED_BYTES && parts.length == 1) {
            charge(bytes);
        }
        if (end != null) {
            hasEnded = true;
        }
        connection.loop().responseQueue().push(new Item(this, parts, length, bytes, end));
    }

    private void charge(long bytes) {
        UNREAD.getAndAdd(this, bytes);
        connection.outboundBuffer().add(bytes);
    }

    @Override
    public void end() {
        fail(GrpcHeaders.OK);
    }

    @Override
    public void fail(RpcError error) {
        if (!hasEnded) {
            hasEnded = true;
            connection.loop().responseQueue().push(new Item(this, error));
        }
    }

    /** Returns whether the final status has been queued. */
    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public int waitingBytes() {
        return (int) Math.min(Integer.MAX_VALUE, pendingBytes.get());
    }

    @Override
    public void whenDrained(Runnable action) {
        connection.loop().responseQueue().push(new ResponseQueue.Entry() {
            @Override
            void write() {
                runWhenDrained(action);
            }
        });
    }

    // ---------------------------------------------------------------------------------------------- on the loop

    private void runWhenDrained(Runnable action) {
        if (status != null || !isOpen()) {
            return;
        }
        if (pendingBytes.get() == 0) {
            action.run();
        } else {
            if (whenDrained == null) {
                whenDrained = new ArrayDeque<>(1);
            }
            whenDrained.add(action);
        }
    }

    private void add(Item item) {
        if (status != null || !isOpen()) {
            releaseBytes(item.bytes()); // the call has ended, was cancelled, or lost its connection
            return;
        }
        if (!messages.hasCapacityFor(item.bytes())) {
            releaseBytes(item.bytes());
            connection.reset(stream, Http2Error.ENHANCE_YOUR_CALM);
            return;
        }
        Http2Error reset = item.status != null && messages.isWithinMessage() ? resetCode(item.status) : null;
        if (reset != null) {
            long delay = reset == Http2Error.CANCEL ? CANCEL_DELAY_MILLIS : 0;
            var unused =
                    connection.context().executor().schedule(() -> resetIfOpen(reset), delay, TimeUnit.MILLISECONDS);
            return;
        }
        chargeIfBacklogged(item);
        if (isEnqueued) {
            itemToMerge = item;
            controller().addFlowControlled(stream, this);
        } else {
            append(item);
            if (!headersSent && GrpcHeaders.OK.equals(item.status) && item.bytes() <= UnaryResponseBatch.MAX_BYTES) {
                connection.unaryBatch().add(this);
            } else {
                enqueueFlowControlled();
            }
        }
        connection.flushSoon();
        if (item.status != null) {
            status = item.status;
            call.onClosed();
        }
    }

    private void resetIfOpen(Http2Error code) {
        if (isOpen()) {
            connection.reset(stream, code);
            connection.flushSoon();
        }
    }

    /**
     * Returns the HTTP/2 error code from which clients derive this status, if there is one. Go's client reports
     * INTERNAL for any trailers that arrive in the middle of a message.
     */
    private @Nullable Http2Error resetCode(RpcError error) {
        if (error.code() == Code.DEADLINE_EXCEEDED || call.isCancelled()) {
            return Http2Error.CANCEL;
        }
        return error.code() == Code.RESOURCE_EXHAUSTED ? Http2Error.ENHANCE_YOUR_CALM : null;
    }

    /**
     * Counts a message that {@link #push} has not: a small one that queues behind others, or a watch event. The last
     * part of an event is shared by all its watchers, so it is counted once.
     */
    private void chargeIfBacklogged(Item item) {
        boolean isEvent = item.payload != null;
        if (item.payload != null && item.bytes() >= SHARED_PAYLOAD_BYTES) {
            if (holds == null) {
                holds = new ArrayList<>(2);
            }
            holds.add(connection.dispatcher().memory().sharedPayloads().hold(item.payload, connection::close));
        } else if (messages.size() > UnreadResponses.MIN_COUNTED_BYTES
                && (isEvent || item.bytes() < UnreadResponses.MIN_COUNTED_BYTES)) {
            charge((long) item.bytes() + ITEM_OVERHEAD_BYTES);
        }
    }

    /** Queues the pending data with the flow controller. */
    void enqueueFlowControlled() {
        if (isOpen()) {
            isEnqueued = true;
            controller().addFlowControlled(stream, this);
        } else {
            drop();
        }
    }

    /** Returns whether the stream is open and its window can take all pending data. */
    boolean canWriteAll() {
        return isOpen() && size() <= controller().windowSize(stream);
    }

    /** Writes all pending data and the trailers. */
    void writeAll(ByteBuf out, HeaderBlockEncoder blocks) throws Http2Exception {
        int bytes = size();
        writeFrames(out, blocks, bytes, UnaryResponseBatch.MAX_BYTES, status);
        releaseBytes(bytes);
    }

    /** Closes the local side of the stream after the trailers have been written. */
    void close(ChannelFuture written) {
        connection.http2().closeStreamLocal(stream, written);
        if (call.isStreaming()) {
            call.resetIfClientStillSending();
        }
    }

    private void drop() {
        releaseBytes(messages.size());
        messages.clear();
        whenDrained = null;
    }

    private Http2RemoteFlowController controller() {
        return connection.http2().encoder().flowController();
    }

    /** Accounts for bytes that were written or dropped. Returns true if nothing is pending any more. */
    private boolean releaseBytes(int bytes) {
        boolean isDrained = pendingBytes.addAndGet(-bytes) == 0;
        if (unread > 0) {
            connection.outboundBuffer().markProgress(bytes);
            if (isDrained) {
                connection.outboundBuffer().remove(UNREAD.getAndSet(this, 0));
            }
        }
        if (holds != null) {
            holds.forEach(isDrained ? SharedPayloads.Hold::close : hold -> hold.markProgress(bytes));
            holds = isDrained ? null : holds;
        }
        return isDrained;
    }

    private boolean isOpen() {
        return stream.state() == Http2Stream.State.OPEN || stream.state() == Http2Stream.State.HALF_CLOSED_REMOTE;
    }

    private void append(Item item) {
        if (item.bytes() > 0) { // headers and trailers are not flow-controlled
            messages.add(item);
        }
    }

    // ------------------------------------------------------------------------------- for Netty's flow controller

    @Override
    public boolean merge(ChannelHandlerContext context, Http2RemoteFlowController.FlowControlled next) {
        append(requireNonNull(itemToMerge));
        itemToMerge = null;
        return true;
    }

    @Override
    public int size() {
        return messages.size();
    }

    @Override
    public void write(ChannelHandlerContext context, int allowedBytes) {
        int now = Math.min(allowedBytes, messages.size());
        RpcError end = now == messages.size() ? status : null;
        int maxFrame =
                connection.http2().encoder().configuration().frameSizePolicy().maxFrameSize();
        int frames = (now + maxFrame - 1) / maxFrame;
        ByteBuf out =
                context.alloc().ioBuffer(now + frames * Http2CodecUtil.FRAME_HEADER_LENGTH + 2 * HEADERS_RESERVE_BYTES);
        try {
            writeFrames(out, new HeaderBlockEncoder(connection.headersEncoder()), now, maxFrame, end);
        } catch (Http2Exception e) {
            out.release();
            connection.http2().onError(context, true, e);
            return;
        }
        if (end != null) {
            lastWrite = context.write(out);
        } else {
            ChannelFuture unused = context.write(out, context.voidPromise());
        }
        boolean isDrained = releaseBytes(now);
        call.onSent();
        if (isDrained && whenDrained != null) {
            Queue<Runnable> drained = whenDrained;
            whenDrained = null;
            drained.forEach(this::whenDrained);
        }
    }

    private void writeFrames(ByteBuf out, HeaderBlockEncoder blocks, int bytes, int maxFrame, @Nullable RpcError end)
            throws Http2Exception {
        if (end != null && bytes == 0 && !headersSent) {
            writeHeaders(out, blocks, GrpcHeaders.trailersOnly(end), TRAILER_FLAGS);
            return;
        }
        if (!headersSent) {
            writeHeaders(out, blocks, GrpcHeaders.RESPONSE_HEADERS, Http2Flags.END_HEADERS);
        }
        for (int left = bytes; left > 0; left -= Math.min(maxFrame, left)) {
            int length = Math.min(maxFrame, left);
            out.writeInt(length << Byte.SIZE | Http2FrameTypes.DATA)
                    .writeByte(0)
                    .writeInt(stream.id());
            messages.copyTo(out, length);
        }
        if (end != null) {
            writeHeaders(out, blocks, GrpcHeaders.trailers(end), TRAILER_FLAGS);
        }
    }

    private void writeHeaders(ByteBuf out, HeaderBlockEncoder blocks, Http2Headers headers, int flags)
            throws Http2Exception {
        int start = out.writerIndex();
        out.writeInt(0).writeByte(flags).writeInt(stream.id());
        blocks.write(stream.id(), headers, out);
        int length = out.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH;
        out.setInt(start, length << Byte.SIZE | Http2FrameTypes.HEADERS);
        if (!headersSent) {
            headersSent = true;
            stream.headersSent(false);
        }
    }

    @Override
    public void writeComplete() {
        isEnqueued = false;
        if (lastWrite != null) {
            close(lastWrite);
        }
    }

    /** Drops the pending data, because the stream closed before it could be written. */
    @Override
    public void error(ChannelHandlerContext context, @Nullable Throwable cause) {
        drop();
    }
}
