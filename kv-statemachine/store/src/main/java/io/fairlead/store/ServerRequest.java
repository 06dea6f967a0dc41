package io.fairlead.store;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.remote.StoreRead;
import io.fairlead.kv.remote.StoreRenewal;
import io.fairlead.kv.remote.StoreResult;
import io.fairlead.kv.remote.StoreWrite;
import io.fairlead.store.StoreException.Reason;
import io.fairlead.store.client.CallStatus;
import io.fairlead.store.client.ServerSelector;
import io.fairlead.store.client.ServerSelector.Selection;
import io.fairlead.store.client.UnaryCall;
import java.util.Optional;
import java.util.function.Function;

/** An operation on a server. A write is sent again only if it has certainly had no effect. <b>Threads:</b> any. */
final class ServerRequest<T> extends PendingRequests.Request<Selection, T> implements UnaryCall.Listener {
    private final ServerSelector servers;
    private final MessageLite request;
    private final Function<StoreResult, T> ofResult;
    private final Function<KvResult, T> ofRejection;

    ServerRequest(
            PendingRequests<Selection> owner,
            ServerSelector servers,
            MessageLite request,
            Function<StoreResult, T> ofResult,
            Function<KvResult, T> ofRejection) {
        super(owner, request instanceof StoreWrite, request.getSerializedSize());
        this.servers = servers;
        this.request = request;
        this.ofResult = ofResult;
        this.ofRejection = ofRejection;
    }

    @Override
    public boolean isEssential() {
        return request instanceof StoreRenewal
                || (request instanceof StoreWrite write && (write.hasLeaseRevoke() || write.hasDeleteRange()));
    }

    @Override
    boolean canStart(Selection server) {
        return super.canStart(server) || (request instanceof StoreRead read && read.getLocalFromRevision() != 0);
    }

    @Override
    String describeSilence() {
        return "the server has not responded";
    }

    @Override
    void attempt(Selection server) {
        server.rejection().ifPresentOrElse(this::onRejected, () -> server.start(new UnaryCall(request, this)));
    }

    @Override
    public void onResult(StoreResult result) {
        succeed(ofResult.apply(result));
    }

    @Override
    public void onFailed(CallStatus status) {
        Optional<KvResult> rejection = status.toRejection();
        String message = status.message().replace("etcdserver: ", "");
        if (rejection.isPresent()) {
            onRejected(rejection.get());
        } else if (status.code() == CallStatus.INVALID_ARGUMENT) {
            fail(new StoreException(Reason.REJECTED, message));
        } else if (status.code() == CallStatus.RESOURCE_EXHAUSTED) {
            boolean isTooLarge = message.contains("larger than max");
            // The transport and proxies can also end a call that is already running.
            boolean isRefusal = isTooLarge || status.message().startsWith("etcdserver: ");
            fail(new StoreException(
                    isTooLarge ? Reason.TOO_LARGE : Reason.OVERLOADED, writes && !isRefusal, message, null));
        } else {
            servers.check();
            StoreException failure = new StoreException(Reason.UNAVAILABLE, message);
            if (writes && status.code() != CallStatus.ABORTED) {
                fail(Failures.withUnknownOutcome(failure));
            } else {
                retry(failure);
            }
        }
    }

    private void onRejected(KvResult rejection) {
        try {
            succeed(ofRejection.apply(rejection));
        } catch (RuntimeException e) {
            fail(e);
        }
    }
}
