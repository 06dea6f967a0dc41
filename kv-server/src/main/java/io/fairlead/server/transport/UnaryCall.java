package io.fairlead.server.transport;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.Rpc.UnaryRpc;
import io.fairlead.server.rpc.RpcError;
import org.jspecify.annotations.Nullable;

/**
 * A unary gRPC call. The first message is the request; further messages are ignored.
 *
 * <p><b>Threads:</b> messages arrive on the event loop; the response comes from any thread.
 */
final class UnaryCall implements Rpc.Call, Reply {
    private final UnaryRpc<?> unary;
    private final Caller caller;
    private final GrpcStreamWriter writer;
    private boolean called;

    UnaryCall(UnaryRpc<?> unary, Caller caller, GrpcStreamWriter writer) {
        this.unary = unary;
        this.caller = caller;
        this.writer = writer;
    }

    @Override
    public void next(byte[] bytes, int offset, int length) {
        if (!called) {
            called = true;
            unary.call(caller, bytes, offset, length, this);
        }
    }

    @Override
    public void end() {
        if (!called) {
            called = true;
            fail(new RpcError(Code.INTERNAL, "grpc: the client ended the call without a request message"));
        }
    }

    @Override
    public void send(byte[] response) {
        writer.sendLast(response);
    }

    @Override
    public void send(LongMessage response) {
        caller.whenCancelled(response::close);
        if (writer.hasEnded()) {
            response.close(); // The call ended before the callback was registered.
            return;
        }
        response.next().whenComplete((chunk, failure) -> {
            if (failure == null) {
                writer.sendFirstChunk(response.length(), chunk);
            }
            sendRemaining(response, failure);
        });
    }

    /** Produces each chunk only after the previous one has been written to the connection. */
    private void sendRemaining(LongMessage response, @Nullable Throwable failure) {
        if (failure != null) {
            response.close();
            writer.fail(new RpcError(Code.INTERNAL, "failed to read the rest of the response: " + failure));
            return;
        }
        writer.whenDrained(() -> response.next().whenComplete((chunk, nextFailure) -> {
            if (nextFailure == null && chunk.length == 0) {
                response.close();
                writer.end();
                return;
            }
            if (nextFailure == null) {
                writer.sendNextChunk(chunk);
            }
            sendRemaining(response, nextFailure);
        }));
    }

    @Override
    public void fail(RpcError error) {
        writer.fail(error);
    }
}
