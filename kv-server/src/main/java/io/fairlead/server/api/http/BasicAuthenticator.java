package io.fairlead.server.api.http;

import io.fairlead.kv.KvError;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.NoTokenException;
import io.fairlead.server.common.Failures;
import io.fairlead.server.common.Hashes;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.ReplicaException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates HTTP Basic credentials, which clients send with each request, and caches the token for one minute.
 *
 * <p><b>Threads:</b> any.
 */
public final class BasicAuthenticator {
    private static final String BASIC = "Basic ";
    /** The token of the longest user name has 1.4 KB, so a cache takes at most 1/40 of the heap. */
    private static final long MAX_CACHE_SIZE = Runtime.getRuntime().maxMemory() >> 16;

    private static final long CACHE_TTL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Authenticator authenticator;
    private final byte[] salt = new byte[16];
    private final Map<String, CachedToken> cache = new ConcurrentHashMap<>();

    private record CachedToken(String token, long expiryNanos) {}

    /** Creates an empty cache in front of {@code authenticator}. */
    public BasicAuthenticator(Authenticator authenticator) {
        this.authenticator = authenticator;
        new SecureRandom().nextBytes(salt);
    }

    /** Returns the {@code Authorization} header value for {@code NAME:PASSWORD}. */
    public static String basicHeader(String nameAndPassword) {
        return BASIC + Base64.getEncoder().encodeToString(nameAndPassword.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether a header value contains Basic credentials rather than a token. */
    public static boolean isBasic(String authorization) {
        return authorization.regionMatches(true, 0, BASIC, 0, BASIC.length());
    }

    /**
     * Exchanges the credentials in an {@code Authorization} header for a token, which is empty if authentication is
     * disabled.
     *
     * @return a stage that fails with an {@link AuthException} if the password is wrong
     */
    public CompletionStage<String> authenticate(Caller caller, String authorization) {
        String key = cacheKey(authorization);
        CachedToken cached = cache.get(key);
        if (cached != null && cached.expiryNanos - System.nanoTime() > 0) {
            return CompletableFuture.completedFuture(cached.token);
        }
        String[] credentials = parseCredentials(authorization);
        return authenticator
                .authenticate(caller, credentials[0], credentials[1])
                .exceptionallyCompose(BasicAuthenticator::translateFailure)
                .thenApply(token -> {
                    if (cache.size() >= MAX_CACHE_SIZE) {
                        cache.clear();
                    }
                    cache.put(key, new CachedToken(token, System.nanoTime() + CACHE_TTL_NANOS));
                    return token;
                });
    }

    private static CompletionStage<String> translateFailure(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        if (cause instanceof AuthException denied && denied.reason() == KvError.AUTH_NOT_ENABLED) {
            return CompletableFuture.completedFuture("");
        }
        if (cause instanceof NoTokenException) {
            return CompletableFuture.failedFuture(new AuthException(KvError.AUTH_FAILED));
        }
        if (cause instanceof ReplicaException || cause instanceof RejectedExecutionException) {
            // The request itself has not started, so a retry is safe whatever became of the check.
            return CompletableFuture.failedFuture(
                    new WebException(503, "password verification is temporarily unavailable: " + cause.getMessage()));
        }
        return CompletableFuture.failedFuture(cause);
    }

    /** Removes a rejected token from the cache, so that the next request authenticates again. */
    public void invalidate(String authorization) {
        cache.remove(cacheKey(authorization));
    }

    /** Returns the password in a header value with Basic credentials. */
    public static String passwordIn(String authorization) {
        return parseCredentials(authorization)[1];
    }

    private static String[] parseCredentials(String authorization) {
        try {
            String text = new String(
                    Base64.getDecoder()
                            .decode(authorization.substring(BASIC.length()).strip()),
                    StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            if (colon >= 0) {
                return new String[] {text.substring(0, colon), text.substring(colon + 1)};
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like a missing colon.
        }
        throw new WebException(
                400, "invalid Authorization header: expected 'Basic' followed by NAME:PASSWORD in base64");
    }

    private String cacheKey(String authorization) {
        MessageDigest digest = Hashes.sha256();
        digest.update(salt);
        return Base64.getEncoder().encodeToString(digest.digest(authorization.getBytes(StandardCharsets.UTF_8)));
    }
}
