package io.fairlead.cli.kvctl.client;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.rpc.Code;
import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Thrown when a member rejects a call or does not respond to it. */
public final class CallException extends CommandException {
    private static final long serialVersionUID = 1L;

    private final String summary;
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
        this(FAILED, reason + " (" + endpoint + ")", status, reason, wasSent);
    }

    private CallException(int exitCode, String summary, Code status, String reason, boolean wasSent) {
        super(exitCode, summary + ErrorHints.formatHintSuffix(status, reason));
        this.summary = summary;
        this.status = status;
        this.reason = reason;
        this.wasSent = wasSent;
    }

    /** Returns this failure of a login as the failure of the request that needed it, which was not sent. */
    CallException asFailedLogin() {
        return new CallException(NO_CONNECTION, summary, status, reason, false);
    }

    /** Returns this failure with a further line for each other one, so that no member stands for the whole cluster. */
    CallException among(Collection<CallException> all) {
        String lines = Stream.concat(Stream.of(this), all.stream())
                .map(one -> one.summary)
                .distinct()
                .collect(Collectors.joining("\n  "));
        return new CallException(exitCode(), lines, status, reason, wasSent);
    }

    /** Returns whether the member has no leader. Like etcd, it reports that only for a request without an effect. */
    boolean isNoLeader() {
        return status == Code.UNAVAILABLE && reason.equals("etcdserver: no leader");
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
     * Returns whether the request may be retried at another member: it has had no effect, or it is idempotent and the
     * member is unavailable.
     */
    public boolean canFailOver(boolean isIdempotent) {
        return !wasSent || isNoLeader() || (isIdempotent && isUnavailableOrTimedOut());
    }
}
