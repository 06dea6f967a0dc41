package io.fairlead.server.transport;

import io.fairlead.server.api.http.BasicAuthenticator;
import io.fairlead.server.api.http.ScopePrefix;
import io.fairlead.server.limits.RetainedVersions;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Protocol;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link Caller} of one HTTP request. <b>Threads:</b> any. */
final class HttpCaller extends AbstractHttpCaller {
    private static final Pattern BEARER_SCHEME = Pattern.compile("(?i)^bearer( +|$)");

    private final @Nullable Protocol protocol;
    private final String path;
    private final UnreadResponses.Client unread;
    private final LongConsumer onWait;
    private volatile String token;
    private volatile boolean hasWritten;
    private volatile @Nullable Throwable featureLevelFailure;
    private volatile RetainedVersions.@Nullable Version versionRead;

    /** {@code call} is the requested route or method; {@code onWait} implements {@link #reserveForWait}. */
    HttpCaller(
            String call,
            @Nullable Protocol protocol,
            HttpServerRequest request,
            UnreadResponses.Client unread,
            LongConsumer onWait) {
        super(call, request);
        this.unread = unread;
        this.onWait = onWait;
        this.protocol = protocol;
        this.path = String.valueOf(request.path());
        String authorization = authorization(request);
        this.token =
                authorization == null || BasicAuthenticator.isBasic(authorization) ? "" : Caller.tokenIn(authorization);
    }

    /**
     * Returns the request's credentials in the form of an {@code Authorization} header. Consul clients send their token
     * in another header, in a query parameter or as a bearer token, and in each place it may also be {@code NAME:PASSWORD}.
     */
    static @Nullable String authorization(HttpServerRequest request) {
        String header = request.getHeader("authorization");
        boolean isConsul = ScopePrefix.strip(String.valueOf(request.path())).startsWith("/v1/");
        if (header != null && (!isConsul || BasicAuthenticator.isBasic(header))) {
            return header;
        }
        String found = ofToken(request.getHeader("x-consul-token"));
        if (found == null && isConsul) {
            found = ofToken(QueryFields.of(request).get("token"));
        }
        if (found == null && String.valueOf(request.path()).startsWith("/spring/")) {
            found = ofToken(request.getHeader("x-config-token")); // spring.cloud.config.token
        }
        return found != null || header == null
                ? found
                : ofToken(BEARER_SCHEME.matcher(header).replaceFirst(""));
    }

    /** In Consul, the token {@code anonymous} means that there are no credentials. */
    private static @Nullable String ofToken(@Nullable String token) {
        if (token == null || token.isBlank() || token.equals("anonymous")) {
            return null;
        }
        return token.contains(":") ? BasicAuthenticator.basicHeader(token) : Caller.BEARER + token;
    }

    /** Sets the token that was issued for the request's password. */
    void setToken(String newToken) {
        token = newToken;
    }

    @Override
    public void noteWrite() {
        hasWritten = true;
    }

    @Override
    public @Nullable Throwable featureLevelFailure() {
        return featureLevelFailure;
    }

    void setFeatureLevelFailure(@Nullable Throwable failure) {
        featureLevelFailure = failure;
    }

    /** Whether a write of this request has changed the store, or may still do so. */
    boolean hasWritten() {
        return hasWritten;
    }

    @Override
    public void noteRead(RetainedVersions.Version version) {
        versionRead = version;
    }

    /** The version of an index that this request has read last, if any. */
    RetainedVersions.@Nullable Version versionRead() {
        return versionRead;
    }

    @Override
    public boolean hasBackpressure() {
        return unread.isBehind();
    }

    @Override
    public void whenCaughtUp(Runnable action) {
        unread.whenCaughtUp(action);
    }

    @Override
    public void reserveForWait(long keptBytes) {
        onWait.accept(keptBytes);
    }

    @Override
    public String token() {
        return token;
    }

    @Override
    public @Nullable Protocol protocol() {
        return protocol;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public boolean isProxy() {
        return origin.isProxy();
    }
}
