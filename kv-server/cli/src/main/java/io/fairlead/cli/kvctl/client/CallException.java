package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.rpc.Code;

/** Thrown when a member rejects a call or does not respond to it. */
public final class CallException extends CommandException {
    private static final long serialVersionUID = 1L;

    private final Code status;
    private final String reason;
    private final boolean wasSent;

    /**
     * Creates the exception.
     *
     * @param reason the member's error message, or the reason why there was no response
     * @param wasSent false if the request certainly did not reach the member
     */
    CallException(Endpoint endpoint, Code status, String reason, boolean wasSent) {
        super(FAILED, reason + " (" + endpoint + ")" + ErrorHints.formatHintSuffix(status, reason));
        this.status = status;
        this.reason = reason;
        this.wasSent = wasSent;
    }

    Code status() {
        return status;
    }

    /** Returns the error message without the endpoint and the hint. */
    public String reason() {
        return reason;
    }

    /** Whether the object of the request does not exist. */
    public boolean isNotFound() {
        return status == Code.NOT_FOUND;
    }

    /** Returns whether the request exceeds a size limit. */
    public boolean isTooLarge() {
        return status == Code.RESOURCE_EXHAUSTED;
    }

    /** Returns whether the request exceeds a {@code requests} limit. */
    public boolean isRateLimited() {
        return reason.contains("requests per second");
    }

    /** Returns whether the token has expired, or predates a change of the authentication settings. */
    boolean needsNewToken() {
        return status == Code.UNAUTHENTICATED
                || reason.contains("user name is empty")
                || reason.contains("revision of auth store is old");
    }

    /** Returns whether the endpoint does not implement the request. */
    public boolean isUnsupported() {
        return status == Code.UNIMPLEMENTED;
    }

    /** Returns whether the member was unavailable or timed out, as opposed to rejecting the request. */
    public boolean isUnavailableOrTimedOut() {
        return status == Code.UNAVAILABLE || status == Code.DEADLINE_EXCEEDED;
    }

    /**
     * Returns whether the request may be retried at another member: it was never sent, or it is idempotent and the
     * member is unavailable.
     */
    public boolean canFailOver(boolean isIdempotent) {
        return !wasSent || (isIdempotent && status == Code.UNAVAILABLE);
    }
}
