package io.fairlead.server.transport;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.Rpc.UnaryRpc;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Dispatches calls to RPC methods. gRPC calls come from {@link GrpcConnection}; gRPC-Web calls come from Vert.x and are
 * limited to unary methods.
 *
 * <p><b>Threads:</b> calls arrive on event loops; methods must not block.
 */
public final class GrpcDispatcher {
    private static final RpcError STOPPED = new RpcError(Code.UNAVAILABLE, "etcdserver: server stopped");

    private final Rpcs rpcs;
    private final Map<AsciiString, Rpc> methodsByPath = new HashMap<>();
    private final int maxMessageBytes;
    private final LeaderLossMonitor.LeaderSource leaderSource;
    private final ClientMemory memory;
    private final Admission admission;
    private final Map<EventLoop, GrpcLoopContext> loops = new ConcurrentHashMap<>();

    /**
     * Creates a dispatcher for the methods that are registered at this time.
     *
     * @param admission checks the caller of a large unary request before it is read
     * @param maxMessageBytes the maximum request size
     * @param hasLeader whether a leader is known, for clients that require one
     * @param electionTimeout streams that require a leader end after three of these without one
     */
    public GrpcDispatcher(
            Rpcs rpcs,
            ClientMemory memory,
            Admission admission,
            int maxMessageBytes,
            BooleanSupplier hasLeader,
            Duration electionTimeout) {
        this.rpcs = rpcs;
        this.maxMessageBytes = maxMessageBytes;
        this.leaderSource = new LeaderLossMonitor.LeaderSource(hasLeader, electionTimeout);
        this.memory = memory;
        this.admission = admission;
        for (Rpc rpc : rpcs.all()) {
            methodsByPath.put(AsciiString.of("/" + rpc.name()), rpc);
        }
    }

    /** Returns the maximum request size. */
    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    ClientMemory memory() {
        return memory;
    }

    Admission admission() {
        return admission;
    }

    /** Ends all streaming calls. Unary calls are allowed to complete. */
    public void endStreams() {
        loops.values().forEach(loop -> loop.endStreams(STOPPED));
    }

    /** Starts the call that the headers request. */
    void open(GrpcStream call, Http2Headers headers) {
        CharSequence path = requireNonNull(headers.path());
        Rpc rpc = methodsByPath.get(AsciiString.of(path));
        if (rpc == null) {
            call.reject(rpcs.unknown(path.toString().replaceFirst("^/", "")));
        } else {
            rpcs.clientVersions(rpc instanceof UnaryRpc<?>).count(headers.get(GrpcHeaders.CLIENT_VERSION));
            call.open(rpc, headers, rpcs.maxRequestBytes(rpc.name(), maxMessageBytes));
        }
    }

    /** Serves a request with a gRPC content type that {@link GrpcConnection} has not taken. */
    void handleWeb(HttpServerRequest request, String contentType) {
        if (!GrpcWebCall.isGrpcWeb(contentType)) {
            RequestHeads.respond(
                    request, WebErrors.of(415, "use gRPC over HTTP/2, or gRPC-Web, with protobuf messages"));
            return;
        }
        GrpcWebCall call = new GrpcWebCall(this, request, requireNonNull(Vertx.currentContext()));
        String encoding = request.getHeader("grpc-encoding");
        if (!(rpcs.find(call.method()) instanceof UnaryRpc<?> unary)) {
            call.fail(rpcs.unknown(call.method()));
        } else if (encoding != null && !GrpcHeaders.IDENTITY.contentEquals(encoding)) {
            call.fail(GrpcHeaders.unsupportedEncoding(encoding));
        } else if ("true".equals(request.getHeader("hasleader"))
                && !leaderSource.hasLeader().getAsBoolean()) {
            call.fail(LeaderLossMonitor.NO_LEADER);
        } else {
            call.serve(unary);
        }
    }

    GrpcLoopContext loop(EventLoop loop) {
        return loops.computeIfAbsent(loop, newLoop -> new GrpcLoopContext(newLoop, leaderSource));
    }
}
