package io.fairlead.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import com.sun.management.ThreadMXBean;
import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.api.http.BodySource;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebInput;
import io.fairlead.server.api.http.WebRequest;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.api.http.WebRoutes;
import io.fairlead.server.common.Failures;
import io.fairlead.server.embedded.process.FreePort;
import io.fairlead.server.replica.Caller;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * An in-process server for fuzzing decoders that cannot be separated from their request handlers. It starts with the
 * first input. Handlers catch their own exceptions, so an unexpected exception in the server's log fails the test.
 *
 * <p>Inputs must not trigger health checks or UDP pushes, because those contact an address that the client chooses.
 */
public final class FuzzedMember {
    /** The time within which the member must respond. */
    public static final int TIMEOUT_SECONDS = 20;

    private static final long MAX_ALLOCATED_BYTES = 64 << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /** The loggers of the adapters that log the reason for closing a connection at DEBUG level. */
    private static final List<String> DEBUG_LOGGERS =
            List.of("io.fairlead.server.adapter.zookeeper", "io.fairlead.server.adapter.dns");

    private static final Set<Integer> PORTS = ConcurrentHashMap.newKeySet();

    private static @Nullable FuzzedMember instance;

    private final int zooKeeperPort = allocatePort();
    private final int dnsPort = allocatePort();
    private final Queue<Throwable> logged = new ConcurrentLinkedQueue<>();
    private final Server server;
    private final ManagedChannel channel;

    /** Sends one input and waits until the member has processed it. */
    @FunctionalInterface
    public interface Client {
        /** Throws a {@link WebException} if the member rejects the input as malformed. */
        void send(FuzzedMember member, byte[] input) throws Exception;
    }

    private FuzzedMember() throws Exception {
        Path directory = Files.createTempDirectory("fuzzed-member");
        int port = allocatePort();
        String peerUrl = "http://127.0.0.1:" + allocatePort();
        server = Server.start(Settings.parse(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=http://127.0.0.1:" + port,
                "--advertise-client-urls=http://127.0.0.1:" + port,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--zookeeper-port=" + zooKeeperPort,
                "--dns-port=" + dnsPort,
                "--enable-v2=true"));
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .directExecutor()
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(directory)));
        server.firstLeader().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        String service =
                "{\"Name\":\"web\",\"Address\":\"127.0.0.1\",\"Port\":80,\"Tags\":[\"x\"],\"Meta\":{\"a\":\"b\"}}";
        sendHttp("PUT", "/v1/agent/service/register", Map.of(), new WebInput.Field("", ""), service.getBytes(UTF_8));
        collectLoggedExceptions();
    }

    private static int allocatePort() {
        int port = FreePort.next();
        PORTS.add(port);
        return port;
    }

    /** Returns whether the member listens on an address. */
    public static boolean isOwnAddress(String host, int port) {
        return (host.equals("127.0.0.1") || host.equals("localhost")) && PORTS.contains(port);
    }

    private void stop(Path directory) {
        channel.shutdownNow();
        server.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void collectLoggedExceptions() {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getThrowableProxy() instanceof ThrowableProxy proxy
                        && (event.getLevel().isGreaterOrEqual(Level.WARN)
                                || !isExpectedException(proxy.getThrowable()))) {
                    logged.add(proxy.getThrowable());
                }
            }
        };
        appender.start();
        ((Logger) LoggerFactory.getLogger("io.fairlead.server")).addAppender(appender);
        for (String name : DEBUG_LOGGERS) {
            Logger logger = (Logger) LoggerFactory.getLogger(name);
            logger.setLevel(Level.DEBUG);
            logger.setAdditive(false);
            logger.addAppender(appender);
        }
    }

    /** Whether an exception is one of the server's own, or reports a truncated frame or a lost connection. */
    private static boolean isExpectedException(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return cause.getClass() == IndexOutOfBoundsException.class
                || cause instanceof IOException
                || cause.getClass().getName().startsWith("io.fairlead.");
    }

    /** Returns a decoder whose inputs are sent to the member. */
    public static Decoder newFuzzTarget(String name, List<byte[]> samples, Client client) {
        return new Decoder(name, samples, WebException.class, input -> {
            if (instance == null) {
                instance = new FuzzedMember();
            }
            FuzzedMember member = instance;
            // Measure twice, because the first run may load classes.
            boolean isSuspect = member.sendAndMeasureAllocation(client, input) > MAX_ALLOCATED_BYTES;
            if (isSuspect && member.sendAndMeasureAllocation(client, input) > MAX_ALLOCATED_BYTES) {
                throw new AssertionError("the member allocates more than " + MAX_ALLOCATED_BYTES + " bytes");
            }
            return null;
        });
    }

    /** Like {@link #newFuzzTarget}, with samples that are text. */
    public static Decoder newTextFuzzTarget(String name, Client client, String... samples) {
        return newFuzzTarget(
                name, Stream.of(samples).map(sample -> sample.getBytes(UTF_8)).toList(), client);
    }

    private long sendAndMeasureAllocation(Client client, byte[] input) throws Exception {
        long[] threads = THREADS.getAllThreadIds();
        long before = Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
        logged.clear();
        client.send(this, input);
        Throwable failure = logged.poll();
        if (failure != null) {
            throw new AssertionError("the member logged an exception", failure);
        }
        return Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum() - before;
    }

    /** Connects to the ZooKeeper port. */
    public Socket connectToZooKeeper() throws IOException {
        return connect(zooKeeperPort);
    }

    /** Connects to the DNS port. */
    public Socket connectToDns() throws IOException {
        return connect(dnsPort);
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(NetUtil.LOCALHOST4, port);
        socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
        socket.setTcpNoDelay(true);
        socket.setSoLinger(true, 0); // Otherwise closed connections use up the ports.
        return socket;
    }

    /** Calls a route with a form as its body, and reads the response. A long poll is cancelled when it starts to wait. */
    public void sendHttp(String method, String path, Map<String, String> parameters, WebInput.Field query, byte[] body)
            throws Exception {
        WebRoutes.Match match = server.routes().find(method, path).orElseThrow();
        CancellingCaller caller = new CancellingCaller();
        WebRequest request = new WebRequest(
                method,
                path,
                parameters.isEmpty() ? match.parameters() : parameters,
                query,
                new WebInput.Field("content-type", "application/x-www-form-urlencoded"),
                HttpBody.of(body),
                caller);
        WebResponse response = CompletableFuture.completedFuture(request)
                .thenCompose(match.route().handler()::handle)
                .exceptionally(match.route().policy().errors())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        BodySource source = response.content().source();
        for (boolean isLast = source == null; source != null && !isLast; ) {
            isLast = source.next()
                    .toCompletableFuture()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .isLast();
        }
        String text = new String(response.content().plain(), UTF_8);
        if (response.status() == 500 && !caller.hasWaited) {
            throw new AssertionError("internal error: " + text, logged.poll());
        }
        if (response.status() == 400) {
            throw new WebException(400, text);
        }
    }

    private static final class CancellingCaller implements Caller {
        private volatile boolean hasWaited;

        @Override
        public String address() {
            return "127.0.0.1:1";
        }

        @Override
        public boolean isCancelled() {
            return hasWaited;
        }

        @Override
        public void whenCancelled(Runnable action) {
            hasWaited = true;
            action.run();
        }
    }

    /** Sends messages in a new gRPC call, and returns the call after its first response or its end. */
    public ClientCall<byte[], byte[]> sendGrpc(String method, byte[]... messages) throws Exception {
        Bytes bytes = new Bytes();
        ClientCall<byte[], byte[]> call = channel.newCall(
                MethodDescriptor.newBuilder(bytes, bytes)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(method)
                        .build(),
                CallOptions.DEFAULT);
        CompletableFuture<Boolean> responded = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        responded.complete(true);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        responded.complete(false);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        Stream.of(messages).forEach(call::sendMessage);
        responded.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return call;
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
