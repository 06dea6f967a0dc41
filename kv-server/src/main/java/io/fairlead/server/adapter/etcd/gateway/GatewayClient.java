package io.fairlead.server.adapter.etcd.gateway;

import io.fairlead.server.replica.Caller;
import io.fairlead.server.transport.AbstractHttpCaller;
import io.fairlead.server.transport.ClientMemory;
import io.fairlead.server.transport.ConnectionLimiter;
import io.fairlead.server.transport.UnreadResponses;
import io.fairlead.server.transport.VertxInternals;
import io.fairlead.server.transport.WaitAccount;
import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of one gateway call: its identity and the transport for requests and responses.
 *
 * <p><b>Threads:</b> its connection's event loop; as a {@link Caller}, any.
 */
abstract class GatewayClient extends AbstractHttpCaller {
    private final String token;
    private final boolean requiresLeader;
    private final List<Runnable> finishActions = new ArrayList<>(2);
    private final Channel channel;
    private UnreadResponses.@Nullable Client unread;
    private @Nullable WaitAccount waitAccount;
    private LongSupplier releaseRequest = () -> 0;

    /**
     * Creates a client.
     *
     * @param call the name of the called method
     * @param request the initial HTTP request, which supplies the address and credentials
     */
    GatewayClient(String call, HttpServerRequest request) {
        super(call, request);
        this.channel = VertxInternals.channel(request);
        this.token = tokenOf(request);
        this.requiresLeader = "true".equals(request.getHeader("grpc-metadata-hasleader"));
    }

    /** Extracts the token. Browsers cannot set WebSocket headers, so they send subprotocols: {@code Bearer, TOKEN}. */
    private static String tokenOf(HttpServerRequest request) {
        String header = request.getHeader("authorization");
        if (header == null) {
            header = request.getHeader("grpc-metadata-token");
        }
        String protocols = request.getHeader("sec-websocket-protocol");
        if (header == null && protocols != null && protocols.startsWith("Bearer")) {
            header = protocols.substring("Bearer".length()).replaceFirst("^[\\s,]+", "");
        }
        return Caller.tokenIn(header);
    }

    /** Returns the client's input: JSON objects, in chunks of any size. */
    abstract ReadStream<Buffer> requests();

    /** Runs {@code action} if the client disconnects before the call has ended. */
    abstract void onClose(Runnable action);

    /** Sets the HTTP status, if nothing has been written yet. */
    abstract void setStatus(int httpStatus);

    /** Writes a message or part of one. Completes when it has been written to the connection. */
    final Future<Void> write(Buffer text, boolean endsMessage) {
        UnreadResponses.Client counted = unread;
        int bytes = text.length();
        if (counted == null) {
            return send(text, endsMessage);
        }
        counted.add(bytes);
        return send(text, endsMessage).andThen(written -> {
            counted.markProgress(bytes);
            counted.remove(bytes);
        });
    }

    /** Like {@link #write}, without accounting. */
    abstract Future<Void> send(Buffer text, boolean endsMessage);

    /** Writes the end of the last message, and ends the call. */
    abstract void end(Buffer text);

    /** Ends the call. */
    abstract void end();

    /** Returns the declared request length, or a negative number if it is unknown. */
    long contentLength() {
        return -1;
    }

    /** Returns the client's {@code grpc-timeout} header, or null if there is none. */
    @Nullable String timeout() {
        return null;
    }

    final boolean requiresLeader() {
        return requiresLeader;
    }

    /** Identifies the connection. */
    final Channel channel() {
        return channel;
    }

    /** Starts the accounting of unread responses. Must be called first. */
    final void begin(ClientMemory memory) {
        unread = memory.responses().open(() -> ConnectionLimiter.close(channel));
        waitAccount = new WaitAccount(memory.budget(), () -> releaseRequest.getAsLong());
        whenFinished(waitAccount::close);
        onClose(() -> {});
    }

    /** Sets the action that releases the request's memory when the call starts to wait, and says how much that was. */
    final void whenWaiting(LongSupplier action) {
        releaseRequest = action;
    }

    @Override
    public final void reserveForWait(long keptBytes) {
        if (waitAccount != null) {
            waitAccount.reserve(keptBytes);
        }
    }

    /** Adds an action for the end of the call, for any reason. */
    final void whenFinished(Runnable action) {
        finishActions.add(action);
    }

    /** Counts a response that waits to be converted, until it is released or the call ends. <b>Threads:</b> any. */
    final void addUnread(int bytes) {
        if (unread != null) {
            unread.add(bytes);
        }
    }

    /** Releases a response that has been written. */
    final void removeUnread(int bytes) {
        if (unread != null) {
            unread.remove(bytes);
        }
    }

    /** Sets whether part of a response is being prepared, in which case the client has nothing to read. */
    final void setPreparing(boolean isPreparing) {
        if (unread != null) {
            unread.setPreparing(isPreparing);
        }
    }

    @Override
    protected final void onEnded() {
        if (unread != null) {
            unread.end();
        }
        finishActions.forEach(Runnable::run);
    }

    @Override
    public final boolean hasBackpressure() {
        return unread != null && unread.isBehind();
    }

    @Override
    public final void whenCaughtUp(Runnable action) {
        if (unread == null) {
            action.run();
        } else {
            unread.whenCaughtUp(action);
        }
    }

    @Override
    public final String token() {
        return token;
    }
}
