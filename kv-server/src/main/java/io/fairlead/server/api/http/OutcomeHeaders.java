package io.fairlead.server.api.http;

import io.fairlead.server.replica.ReplicaException;

/**
 * Says in a failed response whether the request can be retried safely. An unknown outcome is status 500, not 504, because Nacos
 * clients try another server only after 404, 500, 502 and 503.
 */
public final class OutcomeHeaders {
    private static final String HEADER = "fairlead-outcome";
    private static final String NOT_APPLIED = "not-applied";
    private static final String UNKNOWN = "unknown";
    private static final String RETRY_AFTER = "retry-after";

    private OutcomeHeaders() {}

    /** The request had no effect, and may succeed later or at another member. */
    private static WebResponse notApplied(WebResponse failure) {
        return failure.withHeader(HEADER, NOT_APPLIED).withHeader(RETRY_AFTER, "1");
    }

    /** The request may have had an effect, or may still have one. */
    private static WebResponse unknown(WebResponse failure) {
        return withStatus(500, failure).withoutHeader(RETRY_AFTER).withHeader(HEADER, UNKNOWN);
    }

    /** Adds the outcome to the response for a failure, unless the request itself is at fault. */
    public static WebResponse of(Throwable cause, WebResponse response) {
        if (cause instanceof ReplicaException failure) {
            if (failure.reason() == ReplicaException.Reason.TOO_LARGE) {
                return response;
            }
            return failure.isSafeToRetry() ? notApplied(response) : unknown(response);
        }
        return response.status() == 503 ? notApplied(response) : response;
    }

    /**
     * Turns the outcome of the step that failed into that of the whole request.
     *
     * @param hasWritten whether any step has changed the store, or may still do so
     */
    public static WebResponse ofRequest(String method, boolean hasWritten, WebResponse response) {
        String outcome = response.headers().get(HEADER);
        if (outcome == null) {
            return response;
        }
        if (method.equals("GET") || method.equals("HEAD")) {
            return outcome.equals(UNKNOWN) ? notApplied(withStatus(503, response)) : response;
        }
        return hasWritten ? unknown(response) : response;
    }

    private static WebResponse withStatus(int status, WebResponse response) {
        return new WebResponse(status, response.headers(), response.contentType(), response.content(), null);
    }
}
