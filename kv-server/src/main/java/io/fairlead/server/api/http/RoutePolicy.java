package io.fairlead.server.api.http;

import io.fairlead.server.replica.Replica;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the transport needs to know about a route to admit or reject a request before it reads the body.
 *
 * @param access who may call the route when authentication is enabled
 * @param errors turns a failure into a response in the protocol's own form; also used for the handler's failures
 * @param token finds a token in the query (first) or the headers where the protocol has its own place for one; else null
 * @param maxStaleness finds in the query how old the data may be when no quorum is reachable; zero for consistent reads
 * @param bodyBytes the size of a body that is accepted even if {@code --max-request-bytes} is lower
 * @param takesScopePrefix whether the route is also served after a {@link ScopePrefix}
 */
public record RoutePolicy(
        Access access,
        Function<Throwable, WebResponse> errors,
        BiFunction<RequestFields, RequestFields, @Nullable String> token,
        Function<RequestFields, Duration> maxStaleness,
        ToIntFunction<Replica> bodyBytes,
        boolean takesScopePrefix) {
    /** The policy of the native API, and of every route that states no other. */
    public static final RoutePolicy DEFAULT = new RoutePolicy(
            Access.USERS, WebErrors::of, (query, headers) -> null, query -> Duration.ZERO, replica -> 0, false);

    /** Who may call a route when authentication is enabled. The handler still checks permissions. */
    public enum Access {
        /** Only authenticated users. Others are rejected before the body is read. */
        USERS,
        /**
         * Like {@link #USERS}, but a form without credentials in its headers is read, because it may contain them. The
         * handler must authenticate the caller before it does anything else.
         */
        USERS_WITH_FORM_CREDENTIALS,
        /** Everybody, for logins and static pages. Without credentials, the body is limited to a few kilobytes. */
        EVERYBODY
    }

    /** Returns a copy with another access rule. */
    public RoutePolicy withAccess(Access newAccess) {
        return new RoutePolicy(newAccess, errors, token, maxStaleness, bodyBytes, takesScopePrefix);
    }

    /** Returns a copy with another form of errors. */
    public RoutePolicy withErrors(Function<Throwable, WebResponse> newErrors) {
        return new RoutePolicy(access, newErrors, token, maxStaleness, bodyBytes, takesScopePrefix);
    }

    /** Returns a copy that also looks for a token in the query and the headers. */
    public RoutePolicy withToken(BiFunction<RequestFields, RequestFields, @Nullable String> newToken) {
        return new RoutePolicy(access, errors, newToken, maxStaleness, bodyBytes, takesScopePrefix);
    }

    /**
     * Returns a copy for routes that write nothing, and accept the {@link StaleParameter}.
     *
     * @param defaultMaxAge applies to requests without that parameter
     */
    public RoutePolicy withStaleReads(Duration defaultMaxAge) {
        return new RoutePolicy(
                access,
                errors,
                token,
                query -> StaleParameter.maxAge(query, defaultMaxAge),
                bodyBytes,
                takesScopePrefix);
    }

    /** Returns a copy for a route whose body carries configuration documents. */
    public RoutePolicy withDocuments() {
        return withBodyBytes(replica -> replica.admission().sizes().requestBytes());
    }

    /** Returns a copy for a route whose body may be larger than that of other requests. */
    public RoutePolicy withBodyBytes(ToIntFunction<Replica> newBodyBytes) {
        return new RoutePolicy(access, errors, token, maxStaleness, newBodyBytes, takesScopePrefix);
    }

    /** Returns a copy for a route that is also served after a {@link ScopePrefix}. */
    public RoutePolicy withScopePrefix() {
        return new RoutePolicy(access, errors, token, maxStaleness, bodyBytes, true);
    }
}
