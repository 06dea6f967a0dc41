package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.TokenUsesRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work for API tokens. Every member replicates their last uses. The leader warns of their expiry, and
 * ends the leases of those that are revoked or expired.
 *
 * <p><b>Threads:</b> the worker of the leader jobs; any for {@link #close}, which blocks.
 */
public final class TokenMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(TokenMonitor.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);
    private static final long CLOSE_MILLIS = 500;
    private static final Duration USE_RESOLUTION = Duration.ofMinutes(1);

    private final Replica replica;
    private final Clock clock;
    private Set<Warning> logged = Set.of();

    /** What the last complete sweep was based on. */
    private volatile @Nullable State swept;

    /** A member with a slower clock can still accept an expired token, so such tokens cause a sweep every minute. */
    private record State(long term, long removedTokens, Set<ByteString> expiredTokens, long minute) {}

    /** The days are negative after the expiry. */
    private record Warning(ByteString token, long daysLeft) {}

    /** Starts the work. */
    public TokenMonitor(Replica replica, LeaderJobs jobs, Clock clock) {
        this.replica = replica;
        this.clock = clock;
        jobs.every(CHECK_INTERVAL, "api-token-leases", this::check);
        jobs.everyOnAllMembers(SAVE_INTERVAL, "api-token-uses", run -> save(USE_RESOLUTION));
    }

    private CompletionStage<?> save(Duration minAge) {
        TokenUsesRequest due = replica.tokenUses().due(replica.accounts(), minAge);
        return due.getUsesCount() > 0 && replica.supports(Feature.TOKEN_TRACKING)
                ? replica.submit(Caller.SERVER, KvCommand.Kind.TOKEN_USES, due)
                        .thenApply(RefusedException::throwIfError)
                : completedFuture(null);
    }

    private CompletionStage<?> check(JobRun run) {
        Accounts accounts = replica.accounts();
        List<User> tokens = accounts.users().stream().filter(User::hasApiToken).toList();
        warnOfExpiries(tokens);
        Set<ByteString> expired = tokens.stream()
                .filter(replica::hasLostHoldings)
                .map(record -> record.getApiToken().getHash())
                .collect(Collectors.toSet());
        State state = new State(
                run.term(),
                accounts.removedApiTokens(),
                expired,
                expired.isEmpty() ? 0 : TimeUnit.MILLISECONDS.toMinutes(clock.millis()));
        if (state.equals(swept) || accounts.users().isEmpty() || !replica.supports(Feature.TOKEN_TRACKING)) {
            return completedFuture(null);
        }
        return replica.tokenLeases().sweep(run, Long.MIN_VALUE).thenAccept(ended -> {
            swept = state;
            if (ended > 0) {
                LOG.warn(
                        "ended the leases of revoked or expired API tokens, with their keys and instances; locks stay until their TTL: leases={}",
                        ended);
            }
        });
    }

    /** Logs each token once a day while it expires soon, and once when it has expired. */
    private void warnOfExpiries(List<User> tokens) {
        long now = clock.millis();
        Set<Warning> current = new HashSet<>();
        for (User record : tokens) {
            ApiToken token = record.getApiToken();
            boolean hasExpired = ApiTokens.hasExpired(token, now);
            if (!hasExpired && !ApiTokens.expiresSoon(token.getExpiresMillis(), now)) {
                continue;
            }
            Warning warning = new Warning(
                    token.getHash(), hasExpired ? -1 : TimeUnit.MILLISECONDS.toDays(token.getExpiresMillis() - now));
            current.add(warning);
            if (!logged.contains(warning)) {
                long used = replica.tokenUses().lastUsedMillis(token);
                LOG.warn(
                        "API token {}; deploy a new one, then revoke it: name={} expires={} last_used={}",
                        hasExpired ? "has expired" : "expires soon",
                        record.getName().toStringUtf8().substring(ApiTokens.USER_PREFIX.length()),
                        Instant.ofEpochMilli(token.getExpiresMillis()),
                        used == 0 ? "none" : Instant.ofEpochMilli(used));
            }
        }
        logged = current;
    }

    /** Saves the remaining uses if a quorum responds quickly. */
    public void close() {
        completedFuture(replica.raftStatus().hasLeader())
                .thenCompose(
                        hasLeader -> hasLeader ? save(Duration.ZERO).thenApply(any -> true) : completedFuture(false))
                .exceptionally(failure -> {
                    LOG.debug("cannot record the last use of API tokens", failure);
                    return false;
                })
                .completeOnTimeout(false, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
