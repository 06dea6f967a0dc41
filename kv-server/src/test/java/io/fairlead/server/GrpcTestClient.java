package io.fairlead.server;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/** A generic gRPC client that calls methods by name, without generated stubs. */
public final class GrpcTestClient implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final Channel channel;
    private final Runnable close;

    private GrpcTestClient(Channel channel, Runnable close) {
        this.channel = channel;
        this.close = close;
    }

    public GrpcTestClient(int port) {
        this("127.0.0.1:" + port);
    }

    /** Creates a client for the server at {@code host:port}. */
    public GrpcTestClient(String address) {
        ManagedChannel opened = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        channel = opened;
        close = opened::shutdownNow;
    }

    /** Returns a client on the same channel that sends the given auth token with every call. */
    public GrpcTestClient withToken(String token) {
        Metadata metadata = new Metadata();
        metadata.put(TOKEN, token);
        return new GrpcTestClient(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata)), () -> {});
    }

    private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> methodDescriptor(
            String name, MethodDescriptor.MethodType type, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder()
                .setFullMethodName(name)
                .setType(type)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    private static CallOptions callOptions() {
        return CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS).withMaxInboundMessageSize(64 << 20);
    }

    /** Makes a blocking unary call. The {@code response} argument is any instance of the response type. */
    public <Q extends Message, A extends Message> A call(String name, Q request, A response) {
        return ClientCalls.blockingUnaryCall(
                channel,
                methodDescriptor(name, MethodDescriptor.MethodType.UNARY, request, response),
                callOptions(),
                request);
    }

    /** Starts a unary call without waiting for its response. */
    public <Q extends Message, A extends Message> ListenableFuture<A> callAsync(String name, Q request, A response) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(
                        methodDescriptor(name, MethodDescriptor.MethodType.UNARY, request, response), callOptions()),
                request);
    }

    /** Makes a server-streaming call. The iterator fetches responses on demand. */
    public <Q extends Message, A extends Message> Iterator<A> callServerStreaming(String name, Q request, A response) {
        return ClientCalls.blockingServerStreamingCall(
                channel,
                methodDescriptor(name, MethodDescriptor.MethodType.SERVER_STREAMING, request, response),
                callOptions(),
                request);
    }

    /** Starts a bidirectional streaming call that delivers its responses to an observer. */
    public <Q extends Message, A extends Message> StreamObserver<Q> openWithObserver(
            String name, Q request, A response, StreamObserver<A> responses) {
        return ClientCalls.asyncBidiStreamingCall(
                channel.newCall(
                        methodDescriptor(name, MethodDescriptor.MethodType.BIDI_STREAMING, request, response),
                        callOptions()),
                responses);
    }

    /** Starts a bidirectional streaming call whose responses the test reads one at a time. */
    public <Q extends Message, A extends Message> TestMember.Stream<Q, A> openBidiStream(
            String name, Q request, A response) {
        return new TestMember.Stream<>(channel.newCall(
                methodDescriptor(name, MethodDescriptor.MethodType.BIDI_STREAMING, request, response), callOptions()));
    }

    @Override
    public void close() {
        close.run();
    }
}
