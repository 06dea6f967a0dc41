package io.fairlead.server.service.configcenter;

/** Signals that the config center rejected a request and changed nothing. The message gives cause and remedy. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Messages quote names and content that a client chose. */
    private static final int MAX_MESSAGE_LENGTH = 1_000;

    private final Reason reason;

    /** The kind of failure. */
    public enum Reason {
        /** The request is invalid; a retry does not help. */
        INVALID,
        /** The document, version or gray release does not exist. */
        NOT_FOUND,
        /** The current version is not the expected one. */
        CONFLICT
    }

    private ConfigException(Reason reason, String message) {
        super(
                message.length() > MAX_MESSAGE_LENGTH ? message.substring(0, MAX_MESSAGE_LENGTH) + "..." : message,
                null,
                false,
                false);
        this.reason = reason;
    }

    /** Reports an invalid request. */
    public static ConfigException invalid(String message) {
        return new ConfigException(Reason.INVALID, message);
    }

    /** Reports that something has changed since the client looked at it. */
    public static ConfigException conflict(String message) {
        return new ConfigException(Reason.CONFLICT, message);
    }

    /** Reports that something does not exist. */
    public static ConfigException notFound(String message) {
        return new ConfigException(Reason.NOT_FOUND, message);
    }

    static ConfigException notFound(DocumentId id) {
        return notFound(
                "document " + id.name() + " not found in group " + id.group() + " of namespace " + id.namespace());
    }

    static ConfigException noCanary(DocumentId id) {
        return notFound(id.name() + " has no canary (gray) release");
    }

    static ConfigException malformed(String what) {
        return notFound("the stored record of " + what + " is malformed, probably because its key was written directly;"
                + " publish the document again or delete it");
    }

    /** Reports that the current version is not the expected one; {@code actualVersion} is 0 if there is none. */
    static ConfigException conflict(DocumentId id, long actualVersion) {
        return new ConfigException(
                Reason.CONFLICT,
                actualVersion == 0
                        ? "version conflict: the expected version of " + id.name()
                                + " is not published; check the document's history"
                        : "version conflict: " + id.name() + " is now at version " + actualVersion
                                + "; review that version, then resend your change with its number");
    }

    /** The kind of failure. */
    public Reason reason() {
        return reason;
    }
}
