package io.fairlead.store.client;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.proto.WatchRequest;
import io.fairlead.kv.remote.LockWatch;
import io.fairlead.kv.remote.StoreProbe;
import io.fairlead.kv.remote.StoreRenewal;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.kv.remote.StreamRequest;
import io.fairlead.kv.remote.StreamResponse;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The calls to one server. All but reads and large writes share one session stream, which is opened again after it has
 * ended. On a server without that method, each call has its own stream.
 *
 * <p><b>Threads:</b> the event loop.
 */
final class ServerLink {
    /** A larger write would delay the probes and renewals behind it. */
    static final int MAX_SHARED_BYTES = 128 << 10;

    final GrpcConnection connection;
    private @Nullable Session session;
    private boolean hasSessions = true;
    private long lastId;

    ServerLink(GrpcConnection connection) {
        this.connection = connection;
    }

    /** The result is certain after the first probe. */
    boolean hasSessions() {
        return hasSessions;
    }

    void start(GrpcCall call) {
        StreamRequest.Builder request = hasSessions ? wrap(call.request) : null;
        if (request == null) {
            call.id = 0;
            connection.start(call);
            return;
        }
        call.id = ++lastId;
        request.setCall(call.id);
        if (session == null) {
            session = new Session(request.build());
            session.calls.put(call.id, call);
            connection.start(session);
        } else {
            session.calls.put(call.id, call);
            connection.send(session, request.build());
        }
    }

    private static StreamRequest.@Nullable Builder wrap(MessageLite request) {
        StreamRequest.Builder wrapped = StreamRequest.newBuilder();
        if (request instanceof StoreWrite write) {
            return write.hasNumber() && write.getSerializedSize() <= MAX_SHARED_BYTES ? wrapped.setWrite(write) : null;
        }
        if (request instanceof StoreProbe probe) {
            return wrapped.setProbe(probe);
        }
        if (request instanceof StoreRenewal renewal) {
            return wrapped.setRenewal(renewal);
        }
        if (request instanceof LockWatch lock) {
            return wrapped.setLock(lock);
        }
        return request instanceof WatchRequest watch ? wrapped.setWatch(watch) : null;
    }

    /** Lets the server continue a paused call. */
    void resume(GrpcCall call) {
        if (call.id == 0) {
            connection.resume(call);
        } else if (call.isPaused) {
            call.isPaused = false;
            control(call, StreamRequest.Control.RESUME);
        }
    }

    /** Ends a streaming call without notifying it. */
    void cancel(GrpcCall call) {
        if (call.id == 0) {
            connection.cancel(call);
        } else if (session != null && session.calls.remove(call.id) != null) {
            control(call, StreamRequest.Control.CANCEL);
        }
    }

    private void control(GrpcCall call, StreamRequest.Control control) {
        if (session != null) {
            connection.send(
                    session,
                    StreamRequest.newBuilder()
                            .setCall(call.id)
                            .setControl(control)
                            .build());
        }
    }

    /** Ends the session stream, which has the previous token. */
    void onTokenChanged() {
        Session old = session;
        if (old != null) {
            connection.cancel(old);
            old.end("the token has changed", true);
        }
    }

    private final class Session extends GrpcCall {
        final Map<Long, GrpcCall> calls = new LinkedHashMap<>();

        Session(StreamRequest first) {
            super(UnaryCall.SERVICE + "Session", first);
        }

        @Override
        boolean isStreaming() {
            return true;
        }

        @Override
        void onMessage(byte[] message) throws IOException {
            StreamResponse response = StreamResponse.parseFrom(message);
            GrpcCall call = calls.get(response.getCall());
            if (call == null) {
                return;
            }
            if (!call.isStreaming()) {
                calls.remove(call.id);
            }
            if (response.hasError()) {
                cancel(call);
                call.onFailed(new CallStatus(
                        response.getError().getCode(), response.getError().getMessage()));
                return;
            }
            boolean wasPaused = call.isPaused;
            call.onMessage(response.getMessage().toByteArray());
            if (call.isPaused && !wasPaused) {
                control(call, StreamRequest.Control.PAUSE);
            }
        }

        @Override
        void onFailed(CallStatus status) {
            hasSessions = status.code() != CallStatus.UNIMPLEMENTED;
            end(status.message(), !hasSessions);
        }

        /** The status of the stream says nothing about the effect of a call. */
        void end(String reason, boolean repeatsProbes) {
            session = null;
            for (GrpcCall call : calls.values()) {
                if (repeatsProbes && call.request instanceof StoreProbe) {
                    start(call);
                } else {
                    call.onFailed(new CallStatus(CallStatus.UNAVAILABLE, reason));
                }
            }
        }
    }
}
