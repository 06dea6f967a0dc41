package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvStore;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.comparison.TokenKeys;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.watch.WatchRights;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.limits.MemoryBudget;
import java.time.Clock;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates callers and checks their permissions. A write carries its user and is authorized when it is applied;
 * all other requests are authorized here, against this member's copy of the users and roles.
 *
 * <p><b>Threads:</b> any.
 */
final class Authorizer {
    /** The maximum length of a user name; see {@link KvError#NAME_TOO_LONG}. */
    private static final int MAX_NAME_LENGTH = 1024;

    /** The heap of a watcher with a range of its own, apart from the keys. */
    private static final int WATCHER_BYTES = 320;

    final SubscriberCounts subscribers = new SubscriberCounts();
    final TokenUses tokenUses;
    private final KvStore store;
    private final Tokens tokens;
    private final RequestLimiter limiter;
    private final MemoryBudget memory;
    private final Clock clock;
    private final Accounts noUsers = new Accounts();
    private volatile BooleanSupplier hasAccounts = () -> true;

    /** Uses the users and roles in {@code store}. */
    Authorizer(KvStore store, Tokens tokens, RequestLimiter limiter, MemoryBudget memory, Clock clock) {
        this.clock = clock;
        this.tokenUses = new TokenUses(clock);
        this.memory = memory;
        this.store = store;
        this.limiter = limiter;
        this.tokens = tokens;
    }

    /** Rejects all clients while authentication appears disabled and {@code hasCaughtUp} is false. */
    @SuppressWarnings("deprecation") // Deprecated only for applications.
    void denyUntil(BooleanSupplier hasCaughtUp) {
        noUsers.set(noUsers.state().toBuilder().setEnabled(true).build());
        hasAccounts = hasCaughtUp;
    }

    /** The users and roles against which clients are checked. */
    Accounts accounts() {
        boolean isKnown = hasAccounts.getAsBoolean(); // First, because a snapshot replaces the store's accounts.
        Accounts stored = store.accounts();
        return isKnown || stored.isEnabled() ? stored : noUsers;
    }

    private Optional<KvError> refusalOf(Caller caller, Accounts accounts, Need need) {
        String user = authenticate(caller, accounts);
        return accounts == noUsers ? Optional.of(KvError.USER_EMPTY) : store.refusal(user, need);
    }

    /**
     * Whether the caller is the server, or authentication is disabled on this member and the caller has no token that
     * would suggest otherwise.
     */
    boolean canSkipChecks(Caller caller) {
        return caller == Caller.SERVER
                || (caller.token().isEmpty() && !accounts().isEnabled());
    }

    /**
     * Whether the caller's token was issued at a newer authentication state than this member has. If so, this member
     * must catch up before it can validate the token.
     */
    boolean isAuthStateStale(Caller caller) {
        String token = caller == Caller.SERVER ? "" : caller.token();
        if (token.isEmpty()) {
            return false;
        }
        Accounts accounts = accounts();
        if (ApiTokens.find(token, accounts) != null) {
            return false;
        }
        if (ApiTokens.hasUsualForm(token)) {
            return accounts.isEnabled(); // It may have been created a moment ago, on another member.
        }
        AuthState state = accounts.state();
        long revision = tokens.revision(token);
        // Enabling authentication and setting the token key do not change the revision.
        return revision > state.getRevision()
                || (revision == state.getRevision() && (!state.getEnabled() || TokenKeys.needsSharedKey(store)));
    }

    /**
     * Returns the caller's user name; empty if authentication is disabled, or if the caller has no credentials and its
     * protocol has no anonymous role.
     *
     * @throws AuthException if the credentials are invalid
     */
    private String authenticate(Caller caller, Accounts accounts) {
        if (!accounts.isEnabled()) {
            return "";
        }
        String token = caller.token();
        String name = token.isEmpty() ? userWithoutToken(caller, accounts) : userOfToken(caller, token, accounts);
        if (name.length() > MAX_NAME_LENGTH) {
            throw new AuthException(KvError.PERMISSION_DENIED); // Certificates and external tokens can hold any name.
        }
        return name;
    }

    private String userWithoutToken(Caller caller, Accounts accounts) {
        String name = caller.commonName();
        User named = name.isEmpty() ? null : accounts.user(name);
        Owner owner = caller.owner();
        boolean isStoredName = owner != null && owner.isStoredName;
        if (named != null && (isStoredName ? hasLostHoldings(named) : named.hasExternal() || hasExpired(named))) {
            throw new AuthException(KvError.INVALID_AUTH_TOKEN);
        }
        Protocol protocol = caller.protocol();
        if (named != null || protocol == null) {
            return name;
        }
        // A certificate that names no user may be there only because the port requires one.
        User anonymous = accounts.user(protocol.anonymousUser());
        return anonymous != null && anonymous.getAnonymous() ? protocol.anonymousUser() : name;
    }

    private String userOfToken(Caller caller, String token, Accounts accounts) {
        Owner owner = caller.owner();
        Owner.Login login = owner == null ? null : owner.login;
        if (login != null) {
            if (!login.password().equals(passwordOf(login.user(), accounts))) {
                throw new AuthException(KvError.INVALID_AUTH_TOKEN); // A password change invalidates the token.
            }
            return requireLocal(login.user(), accounts);
        }
        User apiToken = ApiTokens.find(token, accounts);
        if (apiToken != null) {
            if (hasExpired(apiToken)) {
                throw new AuthException(KvError.INVALID_AUTH_TOKEN);
            }
            tokenUses.record(apiToken.getApiToken());
            return ApiTokens.userOf(apiToken);
        }
        String name = requireLocal(tokens.holder(token, accounts), accounts);
        if (owner != null) {
            owner.login = new Owner.Login(name, passwordOf(name, accounts));
        }
        return name;
    }

    /** Whether the record of an API token has expired, or the identity provider no longer confirms its owner. */
    boolean hasExpired(User apiToken) {
        long now = clock.millis();
        return ApiTokens.hasExpired(apiToken.getApiToken(), now)
                || ApiTokens.isSuspended(apiToken.getApiToken(), accounts(), now);
    }

    /** Whether the leases and sessions that an API token holds must end. */
    boolean hasLostHoldings(User apiToken) {
        long now = clock.millis();
        return ApiTokens.hasExpired(apiToken.getApiToken(), now)
                || ApiTokens.isLongSuspended(apiToken.getApiToken(), accounts(), now);
    }

    /** Reads the record again, because a session ends without a new auth revision. */
    private boolean hasEnded(User apiToken) {
        User current = accounts().apiToken(apiToken.getApiToken().getHash());
        return current == null || hasExpired(current);
    }

    /** Returns a caller's owner, and verifies a login token while it is still valid. */
    Caller ownerOf(Caller caller) {
        if (caller == Caller.SERVER || caller instanceof Owner) {
            return caller;
        }
        Owner owner = new Owner(
                caller.token(), caller.commonName(), caller.protocol(), caller.call(), caller.address(), false);
        userName(owner);
        return owner;
    }

    /** Returns a caller's current permissions; none if its credentials are missing or invalid. */
    Rights rights(Caller caller) {
        Accounts accounts = accounts();
        if (caller == Caller.SERVER || !accounts.isEnabled()) {
            return Rights.ALL;
        }
        Rights rights = accounts.permissionsOf(userName(caller));
        return rights == null ? Rights.NONE : rights;
    }

    /** The caller's user name for reports; also empty if the credentials are invalid. */
    String userName(Caller caller) {
        try {
            return caller == Caller.SERVER ? "" : authenticate(caller, accounts());
        } catch (AuthException e) {
            return "";
        }
    }

    /** The name of a login for reports. An API token appears by its name, also if it was sent as the user name. */
    String loginName(String name, String password) {
        Accounts accounts = accounts();
        User inPassword = ApiTokens.find(password, accounts);
        User apiToken = inPassword == null ? ApiTokens.find(name, accounts) : inPassword;
        if (apiToken != null) {
            return apiToken.getName().toStringUtf8();
        }
        return ApiTokens.hasUsualForm(name) && accounts.user(name) == null ? "[redacted]" : name;
    }

    /**
     * Returns the origin of a write, which includes its user.
     *
     * @throws AuthException if the credentials are invalid
     */
    KvCommand.Origin origin(Caller caller, long requestId, long clockMillis) {
        if (caller == Caller.SERVER) {
            return new KvCommand.Origin(requestId, clockMillis, "", 0);
        }
        Accounts accounts = accounts();
        return new KvCommand.Origin(
                requestId,
                clockMillis,
                authenticate(caller, accounts),
                accounts.state().getRevision());
    }

    /**
     * Checks that the caller has a permission.
     *
     * @throws AuthException if it does not
     */
    void require(Caller caller, Need need) {
        if (caller == Caller.SERVER || need == Need.NOTHING) {
            return;
        }
        Accounts accounts = accounts();
        if (accounts.isEnabled()) {
            Optional<KvError> refusal = refusalOf(caller, accounts, need);
            if (refusal.isPresent()) {
                throw new AuthException(refusal.get());
            }
        }
    }

    /** Whether the caller has a permission, according to this member's state. */
    boolean allows(Caller caller, Need need) {
        try {
            require(caller, need);
            return true;
        } catch (AuthException e) {
            return false;
        }
    }

    /** The caller's watch permissions. The caller is authenticated once, so its watches outlive its token. */
    WatchRights watchRights(Caller caller, Function<KeyRange, Need> need) {
        return caller == Caller.SERVER ? WatchRights.ALL : new CallerWatchRights(ownerOf(caller), need);
    }

    /** Only the identity provider authenticates an external user, whatever name a JWT has. */
    private static String requireLocal(String name, Accounts accounts) {
        User user = accounts.user(name);
        if (user != null && user.hasExternal()) {
            throw new AuthException(KvError.INVALID_AUTH_TOKEN);
        }
        return name;
    }

    private static ByteString passwordOf(String name, Accounts accounts) {
        User user = accounts.user(name);
        return user == null ? ByteString.EMPTY : user.getPassword();
    }

    private final class CallerWatchRights implements WatchRights {
        private final Caller caller;
        private final Function<KeyRange, Need> need;
        private final MemoryBudget.Account account = memory.open(MemoryBudget.Use.SUBSCRIPTIONS);
        private final @Nullable User apiToken;

        CallerWatchRights(Caller caller, Function<KeyRange, Need> need) {
            this.need = need;
            this.caller = caller;
            this.apiToken = ApiTokens.find(caller.token(), accounts());
        }

        @Override
        public String user() {
            return userName(caller);
        }

        @Override
        public String address() {
            return caller.address();
        }

        @Override
        public boolean isEnforced() {
            return accounts().isEnabled();
        }

        @Override
        public long revision() {
            AuthState state = accounts().state();
            boolean hasEnded = apiToken != null && hasEnded(apiToken);
            if (apiToken != null && !hasEnded && state.getEnabled()) {
                tokenUses.record(apiToken.getApiToken()); // An open stream depends on its token too.
            }
            return state.getRevision() << 2 | (hasEnded ? 2 : 0) | (state.getEnabled() ? 1 : 0);
        }

        @Override
        public boolean mayReadAny(KeyRange range) {
            return rights(caller).mayReadAny(range);
        }

        @Override
        public Place reserveSlot(KeyRange range) {
            byte[] to = range.to();
            long bytes = (long) WATCHER_BYTES + range.from().length + (to == null || range.isSingle() ? 0 : to.length);
            Place counted = limiter.hasNoLimits()
                    ? WatchRights.super.reserveSlot(range)
                    : limiter.reserveWatcher(user(), range);
            if (!counted.refusal().isEmpty()) {
                return counted;
            }
            if (!account.tryReserve(bytes)) {
                counted.release().run();
                return Place.none(account.exceeded().getMessage());
            }
            return new Place("", subscribers.add(range, () -> {
                counted.release().run();
                account.release(bytes);
            }));
        }

        @Override
        public Optional<KvError> refusal(KeyRange range) {
            Accounts accounts = accounts();
            if (!accounts.isEnabled()) {
                return Optional.empty();
            }
            try {
                return refusalOf(caller, accounts, need.apply(range));
            } catch (AuthException e) {
                return Optional.of(e.reason());
            }
        }
    }

    /** Whether the caller's requests have to be {@linkplain #countRequest counted}. */
    boolean isRateLimited(Caller caller) {
        return caller != Caller.SERVER && !limiter.hasNoLimits() && !(caller instanceof WritePlan.CountedCaller);
    }

    /** The error message if a request exceeds a rate limit, otherwise empty. Unauthorized requests are not counted. */
    String countRequest(Caller caller, Need need, @Nullable MessageLite request) {
        return allows(caller, need) ? limiter.checkRequest(userName(caller), request) : "";
    }

    /** Whether a write is a deregistration that the caller may make beyond its rate limits. */
    boolean admitsDeregistration(Caller caller, MessageLite request) {
        return Deregistrations.subjectOf(store, request)
                // Unlike the other writes, a revocation is counted without a check of the keys that it deletes.
                .filter(key ->
                        !(request instanceof LeaseRevokeRequest revoke) || allows(caller, Need.ofLease(revoke.getID())))
                .filter(limiter::admitsDeregistration)
                .isPresent();
    }
}
