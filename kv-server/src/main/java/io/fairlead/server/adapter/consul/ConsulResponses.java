package io.fairlead.server.adapter.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Rights;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.OutcomeHeaders;
import io.fairlead.server.api.http.RoutePolicy;
import io.fairlead.server.api.http.WebErrors;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.Limit;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.ReplicaException;
import io.fairlead.server.replica.ReplicaException.Reason;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds responses in Consul's format. Errors are plain text, and many clients match on their wording. */
final class ConsulResponses {
    private static final int MAX_ERROR_LENGTH = 2048;
    private static final Set<KvError> DENIALS =
            EnumSet.of(KvError.PERMISSION_DENIED, KvError.USER_EMPTY, KvError.INVALID_AUTH_TOKEN, KvError.AUTH_FAILED);

    /** Consul's Go client and Patroni retry after status 500, but give up their lock after 503. */
    private static final Set<Reason> UNAVAILABLE =
            EnumSet.of(Reason.NO_LEADER, Reason.LEADER_CHANGED, Reason.TIMED_OUT, Reason.INCOMPLETE, Reason.STOPPED);

    /** The empty response to a successful request. */
    static final WebResponse OK = WebResponse.empty(200);

    /** The header of a list that the caller's permissions do not cover. */
    static final String FILTERED = "X-Consul-Results-Filtered-By-ACLs";

    static final RoutePolicy POLICY = RoutePolicy.DEFAULT.withScopePrefix().withErrors(ConsulResponses::error);

    private ConsulResponses() {}

    static WebResponse error(Throwable failure) {
        return OutcomeHeaders.of(Failures.unwrap(failure), errorResponse(failure));
    }

    static WebResponse json(JsonNode json) {
        try {
            return WebResponse.of(200, WebResponse.JSON, HttpBody.of(Json.MAPPER.writeValueAsBytes(json)));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the response", e);
        }
    }

    /** A response that is streamed unless it is short. */
    static WebResponse json(Stream<JsonStream.Part> parts) {
        return JsonStream.of(parts).toResponse();
    }

    static WebResponse ofBoolean(boolean value) {
        return WebResponse.json(200, Boolean.toString(value));
    }

    /**
     * Marks a list that may be incomplete. This must depend only on the permissions: if it depended on what was left out,
     * a client could find hidden names by trying prefixes. As in Consul, an anonymous role is not told.
     */
    static WebResponse markFiltered(boolean isFiltered, Rights rights, WebResponse response) {
        return isFiltered && !rights.isAnonymous() ? response.withHeader(FILTERED, "true") : response;
    }

    /** Rejects a request with status 400, as Consul does, if a value is above a limit. */
    static void check(Limit limit, long value) {
        if (value > limit.max()) {
            throw new WebException(400, limit.tooLarge(limit.maxText()).getMessage());
        }
    }

    /** Many messages quote a part of the request, which may be long. */
    private static WebResponse errorText(int status, @Nullable String message) {
        String text = String.valueOf(message);
        return WebResponse.text(
                status, text.length() > MAX_ERROR_LENGTH ? text.substring(0, MAX_ERROR_LENGTH) + "..." : text);
    }

    private static WebResponse errorResponse(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof WebException known) {
            return errorText(known.status(), known.getMessage());
        }
        if (cause instanceof AuthException denied) {
            return denied(denied.reason());
        }
        if (cause instanceof RefusedException refused && DENIALS.contains(refused.reason())) {
            return denied(refused.reason());
        }
        if (cause instanceof ReplicaException known && UNAVAILABLE.contains(known.reason())) {
            return errorText(500, known.reason() == Reason.NO_LEADER ? "No cluster leader" : known.getMessage());
        }
        if (cause instanceof IllegalArgumentException invalid) {
            return errorText(400, invalid.getMessage());
        }
        WebResponse response = WebErrors.of(cause);
        return errorText(response.status(), cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }

    /** A token that is no longer valid gets status 401, so that authentication is retried with the password. */
    private static WebResponse denied(KvError reason) {
        return reason == KvError.PERMISSION_DENIED
                ? WebResponse.text(403, "Permission denied: the token's user lacks the required permission")
                : WebResponse.text(
                        reason == KvError.INVALID_AUTH_TOKEN ? 401 : 403, "ACL not found: " + reason.message());
    }
}
