package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.transport.HttpBodyReader;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that uses HTTP POST. Each stream message is one line and one response chunk, because some clients treat a
 * chunk as a whole message.
 */
final class HttpPostClient extends GatewayClient {
    private final HttpServerRequest request;
    private final HttpServerResponse response;

    HttpPostClient(String call, HttpServerRequest request) {
        super(call, request);
        this.request = request;
        this.response = request.response();
        response.putHeader("content-type", "application/json")
                .putHeader("grpc-metadata-content-type", "application/grpc");
        if ("100-continue".equalsIgnoreCase(request.getHeader("expect"))) {
            response.writeContinue();
        }
    }

    @Override
    ReadStream<Buffer> requests() {
        return request;
    }

    @Override
    long contentLength() {
        return HttpBodyReader.announcedLength(request);
    }

    @Override
    @Nullable String timeout() {
        return request.getHeader("grpc-timeout");
    }

    @Override
    void onClose(Runnable action) {
        response.closeHandler(closed -> {
            cancel();
            action.run();
        });
    }

    @Override
    void setStatus(int httpStatus) {
        if (!response.headWritten()) {
            response.setStatusCode(httpStatus);
        }
    }

    @Override
    Future<Void> send(Buffer text, boolean endsMessage) {
        if (!response.headWritten()) {
            response.setChunked(true);
            response.putHeader("x-accel-buffering", "no"); // nginx would hold the messages back
        }
        return response.write(endsMessage ? text.appendByte((byte) '\n') : text);
    }

    @Override
    void end(Buffer text) {
        markCompleted();
        response.end(text);
    }

    @Override
    void end() {
        markCompleted();
        response.end();
    }
}
