package io.fairlead.server.adapter.etcd2;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KvError;
import io.fairlead.server.api.http.OutcomeHeaders;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import org.jspecify.annotations.Nullable;

/** An etcd v2 API error. Clients identify it by its numeric code. */
final class KeysException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    enum Kind {
        NOT_FOUND(100, 404, "Key not found"),
        COMPARE_FAILED(101, 412, "Compare failed"),
        NOT_A_FILE(102, 403, "Not a file"),
        NOT_A_DIRECTORY(104, 400, "Not a directory"),
        EXISTS(105, 412, "Key already exists"),
        ROOT(107, 400, "Root is read only"),
        NOT_EMPTY(108, 403, "Directory not empty"),
        UNAUTHORIZED(110, 401, "The request requires user authentication"),
        NO_PREVIOUS_VALUE(201, 400, "PrevValue is Required in POST form"),
        TTL(202, 400, "The given TTL in POST form is not a number"),
        INDEX(203, 400, "The given index in POST form is not a number"),
        INVALID_FIELD(209, 400, "Invalid field"),
        REFRESH_WITH_VALUE(211, 400, "Value provided on refresh"),
        REFRESH_WITHOUT_TTL(212, 400, "A TTL must be provided on refresh"),
        INTERNAL(300, 500, "Raft Internal Error"),
        CLEARED(401, 400, "The event in requested index is outdated and cleared");

        private final int code;
        private final int status;
        private final String message;

        Kind(int code, int status, String message) {
            this.code = code;
            this.status = status;
            this.message = message;
        }

        void throwIf(boolean condition, String cause) {
            if (condition) {
                throw new KeysException(this, cause);
            }
        }
    }

    KeysException(Kind kind, String cause) {
        super(cause, null, false, false);
        this.kind = kind;
    }

    static WebResponse toResponse(Throwable failure, long index) {
        Throwable cause = Failures.unwrap(failure);
        int status = cause instanceof KeysException known
                ? known.kind.status
                : WebErrors.of(cause).status();
        Kind other =
                status == 401 || status == 403 ? Kind.UNAUTHORIZED : status < 500 ? Kind.INVALID_FIELD : Kind.INTERNAL;
        Kind kind = cause instanceof KeysException known ? known.kind : other;
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("errorCode", kind.code)
                .put("message", kind.message)
                .put("cause", describe(cause))
                .put("index", index);
        return OutcomeHeaders.of(
                cause, WebResponse.json(status, json + "\n").withHeader("X-Etcd-Index", Long.toString(index)));
    }

    /** The store's message for missing credentials is that of etcd v3. The first words here are those of etcd v2. */
    private static @Nullable String describe(Throwable cause) {
        return cause instanceof AuthException denied && denied.reason() == KvError.USER_EMPTY
                ? "Insufficient credentials: send a user name and password, or an API token"
                : cause.getMessage();
    }
}
