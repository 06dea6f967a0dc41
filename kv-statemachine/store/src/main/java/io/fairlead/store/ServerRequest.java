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
import io.fairlead.store.client.WriteSession;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An operation on a server. A write without a number is sent again only if it has certainly had no effect. <b>Threads:</b> any. */
final class ServerRequest<T> extends PendingRequests.Request<Selection, T>
        implements UnaryCall.Listener, WriteSession.Listener {
    private final ServerSelector servers;
    private final MessageLite request;
    private final Function<StoreResult, T> ofResult;
    private final Function<KvResult, T> ofRejection;
    private volatile WriteSession.@Nullable Write numbered;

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
        if (server.rejection().isPresent()) {
            onRejected(server.rejection().get());
        } else if (request instanceof StoreWrite write && servers.writes().isEnabled()) {
            numbered = servers.writes().submit(write, this);
        } else {
            server.start(new UnaryCall(request, this));
        }
    }

    @Override
    boolean abandon() {
        WriteSession.Write write = numbered;
        return write == null || write.abandon();
    }

    @Override
    public void onResult(StoreResult result) {
        succeed(ofResult.apply(result));
    }

    @Override
    public void onFailed(CallStatus status) {
        if (status.isRefusal()) {
            onRefused(status);
        } else if (status.code() == CallStatus.RESOURCE_EXHAUSTED) {
            fail(toException(status, writes));
        } else {
            servers.check();
            if (writes && status.code() != CallStatus.ABORTED) {
                fail(toException(status, true));
            } else {
                retry(toException(status, false));
            }
        }
    }

    @Override
    public void onRefused(CallStatus status) {
        status.toRejection()
                .ifPresentOrElse(
                        this::onRejected, () -> fail(toException(status, status.code() == CallStatus.UNKNOWN)));
    }

    private static StoreException toException(CallStatus status, boolean isOutcomeUnknown) {
        Reason reason = switch (status.code()) {
            case CallStatus.INVALID_ARGUMENT -> Reason.REJECTED;
            case CallStatus.RESOURCE_EXHAUSTED -> status.isTooLarge() ? Reason.TOO_LARGE : Reason.OVERLOADED;
            default -> Reason.UNAVAILABLE;
        };
        StoreException failure = new StoreException(reason, status.message().replace("etcdserver: ", ""));
        return isOutcomeUnknown ? Failures.withUnknownOutcome(failure) : failure;
    }

    private void onRejected(KvResult rejection) {
        try {
            succeed(ofRejection.apply(rejection));
        } catch (RuntimeException e) {
            fail(e);
        }
    }
}
