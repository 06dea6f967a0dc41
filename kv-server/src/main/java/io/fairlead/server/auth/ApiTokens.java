package io.fairlead.server.auth;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.User;
import io.fairlead.server.common.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Long-lived tokens for programs. Only a token's SHA-256 hash is stored. A slow hash is not needed, because a token is
 * random and long, unlike a password.
 */
public final class ApiTokens {
    /** With a token's name after it, the name of the user record that stands for the token. */
    public static final String USER_PREFIX = "token:";

    /** The length of the shortest value that can be imported. */
    public static final int MIN_LENGTH = 16;

    /** The length of the longest value that can be imported. */
    public static final int MAX_LENGTH = 256;

    /** Lets secret scanners recognize a token. */
    private static final String PREFIX = "flt_";

    private static final int RANDOM_BYTES = 24;
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final SecureRandom RANDOM = new SecureRandom();

    private ApiTokens() {}

    /** Returns a new random token. */
    public static String generate() {
        byte[] random = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(random);
        return PREFIX + HexFormat.of().formatHex(random);
    }

    /** Returns whether a text has the form of a generated token or of a Consul token. */
    public static boolean hasUsualForm(String text) {
        return text.startsWith(PREFIX)
                || (text.length() == 36 && UUID.matcher(text).matches());
    }

    /** Returns what is stored of a token. */
    public static ByteString hash(String token) {
        return ByteString.copyFrom(Hashes.sha256().digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the record of a token, even if it has expired; null if the text is not an API token. */
    public static @Nullable User find(String text, Accounts accounts) {
        return accounts.hasApiTokens() && text.length() >= MIN_LENGTH && text.length() <= MAX_LENGTH
                ? accounts.apiToken(hash(text))
                : null;
    }

    /** Like {@link #find}, but for a session it returns the API token that was used to sign in, or else null. */
    public static @Nullable User findLongLived(String text, Accounts accounts) {
        User record = find(text, accounts);
        return record != null && record.getApiToken().hasSession()
                ? accounts.apiToken(record.getApiToken().getSession().getParentHash())
                : record;
    }

    /** Returns whether a token has expired at a time of the wall clock. */
    public static boolean hasExpired(ApiToken token, long nowMillis) {
        return token.getExpiresMillis() != 0 && nowMillis >= token.getExpiresMillis();
    }

    /** Returns whether a token belongs to an external person whom the provider has refused, or not confirmed in time. */
    public static boolean isSuspended(ApiToken token, Accounts accounts, long nowMillis) {
        User owner = token.getUser().isEmpty() ? null : accounts.user(token.getUser());
        return owner != null
                && owner.hasExternal()
                && nowMillis >= owner.getExternal().getValidUntilMillis();
    }

    /**
     * Returns whether a token has been suspended for a day. An outage of the provider or an expired refresh token also
     * suspends it, so its owner gets that time to sign in again before its leases end.
     */
    public static boolean isLongSuspended(ApiToken token, Accounts accounts, long nowMillis) {
        long dayAgo = nowMillis - TimeUnit.DAYS.toMillis(1);
        User owner = accounts.user(token.getUser());
        return owner != null
                && isSuspended(token, accounts, dayAgo)
                && owner.getExternal().getRefusedMillis() <= dayAgo;
    }

    /** Returns whether a token is still valid, but for at most 7 days, as in the shipped alert. */
    public static boolean expiresSoon(long expiresMillis, long nowMillis) {
        long left = expiresMillis - nowMillis;
        return left > 0 && left <= TimeUnit.DAYS.toMillis(7);
    }

    /** Returns the name of the user whose permissions a token has: the user it is bound to, or its own record. */
    public static String userOf(User record) {
        String user = record.getApiToken().getUser();
        return user.isEmpty() ? record.getName().toStringUtf8() : user;
    }
}
