package io.fairlead.server.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Failures;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.ResponseBuffer;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Protocol;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.LongMessage;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.Rpc.UnaryRpc;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.Unpooled;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * A unary gRPC-Web call: an HTTP request whose body is a gRPC message, in binary or base64. The response carries its
 * trailers in the body.
 *
 * <p><b>Threads:</b> the connection's event loop; responses come from any thread.
 */
final class GrpcWebCall implements Reply {
    private static final String TYPE = "application/grpc-web";
    private static final byte[] OK_TRAILERS = "grpc-status:0\r\n".getBytes(US_ASCII);
    private static final byte TRAILERS_FLAG = (byte) 0x80;

    private final GrpcDispatcher dispatcher;
    private final HttpServerRequest request;
    private final Context context;
    private final boolean isText;
    private final HttpBodyReader reader;
    private final HttpResponseWriter writer;
    private final HttpCaller caller;
    private final WaitAccount waitAccount;
    private boolean hasResponse;

    GrpcWebCall(GrpcDispatcher dispatcher, HttpServerRequest request, Context context) {
        this.dispatcher = dispatcher;
        this.request = request;
        this.context = context;
        this.isText = String.valueOf(request.getHeader("content-type")).startsWith(TYPE + "-text");
        int maxBytes = dispatcher.maxMessageBytes() + MessageReader.PREFIX_BYTES;
        ClientMemory memory = dispatcher.memory();
        this.reader = new HttpBodyReader(request, context, memory.requests(), isText ? maxBytes / 3 * 4 + 4 : maxBytes);
        this.writer = new HttpResponseWriter(request, context, memory);
        this.waitAccount = new WaitAccount(memory.budget(), reader::release);
        this.caller =
                new HttpCaller(method(), Protocol.ofCall(method()), request, writer.unread(), waitAccount::reserve);
        String token = request.getHeader("token");
        if (token != null) {
            caller.setToken(Caller.tokenIn(token));
        }
    }

    /** Returns whether a content type is that of gRPC-Web with protobuf messages. */
    static boolean isGrpcWeb(String contentType) {
        return contentType.matches(TYPE + "(-text)?(\\+proto)?(;.*)?");
    }

    /** The name of the called method. */
    String method() {
        return String.valueOf(request.path()).replaceFirst("^/", "");
    }

    void serve(UnaryRpc<?> unary) {
        request.response().closeHandler(closed -> onClosed());
        request.exceptionHandler(failure -> onClosed());
        var unused = reader.read().whenComplete((body, failure) -> {
            if (failure != null) {
                fail(new RpcError(
                        Code.RESOURCE_EXHAUSTED,
                        String.valueOf(Failures.unwrap(failure).getMessage())));
                return;
            }
            Admission admission =
                    body.length > RequestAdmission.PROOF_BYTES ? dispatcher.admission() : Admission.EVERYBODY;
            var unusedToo = admission.admit(caller).whenComplete((any, refusal) -> {
                if (refusal == null) {
                    context.runOnContext(now -> call(unary, body));
                } else {
                    fail(Admission.toRpcError(refusal));
                }
            });
        });
    }

    private void call(UnaryRpc<?> unary, byte[] body) {
        MessageReader messages = new MessageReader(dispatcher.maxMessageBytes());
        byte[] message;
        try {
            message = messages.read(
                    Unpooled.wrappedBuffer(isText ? Base64.getMimeDecoder().decode(body) : body));
        } catch (IllegalArgumentException e) {
            fail(new RpcError(Code.INTERNAL, "grpc: the request is not valid base64"));
            return;
        }
        RpcError error = messages.error();
        if (message != null) {
            unary.call(caller, message, 0, messages.length(), this);
        } else {
            fail(
                    error != null
                            ? error
                            : new RpcError(Code.INTERNAL, "grpc: the client ended the call without a request message"));
        }
    }

    private void onClosed() {
        reader.discard();
        waitAccount.close();
        caller.cancel();
        writer.close();
    }

    @Override
    public void send(byte[] payload) {
        ByteBuffer body = ByteBuffer.allocate(payload.length + OK_TRAILERS.length + 2 * MessageReader.PREFIX_BYTES);
        body.put((byte) 0).putInt(payload.length).put(payload);
        body.put(TRAILERS_FLAG).putInt(OK_TRAILERS.length).put(OK_TRAILERS);
        byte[] bytes = isText ? Base64.getEncoder().encode(body.array()) : body.array();
        respond(WebResponse.of(200, contentType(), HttpBody.of(bytes)));
    }

    /** Buffers the message, because browsers' gRPC-Web clients read a unary response only as a whole. */
    @Override
    public void send(LongMessage payload) {
        try {
            TransportLimits.GRPC_WEB_RESPONSE.check(payload.length());
            collect(payload, new ResponseBuffer(dispatcher.memory().budget()));
        } catch (LimitExceededException e) {
            payload.close();
            fail(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage() + ": request less data at a time"));
        }
    }

    private void collect(LongMessage payload, ResponseBuffer collected) {
        var unused = payload.next()
                .thenAccept(chunk -> {
                    collected.writeBytes(chunk);
                    if (chunk.length > 0) {
                        collect(payload, collected);
                    } else {
                        payload.close();
                        collected.close();
                        send(collected.toByteArray());
                    }
                })
                .exceptionally(failure -> {
                    payload.close();
                    collected.close();
                    Throwable cause = Failures.unwrap(failure);
                    fail(
                            cause instanceof LimitExceededException exceeded
                                    ? new RpcError(Code.RESOURCE_EXHAUSTED, exceeded.getMessage())
                                    : new RpcError(Code.INTERNAL, "failed to read the rest of the response: " + cause));
                    return null;
                });
    }

    @Override
    public void fail(RpcError error) {
        WebResponse response = WebResponse.of(200, contentType(), HttpBody.NONE);
        for (var trailer : GrpcHeaders.trailers(error)) {
            response = response.withHeader(
                    trailer.getKey().toString(), trailer.getValue().toString());
        }
        respond(response);
    }

    private String contentType() {
        return TYPE + (isText ? "-text+proto" : "+proto");
    }

    private void respond(WebResponse response) {
        context.runOnContext(now -> {
            reader.discard();
            waitAccount.close();
            caller.markCompleted();
            if (!hasResponse && !request.response().closed()) {
                hasResponse = true;
                writer.write(response, never -> {});
            }
        });
    }
}
