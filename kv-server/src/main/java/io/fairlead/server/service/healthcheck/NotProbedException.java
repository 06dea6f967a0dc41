package io.fairlead.server.service.healthcheck;

/** The member did not send a probe, for a reason of its own. This says nothing about the instance. */
final class NotProbedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isPermanent;

    private NotProbedException(String reason, boolean isPermanent) {
        super(reason, null, false, false);
        this.isPermanent = isPermanent;
    }

    /** The target is one that the member never probes. */
    static NotProbedException blocked(String reason) {
        return new NotProbedException(reason, true);
    }

    /** The member lacks a resource at present. */
    static NotProbedException unable(String reason) {
        return new NotProbedException(reason, false);
    }

    boolean isPermanent() {
        return isPermanent;
    }
}
