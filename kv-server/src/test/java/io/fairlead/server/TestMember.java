package io.fairlead.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.rpc.Rpcs;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** Runs a complete server inside the test JVM as a single-member cluster, with a gRPC channel to it. */
public final class TestMember implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final Path directory;
    private final int port;
    private final Server server;
    private final ManagedChannel channel;

    /** Starts the member with additional flags. Waits until it is the leader, unless the flags configure a cluster. */
    public TestMember(String... options) throws IOException {
        directory = Files.createTempDirectory("fairlead-test");
        port = FreePort.next();
        int peerPort = FreePort.next();
        List<String> arguments = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=http://127.0.0.1:" + peerPort,
                "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort));
        arguments.addAll(List.of(TestFlags.forSingleMember(options)));
        server = Server.start(Objects.requireNonNull(Settings.read(arguments.toArray(String[]::new), Map.of())));
        if (isStandalone(options)) {
            // A request waits only briefly for a leader, which is not enough on an overloaded machine.
            server.caughtUp()
                    .copy()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .build();
    }

    /** Returns whether a member with these flags can elect itself without waiting for other members. */
    static boolean isStandalone(String... options) {
        return Arrays.stream(options)
                .noneMatch(option -> option.startsWith("--initial-cluster") || option.startsWith("--discovery"));
    }

    /** Returns the client port. */
    public int port() {
        return port;
    }

    /** Returns the member's HTTP routes, excluding the etcd API. */
    public WebRoutes routes() {
        return server.routes();
    }

    /** Returns the member's gRPC methods. */
    public Rpcs rpcs() {
        return server.rpcs();
    }

    public Replica replica() {
        return server.replica();
    }

    /** Returns the HTTP routes of a server, so that tests can add their own. */
    public static WebRoutes routesOf(Server member) {
        return member.routes();
    }

    /** Creates a gRPC stub whose deadline is one minute from now. */
    public <S extends AbstractStub<S>> S newGrpcStub(Function<Channel, S> factory) {
        return factory.apply(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns a blocking stub for etcd's KV service. */
    public KVGrpc.KVBlockingStub kvStub() {
        return newGrpcStub(KVGrpc::newBlockingStub);
    }

    /** Puts a key with the key itself as its value. */
    public PutResponse put(String key, long lease) {
        return kvStub().put(PutRequest.newBuilder()
                .setKey(utf8(key))
                .setValue(utf8(key))
                .setLease(lease)
                .build());
    }

    /** Reads all keys with the given prefix. */
    public RangeResponse readKeysWithPrefix(String prefix) {
        return kvStub().range(RangeRequest.newBuilder()
                .setKey(utf8(prefix))
                .setRangeEnd(utf8(prefix + "\uffff"))
                .build());
    }

    /** Reads the current value of a metric from {@code /metrics}. */
    public double fetchMetric(String name) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                    .build();
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line ->
                            Double.parseDouble(line.substring(name.length() + 1).replace("+Inf", "Infinity")))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits until no key with the given prefix exists. */
    public void awaitKeyDeleted(String key) {
        Awaitility.await(key + " is gone")
                .atMost(Duration.ofSeconds(TIMEOUT_SECONDS))
                .pollInterval(Duration.ofMillis(50))
                .until(() -> readKeysWithPrefix(key).getKvsCount() == 0);
    }

    /** Makes a unary call by method name, for methods that jetcd's stubs lack. */
    public <Q extends Message, A extends Message> A callUnary(String method, Q request, A response) {
        return ClientCalls.blockingUnaryCall(
                channel,
                methodDescriptor(method, MethodDescriptor.MethodType.UNARY, request, response),
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                request);
    }

    private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> methodDescriptor(
            String name, MethodDescriptor.MethodType type, Q request, A response) {
        return MethodDescriptor.<Q, A>newBuilder()
                .setType(type)
                .setFullMethodName(name)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    /** Opens a streaming call by method name, for methods or fields that jetcd's stubs lack. */
    public <Q extends Message, A extends Message> Stream<Q, A> openStream(String method, Q request, A response) {
        return openStream(methodDescriptor(method, MethodDescriptor.MethodType.BIDI_STREAMING, request, response));
    }

    /** Opens a bidirectional streaming call. */
    public <Q, A> Stream<Q, A> openStream(MethodDescriptor<Q, A> method) {
        return new Stream<>(channel.newCall(method, CallOptions.DEFAULT));
    }

    /** Opens a streaming call that sends the given auth token. */
    public <Q, A> Stream<Q, A> openStream(MethodDescriptor<Q, A> method, String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return new Stream<>(
                MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, CallOptions.DEFAULT, channel));
    }

    /** Encodes a string as UTF-8. */
    public static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Asserts that a call fails with exactly the given gRPC status code and description. */
    public static void assertFails(Runnable call, Status.Code code, String description) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            assertThat(failure.getStatus().getCode()).isEqualTo(code);
            assertThat(failure.getStatus().getDescription()).isEqualTo(description);
        });
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        server.close();
        deleteRecursively(directory);
    }

    /** Deletes a directory recursively. */
    public static void deleteRecursively(Path directory) throws IOException {
        try (java.util.stream.Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** An open streaming call whose responses the test reads one at a time. */
    public static final class Stream<Q, A> extends ClientCall.Listener<A> implements AutoCloseable {
        private final ClientCall<Q, A> call;
        private final BlockingQueue<A> received = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> status = new CompletableFuture<>();

        Stream(ClientCall<Q, A> call) {
            this.call = call;
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        public void send(Q message) {
            call.sendMessage(message);
        }

        /** Tells the server that the client will send no more messages. */
        public void halfClose() {
            call.halfClose();
        }

        /** Waits for the next response and returns it. */
        public A next() throws InterruptedException {
            A message = received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (message == null) {
                throw new AssertionError("timed out waiting for a message; call status: " + status.getNow(Status.OK));
            }
            return message;
        }

        /**
         * Waits for the first response and returns it, or returns the final status if the call ends without a response.
         */
        public Object awaitFirstResponseOrStatus() throws InterruptedException {
            while (received.isEmpty() && !status.isDone()) {
                A message = received.poll(10, TimeUnit.MILLISECONDS);
                if (message != null) {
                    return message;
                }
            }
            return received.isEmpty() ? status.join() : received.remove();
        }

        /** Waits until the call ends, and returns its status. */
        public Status awaitStatus() throws Exception {
            return status.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public void onMessage(A message) {
            received.add(message);
        }

        @Override
        public void onClose(Status end, Metadata trailers) {
            status.complete(end);
        }

        @Override
        public void close() {
            call.cancel("the test is over", null);
        }
    }
}
