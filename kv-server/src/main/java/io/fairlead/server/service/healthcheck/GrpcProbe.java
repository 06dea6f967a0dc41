package io.fairlead.server.service.healthcheck;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.service.registry.CheckTarget;
import io.fairlead.server.service.registry.RegistryLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Calls the gRPC health service on a connection, and closes it. <b>Threads:</b> the connection's event loop. */
final class GrpcProbe extends SimpleChannelInboundHandler<Http2Frame> {
    /** A flag for compression, and the length. */
    private static final int PREFIX_BYTES = 5;

    private final CompletableFuture<ProbeResult> result;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    private GrpcProbe(CompletableFuture<ProbeResult> result) {
        this.result = result;
    }

    /** Passes if the service reports {@code SERVING}. */
    static CompletionStage<ProbeResult> send(Channel channel, CheckTarget target, boolean usesTls, long deadlineNanos) {
        CompletableFuture<ProbeResult> result = ProbeConnector.resultOf(channel, deadlineNanos);
        channel.eventLoop().execute(() -> {
            try {
                new GrpcProbe(result).call(channel, target, usesTls);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private void call(Channel channel, CheckTarget target, boolean usesTls) {
        Http2ChannelDuplexHandler streams = new Http2ChannelDuplexHandler() {};
        Http2FrameCodec codec = Http2FrameCodecBuilder.forClient()
                .initialSettings(Http2Settings.defaultSettings().pushEnabled(false))
                .build();
        channel.pipeline().addLast(codec, streams, this);
        Http2FrameStream stream = streams.newStream();
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(usesTls ? "https" : "http")
                .authority(CheckTarget.address(target.host().isEmpty() ? "localhost" : target.host(), target.port()))
                .path("/grpc.health.v1.Health/Check")
                .set("content-type", "application/grpc")
                .set("te", "trailers");
        byte[] request = HealthCheckRequest.newBuilder()
                .setService(target.path())
                .build()
                .toByteArray();
        ByteBuf message =
                Unpooled.buffer().writeByte(0).writeInt(request.length).writeBytes(request);
        var unusedHeaders = channel.write(new DefaultHttp2HeadersFrame(headers).stream(stream));
        var unusedData = channel.writeAndFlush(new DefaultHttp2DataFrame(message, true).stream(stream));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Http2Frame frame) {
        if (frame instanceof Http2DataFrame data) {
            if (RegistryLimits.PROBE_RESPONSE.isExceededBy(
                    (long) body.size() + data.content().readableBytes())) {
                fail("the response is larger than " + RegistryLimits.PROBE_RESPONSE.maxText());
            } else if (data.isEndStream()) {
                fail("the response has no gRPC status");
            } else {
                body.writeBytes(ByteBufUtil.getBytes(data.content()));
            }
        } else if (frame instanceof Http2HeadersFrame trailers && trailers.isEndStream()) {
            finish(trailers.headers().getInt("grpc-status", -1));
        } else if (frame instanceof Http2ResetFrame) {
            fail("the call was reset");
        }
    }

    private void finish(int code) {
        if (code != 0) {
            fail(Stream.of(Code.values())
                    .filter(known -> known.number() == code)
                    .map(known -> "the call failed with " + known)
                    .findFirst()
                    .orElse("the response has no gRPC status"));
            return;
        }
        ByteBuffer message = ByteBuffer.wrap(body.toByteArray());
        if (message.remaining() < PREFIX_BYTES || message.get() != 0 || message.getInt() != message.remaining()) {
            fail("the response is not one uncompressed message");
            return;
        }
        try {
            ServingStatus status = HealthCheckResponse.parseFrom(message).getStatus();
            result.complete(
                    status == ServingStatus.SERVING
                            ? ProbeResult.passing("success")
                            : ProbeResult.critical("the status is " + status));
        } catch (InvalidProtocolBufferException e) {
            fail("the response is not that of a health service");
        }
    }

    private void fail(String why) {
        result.complete(ProbeResult.critical(why));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail("the connection was closed without a response");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        result.completeExceptionally(cause);
    }
}
