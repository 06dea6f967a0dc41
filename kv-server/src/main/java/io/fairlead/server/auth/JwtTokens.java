package io.fairlead.server.auth;

import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.User;
import io.fairlead.server.common.Durations;
import java.nio.file.Path;
import java.security.Key;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens with etcd's claims (user name, auth revision and expiry), so that each server accepts the other's
 * tokens. As in etcd, a token that was issued before the last change to users or roles is rejected.
 * Self-service is the exception, or any user could invalidate the tokens of all others.
 */
final class JwtTokens implements Tokens {
    private static final Set<String> OPTIONS = Set.of("sign-method", "pub-key", "priv-key", "ttl");
    private static final Duration DEFAULT_TTL = Duration.ofMinutes(5);
    private static final String USER = "username";
    private static final String REVISION = "revision";

    /** etcd's tokens have a few hundred characters. */
    private static final int MAX_LENGTH = 16 << 10;

    /** Parses claims without verifying the signature, which costs much more. */
    private static final JwtConsumer UNVERIFIED_PARSER = new JwtConsumerBuilder()
            .setSkipAllValidators()
            .setDisableRequireSignature()
            .setSkipSignatureVerification()
            .build();

    private final String algorithm;
    private final JwtKeys keys;
    private final long ttlMillis;
    private final Clock clock;
    private final JwtConsumer consumer;

    /** Caches the claims of verified tokens, because one verification costs as much as many reads. */
    private final Map<String, Claims> verifiedCache = new ConcurrentHashMap<>();

    /** The size of the tokens that were cached since the cache was last emptied. */
    private final AtomicLong cachedBytes = new AtomicLong();

    private JwtTokens(String algorithm, JwtKeys keys, Duration ttl, Clock clock) {
        this.algorithm = algorithm;
        this.keys = keys;
        this.ttlMillis = ttl.toMillis();
        this.clock = clock;
        this.consumer = new JwtConsumerBuilder()
                .setVerificationKey(keys.verificationKey())
                .setRelaxVerificationKeyValidation() // etcd accepts short keys
                .setJwsAlgorithmConstraints(ConstraintType.PERMIT, algorithm)
                .setSkipDefaultAudienceValidation()
                .build();
    }

    private record Claims(String user, long revision, long expiryMillis) {}

    /** Parses a setting like {@code jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=10m}. */
    static JwtTokens of(String setting, Clock clock) {
        String[] parts = setting.split(",", -1);
        if (!parts[0].strip().equals("jwt")) {
            throw new IllegalArgumentException("unknown token type " + parts[0] + ": use simple or jwt");
        }
        Map<String, String> options = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] option = parts[i].split("=", 2);
            String name = option[0].strip();
            if (option.length < 2 || !OPTIONS.contains(name)) {
                throw new IllegalArgumentException("unknown option " + parts[i]
                        + ": the options are sign-method=METHOD (such as RS256), pub-key=FILE, priv-key=FILE and"
                        + " ttl=DURATION");
            }
            options.put(name, option[1].strip());
        }
        String method = options.getOrDefault("sign-method", "");
        JwtKeys keys = JwtKeys.read(method, path(options.get("pub-key")), path(options.get("priv-key")));
        String ttl = options.get("ttl");
        return new JwtTokens(method, keys, ttl == null ? DEFAULT_TTL : duration(ttl), clock);
    }

    private static @Nullable Path path(@Nullable String file) {
        return file == null || file.isEmpty() ? null : Path.of(file);
    }

    private static Duration duration(String ttl) {
        return Durations.parse(ttl)
                .filter(found -> !found.isZero())
                .orElseThrow(() -> new IllegalArgumentException(
                        "ttl=" + ttl + " is not a positive duration such as 10m or 1h30m"));
    }

    @Override
    public Optional<String> issue(User user, AuthState state) {
        Key signing = keys.signingKey();
        if (signing == null) {
            return Optional.empty();
        }
        JwtClaims claims = new JwtClaims();
        claims.setClaim(USER, user.getName().toStringUtf8());
        claims.setClaim(REVISION, state.getRevision());
        claims.setExpirationTime(NumericDate.fromMilliseconds(clock.millis() + ttlMillis));
        JsonWebSignature signed = new JsonWebSignature();
        signed.setAlgorithmHeaderValue(algorithm);
        signed.setHeader("typ", "JWT");
        signed.setDoKeyValidation(false);
        signed.setKey(signing);
        signed.setPayload(claims.toJson());
        try {
            return Optional.of(signed.getCompactSerialization());
        } catch (JoseException e) {
            throw new IllegalStateException("cannot sign a token with " + algorithm, e);
        }
    }

    @Override
    public long revision(String token) {
        Claims found = verifiedCache.get(token);
        if (found != null) {
            return found.revision;
        }
        try {
            return token.length() <= MAX_LENGTH
                            && UNVERIFIED_PARSER.processToClaims(token).getClaimValue(REVISION)
                                    instanceof Number revision
                    ? revision.longValue()
                    : 0;
        } catch (InvalidJwtException e) {
            return 0;
        }
    }

    private @Nullable Claims verifiedClaims(String token) {
        Claims found = verifiedCache.get(token);
        if (found != null || token.length() > MAX_LENGTH) {
            return found;
        }
        try {
            JwtClaims claims = consumer.processToClaims(token);
            String user = claims.getStringClaimValue(USER);
            Object revision = claims.getClaimValue(REVISION);
            NumericDate end = claims.getExpirationTime();
            if (user == null || !(revision instanceof Number number)) {
                return null;
            }
            found = new Claims(user, number.longValue(), end == null ? Long.MAX_VALUE : end.getValueInMillis());
        } catch (InvalidJwtException | MalformedClaimException e) {
            return null;
        }
        if (cachedBytes.addAndGet(AuthLimits.cachedBytes(token)) > AuthLimits.MAX_TOKEN_CACHE_BYTES) {
            AuthLimits.TOKEN_CACHE.count();
            cachedBytes.set(0);
            verifiedCache.clear();
        }
        verifiedCache.put(token, found);
        return found;
    }

    @Override
    public String holder(String token, Accounts accounts) {
        Claims claims = verifiedClaims(token);
        if (claims == null || clock.millis() >= claims.expiryMillis) {
            verifiedCache.remove(token);
            throw new AuthException(KvError.INVALID_AUTH_TOKEN);
        }
        AuthState current = accounts.state();
        User holder = accounts.user(claims.user);
        if (claims.revision < current.getRevision() - current.getSelfServiceRevisions()
                || (holder != null && claims.revision < holder.getPasswordRevision())) {
            throw new AuthException(KvError.AUTH_OLD_REVISION);
        }
        return claims.user;
    }
}
