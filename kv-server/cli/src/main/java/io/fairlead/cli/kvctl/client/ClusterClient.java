package io.fairlead.cli.kvctl.client;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** gRPC has room for eight digits; what may take longer gets none. */
    private static final long LONGEST_TIMEOUT_MILLIS = 99_999_999;

    private final Config config;
    private final EventLoopGroup loop = newLoop();
    private final Map<Endpoint, MemberConnection> connections = new ConcurrentHashMap<>();
    private final AtomicInteger preferred = new AtomicInteger();
    private volatile @Nullable String token;

    /**
     * How to come to the members.
     *
     * @param user null for nobody in particular
     * @param apiToken used instead of {@code user}; null if there is none
     * @param dialTimeout for each member
     * @param timeout for each command
     * @param keepAliveTime how often a silent connection is tried
     * @param keepAliveTimeout how long that may take
     * @param journal hears of each call
     */
    public record Config(
            List<Endpoint> endpoints,
            ClientTlsConfig encryption,
            @Nullable Credentials user,
            @Nullable String apiToken,
            Duration dialTimeout,
            Duration timeout,
            Duration keepAliveTime,
            Duration keepAliveTimeout,
            Consumer<String> journal) {}

    /** Who asks. */
    public record Credentials(String name, String password) {}

    public ClusterClient(Config config) {
        this.config = config;
    }

    /** For those who have something else to ask than calls. */
    public Config config() {
        return config;
    }

    public List<Endpoint> endpoints() {
        return config.endpoints();
    }

    /** Asks any member for something that changes nothing. */
    public <A> A read(String method, MessageLite request, Parser<A> answer) {
        return call(method, request, answer, config.timeout().toNanos(), true);
    }

    /** Has any member change something; once at most. */
    public <A> A write(String method, MessageLite request, Parser<A> answer) {
        return write(method, request, answer, Duration.ZERO);
    }

    /** The same for what takes so much longer than a command. */
    public <A> A write(String method, MessageLite request, Parser<A> answer, Duration longer) {
        return call(method, request, answer, config.timeout().plus(longer).toNanos(), false);
    }

    /** Waits for what may take days. The same is asked again if a member is lost meanwhile, so it has to do no harm. */
    public <A> A callWithoutTimeout(String method, MessageLite request, Parser<A> answer) {
        return call(method, request, answer, FOREVER_NANOS, true);
    }

    private <A> A call(String method, MessageLite request, Parser<A> answer, long nanos, boolean mayRepeat) {
        long deadline = System.nanoTime() + nanos;
        for (int failures = 1; ; failures++) {
            try {
                return call(preferredEndpoint(), method, request, answer, deadline - System.nanoTime());
            } catch (CallException e) {
                if (failures >= endpoints().size() || !e.canFailOver(mayRepeat) || deadline - System.nanoTime() <= 0) {
                    throw e;
                }
                failOver();
            }
        }
    }

    /** Prefers the next member, since this one does not go on. */
    public void failOver() {
        preferred.getAndIncrement();
    }

    private Endpoint preferredEndpoint() {
        return endpoints().get(preferred.get() % endpoints().size());
    }

    /** Asks this member and no other. */
    public <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> answer) {
        return callMember(endpoint, method, request, answer, config.timeout());
    }

    /** Asks this member for something that takes its time. */
    <A> A callMember(Endpoint endpoint, String method, MessageLite request, Parser<A> answer, Duration timeout) {
        return call(endpoint, method, request, answer, timeout.toNanos());
    }

    private <A> A call(Endpoint endpoint, String method, MessageLite request, Parser<A> parser, long nanos) {
        Map<String, String> metadata = metadata(endpoint);
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
        if (millis <= LONGEST_TIMEOUT_MILLIS) {
            metadata.put("grpc-timeout", millis + "m");
        }
        config.journal().accept(method + " at " + endpoint);
        ClientStream<A> stream = connection(endpoint).startCall(method, parser, metadata);
        stream.send(request);
        stream.end();
        A answer = stream.next(nanos);
        if (answer == null) {
            throw new CallException(
                    endpoint,
                    GrpcStatus.INTERNAL,
                    "the response is empty: the endpoint ended the call without a message",
                    true);
        }
        return answer;
    }

    /**
     * Opens a call that goes on until somebody ends it. It fails when the member has lost the others, instead of being silent.
     */
    public <A> ClientStream<A> openStream(String method, Parser<A> answers) {
        for (int failures = 1; ; failures++) {
            try {
                return openStream(preferredEndpoint(), method, answers);
            } catch (CallException e) {
                if (failures >= endpoints().size() || !e.canFailOver(true)) {
                    throw e;
                }
                failOver();
            }
        }
    }

    /** The same for this member and no other. */
    <A> ClientStream<A> openStream(Endpoint endpoint, String method, Parser<A> answers) {
        Map<String, String> metadata = metadata(endpoint);
        if (!method.equals("etcdserverpb.Maintenance/Snapshot")) { // A cluster without a quorum is recovered from one.
            metadata.put("hasleader", "true");
        }
        config.journal().accept(method + " at " + endpoint + " (stream opened)");
        return connection(endpoint).startCall(method, answers, metadata);
    }

    private Map<String, String> metadata(Endpoint endpoint) {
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

    /** Tokens are good for all members. */
    private String authenticate(Endpoint endpoint, Credentials user) {
        ClientStream<AuthenticateResponse> call = connection(endpoint)
                .startCall("etcdserverpb.Auth/Authenticate", AuthenticateResponse.parser(), Map.of());
        call.send(AuthenticateRequest.newBuilder()
                .setName(user.name())
                .setPassword(user.password())
                .build());
        call.end();
        try {
            AuthenticateResponse answer = call.next(config.timeout().toNanos());
            return answer == null ? "" : answer.getToken();
        } catch (CallException e) {
            if (e.reason().contains("authentication is not enabled")) {
                return "";
            }
            throw new CommandException(CommandException.NO_CONNECTION, Objects.requireNonNull(e.getMessage()));
        }
    }

    private MemberConnection connection(Endpoint endpoint) {
        return connections.compute(
                endpoint,
                (same, connection) -> connection != null && connection.isOpen()
                        ? connection
                        : MemberConnection.open(
                                loop, endpoint, config.encryption().contextFor(endpoint), config));
    }

    @Override
    public void close() {
        Future<?> unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private static EventLoopGroup newLoop() {
        NettyPreloader.await();
        return new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("kvctl", true), NioIoHandler.newFactory());
    }
}
