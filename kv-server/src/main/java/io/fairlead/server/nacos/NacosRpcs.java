package io.fairlead.server.nacos;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fairlead.server.nacos.proto.Payload;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Requests;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.web.WebErrors;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What Nacos' clients call over gRPC. A client opens a stream, on which it is told things, and asks by single calls: that they
 * are its own is known by their common connection.
 *
 * <p><b>Threads:</b> any.
 */
final class NacosRpcs {

    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Naming naming;
    private final Configs configs;
    private final BooleanSupplier hasLeader;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();
    private volatile boolean isLeaving;

    /** At how many ticks in a row there was no leader. */
    private volatile int leaderless;

    NacosRpcs(Naming naming, Configs configs, BooleanSupplier hasLeader) {
        this.naming = naming;
        this.configs = configs;
        this.hasLeader = hasLeader;
    }

    /** Connections that end from now on are ended by this member: their clients go on, at another one. */
    void leaveClients() {
        isLeaving = true;
    }

    /** Serves them. */
    void addTo(Rpcs rpcs) {
        Payload empty = Payload.getDefaultInstance();
        rpcs.unary("Request/request", empty, empty, this::asked);
        rpcs.streaming("BiRequestStream/requestBiStream", empty, empty, Stream::new);
    }

    /** The stream of one client. */
    private final class Stream implements Requests<Payload> {
        private final Caller caller;
        private final Connection connection;

        Stream(Caller caller, Responses responses) {
            this.caller = caller;
            this.connection = new Connection(idOf(caller), responses);
        }

        @Override
        public void next(Payload payload) {
            connection.heard();
            Request request = Request.of(caller, payload);
            if (request.type().equals("ConnectionSetupRequest")) {
                connections.put(caller.address(), connection);
                if (request.json().path("abilityTable").isObject()) {
                    Answer ack = Answer.push("SetupAckRequest");
                    ack.json().putObject("abilityTable").put("supportPersistentInstanceByGrpc", true);
                    connection.tell(ack);
                }
            } else {
                connection.acknowledge(request.text("requestId"));
            }
        }

        @Override
        public void end() {
            connection.end();
        }

        @Override
        public void closed() {
            connection.closed();
            connections.remove(caller.address(), connection);
            if (!isLeaving && !connection.isSentAway) {
                naming.deregisterAll(connection);
            }
        }
    }

    private static String idOf(Caller caller) {
        return System.currentTimeMillis() + "_" + caller.address().replace(':', '_');
    }

    // ------------------------------------------------------------------------------------------------ single calls

    private void asked(Caller caller, Payload payload, Reply reply) {
        String type = payload.getMetadata().getType();
        CompletionStage<Answer> answer;
        try {
            answer = answer(Request.of(caller, payload), connections.get(caller.address()));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        var unused = answer.exceptionally(failure -> failed(type, WebErrors.cause(failure)))
                .thenAccept(done -> reply.send(Request.written(done)));
    }

    private CompletionStage<Answer> answer(Request request, @Nullable Connection connection) {
        if (isCutOff()) {
            return completedFuture(Answer.failed("ErrorResponse", Answer.NOT_READY, "this member has no leader"));
        }
        if (request.type().equals("ServerCheckRequest")) {
            Answer answer = Answer.done("ServerCheckResponse").with("connectionId", idOf(request.caller()));
            answer.json().put("supportAbilityNegotiation", true);
            return CompletableFuture.completedFuture(answer);
        }
        if (connection == null) {
            return CompletableFuture.completedFuture(
                    Answer.failed("ErrorResponse", Answer.UNREGISTERED, "Connection is unregistered."));
        }
        connection.heard();
        return switch (request.type()) {
            case "HealthCheckRequest" -> CompletableFuture.completedFuture(Answer.done("HealthCheckResponse"));
            case "InstanceRequest" -> naming.register(connection, request, false);
            case "PersistentInstanceRequest" -> naming.register(connection, request, true);
            case "BatchInstanceRequest" -> naming.registerAll(connection, request);
            case "SubscribeServiceRequest" -> naming.subscribe(connection, request);
            case "ServiceQueryRequest" -> naming.query(request);
            case "ServiceListRequest" -> naming.list(request);
            case "ConfigQueryRequest" -> configs.query(request);
            case "ConfigPublishRequest" -> configs.publish(request);
            case "ConfigRemoveRequest" -> configs.remove(request);
            case "ConfigBatchListenRequest" -> configs.listen(connection, request);
            default ->
                CompletableFuture.completedFuture(
                        Answer.failed("ErrorResponse", Answer.UNKNOWN_TYPE, "RequestHandler Not Found"));
        };
    }

    /** In the type that the client waits for. */
    private static Answer failed(String type, Throwable cause) {
        String expected = type.equals("ServiceQueryRequest")
                ? "QueryServiceResponse"
                : type.equals("ConfigBatchListenRequest")
                        ? "ConfigChangeBatchListenResponse"
                        : type.replaceFirst("Request$", "Response").replace("PersistentInstance", "Instance");
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return Answer.failed(expected, Api.statusOf(cause), message);
    }

    // ------------------------------------------------------------------------------------------------ connections

    /** Such a member keeps nobody alive: its clients are to find one that can, before their instances expire there. */
    private boolean isCutOff() {
        return leaderless > 1 && !hasLeader.getAsBoolean();
    }

    /** To be called every few seconds, by one thread. */
    void tick() {
        int before = leaderless;
        leaderless = hasLeader.getAsBoolean() ? 0 : before + 1;
        long now = System.nanoTime();
        for (Connection connection : connections.values()) {
            long silent = now - connection.heardNanos;
            // One that seems silent because this process stood still has long registered elsewhere, which stays.
            if (silent > END_NANOS || isCutOff()) {
                connection.isSentAway = silent <= END_NANOS;
                connection.end();
                continue;
            }
            if (silent > SILENCE_NANOS) {
                connection.push(connection, Answer.push("ClientDetectionRequest"));
            }
            naming.renew(connection);
            connection.repeatUnacknowledged();
        }
    }
}
