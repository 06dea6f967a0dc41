package io.fairlead.server.transport;

import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.replica.BuiltInCaller;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.FloodGate;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.GrpcTimeoutParser;
import io.fairlead.server.rpc.Rpc;
import io.fairlead.server.rpc.RpcError;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call on an HTTP/2 stream. Delivers the client's messages to the method, and notifies it exactly once when
 * the call has ended.
 *
 * <p><b>Threads:</b> the connection's event loop; {@link Caller}'s methods any.
 */
final class GrpcStream implements BuiltInCaller, RequestAdmission.Listener {
    private static final RpcError DEADLINE_EXCEEDED = new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");

    /** A complete message that is smaller than this is covered by what its stream is charged. */
    private static final int MIN_COUNTED_BYTES = 1 << 10;
    /** A client with more unread bytes than this gets no window updates until it has read half of them. */
    private static final int MAX_UNREAD_BYTES = 1 << 20;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final MessageReader reader;
    private final GrpcStreamWriter writer;
    private Rpc.Call call = Rpc.Call.NONE;
    private boolean isStreaming;
    private boolean requiresLeader;
    private String token = "";
    private String method = "";
    private String traceParent = "";
    /** Null unless the connection comes from a trusted proxy, so that other calls do not format an address. */
    private TrustedProxies.@Nullable Origin origin;

    /** Bytes received but not yet returned to the client's flow-control window. */
    private int withheldBytes;

    /** The message that is being received, or the request of a unary call. */
    private volatile RequestAdmission.@Nullable Upload upload;

    private volatile MemoryBudget.@Nullable Account waitAccount;
    /** Whether the caller of a large unary request is known; null for all other calls. */
    private @Nullable CompletableFuture<?> authenticated;

    private boolean isWaitingForMemory;
    private boolean hasLargeWindow;
    private boolean hasRequest;
    /** A {@link System#nanoTime} value; 0 for no deadline. */
    private volatile long deadline;

    private @Nullable Future<?> expiry;
    private volatile boolean isClosed;
    private volatile @Nullable Runnable onCancelled;

    GrpcStream(GrpcConnection connection, Http2Stream stream, int maxMessageBytes) {
        this.connection = connection;
        this.stream = stream;
        this.reader = new MessageReader(maxMessageBytes);
        this.writer = new GrpcStreamWriter(connection, stream, this);
    }

    /** Starts or rejects a call of the method. */
    void open(Rpc rpc, Http2Headers headers, int maxMessageBytes) {
        reader.setMaxMessageBytes(maxMessageBytes);
        method = rpc.name();
        isStreaming = rpc instanceof Rpc.StreamingRpc<?>;
        if (rpc.tracer().isOn()) {
            traceParent = GrpcHeaders.traceParent(headers);
        }
        if (TrustedProxies.isTrusted(connection.context().channel())) {
            origin = TrustedProxies.originOf(connection.context().channel(), address(), headers::getAll);
        }
        RpcError refusal = validateHeaders(headers);
        if (refusal != null) {
            writer.fail(refusal);
        } else if (rpc instanceof Rpc.StreamingRpc<?> streaming) {
            if (requiresLeader) {
                connection.loop().leaderMonitor().add(this);
            }
            call = streaming.open(this, writer);
            writer.sendHeaders();
        } else if (rpc instanceof Rpc.UnaryRpc<?> unary) {
            call = new UnaryCall(unary, this, writer);
        }
    }

    private @Nullable RpcError validateHeaders(Http2Headers headers) {
        CharSequence encoding = headers.get(GrpcHeaders.ENCODING);
        if (encoding != null && !GrpcHeaders.IDENTITY.contentEquals(encoding)) {
            return GrpcHeaders.unsupportedEncoding(encoding);
        }
        CharSequence timeout = headers.get(GrpcHeaders.TIMEOUT);
        if (timeout != null) {
            long nanos = GrpcTimeoutParser.parseNanos(timeout);
            if (nanos < 0) {
                return new RpcError(Code.INTERNAL, "malformed grpc-timeout: " + timeout);
            }
            if (nanos == 0) {
                return DEADLINE_EXCEEDED;
            }
            deadline = System.nanoTime() + nanos | 1; // never 0
            connection.loop().deadlines().add(this);
        }
        token = GrpcHeaders.token(headers);
        requiresLeader = GrpcHeaders.requiresLeader(headers);
        return requiresLeader && !connection.loop().leaderMonitor().hasLeader() ? LeaderLossMonitor.NO_LEADER : null;
    }

    /** Rejects a call of an unknown method. */
    void reject(RpcError error) {
        writer.fail(error);
    }

    /** Returns whether the method is streaming, so that the client may still be sending when the call ends. */
    boolean isStreaming() {
        return isStreaming;
    }

    /** Processes data from the client. Data that arrives after the end of the call is dropped. */
    void onData(ByteBuf data) {
        if (writer.hasEnded() && data.isReadable()) {
            resetIfClientStillSending();
        }
        while (data.isReadable() && !writer.hasEnded()) {
            if (hasRequest) {
                data.skipBytes(data.readableBytes()); // A unary call has only one message.
                return;
            }
            int before = data.readableBytes();
            byte[] message = reader.read(data);
            RpcError error = reader.error();
            if (error != null) {
                writer.fail(error);
            } else if (count(before - data.readableBytes(), message != null) && message != null) {
                deliver(message, reader.length());
            }
        }
    }

    /** Charges the memory budget for a part of a message. Returns false if the call was rejected. */
    private boolean count(int bytes, boolean isComplete) {
        boolean isFree = isComplete ? isStreaming || reader.length() < MIN_COUNTED_BYTES : !reader.isWithinMessage();
        RequestAdmission.Upload counted = upload;
        if (counted == null && isFree) {
            return true;
        }
        GrpcDispatcher dispatcher = connection.dispatcher();
        if (counted == null) {
            if (!isStreaming && reader.length() > RequestAdmission.PROOF_BYTES) {
                authenticated = dispatcher.admission().admit(this).toCompletableFuture();
                var unused = authenticated.exceptionally(failure -> {
                    writer.fail(Admission.toRpcError(failure));
                    return null;
                });
            }
            counted = dispatcher
                    .memory()
                    .requests()
                    .open(connection, reader.length(), PortListener.STREAM_WINDOW_BYTES, this);
            upload = counted;
        }
        try {
            isWaitingForMemory = !counted.onReceived(bytes) && !isComplete;
        } catch (LimitExceededException e) {
            end(new RpcError(Code.RESOURCE_EXHAUSTED, e.getMessage()));
        }
        if (isComplete) {
            counted.complete();
        } else if (!isStreaming && !hasLargeWindow && !writer.hasEnded() && counted.isAdmitted()) {
            hasLargeWindow = true;
            connection.growWindow(stream);
        }
        return !writer.hasEnded();
    }

    private void deliver(byte[] message, int length) {
        hasRequest = !isStreaming;
        if (authenticated != null && !authenticated.isDone()) {
            var unused = authenticated.thenRunAsync(
                    () -> call.next(message, 0, length), connection.context().executor());
            return;
        }
        call.next(message, 0, length);
        if (isStreaming) {
            releaseMemory();
        }
        returnWindow();
    }

    @Override
    public void onAdmitted() {
        connection.context().executor().execute(() -> {
            isWaitingForMemory = false;
            returnWindow();
        });
    }

    @Override
    public void onAborted(LimitExceededException cause) {
        connection.context().executor().execute(() -> end(new RpcError(Code.RESOURCE_EXHAUSTED, cause.getMessage())));
    }

    private void returnWindow() {
        if (withheldBytes > 0 && !hasEnded() && !hasRequest && !mustWithhold(MAX_UNREAD_BYTES / 2)) {
            connection.consumeBytes(stream, withheldBytes);
            withheldBytes = 0;
            connection.flushSoon();
        }
    }

    /** Returns the request's memory to the budget, and says how much that was. <b>Threads:</b> any. */
    private long releaseMemory() {
        RequestAdmission.Upload counted = upload;
        if (counted == null) {
            return 0;
        }
        upload = null;
        long held = counted.bytes();
        counted.close();
        return held;
    }

    @Override
    public synchronized void reserveForWait(long keptBytes) {
        MemoryBudget.Account account = waitAccount;
        if (account == null) {
            account = connection.dispatcher().memory().budget().open(MemoryBudget.Use.SUBSCRIPTIONS);
            waitAccount = account;
        }
        try {
            account.reserve(keptBytes + (isStreaming ? 0 : releaseMemory()));
        } finally {
            if (isClosed) {
                account.close();
            }
        }
    }

    private boolean mustWithhold(int maxUnreadBytes) {
        return isWaitingForMemory || (isStreaming && writer.waitingBytes() > maxUnreadBytes);
    }

    /** Returns whether to withhold received bytes from the client's window for now, to bound the memory for requests. */
    boolean withholdsWindow(int bytes) {
        boolean holds = !writer.hasEnded() && mustWithhold(MAX_UNREAD_BYTES);
        withheldBytes += holds ? bytes : 0;
        return holds;
    }

    /** Called after response data has been written to the connection. */
    void onSent() {
        if (withheldBytes > 0 && isStreaming && !mustWithhold(MAX_UNREAD_BYTES / 2)) {
            connection.consumeBytes(stream, withheldBytes);
            withheldBytes = 0;
        }
    }

    /** Called when the client half-closes the stream. */
    void onEnd() {
        if (writer.hasEnded() || hasRequest) {
            return;
        }
        if (reader.isBetweenMessages()) {
            call.end();
        } else {
            writer.fail(new RpcError(Code.INTERNAL, "grpc: the call ended in the middle of a message"));
        }
    }

    /** Resets the stream if the call has ended but the client has not finished sending. */
    void resetIfClientStillSending() {
        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
            connection.reset(stream, Http2Error.NO_ERROR);
        }
    }

    // ----------------------------------------------------------------------------------------------- termination

    /** Returns whether the response is complete or the call was cancelled. */
    boolean hasEnded() {
        return isClosed || writer.hasEnded();
    }

    /** Fails the call from outside the method, and notifies the method of the cancellation. */
    void end(RpcError error) {
        if (!hasEnded()) {
            writer.fail(error);
            notifyCancelled();
        }
    }

    /** Returns the deadline as a {@link System#nanoTime} value. */
    long deadline() {
        return deadline;
    }

    /** Fails the call because its deadline has passed. */
    void expire() {
        end(DEADLINE_EXCEEDED);
    }

    /** Sets the timer that calls {@link #expire}. It is cancelled if the call ends first. */
    void setExpiryTimer(Future<?> timer) {
        expiry = timer;
    }

    /** Cleans up when the call, its stream or its connection ends. Only the first invocation has an effect. */
    void onClosed() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        releaseMemory();
        MemoryBudget.Account waiting = waitAccount;
        if (waiting != null) {
            waiting.close();
        }
        reader.close();
        if (expiry != null) {
            expiry.cancel(false);
        }
        if (requiresLeader) {
            connection.loop().leaderMonitor().remove(this);
        }
        if (!writer.hasEnded()) {
            notifyCancelled();
        }
        call.closed();
        call = Rpc.Call.NONE;
    }

    // ---------------------------------------------------------------------------------------------------- Caller

    @Override
    public boolean isProxy() {
        return origin != null && origin.isProxy();
    }

    @Override
    public String address() {
        if (origin != null) {
            return origin.address();
        }
        String address = connection.context().channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.toString()
                : TrustedProxies.UNIX_SOCKET_CLIENT;
        return address.substring(address.indexOf('/') + 1); // Java writes a host before the slash, if it knows one.
    }

    @Override
    public FloodGate.Lane lane() {
        return connection.lane();
    }

    @Override
    public String call() {
        return method;
    }

    @Override
    public String traceParent() {
        return traceParent;
    }

    @Override
    public String token() {
        return token;
    }

    @Override
    public String commonName() {
        return ClientCertificate.commonName(connection.context().channel());
    }

    @Override
    public boolean isCancelled() {
        long until = deadline;
        return isClosed || (until != 0 && System.nanoTime() - until >= 0);
    }

    @Override
    public boolean hasBackpressure() {
        return connection.outboundBuffer().isBehind();
    }

    @Override
    public void whenCaughtUp(Runnable action) {
        connection.outboundBuffer().whenCaughtUp(action);
    }

    @Override
    public void whenCancelled(Runnable action) {
        onCancelled = action;
        if (isClosed && !writer.hasEnded()) {
            notifyCancelled();
        }
    }

    private void notifyCancelled() {
        Runnable action;
        synchronized (this) { // only the first thread runs the action
            action = onCancelled;
            onCancelled = null;
        }
        if (action != null) {
            action.run();
        }
    }
}
