package io.fairlead.server.adapter.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.kv.auth.Need;
import io.fairlead.server.adapter.nacos.proto.Payload;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StaleReads;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The Nacos gRPC services. A client opens a stream to receive pushes and sends its requests as unary calls. The two are
 * associated by the connection that they share.
 *
 * <p><b>Threads:</b> thread-safe.
 */
final class NacosRpcs {

    private static final long PROBE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A parsed request up to this size is covered by what the transport charges for a call. */
    private static final long SMALL_TREE_BYTES = 8 << 10;

    /** The requests that a member without a quorum can serve from its own data. */
    private static final Set<String> CONFIG_READS = Set.of("ConfigQueryRequest", "ConfigBatchListenRequest");

    private final Replica replica;
    private final MemoryBudget memory;
    private final NamingRpcHandler naming;
    private final ConfigRpcHandler configs;

    private final Map<String, NacosConnection> connections = new ConcurrentHashMap<>();
    private volatile boolean isShuttingDown;

    private interface Handler {
        CompletionStage<NacosMessage> handle(NacosConnection connection, NacosGrpcRequest request);
    }

    NacosRpcs(Replica replica, NamingRpcHandler naming, ConfigRpcHandler configs) {
        this.replica = replica;
        this.memory = replica.memory();
        this.naming = naming;
        this.configs = configs;
    }

    /** From now on, keeps the instances of closed connections, because their clients move to another member. */
    void prepareShutdown() {
        isShuttingDown = true;
    }

    /** Adds the RPCs. */
    void addTo(Rpcs rpcs, BasicAuthenticator passwords) {
        Payload empty = Payload.getDefaultInstance();
        rpcs.unary(
                "Request/request",
                empty,
                empty,
                (caller, payload, reply) -> handleUnary(passwords, caller, payload, reply));
        rpcs.setMaxRequestBytes("Request/request", replica.admission().sizes().requestBytes());
        rpcs.streaming("BiRequestStream/requestBiStream", empty, empty, ClientStream::new);
    }

    /** The stream of one client. Its messages carry no credentials, so they must be small. */
    private final class ClientStream implements Requests<Payload> {
        private final Caller caller;
        private final Responses responses;
        private @Nullable NacosConnection connection;

        ClientStream(Caller caller, Responses responses) {
            this.caller = caller;
            this.responses = responses;
        }

        @Override
        public void next(Payload payload) {
            try {
                NacosLimits.STREAM_MESSAGE.check(payload.getSerializedSize());
                NacosGrpcRequest request = NacosGrpcRequest.of(caller, payload);
                NacosConnection known = connection;
                if (known != null) {
                    known.recordActivity();
                    known.acknowledge(request.text("requestId"));
                } else if (request.type().equals("ConnectionSetupRequest")) {
                    setUp(request);
                }
            } catch (LimitExceededException e) {
                responses.fail(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
            } catch (IllegalArgumentException e) {
                responses.fail(new RpcError(Code.INVALID_ARGUMENT, NacosHttpApi.messageOf(e)));
            }
        }

        private void setUp(NacosGrpcRequest request) {
            NacosConnection opened = new NacosConnection(connectionId(caller), responses, memory);
            opened.isForNaming =
                    request.json().path("labels").path("module").asText("").equals("naming");
            opened.client = new ClientIdentity(
                    opened.id(),
                    request.json().path("labels").path("AppName").asText(""),
                    request.json().path("clientVersion").asText(""));
            naming.connections().add(opened);
            connection = opened;
            NacosConnection replaced = connections.put(caller.address(), opened);
            if (replaced != null) {
                replaced.end(); // No request can reach it any more, and no tick would end it.
            }
            if (request.json().path("abilityTable").isObject()) {
                NacosMessage ack = NacosMessage.push("SetupAckRequest");
                ack.json().putObject("abilityTable").put("supportPersistentInstanceByGrpc", true);
                responses.send(ack.encode());
            }
        }

        @Override
        public void end() {
            responses.end();
        }

        @Override
        public void closed() {
            NacosConnection known = connection;
            if (known == null) {
                return;
            }
            known.onClosed();
            naming.connections().remove(known);
            connections.remove(caller.address(), known);
            if (!isShuttingDown && !known.isRedirected) {
                naming.deregisterAll(known);
            }
        }
    }

    private static String connectionId(Caller caller) {
        return System.currentTimeMillis() + "_" + caller.address().replace(':', '_');
    }

    // ------------------------------------------------------------------------------------------------ single calls

    private void handleUnary(BasicAuthenticator passwords, Caller caller, Payload payload, Reply reply) {
        String type = payload.getMetadata().getType();
        var unused = completedFuture(payload)
                .thenCompose(same -> dispatch(passwords, caller, same))
                .thenCompose(response -> send(response, caller, reply))
                .exceptionally(failure -> {
                    reply.send(NacosMessage.join(List.of(
                            errorResponse(type, Failures.unwrap(failure)).encode())));
                    return true;
                });
    }

    private CompletionStage<Boolean> send(NacosMessage response, Caller caller, Reply reply) {
        byte[] small = JsonStream.of(response.json()).renderer().renderIfSmall();
        if (small != null) {
            reply.send(NacosMessage.join(List.of(NacosMessage.frame(response.type(), List.of(small)))));
            return completedFuture(true);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    if (caller.hasBackpressure()) {
                        throw new WebException(503, "too many responses are unread; retry later");
                    }
                    byte[] message;
                    try (MemoryBudget.Account account = memory.open(MemoryBudget.Use.RESPONSES)) {
                        List<byte[]> text =
                                JsonStream.of(response.json()).renderer().toParts(memory, account);
                        account.reserve(account.bytes());
                        message = NacosMessage.join(List.of(NacosMessage.frame(response.type(), text)));
                    }
                    reply.send(message);
                    return true;
                },
                WorkerPools.RENDER);
    }

    private CompletionStage<NacosMessage> dispatch(BasicAuthenticator passwords, Caller caller, Payload payload) {
        String type = payload.getMetadata().getType();
        NacosConnection connection = connections.get(caller.address());
        if (connection != null && (type.contains("Instance") || type.contains("Service"))) {
            connection.isForNaming = true;
        }
        if (mustMove(connection)) {
            return completedFuture(
                    NacosMessage.failure("ErrorResponse", NacosMessage.NOT_READY, "this member has no leader"));
        }
        if (type.equals("ServerCheckRequest")) {
            NacosMessage response =
                    NacosMessage.success("ServerCheckResponse").with("connectionId", connectionId(caller));
            response.json().put("supportAbilityNegotiation", true);
            return CompletableFuture.completedFuture(response);
        }
        if (connection == null) {
            return CompletableFuture.completedFuture(
                    NacosMessage.failure("ErrorResponse", NacosMessage.UNREGISTERED, "Connection is unregistered."));
        }
        connection.recordActivity();
        if (type.equals("HealthCheckRequest")) {
            return completedFuture(NacosMessage.success("HealthCheckResponse"));
        }
        Handler handler = handlerOf(type);
        if (handler == null) {
            return completedFuture(NacosMessage.failure(
                    "ErrorResponse",
                    NacosMessage.UNKNOWN_TYPE,
                    "RequestHandler Not Found: " + abbreviate(type) + " is not supported"));
        }
        int size = payload.getBody().getValue().size();
        MemoryBudget.Account account = memory.open(MemoryBudget.Use.REQUESTS);
        StaleReads staleReads = replica.staleReads();
        StaleReads.Reader reader =
                CONFIG_READS.contains(type) && !staleReads.defaultMaxAge().isZero()
                        ? staleReads.reader(caller, staleReads.defaultMaxAge())
                        : null;
        return authenticate(passwords, reader == null ? caller : reader, payload)
                .thenCompose(sender -> WorkerPools.parse(size, () -> NacosGrpcRequest.of(sender, payload)))
                .thenCompose(request -> {
                    long treeBytes = request.treeBytes();
                    if (treeBytes > SMALL_TREE_BYTES) {
                        account.reserve(treeBytes);
                    }
                    connection.owners().forEach(owner -> owner.refresh(request.caller()));
                    return handler.handle(connection, request);
                })
                .thenApply(response -> {
                    if (reader != null) {
                        reader.staleSeconds().ifPresent(age -> response.json().put("staleSeconds", age));
                    }
                    return response;
                })
                .whenComplete((response, failure) -> account.close());
    }

    /** Returns the sender with its verified credentials. */
    private CompletionStage<Caller> authenticate(BasicAuthenticator passwords, Caller caller, Payload payload) {
        return findToken(passwords, caller, payload)
                .thenApply(token -> TokenCaller.of(caller, token))
                .thenCompose(sender -> replica.require(sender, Need.USER).thenApply(any -> sender));
    }

    private static String abbreviate(String type) {
        return type.substring(0, Math.min(type.length(), 100));
    }

    private CompletionStage<String> findToken(BasicAuthenticator passwords, Caller caller, Payload payload) {
        String token = NacosGrpcRequest.tokenInMetadata(payload);
        // An anonymous role admits the connection too, but must not hide other credentials.
        if (!token.isEmpty() || replica.rights(caller).isRoot()) {
            return completedFuture(token);
        }
        return WorkerPools.parse(payload.getBody().getValue().size(), () -> NacosGrpcRequest.tokenInBody(payload))
                .thenCompose(inBody -> TokenCaller.isToken(inBody)
                        ? completedFuture(inBody)
                        : NacosGrpcRequest.passwordInMetadata(payload).toToken(passwords, replica, caller));
    }

    private @Nullable Handler handlerOf(String type) {
        return switch (type) {
            case "InstanceRequest" -> (connection, request) -> naming.register(connection, request, false);
            case "PersistentInstanceRequest" -> (connection, request) -> naming.register(connection, request, true);
            case "BatchInstanceRequest" -> naming::registerAll;
            case "SubscribeServiceRequest" -> naming::subscribe;
            case "ServiceQueryRequest" -> (connection, request) -> naming.query(request);
            case "ServiceListRequest" -> (connection, request) -> naming.list(request);
            case "ConfigQueryRequest" -> (connection, request) -> configs.query(request);
            case "ConfigPublishRequest" -> (connection, request) -> configs.publish(request);
            case "ConfigRemoveRequest" -> (connection, request) -> configs.remove(request);
            case "ConfigBatchListenRequest" -> configs::listen;
            default -> null;
        };
    }

    /** Builds an error response of the type that the client expects. */
    private static NacosMessage errorResponse(String type, Throwable cause) {
        String expected = type.equals("ServiceQueryRequest")
                ? "QueryServiceResponse"
                : type.equals("ConfigBatchListenRequest")
                        ? "ConfigChangeBatchListenResponse"
                        : type.replaceFirst("Request$", "Response").replace("PersistentInstance", "Instance");
        return NacosMessage.failure(expected, NacosHttpApi.statusOf(cause), NacosHttpApi.messageOf(cause));
    }

    // ------------------------------------------------------------------------------------------------ connections

    /**
     * A member without a leader cannot renew instances, so its clients must move before their instances expire. Clients
     * of documents may stay while it serves stale reads.
     */
    private boolean mustMove(@Nullable NacosConnection connection) {
        StaleReads staleReads = replica.staleReads();
        return staleReads.quorum().isLost()
                && !replica.raftStatus().hasLeader()
                && ((connection != null && connection.isForNaming) || !staleReads.isWithin(staleReads.defaultMaxAge()));
    }

    /** Must be called every few seconds, by one thread. */
    void tick() {

        long now = System.nanoTime();

        for (NacosConnection connection : connections.values()) {
            long idleNanos = now - connection.lastActivityNanos;
            // The network may be at fault, so the instances are left to their leases and to self-preservation.
            if (idleNanos > IDLE_TIMEOUT_NANOS || mustMove(connection)) {
                connection.isRedirected = true;
                connection.end();
                continue;
            }
            if (idleNanos > PROBE_AFTER_NANOS) {
                connection.push(connection, NacosMessage.push("ClientDetectionRequest"), () -> {});
            } else {
                naming.renew(connection);
            }
            connection.resendUnacknowledged();
            connection.isRedirected = connection.owners().stream().anyMatch(ClientOwner::takeReconnect);
            if (connection.isRedirected) {
                connection.push(connection, NacosMessage.push("ConnectResetRequest"), () -> {});
            }
        }
    }
}
