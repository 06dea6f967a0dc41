package io.fairlead.server.adapter.etcd.gateway;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;

/**
 * A client that uses a WebSocket, because browsers cannot read a response while still sending the request. Each message
 * is one text message.
 */
final class WebSocketClient extends GatewayClient {
    private final ServerWebSocket socket;
    private boolean isWithinMessage;

    WebSocketClient(String call, HttpServerRequest request, ServerWebSocket socket) {
        super(call, request);
        this.socket = socket;
    }

    @Override
    ReadStream<Buffer> requests() {
        return socket;
    }

    @Override
    void onClose(Runnable action) {
        socket.closeHandler(closed -> {
            cancel();
            action.run();
        });
    }

    @Override
    void setStatus(int httpStatus) {}

    @Override
    Future<Void> send(Buffer text, boolean endsMessage) {
        if (endsMessage && !isWithinMessage) {
            return socket.writeTextMessage(text.toString(StandardCharsets.UTF_8));
        }
        WebSocketFrame frame = isWithinMessage
                ? WebSocketFrame.continuationFrame(text, endsMessage)
                : WebSocketFrame.textFrame(text.toString(StandardCharsets.UTF_8), false);
        isWithinMessage = !endsMessage;
        return socket.writeFrame(frame);
    }

    @Override
    void end(Buffer text) {
        write(text, true);
        end();
    }

    @Override
    void end() {
        markCompleted();
        socket.close();
    }
}
