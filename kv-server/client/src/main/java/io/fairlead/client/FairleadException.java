package io.fairlead.client;

/** A failed operation of the client. The message names the address, credential, service or document concerned. */
public final class FairleadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The kind of failure. */
    public enum Reason {
        /** No member could serve the request: the cluster is down, has no quorum, or the addresses are wrong. */
        UNAVAILABLE,
        /** The token or password is missing, wrong or expired. */
        UNAUTHENTICATED,
        /** The user lacks a grant. */
        PERMISSION_DENIED,
        /** The document is not published. */
        NOT_FOUND,
        /** The service has no available instance that matches. */
        NO_INSTANCE,
        /** The cluster has rejected the request as invalid or too large. */
        INVALID
    }

    /** See {@link #reason}. */
    private final Reason reason;

    FairleadException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** {@return the kind of failure} */
    public Reason reason() {
        return reason;
    }

    /** A copy with the stack trace of the current thread, and a text before the message. */
    FairleadException withContext(String context) {
        return new FairleadException(reason, context + ": " + getMessage());
    }
}
