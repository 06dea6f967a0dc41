package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.vertx.grpc.common.GrpcStatus;

/** Thrown when a member rejects a call or does not respond to it. */
public final class CallException extends CommandException {
    private static final long serialVersionUID = 1L;

    private final GrpcStatus status;
    private final String reason;
    private final boolean wasSent;

    /**
     * Creates one.
     *
     * @param reason what the member said, or why it said nothing
     * @param wasSent false if the member surely has not heard of the call
     */
    CallException(Endpoint endpoint, GrpcStatus status, String reason, boolean wasSent) {
        super(FAILED, reason + " (" + endpoint + ")" + ErrorHints.suffixFor(status, reason));
        this.status = status;
        this.reason = reason;
        this.wasSent = wasSent;
    }

    GrpcStatus status() {
        return status;
    }

    /** Without the member and the advice. */
    public String reason() {
        return reason;
    }

    /** Whether the object of the request does not exist. */
    public boolean isNotFound() {
        return status == GrpcStatus.NOT_FOUND;
    }

    /** Whether the endpoint does not know the request. */
    public boolean isUnsupported() {
        return status == GrpcStatus.UNIMPLEMENTED;
    }

    /** Whether the member does not answer, or not in time; else it has refused. */
    boolean isUnavailableOrTimedOut() {
        return status == GrpcStatus.UNAVAILABLE || status == GrpcStatus.DEADLINE_EXCEEDED;
    }

    /** Whether another member may be asked the same: always what does no harm twice, else if nobody has heard of it. */
    public boolean canFailOver(boolean mayRepeat) {
        return !wasSent || (mayRepeat && status == GrpcStatus.UNAVAILABLE);
    }
}
