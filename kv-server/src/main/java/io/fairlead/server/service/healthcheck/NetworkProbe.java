package io.fairlead.server.service.healthcheck;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.server.api.proto.health.HealthCheckRequest;
import io.fairlead.server.api.proto.health.HealthCheckResponse;
import io.fairlead.server.api.proto.health.HealthCheckResponse.ServingStatus;
import io.fairlead.server.service.registry.HealthCheck;
import io.fairlead.server.service.registry.RegistryLimits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Probes over the network: a TCP port must accept a connection, an HTTP path must return a status from 200 to 299, or
 * the gRPC health service must report {@code SERVING}. Redirects are not followed, because they could lead to any
 * address.
 *
 * <p><b>Threads:</b> any.
 */
final class NetworkProbe implements AddressProbe, AutoCloseable {
    private static final ServiceName HEALTH = ServiceName.create("grpc.health.v1.Health");

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final NetClient tcp = vertx.createNetClient();
    private final HttpClient http = vertx.createHttpClient();
    private final GrpcClient grpc =
            GrpcClient.client(vertx, new GrpcClientOptions().setMaxMessageSize(RegistryLimits.PROBE_RESPONSE.max()));

    /** Resolves a host name with the system resolver. */
    CompletionStage<InetAddress> resolve(String host) {
        return vertx.executeBlocking(() -> InetAddress.getByName(host)).toCompletionStage();
    }

    @Override
    public CompletionStage<Void> probe(String host, InetSocketAddress address, HealthCheck check) {
        SocketAddress target = SocketAddress.inetSocketAddress(address);
        Future<Void> result = switch (check.kind()) {
            case "tcp" -> tcp.connect(target).compose(NetSocket::close);
            case "http" -> probeHttp(host, target, check.path(), check.timeoutSeconds());
            default -> probeGrpc(target, check.path(), check.timeoutSeconds());
        };
        return result.timeout(check.timeoutSeconds(), TimeUnit.SECONDS).toCompletionStage();
    }

    private Future<Void> probeHttp(String host, SocketAddress target, String path, int timeoutSeconds) {
        RequestOptions options = new RequestOptions()
                .setServer(target)
                .setHost(host)
                .setPort(target.port())
                .setTimeout(1000L * timeoutSeconds)
                .setMethod(HttpMethod.GET)
                .setURI(path.startsWith("/") ? path : "/" + path);
        return http.request(options)
                .compose(request -> request.send().compose(response -> {
                    int status = response.statusCode();
                    // Do not read the body, which may be endless.
                    return request.connection()
                            .close()
                            .transform(closed -> status >= 200 && status <= 299
                                    ? Future.succeededFuture()
                                    : Future.failedFuture("the instance returned status " + status));
                }));
    }

    private Future<Void> probeGrpc(SocketAddress target, String service, int timeoutSeconds) {
        Buffer requestBody = Buffer.buffer(
                HealthCheckRequest.newBuilder().setService(service).build().toByteArray());
        return grpc.request(target)
                .compose(request -> sendGrpcCheck(request, requestBody)
                        .timeout(timeoutSeconds, TimeUnit.SECONDS)
                        // Otherwise the target could go on sending, or keep the stream open.
                        .onFailure(failure -> request.connection().close()));
    }

    private static Future<Void> sendGrpcCheck(GrpcClientRequest<Buffer, Buffer> request, Buffer requestBody) {
        request.serviceName(HEALTH).methodName("Check").end(requestBody);
        return request.response()
                .compose(response ->
                        onlyMessage(response).compose(responseBody -> checkGrpcResponse(response, responseBody)));
    }

    /** Fails as soon as the target sends a message that is too large, or a second one. */
    private static Future<Buffer> onlyMessage(GrpcClientResponse<Buffer, Buffer> response) {
        Promise<Buffer> result = Promise.promise();
        Promise<Buffer> first = Promise.promise();
        response.invalidMessageHandler(invalid -> {
            RegistryLimits.PROBE_RESPONSE.count();
            result.tryFail("the response is invalid, or larger than " + RegistryLimits.PROBE_RESPONSE.maxText());
        });
        // The message is not decompressed: this client does not offer compression.
        response.messageHandler(message -> {
            if (!first.tryComplete(message.payload())) {
                result.tryFail("the instance returned more than one response");
            }
        });
        response.end().onComplete(ended -> {
            if (ended.failed()) {
                result.tryFail(ended.cause());
            } else {
                result.tryComplete(first.future().isComplete() ? first.future().result() : Buffer.buffer());
            }
        });
        return result.future();
    }

    private static Future<Void> checkGrpcResponse(GrpcClientResponse<Buffer, Buffer> response, Buffer responseBody) {
        if (response.status() != null && response.status() != GrpcStatus.OK) { // it may arrive after the message
            return Future.failedFuture("the instance returned status " + response.status());
        }
        try {
            ServingStatus status =
                    HealthCheckResponse.parseFrom(responseBody.getBytes()).getStatus();
            return status == ServingStatus.SERVING
                    ? Future.succeededFuture()
                    : Future.failedFuture("the instance returned status " + status);
        } catch (InvalidProtocolBufferException e) {
            return Future.failedFuture(e);
        }
    }

    @Override
    public void close() {
        vertx.close();
    }
}
