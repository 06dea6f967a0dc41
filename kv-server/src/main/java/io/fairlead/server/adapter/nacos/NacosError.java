package io.fairlead.server.adapter.nacos;

/** The error codes of versions 2 and 3 of Nacos' HTTP API, each with its usual HTTP status. */
enum NacosError {
    PARAMETER_MISSING(400, 10000, "parameter missing"),
    ACCESS_DENIED(403, 10001, "access denied"),
    PARAMETER_INVALID(400, 20002, "parameter validate error"),
    NOT_FOUND(404, 20004, "resource not found"),
    CONFLICT(409, 20005, "resource conflict"),
    SERVICE_NAME_ERROR(400, 21000, "service name error"),
    WEIGHT_ERROR(400, 21001, "weight error"),
    INSTANCE_METADATA_ERROR(400, 21002, "instance metadata error"),
    INSTANCE_NOT_FOUND(404, 21003, "instance not found"),
    INSTANCE_ERROR(400, 21004, "instance error"),
    SERVICE_METADATA_ERROR(400, 21005, "service metadata error"),
    SELECTOR_ERROR(400, 21006, "selector error"),
    SERVICE_ALREADY_EXISTS(400, 21007, "service already exist"),
    SERVICE_NOT_FOUND(404, 21008, "service not exist"),
    SERVICE_DELETE_FAILURE(400, 21009, "service delete failure"),
    HEALTH_CHECK_STILL_RUNNING(400, 21011, "health check still running"),
    ILLEGAL_NAMESPACE(400, 22000, "illegal namespace"),
    NAMESPACE_NOT_FOUND(404, 22001, "namespace not exist"),
    NAMESPACE_ALREADY_EXISTS(400, 22002, "namespace already exist"),
    ILLEGAL_STATE(400, 23000, "illegal state"),
    SERVER_ERROR(500, 30000, "server error"),
    UNSUPPORTED(501, 40001, "API function disabled.");

    final int status;
    final int code;
    final String summary;

    NacosError(int status, int code, String summary) {
        this.status = status;
        this.code = code;
        this.summary = summary;
    }

    /** A failure with one of these codes. Version 1 and gRPC report only its status and its message. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final NacosError error;
        final int status;

        private Failure(NacosError error, int status, String message) {
            super(message, null, false, false);
            this.error = error;
            this.status = status;
        }
    }

    Failure failure(String message) {
        return failure(status, message);
    }

    Failure failure(int otherStatus, String message) {
        return new Failure(this, otherStatus, message);
    }

    /** The code for a failure that names none. */
    static NacosError ofStatus(int status) {
        return switch (status) {
            case 400 -> PARAMETER_INVALID;
            case 403 -> ACCESS_DENIED;
            case 404 -> NOT_FOUND;
            case 409 -> CONFLICT;
            case 501 -> UNSUPPORTED;
            default -> SERVER_ERROR;
        };
    }
}
