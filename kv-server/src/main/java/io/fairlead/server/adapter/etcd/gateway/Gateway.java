package io.fairlead.server.adapter.etcd.gateway;

import static java.util.Objects.requireNonNull;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.GrpcTimeoutParser;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.Rpc.StreamingRpc;
import io.fairlead.server.rpc.Rpc.UnaryRpc;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.transport.Admission;
import io.fairlead.server.transport.ClientMemory;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the methods of {@link Rpcs} as JSON, for example {@code POST /v3/kv/range}.
 *
 * <p><b>Threads:</b> event loops; a call belongs to its connection's event loop.
 */
public final class Gateway implements Handler<HttpServerRequest> {
    /** The first path segments of the gateway, one per API version. All are equivalent. */
    public static final List<String> ROOTS = List.of("v3", "v3beta", "v3alpha");

    private static final RpcError NO_SUCH_PATH = new RpcError(Code.NOT_FOUND, "Not Found");
    private static final RpcError METHOD_NOT_ALLOWED = new RpcError(Code.UNIMPLEMENTED, "Method Not Allowed");
    private static final RpcError NO_LEADER = new RpcError(Code.UNAVAILABLE, "etcdserver: no leader");
    private static final int CONVERSION_THREADS = 2;

    private final Rpcs rpcs;
    private final int maxBytes;
    private final ClientMemory memory;
    private final Admission admission;
    private final QuorumWatch quorum;
    private @Nullable WorkerExecutor workers;

    /** Ends the streams that require a leader. */
    public interface QuorumWatch {
        /** Runs {@code end}, on any thread, if the member loses its quorum or stops. Returns the action that cancels this. */
        Runnable register(Runnable end);
    }

    /**
     * Creates a gateway. Methods are looked up in {@code rpcs} at call time.
     *
     * @param admission checks the caller of a large unary request before it is converted
     * @param maxMessageBytes the maximum serialized request size; JSON may be larger, because bytes are base64-encoded
     */
    public Gateway(Rpcs rpcs, ClientMemory memory, Admission admission, int maxMessageBytes, QuorumWatch quorum) {
        this.quorum = quorum;
        this.rpcs = rpcs;
        this.maxBytes = maxMessageBytes / 5 * 7;
        this.memory = memory;
        this.admission = admission;
    }

    @Override
    public void handle(HttpServerRequest request) {
        String name = GatewayRoutes.methodFor(requireNonNull(request.path()));
        Rpc rpc = name == null ? null : rpcs.find(name);
        Context context = requireNonNull(Vertx.currentContext());
        if (name == null) {
            reject(request, NO_SUCH_PATH);
        } else if (!request.canUpgradeToWebSocket() && !request.method().equals(HttpMethod.POST)) {
            reject(request, METHOD_NOT_ALLOWED);
        } else if (rpc == null) {
            reject(request, rpcs.unknown(name));
        } else if (request.canUpgradeToWebSocket()) {
            upgrade(request, rpc, context);
        } else {
            serve(rpc, new HttpPostClient(rpc.name(), request), context);
        }
    }

    private static void reject(HttpServerRequest request, RpcError error) {
        HttpPostClient client = new HttpPostClient("", request);
        client.setStatus(error.code().httpStatus());
        client.end(GatewayErrors.ofCall(error));
    }

    /** Upgrades to a WebSocket. Browsers can send a token only as a subprotocol, and require one to be echoed. */
    private void upgrade(HttpServerRequest request, Rpc rpc, Context context) {
        String protocols = request.getHeader("sec-websocket-protocol");
        if (protocols != null && protocols.startsWith("Bearer")) {
            request.response().putHeader("sec-websocket-protocol", "Bearer");
        }
        request.toWebSocket()
                .onSuccess(socket -> serve(rpc, new WebSocketClient(rpc.name(), request, socket), context));
    }

    private void serve(Rpc rpc, GatewayClient client, Context context) {
        ConversionQueue conversions = new ConversionQueue(workers(context.owner()));
        client.begin(memory);
        boolean isUnary = rpc instanceof UnaryRpc<?>;
        JsonRequestReader.Rules rules =
                new JsonRequestReader.Rules(maxBytes, memory.requests(), isUnary ? admission : Admission.EVERYBODY);
        if (rpc instanceof UnaryRpc<?> unary) {
            start(new UnaryJsonCall(unary, client, rules, context, conversions), client, context);
        } else if (rpc instanceof StreamingRpc<?> streaming) {
            StreamingJsonCall call = new StreamingJsonCall(streaming, client, rules, context, conversions);
            if (client.requiresLeader()) {
                client.whenFinished(quorum.register(() -> call.fail(NO_LEADER)));
            }
            call.start();
        }
    }

    private static void start(UnaryJsonCall call, GatewayClient client, Context context) {
        String timeout = client.timeout();
        if (timeout != null) {
            long millis = TimeUnit.NANOSECONDS.toMillis(GrpcTimeoutParser.parseNanos(timeout));
            if (millis <= 0) {
                client.setStatus(Code.INVALID_ARGUMENT.httpStatus());
                client.end(
                        GatewayErrors.ofCall(new RpcError(Code.INVALID_ARGUMENT, "invalid grpc-timeout: " + timeout)));
                return;
            }
            long timer = context.owner().setTimer(millis, id -> call.expire());
            client.whenFinished(() -> context.owner().cancelTimer(timer));
        }
        call.start();
    }

    /** Returns the worker pool, which is created for the first call and stops with Vert.x. */
    private synchronized WorkerExecutor workers(Vertx vertx) {
        if (workers == null) {
            workers = vertx.createSharedWorkerExecutor("gateway", CONVERSION_THREADS);
        }
        return workers;
    }
}
