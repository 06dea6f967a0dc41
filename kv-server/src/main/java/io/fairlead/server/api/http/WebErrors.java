package io.fairlead.server.api.http;

import io.fairlead.kv.KvError;
import io.fairlead.kv.mvcc.StoreClosedException;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.rpc.Code;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps failures to HTTP error responses: a status that distinguishes client from server errors, and a one-sentence
 * cause.
 */
public final class WebErrors {
    private static final Logger LOG = LoggerFactory.getLogger(WebErrors.class);

    private WebErrors() {}

    /** Returns the response for a failure. */
    public static WebResponse of(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return OutcomeHeaders.of(cause, describe(cause));
    }

    private static WebResponse describe(Throwable cause) {
        if (cause instanceof WebException known) {
            return of(known.status(), String.valueOf(known.getMessage()));
        }
        if (cause instanceof LimitExceededException exceeded) {
            int status = switch (exceeded.kind()) {
                case TOO_LARGE -> 413;
                case BUSY -> 503;
                case FULL -> 507;
            };
            return of(status, exceeded.getMessage());
        }
        if (cause instanceof AuthException denied) {
            return denied(denied.reason(), denied.reason().message());
        }
        if (cause instanceof RefusedException refused) {
            return refused(refused);
        }
        if (cause instanceof ReplicaException known) {
            return unavailable(known);
        }
        if (cause instanceof StoreClosedException) {
            return of(503, "this member is stopping; retry on another member");
        }
        if (cause instanceof RejectedExecutionException) {
            return of(503, "too many requests are in progress");
        }
        LOG.error("HTTP request failed unexpectedly; the client receives status 500", cause);
        return of(500, "internal error: " + cause);
    }

    private static WebResponse denied(KvError reason, String message) {
        return reason == KvError.PERMISSION_DENIED
                ? of(
                        403,
                        "permission denied: "
                                + (message.equals(reason.message())
                                        ? "the user lacks the required permission"
                                        : message.replace(reason.message() + ": ", "")))
                : of(401, "authentication required: " + message)
                        .withHeader("www-authenticate", "Basic realm=\"fairlead\", charset=\"UTF-8\"");
    }

    private static WebResponse refused(RefusedException failure) {
        KvError reason = failure.reason();
        return switch (reason) {
            case PERMISSION_DENIED, INVALID_AUTH_TOKEN, USER_EMPTY, AUTH_OLD_REVISION, AUTH_FAILED ->
                denied(reason, String.valueOf(failure.getMessage()));
            case COMPACTED -> of(410, "the requested history has been compacted: " + failure.getMessage());
            case ITEM_TOO_LARGE -> of(413, String.valueOf(failure.getMessage()));
            case CAPACITY_EXCEEDED -> of(507, String.valueOf(failure.getMessage()));
            case NO_SPACE -> of(507, "the store is full: " + failure.getMessage());
            default -> of(Code.of(reason.grpcCode()).httpStatus(), String.valueOf(failure.getMessage()));
        };
    }

    private static WebResponse unavailable(ReplicaException failure) {
        return switch (failure.reason()) {
            case LIMITED -> of(429, String.valueOf(failure.getMessage()));
            case TOO_LARGE -> of(413, "request too large: " + failure.getMessage());
            case NO_LEADER -> of(503, "the cluster has no leader");
            case TIMED_OUT -> of(503, "the cluster did not respond in time: " + failure.getMessage());
            default -> of(503, String.valueOf(failure.getMessage()));
        };
    }

    /** Returns a JSON error response. */
    public static WebResponse of(int status, String message) {
        return WebResponse.json(status, Json.MAPPER.createObjectNode().put("error", message) + "\n");
    }
}
