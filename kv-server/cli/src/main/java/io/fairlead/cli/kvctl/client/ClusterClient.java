package io.fairlead.cli.kvctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.kv.proto.StatusRequest;
import io.fairlead.kv.proto.StatusResponse;
import io.fairlead.server.auth.DiagnosticLogin;
import io.fairlead.server.rpc.Code;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client for a list of endpoints. It stays with one member until that fails, hangs or loses its leader. The
 * command timeout applies to each member, so that one that hangs cannot use it up.
 *
 * <p><b>Threads:</b> any except the event loop.
 */
public final class ClusterClient implements AutoCloseable {
    private static final String STATUS = "etcdserverpb.Maintenance/Status";
    private static final long FOREVER_NANOS = TimeUnit.DAYS.toNanos(10_000);

    /**
     * The largest value that fits the eight digits of {@code grpc-timeout}. Calls with longer timeouts omit the header.
     */
    private static final long LONGEST_TIMEOUT_MILLIS = 99_999_999;

    private final Config config;
    private final EventLoopGroup loop = newEventLoop();
    private final Map<Endpoint, MemberConnection> connections = new ConcurrentHashMap<>();
    private final Map<Endpoint, Object> connectLocks = new ConcurrentHashMap<>();
    private volatile @Nullable String token;

    /**
     * The connection settings.
     *
     * @param user the user's credentials, or null for anonymous access
     * @param apiToken a token to use instead of {@code user}, or null
     * @param dialTimeout the timeout for connecting to one member
     * @param timeout the timeout for one request to one member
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
            Consumer<String> debugLog,
            Failover failover,
            @Nullable TokenFile tokenFile) {
        /** Creates settings that start with the first endpoint. */
        public Config(
                List<Endpoint> endpoints,
                ClientTlsConfig tls,
                @Nullable Credentials user,
                @Nullable String apiToken,
                Duration dialTimeout,
                Duration timeout,
                Duration keepAliveTime,
                Duration keepAliveTimeout,
                Consumer<String> debugLog) {
            this(
                    endpoints,
                    tls,
                    user,
                    apiToken,
                    dialTimeout,
                    timeout,
                    keepAliveTime,
                    keepAliveTimeout,
                    debugLog,
                    new Failover(endpoints),
                    null);
        }

        /** Returns these settings with the API token from a file, if one is given. */
        public Config withTokenFile(String option, @Nullable Path file) {
            if (file == null || file.toString().isEmpty()) {
                return this;
            }
            if (user != null || apiToken != null) {
                throw CommandException.badArguments(option + " cannot be combined with a user or another token");
            }
            return new Config(
                    endpoints,
                    tls,
                    null,
                    null,
                    dialTimeout,
                    timeout,
                    keepAliveTime,
                    keepAliveTimeout,
                    debugLog,
                    failover,
                    new TokenFile(option, file));
        }

        @Override
        public @Nullable String apiToken() {
            return tokenFile == null ? apiToken : tokenFile.current();
        }

        /** Returns the value of the HTTP header {@code Authorization}, if there are credentials. */
        public Optional<String> authorization() {
            String current = apiToken();
            return current != null
                    ? Optional.of("Bearer " + current)
                    : Optional.ofNullable(user)
                            .map(login -> "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString((login.name() + ":" + login.password()).getBytes(UTF_8)));
        }

        /** Returns a copy for other endpoints, with a token or without any credentials. */
        public Config with(List<Endpoint> others, @Nullable String token) {
            return new Config(
                    others,
                    tls,
                    null,
                    token,
                    dialTimeout,
                    timeout,
                    keepAliveTime,
                    keepAliveTimeout,
                    debugLog,
                    others.equals(endpoints) ? failover : new Failover(others),
                    null);
        }
    }

    /** A user name and password. */
    public record Credentials(String name, String password) {
        AuthenticateRequest toRequest() {
            return AuthenticateRequest.newBuilder()
                    .setName(name)
                    .setPassword(password)
                    .build();
        }
    }

    private record Call<A>(String method, MessageLite request, Parser<A> parser, long timeoutNanos) {}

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

    /** Sends a write at most once. Fails over only if the request has had no effect. */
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

    private <A> A call(String method, MessageLite request, Parser<A> parser, long nanos, boolean isIdempotent) {
        Call<A> call = new Call<>(method, request, parser, nanos);
        return config.failover()
                .run(isIdempotent, (endpoint, needsLeader) -> callAsUser(endpoint, call, needsLeader, needsLeader));
    }

    /** Switches to the next endpoint for subsequent calls. */
    public void failOver() {
        config.failover().preferNext();
    }

    /** Sends a request to a specific member, without failover. */
    public <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> parser) {
        return callMember(endpoint, method, request, parser, false);
    }

    /** Sends a request to a specific member. With {@code needsLeader}, it fails at once if that member has none. */
    <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> parser, boolean needsLeader) {
        return callAsUser(
                endpoint, new Call<>(method, request, parser, config.timeout().toNanos()), needsLeader, needsLeader);
    }

    /** Returns the status of a specific member, also if it has no quorum. */
    public StatusResponse status(Endpoint endpoint) {
        return callForDiagnosis(endpoint, STATUS, StatusRequest.getDefaultInstance(), StatusResponse.parser());
    }

    /** Calls a method that accepts a {@link DiagnosticLogin}, and uses that if a login fails for lack of a quorum. */
    <A> A callForDiagnosis(Endpoint endpoint, String method, MessageLite request, Parser<A> parser) {
        Call<A> call = new Call<>(method, request, parser, config.timeout().toNanos());
        try {
            return callAsUser(endpoint, call, true, false);
        } catch (CallException e) {
            Credentials user = config.user();
            if (user == null || !e.isUnavailableOrTimedOut() || !isConnected(endpoint)) {
                throw e;
            }
            try {
                return send(
                        endpoint,
                        call,
                        Map.of(DiagnosticLogin.HEADER, DiagnosticLogin.encode(user.toRequest())),
                        false);
            } catch (CallException second) {
                if (!second.needsNewToken()) {
                    throw second;
                }
                // etcd and earlier releases ignore the header, but accept a token from another member.
                try {
                    token = config.failover().run(true, (other, needsLeader) -> authenticate(other, user, true));
                } catch (CallException noLogin) {
                    throw e;
                }
                return callAsUser(endpoint, call, true, false);
            }
        }
    }

    boolean isConnected(Endpoint endpoint) {
        MemberConnection connection = connections.get(endpoint);
        return connection != null && connection.isOpen();
    }

    private <A> A callAsUser(Endpoint endpoint, Call<A> call, boolean loginNeedsLeader, boolean needsLeader) {
        Credentials user = config.user();
        boolean hadToken = token != null;
        try {
            return send(endpoint, call, buildAuthMetadata(endpoint, loginNeedsLeader), needsLeader);
        } catch (CallException e) {
            if (user == null || !hadToken || !e.needsNewToken()) {
                throw e;
            }
            // A long-running command outlives its token. The request was not applied.
            String renewed = authenticate(endpoint, user, loginNeedsLeader);
            token = renewed;
            return send(endpoint, call, Map.of("token", renewed), needsLeader);
        }
    }

    private <A> A send(Endpoint endpoint, Call<A> call, Map<String, String> credentials, boolean needsLeader) {
        Map<String, String> metadata = new HashMap<>(credentials);
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(call.timeoutNanos));
        if (millis <= LONGEST_TIMEOUT_MILLIS) {
            metadata.put("grpc-timeout", millis + "m");
        }
        if (needsLeader) {
            metadata.put("hasleader", "true");
        }
        config.debugLog().accept(call.method + " at " + endpoint);
        ClientStream<A> stream = getOrOpenConnection(endpoint).startCall(call.method, call.parser, metadata);
        stream.send(call.request);
        stream.halfClose();
        A response = stream.awaitNextResponse(call.timeoutNanos);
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
     * Opens a streaming call at a member that has a leader. The stream fails instead of stalling if that member loses
     * it.
     */
    public <A> ClientStream<A> openStream(String method, Parser<A> parser) {
        return config.failover().run(true, (endpoint, needsLeader) -> {
            if (needsLeader && endpoints().size() > 1) {
                requireLeader(endpoint);
            }
            return openStream(endpoint, method, parser);
        });
    }

    /** A stream has no timeout, and reports a failure only to its reader, which is too late to choose another member. */
    private void requireLeader(Endpoint endpoint) {
        try {
            var unused =
                    callMember(endpoint, STATUS, StatusRequest.getDefaultInstance(), StatusResponse.parser(), true);
        } catch (CallException e) {
            if (e.isUnavailableOrTimedOut()) {
                throw e;
            }
        }
    }

    /** Opens a streaming call at a specific member, without failover. */
    public <A> ClientStream<A> openStream(Endpoint endpoint, String method, Parser<A> parser) {
        Map<String, String> metadata = buildAuthMetadata(endpoint, false);
        // A snapshot must work without a leader, because it is needed to recover from quorum loss.
        if (!method.equals("etcdserverpb.Maintenance/Snapshot")) {
            metadata.put("hasleader", "true");
        }
        config.debugLog().accept(method + " at " + endpoint + " (stream opened)");
        return getOrOpenConnection(endpoint).startCall(method, parser, metadata);
    }

    private Map<String, String> buildAuthMetadata(Endpoint endpoint, boolean needsLeader) {
        Map<String, String> metadata = new HashMap<>();
        Credentials user = config.user();
        String apiToken = config.apiToken();
        if (apiToken != null) {
            metadata.put("token", apiToken);
        } else if (user != null) {
            if (token == null) {
                token = authenticate(endpoint, user, needsLeader);
            }
            metadata.put("token", token);
        }
        return metadata;
    }

    /** Authenticates at one member, and returns a token that is valid at all members. */
    private String authenticate(Endpoint endpoint, Credentials user, boolean needsLeader) {
        var unused = getOrOpenConnection(endpoint); // A failure to connect has another exit code than a failed login.
        Call<AuthenticateResponse> call = new Call<>(
                "etcdserverpb.Auth/Authenticate",
                user.toRequest(),
                AuthenticateResponse.parser(),
                config.timeout().toNanos());
        try {
            return send(endpoint, call, Map.of(), needsLeader).getToken();
        } catch (CallException e) {
            if (e.reason().contains("authentication is not enabled")) {
                return "";
            }
            throw e.isUnavailableOrTimedOut()
                    ? e.asFailedLogin()
                    : new CommandException(CommandException.NO_CONNECTION, Objects.requireNonNull(e.getMessage()));
        }
    }

    private MemberConnection getOrOpenConnection(Endpoint endpoint) {
        // Not Map.compute, in which a member that hangs would also block the endpoints in the same bin.
        synchronized (connectLocks.computeIfAbsent(endpoint, any -> new Object())) {
            MemberConnection connection = connections.get(endpoint);
            if (connection == null || !connection.isOpen()) {
                connection = MemberConnection.open(loop, endpoint, config.tls().sslContextFor(endpoint), config);
                connections.put(endpoint, connection);
            }
            return connection;
        }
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
