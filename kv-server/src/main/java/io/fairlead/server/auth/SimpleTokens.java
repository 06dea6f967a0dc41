package io.fairlead.server.auth;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.User;
import io.fairlead.server.common.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.crypto.Mac;

/**
 * Self-contained tokens that any member can verify. A token holds the user name, auth revision and issue time. It is
 * signed with the user's password hash and a key that the members share while authentication is enabled. Tokens
 * therefore survive restarts, and become invalid when the password changes, the user is deleted or authentication is
 * disabled.
 *
 * <p>A token is valid for one TTL after it was issued, and on each member for one TTL after its last use there. The
 * first rule compares the wall clocks of members, which must differ by less than the TTL; the second uses the monotonic
 * clock.
 */
final class SimpleTokens implements Tokens {

    private static final int SIGNATURE_BYTES = 16;
    private static final int TIMES_BYTES = 16;
    private static final int MIN_SWEEP_BYTES = 256 << 10;

    /** No user name produces a longer token. */
    private static final int MAX_LENGTH = 2048;

    private final long ttlMillis;
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final Map<String, CachedToken> cache = new ConcurrentHashMap<>();
    private final long maxCacheBytes;
    private long cachedBytes; // guarded by this; includes tokens that were removed since the last sweep
    private long sweepAtBytes; // guarded by this

    SimpleTokens(Duration ttl, Clock clock) {
        this(ttl, clock, System::nanoTime, AuthLimits.MAX_TOKEN_CACHE_BYTES);
    }

    SimpleTokens(Duration ttl, Clock clock, LongSupplier nanoTime, long maxCacheBytes) {
        this.maxCacheBytes = maxCacheBytes;
        this.nanoTime = nanoTime;
        this.ttlMillis = ttl.toMillis();
        this.clock = clock;
    }

    /** A token that was valid when it was first presented. */
    private static final class CachedToken {
        private final String user;
        private final ByteString password;
        private final ByteString key;
        private volatile long lastUsedMillis;

        CachedToken(User user, ByteString key, long now) {
            this.user = user.getName().toStringUtf8();
            this.password = user.getPassword();
            this.key = key;
            this.lastUsedMillis = now;
        }
    }

    @Override
    public Optional<String> issue(User user, AuthState state) {
        ByteBuffer content = ByteBuffer.allocate(TIMES_BYTES + user.getName().size())
                .putLong(state.getRevision())
                .putLong(clock.millis())
                .put(user.getName().asReadOnlyByteBuffer());
        byte[] signature = sign(content.array(), user.getPassword(), state.getTokenKey());
        byte[] token = Arrays.copyOf(content.array(), content.capacity() + SIGNATURE_BYTES);
        System.arraycopy(signature, 0, token, content.capacity(), SIGNATURE_BYTES);
        return Optional.of(Base64.getUrlEncoder().withoutPadding().encodeToString(token));
    }

    private static byte[] sign(byte[] content, ByteString password, ByteString key) {
        Mac mac = Hashes.hmacSha256(key.toByteArray());
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(password.size()).flip());
        mac.update(password.asReadOnlyByteBuffer());
        return Arrays.copyOf(mac.doFinal(content), SIGNATURE_BYTES);
    }

    @Override
    public long revision(String token) {
        if (cache.containsKey(token)) {
            return 0; // This member was already recent enough to verify it.
        }
        byte[] bytes = decode(token);
        return bytes.length < TIMES_BYTES ? 0 : ByteBuffer.wrap(bytes).getLong();
    }

    private static byte[] decode(String token) {
        if (token.length() > MAX_LENGTH) {
            return new byte[0];
        }
        try {
            return Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }

    @Override
    public String holder(String token, Accounts accounts) {
        long now = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
        CachedToken cached = cache.get(token);
        if (cached == null) {
            cached = verify(token, accounts, now);
            addToCache(token, cached, now);
        }
        User user = accounts.user(cached.user);
        if (user == null
                || now - cached.lastUsedMillis >= ttlMillis
                || !cached.password.equals(user.getPassword())
                || !cached.key.equals(accounts.state().getTokenKey())) {
            cache.remove(token);
            throw new AuthException(KvError.INVALID_AUTH_TOKEN);
        }
        cached.lastUsedMillis = now;
        return cached.user;
    }

    private CachedToken verify(String token, Accounts accounts, long now) {
        byte[] bytes = decode(token);
        int length = bytes.length - SIGNATURE_BYTES;
        if (length > TIMES_BYTES) {
            byte[] content = Arrays.copyOf(bytes, length);
            User user = accounts.user(new String(content, TIMES_BYTES, length - TIMES_BYTES, StandardCharsets.UTF_8));
            ByteString key = accounts.state().getTokenKey();
            long issuedMillis = ByteBuffer.wrap(bytes).getLong(Long.BYTES);
            if (user != null
                    && !key.isEmpty()
                    && clock.millis() - issuedMillis < ttlMillis
                    && MessageDigest.isEqual(
                            sign(content, user.getPassword(), key), Arrays.copyOfRange(bytes, length, bytes.length))) {
                return new CachedToken(user, key, now);
            }
        }
        throw new AuthException(KvError.INVALID_AUTH_TOKEN);
    }

    /** Caches a token. Expired tokens are evicted when the cache has doubled since the last sweep. */
    private synchronized void addToCache(String token, CachedToken cached, long now) {
        cache.put(token, cached);
        cachedBytes += AuthLimits.cachedBytes(token);
        if (cachedBytes > sweepAtBytes) {
            sweep(now);
            sweepAtBytes = Math.min(maxCacheBytes, Math.max(MIN_SWEEP_BYTES, 2 * cachedBytes));
        }
    }

    /** Evicts the users with the most tokens first, so that one user's logins do not end the sessions of others. */
    private void sweep(long now) {
        cache.values().removeIf(one -> now - one.lastUsedMillis >= ttlMillis);
        Map<String, Long> bytesByUser = new HashMap<>();
        cache.forEach((token, one) -> bytesByUser.merge(one.user, AuthLimits.cachedBytes(token), Long::sum));
        cachedBytes = bytesByUser.values().stream().mapToLong(Long::longValue).sum();
        Queue<Map.Entry<String, Long>> largestFirst =
                new PriorityQueue<>(Map.Entry.<String, Long>comparingByValue().reversed());
        largestFirst.addAll(bytesByUser.entrySet());
        Set<String> evicted = new HashSet<>();
        while (cachedBytes > maxCacheBytes / 4 * 3) {
            Map.Entry<String, Long> user = largestFirst.remove();
            evicted.add(user.getKey());
            cachedBytes -= user.getValue();
            AuthLimits.TOKEN_CACHE.count();
        }
        cache.values().removeIf(one -> evicted.contains(one.user));
    }
}
