package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Responses;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.Rpc.StreamingRpc;
import io.fairlead.server.rpc.RpcError;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bidirectional streaming gateway call. It continues after the client's last message, and ends when the client
 * disconnects.
 *
 * <p><b>Memory:</b> senders must check the number of unsent bytes. Input is paused while the client does not read its
 * responses.
 *
 * <p><b>Threads:</b> its connection's event loop; responses may come from any thread.
 */
final class StreamingJsonCall implements JsonRequestReader.Listener, Responses {
    private static final int MAX_WAITING_BYTES = 1 << 20;

    private final StreamingRpc<?> rpc;
    private final GatewayClient client;
    private final Context context;
    private final ConversionQueue conversions;
    private final JsonRequestReader requests;
    private final AtomicInteger waitingBytes = new AtomicInteger();
    private final Queue<Runnable> drainActions = new ArrayDeque<>();
    private Rpc.Call call = Rpc.Call.NONE;
    private boolean isClosed;

    StreamingJsonCall(
            StreamingRpc<?> rpc,
            GatewayClient client,
            JsonRequestReader.Rules rules,
            Context context,
            ConversionQueue conversions) {
        this.rpc = rpc;
        this.client = client;
        this.context = context;
        this.conversions = conversions;
        this.requests = new JsonRequestReader(client, rpc.request(), rules, context, conversions, this);
    }

    void start() {
        client.onClose(this::close);
        call = rpc.open(client, this);
        requests.start(false);
    }

    @Override
    public void onMessage(byte[] serialized) {
        call.next(serialized, 0, serialized.length);
        if (waitingBytes() > MAX_WAITING_BYTES) {
            requests.pause();
            whenDrained(requests::resume);
        }
    }

    @Override
    public void onEnd() {
        call.end();
    }

    @Override
    public void onError(RpcError error) {
        fail(error);
    }

    @Override
    public void send(byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        int bytes = length;
        waitingBytes.addAndGet(bytes);
        client.addUnread(parts.length == 1 ? bytes : 0); // The events of a watch are shared until they are converted.
        context.runOnContext(now -> write(parts, bytes));
    }

    private void write(byte[][] parts, int bytes) {
        if (isClosed) {
            return;
        }
        conversions.run(bytes, () -> print(parts, bytes), text -> {
            client.removeUnread(parts.length == 1 ? bytes : 0);
            if (isClosed) {
                return;
            }
            if (text.succeeded()) {
                client.write(text.result(), true).onSuccess(written -> onWritten(bytes));
            } else {
                finishWithError(new RpcError(Code.INTERNAL, "internal error: " + text.cause()));
            }
        });
    }

    private Buffer print(byte[][] parts, int bytes) throws IOException {
        Buffer message = Buffer.buffer(bytes);
        for (byte[] part : parts) {
            message.appendBytes(part);
        }
        return Buffer.buffer("{\"result\":")
                .appendBuffer(new JsonPrinter(rpc.response(), message.getBytes()).next(Integer.MAX_VALUE))
                .appendByte((byte) '}');
    }

    private void onWritten(int bytes) {
        if (waitingBytes.addAndGet(-bytes) == 0) {
            runDrainActions();
        }
    }

    private void runDrainActions() {
        while (!isClosed && waitingBytes.get() == 0 && !drainActions.isEmpty()) {
            drainActions.remove().run();
        }
    }

    @Override
    public int waitingBytes() {
        return waitingBytes.get();
    }

    @Override
    public void whenDrained(Runnable action) {
        context.runOnContext(now -> {
            drainActions.add(action);
            runDrainActions();
        });
    }

    @Override
    public void end() {
        context.runOnContext(now -> conversions.afterPending(() -> {
            if (!isClosed) {
                client.end();
                close();
            }
        }));
    }

    @Override
    public void fail(RpcError error) {
        context.runOnContext(now -> conversions.afterPending(() -> finishWithError(error)));
    }

    private void finishWithError(RpcError error) {
        if (!isClosed) {
            client.setStatus(error.code().httpStatus());
            client.write(GatewayErrors.ofStream(error), true);
            client.end();
            close();
        }
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            requests.stop();
            call.closed();
        }
    }
}
