package io.fairlead.store.client;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.remote.StoreRead;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import java.io.IOException;

/** A call of the service {@code fairlead.store.Store}. <b>Threads:</b> notified on the event loop. */
public final class UnaryCall extends GrpcCall {
    static final String SERVICE = "/fairlead.store.Store/";

    private final Listener listener;

    /** Receives the outcome. */
    public interface Listener {
        /** Returns whether the call keeps or releases a lease or a lock. */
        boolean isEssential();

        /** Returns whether the outcome is no longer needed. */
        boolean isDone();

        /** Called with the response. */
        void onResult(StoreResult result);

        /** Called instead of {@link #onResult}. */
        void onFailed(CallStatus status);
    }

    /** Creates a call with a {@code StoreRead}, {@code StoreWrite} or {@code StoreRenewal}. */
    public UnaryCall(MessageLite request, Listener listener) {
        super(pathOf(request), request);
        this.listener = listener;
    }

    private static String pathOf(MessageLite request) {
        if (request instanceof StoreWrite) {
            return SERVICE + "Write";
        }
        return request instanceof StoreRead ? SERVICE + "Read" : SERVICE + "Renew";
    }

    @Override
    boolean isStreaming() {
        return false;
    }

    @Override
    boolean writes() {
        return request instanceof StoreWrite;
    }

    @Override
    boolean isRecoverable() {
        return request instanceof StoreWrite write
                && !write.hasUpdate()
                && !write.hasAdd()
                && write.getDeleteRange().getRangeEnd().isEmpty();
    }

    @Override
    boolean isUrgent() {
        return listener.isEssential();
    }

    @Override
    boolean isCancelled() {
        return listener.isDone();
    }

    @Override
    void onMessage(byte[] message) throws IOException {
        listener.onResult(StoreResult.parseFrom(message));
    }

    @Override
    void onFailed(CallStatus status) {
        listener.onFailed(status);
    }
}
