package io.fairlead.cli.kvctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.server.rpc.Code;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client for a list of endpoints. It stays with the first member that responds. When that member stops
 * responding, it fails over to the next one, within the command timeout.
 *
 * <p><b>Threads:</b> any except the event loop.
 */
public final class ClusterClient implements AutoCloseable {
    private static final long FOREVER_NANOS = TimeUnit.DAYS.toNanos(10_000);

    /**
     * The largest value that fits the eight digits of {@code grpc-timeout}. Calls with longer timeouts omit the header.
     */
    private static final long LONGEST_TIMEOUT_MILLIS = 99_999_999;

    private final Config config;
    private final EventLoopGroup loop = newEventLoop();
    private final Map<Endpoint, MemberConnection> connections = new ConcurrentHashMap<>();
    private final AtomicInteger preferred = new AtomicInteger();
    private volatile @Nullable String token;

    /**
     * The connection settings.
     *
     * @param user the user's credentials, or null for anonymous access
     * @param apiToken a token to use instead of {@code user}, or null
     * @param dialTimeout the timeout for connecting to one member
     * @param timeout the timeout for one command
     * @param keepAliveTime the interval between keepalive pings
     * @param keepAliveTimeout the timeout for the response to a ping
     * @param debugLog receives a debug message for each call
     */
    public record Config(
            List<Endpoint> endpoints,
            ClientTlsConfig tls,
            @Nullable Credentials user,
            @Nullable String apiToken,
            Duration dialTimeout,
            Duration timeout,
            Duration keepAliveTime,
            Duration keepAliveTimeout,
            Consumer<String> debugLog) {
        /** Returns the value of the HTTP header {@code Authorization}, if there are credentials. */
        public Optional<String> authorization() {
            return apiToken != null
                    ? Optional.of("Bearer " + apiToken)
                    : Optional.ofNullable(user)
                            .map(login -> "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString((login.name() + ":" + login.password()).getBytes(UTF_8)));
        }

        /** Returns a copy for other endpoints, with a token or without any credentials. */
        public Config with(List<Endpoint> others, @Nullable String token) {
            return new Config(
                    others, tls, null, token, dialTimeout, timeout, keepAliveTime, keepAliveTimeout, debugLog);
        }
    }

    /** A user name and password. */
    public record Credentials(String name, String password) {}

    public ClusterClient(Config config) {
        this.config = config;
    }

    /** Returns the connection settings, which the HTTP client shares. */
    public Config config() {
        return config;
    }

    public List<Endpoint> endpoints() {
        return config.endpoints();
    }

    /** Sends an idempotent request, and fails over if the member is unavailable. */
    public <A> A callIdempotent(String method, MessageLite request, Parser<A> parser) {
        return call(method, request, parser, config.timeout().toNanos(), true);
    }

    /** Sends a write at most once. Fails over only if the request was not sent. */
    public <A> A callAtMostOnce(String method, MessageLite request, Parser<A> parser) {
        return callAtMostOnce(method, request, parser, Duration.ZERO);
    }

    /** Sends a slow write at most once, with {@code extraTimeout} added to the command timeout. */
    public <A> A callAtMostOnce(String method, MessageLite request, Parser<A> parser, Duration extraTimeout) {
        return call(method, request, parser, config.timeout().plus(extraTimeout).toNanos(), false);
    }

    /**
     * Sends a request that may block indefinitely. It must be idempotent, because it is retried if the member fails.
     */
    public <A> A callWithoutTimeout(String method, MessageLite request, Parser<A> parser) {
        return call(method, request, parser, FOREVER_NANOS, true);
    }

    private <A> A call(String method, MessageLite request, Parser<A> response, long nanos, boolean isIdempotent) {
        long deadline = System.nanoTime() + nanos;
        for (int failures = 1; ; failures++) {
            try {
                return call(preferredEndpoint(), method, request, response, deadline - System.nanoTime());
            } catch (CallException e) {
                if (failures >= endpoints().size()
                        || !e.canFailOver(isIdempotent)
                        || deadline - System.nanoTime() <= 0) {
                    throw e;
                }
                failOver();
            }
        }
    }

    /** Switches to the next endpoint for subsequent calls. */
    public void failOver() {
        preferred.getAndIncrement();
    }

    private Endpoint preferredEndpoint() {
        return endpoints().get(preferred.get() % endpoints().size());
    }

    /** Sends a request to a specific member, without failover. */
    public <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> parser) {
        return callMember(endpoint, method, request, parser, config.timeout());
    }

    /** Sends a request to a specific member with the given timeout, without failover. */
    <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> parser, Duration timeout) {
        return call(endpoint, method, request, parser, timeout.toNanos());
    }

    private <A> A call(Endpoint endpoint, String method, MessageLite request, Parser<A> parser, long nanos) {
        Credentials user = config.user();
        boolean hadToken = token != null;
        try {
            return callOnce(endpoint, method, request, parser, nanos);
        } catch (CallException e) {
            if (user == null || !hadToken || !e.needsNewToken()) {
                throw e;
            }
            // A long-running command outlives its token. The request was not applied.
            token = authenticate(endpoint, user);
            return callOnce(endpoint, method, request, parser, nanos);
        }
    }

    private <A> A callOnce(Endpoint endpoint, String method, MessageLite request, Parser<A> parser, long nanos) {
        Map<String, String> metadata = buildAuthMetadata(endpoint);
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
        if (millis <= LONGEST_TIMEOUT_MILLIS) {
            metadata.put("grpc-timeout", millis + "m");
        }
        config.debugLog().accept(method + " at " + endpoint);
        ClientStream<A> stream = getOrOpenConnection(endpoint).startCall(method, parser, metadata);
        stream.send(request);
        stream.halfClose();
        A response = stream.awaitNextResponse(nanos);
        if (response == null) {
            throw new CallException(
                    endpoint,
                    Code.INTERNAL,
                    "the response is empty: the endpoint ended the call without a message",
                    true);
        }
        return response;
    }

    /**
     * Opens a streaming call at any reachable member. The stream fails instead of stalling if that member loses its
     * leader.
     */
    public <A> ClientStream<A> openStream(String method, Parser<A> parser) {
        for (int failures = 1; ; failures++) {
            try {
                return openStream(preferredEndpoint(), method, parser);
            } catch (CallException e) {
                if (failures >= endpoints().size() || !e.canFailOver(true)) {
                    throw e;
                }
                failOver();
            }
        }
    }

    /** Opens a streaming call at a specific member, without failover. */
    <A> ClientStream<A> openStream(Endpoint endpoint, String method, Parser<A> parser) {
        Map<String, String> metadata = buildAuthMetadata(endpoint);
        // A snapshot must work without a leader, because it is needed to recover from quorum loss.
        if (!method.equals("etcdserverpb.Maintenance/Snapshot")) {
            metadata.put("hasleader", "true");
        }
        config.debugLog().accept(method + " at " + endpoint + " (stream opened)");
        return getOrOpenConnection(endpoint).startCall(method, parser, metadata);
    }

    private Map<String, String> buildAuthMetadata(Endpoint endpoint) {
        Map<String, String> metadata = new HashMap<>();
        Credentials user = config.user();
        String apiToken = config.apiToken();
        if (apiToken != null) {
            metadata.put("token", apiToken);
        } else if (user != null) {
            if (token == null) {
                token = authenticate(endpoint, user);
            }
            metadata.put("token", token);
        }
        return metadata;
    }

    /** Authenticates at one member, and returns a token that is valid at all members. */
    private String authenticate(Endpoint endpoint, Credentials user) {
        ClientStream<AuthenticateResponse> call = getOrOpenConnection(endpoint)
                .startCall("etcdserverpb.Auth/Authenticate", AuthenticateResponse.parser(), Map.of());
        call.send(AuthenticateRequest.newBuilder()
                .setName(user.name())
                .setPassword(user.password())
                .build());
        call.halfClose();
        try {
            AuthenticateResponse response =
                    call.awaitNextResponse(config.timeout().toNanos());
            return response == null ? "" : response.getToken();
        } catch (CallException e) {
            if (e.reason().contains("authentication is not enabled")) {
                return "";
            }
            throw new CommandException(CommandException.NO_CONNECTION, Objects.requireNonNull(e.getMessage()));
        }
    }

    private MemberConnection getOrOpenConnection(Endpoint endpoint) {
        return connections.compute(
                endpoint,
                (same, connection) -> connection != null && connection.isOpen()
                        ? connection
                        : MemberConnection.open(loop, endpoint, config.tls().sslContextFor(endpoint), config));
    }

    @Override
    public void close() {
        Future<?> unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private static EventLoopGroup newEventLoop() {
        NettyPreloader.awaitPreloaded();
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kvctl", true), NioIoHandler.newFactory());
    }
}
