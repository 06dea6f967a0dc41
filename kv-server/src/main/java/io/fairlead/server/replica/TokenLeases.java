package io.fairlead.server.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.keys.LockPatterns;
import io.fairlead.kv.proto.LeaseHoldersRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Ties leases to the API tokens that hold them, and with the leases their keys, sessions and instances. Locks stay
 * until the lease expires. The
 * holders are the token that created a lease and those that have renewed it, so a lease survives the rotation of a
 * token. Once any other kind of credential has renewed it, it has no holders and ends only by its TTL.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class TokenLeases {
    private static final int LEASES_PER_READ = 2_000;
    private static final int WRITES_IN_FLIGHT = 64;

    private final Replica replica;
    private final KvStore store;

    TokenLeases(Replica replica, KvStore store) {
        this.replica = replica;
        this.store = store;
    }

    /** {@return the holder for a lease that a caller requests; empty if the caller has no API token} */
    public ByteString holderOf(Caller caller) {
        Accounts accounts = store.accounts();
        String token = caller.token();
        if (token.isEmpty() || !accounts.isEnabled() || !replica.supports(Feature.TOKEN_TRACKING)) {
            return ByteString.EMPTY;
        }
        User record = ApiTokens.find(token, accounts);
        if (record == null) {
            // This member may not have applied the token's creation yet. The store refuses an unknown holder.
            return ApiTokens.hasUsualForm(token) ? ApiTokens.hash(token) : ByteString.EMPTY;
        }
        return Accounts.longLivedHash(record.getApiToken());
    }

    /** {@return whether a caller's token is suspended: it is refused, but keeps its leases until they expire} */
    public boolean isSuspended(Caller caller) {
        User record = ApiTokens.find(caller.token(), store.accounts());
        return record != null && replica.hasExpired(record) && !replica.hasLostHoldings(record);
    }

    /** Completes a renewal once its caller holds the lease. The result is the TTL; 0 if the lease has ended. */
    public CompletionStage<Long> holdAfter(Caller caller, long lease, CompletionStage<Long> renewal) {
        return hasNothingToHold(caller)
                ? renewal
                : renewal.thenCompose(seconds ->
                        seconds <= 0 ? renewal : hold(caller, lease).thenApply(exists -> exists ? seconds : 0L));
    }

    private boolean hasNothingToHold(Caller caller) {
        return caller == Caller.SERVER || !store.accounts().hasApiTokens();
    }

    /**
     * Records that an authorized caller relies on a lease, which may be 0. Only the first call with another credential
     * writes a log entry.
     *
     * @return false if the lease is found to have ended
     */
    public CompletionStage<Boolean> hold(Caller caller, long lease) {
        if (lease == 0 || hasNothingToHold(caller)) {
            return completedFuture(true);
        }
        return holders(lease, Freshness.LOCAL)
                .thenCompose(
                        found -> found.isPresent() ? completedFuture(found) : holders(lease, Freshness.LINEARIZABLE))
                .thenCompose(found ->
                        found.isEmpty() || found.get().isEmpty() || found.get().contains(holderOf(caller))
                                ? completedFuture(found.isPresent())
                                : addHolder(caller, lease));
    }

    private CompletionStage<Optional<List<ByteString>>> holders(long lease, Freshness freshness) {
        return ServerReads.read(replica, freshness, Length.SHORT, any -> store.leaseHolders(lease));
    }

    private CompletionStage<Boolean> addHolder(Caller caller, long lease) {
        LeaseHoldersRequest request = LeaseHoldersRequest.newBuilder()
                .setLease(lease)
                .setRenewer(holderOf(caller))
                .build();
        // An imported token that was revoked during the renewal must not pass for another kind of credential.
        if (!replica.allows(caller, Need.USER)) {
            throw new AuthException(KvError.INVALID_AUTH_TOKEN);
        }
        return replica.submit(Caller.SERVER, KvCommand.Kind.LEASE_HOLDERS, request)
                .thenApply(result -> {
                    if (result.isError() && result.error() == KvError.INVALID_AUTH_TOKEN) {
                        throw new AuthException(result.error());
                    }
                    return isApplied(result);
                });
    }

    /** Returns false if the lease has ended or has gained a holder in the meantime, and throws any other error. */
    private static boolean isApplied(KvResult result) {
        if (result.isError() && result.error() != KvError.LEASE_NOT_FOUND && result.error() != KvError.LEASE_EXISTS) {
            RefusedException.throwIfError(result);
        }
        return !result.isError();
    }

    /**
     * Ends the leases, from an ID on, whose holders are all revoked or expired. Returns their number. The command has no
     * term, and needs none: any member may end such a lease, and the store keeps one that has gained a holder.
     */
    CompletionStage<Integer> sweep(JobRun run, long from) {
        return ServerReads.read(replica, Freshness.LINEARIZABLE, Length.LONG, any -> new Page(from))
                .thenCompose(page -> {
                    run.checkpoint();
                    CompletionStage<Integer> ended = completedFuture(0);
                    for (LeaseHoldersRequest request : page.requests) {
                        ended = ended.thenCombine(
                                replica.write(Caller.SERVER, KvCommand.Kind.LEASE_HOLDERS, request),
                                (count, result) ->
                                        isApplied(result) && request.getEndedCount() > 0 ? count + 1 : count);
                    }
                    Long next = page.next;
                    return next == null
                            ? ended
                            : ended.thenCompose(count -> sweep(run, next).thenApply(more -> count + more));
                });
    }

    /** Below the feature level, the store would delete a lock that its holder may still trust. */
    private boolean isLeftToExpire(long lease) {
        boolean[] hasLock = {false};
        if (store.accounts().isEnabled() && !replica.supports(Feature.LOCKS_OUTLAST_TOKENS)) {
            store.leaseKeys(lease, key -> {
                hasLock[0] = LockPatterns.isRequest(ByteString.copyFrom(key), lease);
                return !hasLock[0];
            });
        }
        return hasLock[0];
    }

    private final class Page {
        final List<LeaseHoldersRequest> requests = new ArrayList<>();

        @Nullable Long next;

        private int scanned;

        Page(long from) {
            store.leases(from, lease -> visit(lease.id()));
        }

        private boolean visit(long lease) {
            if (scanned++ == LEASES_PER_READ || requests.size() == WRITES_IN_FLIGHT) {
                next = lease;
                return false;
            }
            Accounts accounts = store.accounts();
            List<ByteString> holders = store.leaseHolders(lease).orElse(List.of());
            if (!holders.isEmpty()
                    && holders.stream()
                            .map(accounts::apiToken)
                            .allMatch(record -> record == null || replica.hasLostHoldings(record))
                    && !isLeftToExpire(lease)) {
                // While authentication is disabled, the client needs no token, so its lease only loses the holders.
                requests.add(LeaseHoldersRequest.newBuilder()
                        .setLease(lease)
                        .addAllEnded(accounts.isEnabled() ? holders : List.of())
                        .build());
            }
            return true;
        }
    }
}
