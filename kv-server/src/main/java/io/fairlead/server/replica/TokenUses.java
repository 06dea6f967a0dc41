package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.User;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The uses of API tokens on this member that are not replicated yet.
 *
 * <p><b>Threads:</b> any.
 */
public final class TokenUses {
    private static final int MAX_PER_REQUEST = 2_000;

    private final Map<ByteString, Long> pending = new ConcurrentHashMap<>();
    private final Clock clock;

    TokenUses(Clock clock) {
        this.clock = clock;
    }

    /** Records that a token is in use now. Times are whole seconds, so that most requests only read the map. */
    public void record(ApiToken token) {
        long now = clock.millis() / 1000 * 1000;
        ByteString hash = Accounts.longLivedHash(token);
        if (!hash.isEmpty() && pending.getOrDefault(hash, 0L) < now) {
            pending.put(hash, now);
        }
    }

    /** {@return the last use of a token that this member knows of, in Unix milliseconds; 0 if there is none} */
    public long lastUsedMillis(ApiToken token) {
        return Math.max(token.getLastUsedMillis(), pending.getOrDefault(token.getHash(), 0L));
    }

    /** Returns the uses of tokens whose stored time is at least so old. A use stays pending until it is stored. */
    TokenUsesRequest due(Accounts accounts, Duration minAge) {
        long threshold = clock.millis() - minAge.toMillis();
        TokenUsesRequest.Builder request = TokenUsesRequest.newBuilder();
        pending.forEach((hash, millis) -> {
            User record = accounts.apiToken(hash);
            long stored = record == null ? Long.MAX_VALUE : record.getApiToken().getLastUsedMillis();
            if (stored >= millis) {
                pending.remove(hash, millis);
            } else if (stored <= threshold && request.getUsesCount() < MAX_PER_REQUEST) {
                request.addUsesBuilder().setToken(hash).setMillis(millis);
            }
        });
        return request.build();
    }
}
