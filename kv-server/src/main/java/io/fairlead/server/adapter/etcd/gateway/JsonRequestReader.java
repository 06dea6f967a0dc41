package io.fairlead.server.adapter.etcd.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.transport.Admission;
import io.fairlead.server.transport.HttpBodyReader;
import io.fairlead.server.transport.RequestAdmission;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Converts a client's JSON input to serialized messages. Empty input is treated as one empty message.
 *
 * <p><b>Threads:</b> its connection's event loop.
 */
final class JsonRequestReader implements RequestAdmission.Listener {
    /** Receives the messages. */
    interface Listener {
        /** Called for each message. */
        void onMessage(byte[] serialized);

        /** Called at the end of the input. */
        void onEnd();

        /** Called if the input is invalid. No further calls follow. */
        void onError(RpcError error);
    }

    /**
     * What limits the input.
     *
     * @param maxBytes the maximum size of a JSON object
     * @param memory counts an object while it arrives
     * @param admission checks the caller of a large object
     */
    record Rules(int maxBytes, RequestAdmission memory, Admission admission) {}

    private static final byte[] EMPTY_MESSAGE = {};
    /** The caller of a larger object must be authenticated before the object is converted. */
    private static final int MAX_ANONYMOUS_BYTES = 16 << 10;

    private final GatewayClient client;
    private final ReadStream<Buffer> in;
    private final Message prototype;
    private final Rules rules;
    private final Context context;
    private final JsonObjectSplitter splitter;
    private final ConversionQueue conversions;
    private final Listener listener;
    private RequestAdmission.@Nullable Upload upload;
    private @Nullable CompletableFuture<?> authenticated;
    private boolean isUnary;
    private boolean isWaitingForMemory;
    private boolean isEmpty = true;
    private boolean isStopped;
    private boolean hasEnded;

    /** Creates a reader of a client's input; {@code prototype} is any message of the request type. */
    JsonRequestReader(
            GatewayClient client,
            Message prototype,
            Rules rules,
            Context context,
            ConversionQueue conversions,
            Listener listener) {
        this.client = client;
        this.in = client.requests();
        this.prototype = prototype;
        this.rules = rules;
        this.context = context;
        this.splitter = new JsonObjectSplitter(rules.maxBytes());
        this.conversions = conversions;
        this.listener = listener;
    }

    /** Starts reading. The only message of a unary call has a deadline from now on, and keeps its memory until it waits or ends. */
    void start(boolean unary) {
        isUnary = unary;
        client.whenFinished(this::releaseMemory);
        if (unary && client.contentLength() > rules.maxBytes()) {
            reject(new RpcError(
                    Code.RESOURCE_EXHAUSTED, JsonObjectSplitter.tooLarge(client.contentLength(), rules.maxBytes())));
        } else if (unary) {
            RequestAdmission.Upload request = upload();
            client.whenWaiting(() -> {
                long held = request.bytes();
                request.close();
                return held;
            });
        }
        in.exceptionHandler(broken -> {
                    isStopped = true;
                    hasEnded = true;
                })
                .handler(this::onData)
                .endHandler(end -> onInputEnd());
    }

    /** Stops notifying the listener. Further input is discarded, so the client can finish and read the response. */
    void stop() {
        isStopped = true;
        isWaitingForMemory = false;
        splitter.clear();
        resume();
    }

    /** Pauses the input. An HTTP/2 request must not be paused or resumed after it has been fully received. */
    void pause() {
        if (!hasEnded) {
            in.pause();
        }
    }

    /** Resumes the input. */
    void resume() {
        if (!hasEnded && !isWaitingForMemory) {
            in.resume();
        }
    }

    private RequestAdmission.Upload upload() {
        if (upload == null) {
            long length = client.contentLength();
            upload = rules.memory()
                    .open(
                            client.channel(),
                            length < 0 ? rules.maxBytes() : Math.min(length, rules.maxBytes()),
                            HttpBodyReader.PAUSE_BUFFER_BYTES,
                            this);
        }
        return upload;
    }

    private void releaseMemory() {
        if (upload != null) {
            upload.close();
            upload = null;
        }
    }

    @Override
    public void onAdmitted() {
        context.runOnContext(now -> {
            isWaitingForMemory = false;
            conversions.afterPending(this::resume);
        });
    }

    @Override
    public void onAborted(LimitExceededException cause) {
        context.runOnContext(now -> reject(new RpcError(Code.RESOURCE_EXHAUSTED, cause.getMessage())));
    }

    private void onData(Buffer text) {
        if (isStopped || (isUnary && !isEmpty)) {
            return;
        }
        try {
            if (authenticated == null && splitter.partialBytes() + text.length() > MAX_ANONYMOUS_BYTES) {
                authenticate();
            }
            if (!isStopped) {
                split(text);
            }
        } catch (JsonObjectSplitter.InvalidInputException e) {
            conversions.afterPending(() -> reject(new RpcError(
                    e.isTooLarge() ? Code.RESOURCE_EXHAUSTED : Code.INVALID_ARGUMENT, String.valueOf(e.getMessage()))));
        } catch (LimitExceededException e) {
            reject(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
        }
        if (conversions.hasPending() || isWaitingForMemory) {
            pause();
            conversions.afterPending(this::resume);
        }
    }

    private void authenticate() {
        CompletableFuture<?> outcome = rules.admission().admit(client).toCompletableFuture();
        authenticated = outcome;
        var unused = outcome.exceptionally(failure -> {
            context.runOnContext(now -> reject(Admission.toRpcError(failure)));
            return null;
        });
    }

    private void split(Buffer text) throws JsonObjectSplitter.InvalidInputException {
        List<byte[]> objects = new ArrayList<>(1);
        try {
            splitter.add(text, objects::add);
        } finally {
            if (upload != null || splitter.hasPartialObject()) {
                isWaitingForMemory = !upload().onReceived(text.length());
            }
            if (!objects.isEmpty()) {
                onObjects(isUnary ? objects.subList(0, 1) : objects);
            }
        }
    }

    private void onObjects(List<byte[]> objects) {
        RequestAdmission.Upload finished = upload;
        isWaitingForMemory = false;
        isEmpty = false;
        if (finished != null) {
            finished.complete();
        }
        if (authenticated != null && (!authenticated.isDone() || authenticated.isCompletedExceptionally())) {
            var unused = authenticated.thenRun(() -> context.runOnContext(now -> objects.forEach(this::convert)));
            return;
        }
        objects.forEach(this::convert);
        if (finished != null && !isUnary) {
            upload = null;
            conversions.afterPending(finished::close);
            if (splitter.hasPartialObject() && !isStopped) {
                isWaitingForMemory = !upload().onReceived(splitter.partialBytes());
            }
        }
    }

    private void convert(byte[] object) {
        conversions.run(object.length, () -> ProtoJson.parse(object, prototype), message -> {
            if (isStopped) {
                return;
            }
            if (message.succeeded()) {
                listener.onMessage(message.result());
            } else {
                reject(
                        message.cause() instanceof InvalidProtocolBufferException malformed
                                ? new RpcError(Code.INVALID_ARGUMENT, String.valueOf(malformed.getMessage()))
                                : new RpcError(Code.INTERNAL, "internal error: " + message.cause()));
            }
        });
    }

    private void onInputEnd() {
        hasEnded = true;
        conversions.afterPending(() -> {
            if (isStopped) {
                return;
            }
            if (splitter.hasPartialObject() && (isEmpty || !isUnary)) {
                reject(new RpcError(Code.INVALID_ARGUMENT, "unexpected EOF"));
                return;
            }
            if (isEmpty) {
                if (upload != null) {
                    upload.complete();
                }
                listener.onMessage(EMPTY_MESSAGE);
            }
            listener.onEnd();
        });
    }

    private void reject(RpcError error) {
        if (!isStopped) {
            stop();
            releaseMemory();
            listener.onError(error);
        }
    }
}
