package io.fairlead.cli.kvctl.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.rpc.Code;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call in progress, with any number of messages in both directions. Responses are read from the connection on
 * demand, so a slow reader applies back pressure to the member instead of filling the heap.
 *
 * <p><b>Threads:</b> one thread, which may block, reads the responses; any thread may send and close.
 *
 * @param <A> the response type
 */
public final class ClientStream<A> extends SimpleChannelInboundHandler<Http2StreamFrame> implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;

    private final Endpoint endpoint;
    private final Parser<A> parser;
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final CompositeByteBuf unread = Unpooled.compositeBuffer(Integer.MAX_VALUE);
    private @Nullable ChannelHandlerContext context;
    private boolean isReadRequested;
    private boolean hasEnded;

    /** The final status of a call, queued after its last response. */
    private record FinalStatus(Code status, String reason) {}

    ClientStream(Endpoint endpoint, Parser<A> parser) {
        this.endpoint = endpoint;
        this.parser = parser;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    /** Sends a message. */
    public void send(MessageLite message) {
        int size = message.getSerializedSize();
        ByteBuf framed = Unpooled.buffer(PREFIX_BYTES + size).writeByte(0).writeInt(size);
        framed.writeBytes(message.toByteArray());
        Future<?> unused = context().writeAndFlush(new DefaultHttp2DataFrame(framed));
    }

    /** Half-closes the call, which signals that the client sends no more messages. */
    public void halfClose() {
        Future<?> unused = context().writeAndFlush(new DefaultHttp2DataFrame(Unpooled.EMPTY_BUFFER, true));
    }

    /** Waits without a timeout for the next response. Returns null if the call has completed successfully. */
    public @Nullable A awaitNextResponse() {
        return awaitNextResponse(Long.MAX_VALUE);
    }

    /**
     * Waits for the next response.
     *
     * @param nanos the timeout
     * @return the response, or null if the call has completed successfully
     * @throws CallException if the call failed or the timeout expired
     */
    @Nullable @SuppressWarnings("unchecked")
    A awaitNextResponse(long nanos) {
        try {
            Object next = received.poll();
            if (next == null) {
                context().executor().execute(this::requestRead);
                next = received.poll(nanos, TimeUnit.NANOSECONDS);
            }
            if (next == null) {
                throw new CallException(endpoint, Code.DEADLINE_EXCEEDED, "no response within the timeout", true);
            }
            if (next instanceof FinalStatus end) {
                received.add(end);
                if (end.status == Code.OK) {
                    return null;
                }
                throw new CallException(endpoint, end.status, end.reason, true);
            }
            return (A) next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(CommandException.INTERRUPTED, "interrupted");
        }
    }

    private void requestRead() {
        isReadRequested = true;
        context().read();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame) throws IOException {
        if (frame instanceof Http2DataFrame data) {
            unread.addComponent(true, data.content().retain());
            decodeMessages();
            if (data.isEndStream()) {
                completeWithStatus(Code.UNAVAILABLE, "the response ended without a gRPC status");
            }
        } else if (frame instanceof Http2HeadersFrame headers) {
            onHeaders(headers.headers(), headers.isEndStream());
        } else if (frame instanceof Http2ResetFrame reset) {
            completeWithStatus(
                    Code.UNAVAILABLE, "the member reset the stream: " + Http2Error.valueOf(reset.errorCode()));
        }
    }

    private void decodeMessages() throws IOException {
        while (unread.readableBytes() >= PREFIX_BYTES
                && unread.readableBytes() - PREFIX_BYTES >= unread.getInt(unread.readerIndex() + 1)) {
            unread.skipBytes(1);
            int size = unread.readInt();
            try (ByteBufInputStream message = new ByteBufInputStream(unread, size)) {
                received.add(parser.parseFrom(message));
            } catch (InvalidProtocolBufferException e) {
                completeWithStatus(Code.INTERNAL, "cannot parse the response: " + e.getMessage());
            }
            isReadRequested = false;
        }
        unread.discardReadComponents();
    }

    private void onHeaders(Http2Headers headers, boolean isLast) {
        CharSequence status = headers.get("grpc-status");
        if (status != null) {
            CharSequence message = headers.get("grpc-message");
            String reason = message == null ? "" : percentDecode(message.toString());
            completeWithStatus(
                    Code.of(Integer.parseInt(status.toString())), reason.isEmpty() ? status.toString() : reason);
        } else if (isLast
                || !String.valueOf(headers.get(HttpHeaderNames.CONTENT_TYPE)).startsWith("application/grpc")) {
            completeWithStatus(
                    Code.UNAVAILABLE,
                    "the endpoint does not serve the etcd gRPC API: it returned HTTP " + headers.status());
        }
    }

    /** Decodes a {@code grpc-message} header. Unlike in a query string, a plus sign is literal. */
    private static String percentDecode(String message) {
        return QueryStringDecoder.decodeComponent(message.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private void completeWithStatus(Code status, String reason) {
        if (!hasEnded) {
            hasEnded = true;
            received.add(new FinalStatus(status, reason));
        }
    }

    /** Keeps reading until the requested message is complete, because it may span several reads. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (isReadRequested && !hasEnded) {
            ctx.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        completeWithStatus(Code.UNAVAILABLE, "the connection was lost");
        unread.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        completeWithStatus(Code.UNAVAILABLE, "the connection was lost: " + cause.getMessage());
    }

    /** Cancels the call by resetting its stream. */
    @Override
    public void close() {
        Future<?> unused = context().writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.CANCEL));
    }

    @Override
    public String toString() {
        return endpoint + ", unread: " + ByteBufUtil.hexDump(unread);
    }
}
