package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpc.UnaryRpc;
import io.fairlead.server.rpc.RpcError;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;

/**
 * A unary gateway call: one request and one response.
 *
 * <p><b>Threads:</b> its connection's event loop; the response may come from any thread.
 */
final class UnaryJsonCall implements JsonRequestReader.Listener, Reply {
    /** The number of characters of a response that are printed and written at a time. */
    private static final int PART_LENGTH = 64 << 10;

    private static final RpcError DEADLINE_EXCEEDED = new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");

    private final UnaryRpc<?> rpc;
    private final GatewayClient client;
    private final Context context;
    private final ConversionQueue conversions;
    private final JsonRequestReader requests;
    private boolean isFinished;

    UnaryJsonCall(
            UnaryRpc<?> rpc,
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
        client.onClose(() -> isFinished = true);
        requests.start(true);
    }

    /** Cancels the call because its deadline has passed, so that work that has not started can be skipped. */
    void expire() {
        if (!isFinished) {
            client.cancel();
            finishWithError(DEADLINE_EXCEEDED);
        }
    }

    @Override
    public void onMessage(byte[] serialized) {
        requests.stop();
        rpc.call(client, serialized, 0, serialized.length, this);
    }

    @Override
    public void onEnd() {}

    @Override
    public void onError(RpcError error) {
        fail(error);
    }

    @Override
    public void send(byte[] response) {
        client.setPreparing(true);
        client.addUnread(response.length);
        context.runOnContext(now -> print(new JsonPrinter(rpc.response(), response), response.length));
    }

    @Override
    public void send(LongMessage response) {
        client.whenCancelled(response::close);
        printNext(response, new JsonPrinter(rpc.response(), new byte[0]));
    }

    private void printNext(LongMessage response, JsonPrinter printer) {
        response.next()
                .whenComplete((piece, failure) -> context.runOnContext(now -> {
                    if (failure != null || isFinished) {
                        response.close();
                        finishWithError(new RpcError(Code.INTERNAL, "cannot read the complete response: " + failure));
                        return;
                    }
                    printer.feed(piece);
                    client.setPreparing(true);
                    client.addUnread(piece.length);
                    conversions.run(piece.length, () -> printer.next(Integer.MAX_VALUE), text -> {
                        client.setPreparing(false);
                        client.removeUnread(piece.length);
                        if (text.failed() || isFinished) {
                            response.close();
                            finishWithError(new RpcError(Code.INTERNAL, "internal error: " + text.cause()));
                        } else if (printer.isDone()) {
                            response.close();
                            isFinished = true;
                            client.end(text.result());
                        } else {
                            client.write(text.result(), false).onSuccess(written -> printNext(response, printer));
                        }
                    });
                }));
    }

    private void print(JsonPrinter printer, int bytes) {
        if (isFinished) {
            return;
        }
        conversions.run(bytes, () -> printer.next(PART_LENGTH), text -> {
            if (text.failed()) {
                finishWithError(new RpcError(Code.INTERNAL, "internal error: " + text.cause()));
            } else if (!isFinished) {
                write(text.result(), printer, bytes);
            }
        });
    }

    private void write(Buffer text, JsonPrinter printer, int bytes) {
        if (printer.isDone()) {
            isFinished = true;
            client.end(text);
        } else {
            client.setPreparing(false);
            client.write(text, false).onSuccess(written -> {
                client.setPreparing(true);
                print(printer, bytes);
            });
        }
    }

    @Override
    public void fail(RpcError error) {
        context.runOnContext(now -> finishWithError(error));
    }

    private void finishWithError(RpcError error) {
        if (!isFinished) {
            isFinished = true;
            client.setStatus(error.code().httpStatus());
            client.end(GatewayErrors.ofCall(error));
        }
    }
}
