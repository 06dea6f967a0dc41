package io.fairlead.server.replica;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.comparison.TokenKeys;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.auth.AuthLimits;
import io.fairlead.server.auth.DiagnosticLogin;
import io.fairlead.server.auth.NoTokenException;
import io.fairlead.server.auth.PasswordHasher;
import io.fairlead.server.auth.SaslSecrets;
import io.fairlead.server.auth.Tokens;
import io.fairlead.server.common.Internal;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a user name and password for a token, for all protocols. Every attempt is audited. Passwords from one host
 * share a bounded queue, so that a client that guesses passwords cannot lock out the clients on other hosts.
 *
 * <p><b>Threads:</b> any; nothing blocks. Stages may complete on a thread of the {@link PasswordHasher}.
 */
public final class Authenticator {
    private static final long SASL_THROTTLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Replica replica;
    private final Tokens tokens;
    private final PasswordHasher passwords;
    private volatile boolean storesSaslSecrets;
    private volatile @Nullable Long saslFailureNanos;

    private record Candidate(User user, AuthState state, boolean isApiToken) {}

    /** A successful login: the user that the client now acts as, its token, and the record that was verified. */
    record Login(String user, String token, User verified) {}

    /** Creates an authenticator for the users in {@code replica}, which must verify the same {@code tokens}. */
    public Authenticator(Replica replica, Tokens tokens, PasswordHasher passwords) {
        this.replica = replica;
        this.tokens = tokens;
        this.passwords = passwords;
    }

    /**
     * Checks a password and issues a token. An API token is accepted as the password with any user name, and is returned
     * as it is, so that it can still be revoked.
     *
     * @return a stage that fails with an {@link AuthException} if the name or password is wrong or authentication is
     *     disabled, with a {@link NoTokenException} if no password could yield a token, with a
     *     {@link RejectedExecutionException} if the host's queue is full, or with a {@link ReplicaException}
     */
    public CompletionStage<String> authenticate(Caller caller, String name, String password) {
        return logIn(caller, name, password, this::check).thenApply(Login::token);
    }

    /** Like {@link #authenticate}, but completes with the record of the user or API token, as it was verified. */
    @Internal
    public CompletionStage<User> verifiedRecord(Caller caller, String name, String password) {
        return logIn(caller, name, password, this::check).thenApply(Login::verified);
    }

    /**
     * Returns the caller as the user of its {@link DiagnosticLogin}, or unchanged if it has none. A member without a
     * quorum checks the password against its own data. That may be outdated, so the client gets no token, and the result
     * must not be used for stored data.
     */
    @Internal
    public CompletionStage<Caller> forDiagnosis(Caller caller) {
        AuthenticateRequest login = DiagnosticLogin.decode(caller.token()).orElse(null);
        if (login == null) {
            return CompletableFuture.completedFuture(caller);
        }
        if (!replica.accounts().isEnabled()) {
            return CompletableFuture.completedFuture(actingAs(caller, "", ""));
        }
        boolean hasQuorum = replica.raftStatus().hasLeader()
                && !replica.staleReads().quorum().isLost();
        return logIn(
                        actingAs(caller, "", ""),
                        login.getName(),
                        login.getPassword(),
                        hasQuorum ? this::check : this::checkLocally)
                .thenApply(verified -> actingAs(caller, verified.user, verified.token));
    }

    private static Caller actingAs(Caller caller, String user, String token) {
        return new ForwardingCaller(caller) {
            @Override
            public String token() {
                return token;
            }

            @Override
            public String commonName() {
                return user;
            }
        };
    }

    private interface PasswordCheck {
        CompletionStage<Login> run(Caller caller, String name, String password);
    }

    private CompletionStage<Login> logIn(Caller caller, String name, String password, PasswordCheck check) {
        Caller named = withoutAnonymousRole(caller);
        return AuthLimits.LOGIN.isExceededBy((long) name.length() + password.length())
                ? replica.auditLogin(named, "", "", refuse(named))
                : replica.auditLogin(named, name, password, check.run(named, name, password));
    }

    /** A login brings credentials, so the anonymous role of its protocol does not apply. */
    private static Caller withoutAnonymousRole(Caller caller) {
        return new ForwardingCaller(caller) {
            @Override
            public @Nullable Protocol protocol() {
                return null;
            }
        };
    }

    /** Makes this member store a {@linkplain SaslSecrets SASL secret} with each password that is set through it. */
    @Internal
    public void storeSaslSecrets() {
        storesSaslSecrets = true;
    }

    /** {@return the SASL secret to store with a new password; empty if none is stored} */
    @Internal
    public ByteString saslSecret(String name, String password, ByteString bcryptHash) {
        return storesSaslSecrets && replica.supports(Feature.ZOOKEEPER_SECURITY)
                ? SaslSecrets.create(name, password, bcryptHash)
                : ByteString.EMPTY;
    }

    /**
     * Checks a SASL response, also while authentication is disabled. The check is cheap, so for a minute after a failure
     * each attempt first waits for a bcrypt hash: guessing is then no faster than with passwords.
     *
     * @param isProved whether the client has shown that it knows a secret
     * @return a stage with a token, which is empty while authentication is disabled; it fails like {@link #authenticate}
     */
    @Internal
    public CompletionStage<String> authenticateSasl(Caller caller, String name, Predicate<ByteString> isProved) {
        Caller named = withoutAnonymousRole(caller);
        Long failedAt = saslFailureNanos;
        CompletionStage<?> delay = failedAt != null && replica.nanoTime() - failedAt < SASL_THROTTLE_NANOS
                ? passwords.verify(hostOf(caller), caller::isCancelled, "", ByteString.EMPTY)
                : CompletableFuture.completedFuture(true);
        CompletionStage<Login> login =
                delay.thenCompose(any -> readAccounts(named, accounts -> checkSasl(accounts, name, isProved)));
        return replica.auditLogin(named, name, "", login).thenApply(Login::token);
    }

    private Login checkSasl(Accounts accounts, String name, Predicate<ByteString> isProved) {
        AuthState state = accounts.state();
        User user = accounts.user(name);
        if (user == null || SaslSecrets.of(user).filter(isProved).isEmpty()) {
            saslFailureNanos = replica.nanoTime();
            throw new AuthException(KvError.AUTH_FAILED);
        }
        return new Login(name, state.getEnabled() ? issueToken(new Candidate(user, state, false), true) : "", user);
    }

    /** Fails at once, because the memory of a waiting request is not available to other clients. */
    private CompletionStage<Login> refuse(Caller caller) {
        return replica.read(caller, Need.NOTHING, Freshness.LOCAL, Length.SHORT, store -> {
            throw new AuthException(store.accounts().isEnabled() ? KvError.AUTH_FAILED : KvError.AUTH_NOT_ENABLED);
        });
    }

    private CompletionStage<Login> check(Caller caller, String name, String password) {
        return readAccounts(caller, accounts -> findUser(accounts, name, password))
                .thenCompose(found -> verify(caller, name, password, found));
    }

    private CompletionStage<Login> checkLocally(Caller caller, String name, String password) {
        return replica.read(caller, Need.NOTHING, Freshness.LOCAL, Length.SHORT, store -> {
                    if (!store.accounts().isEnabled()) {
                        throw replica.incomplete(); // It requires users, but has not received them yet.
                    }
                    return findUser(store.accounts(), name, password);
                })
                .thenCompose(found -> {
                    // A restored store has no token key yet. Any key will do, because the token is discarded.
                    AuthState state = found.state.toBuilder()
                            .setTokenKey(TokenKeys.generate())
                            .build();
                    return verify(caller, name, password, new Candidate(found.user, state, found.isApiToken))
                            .thenApply(login -> found.isApiToken ? login : new Login(login.user, "", login.verified));
                });
    }

    private CompletionStage<Login> verify(Caller caller, String name, String password, Candidate found) {
        return found.isApiToken
                ? CompletableFuture.completedFuture(new Login(ApiTokens.userOf(found.user), password, found.user))
                : passwords
                        .verify(hostOf(caller), caller::isCancelled, password, found.user.getPassword())
                        .thenApply(matches -> new Login(name, issueToken(found, matches), found.user));
    }

    /** Reads the current accounts. The first login after a restore has to set the token key before that. */
    private <T> CompletionStage<T> readAccounts(Caller caller, Function<Accounts, T> read) {
        return replica.read(caller, Need.NOTHING, Freshness.LINEARIZABLE, Length.SHORT, store -> store)
                .thenCompose(store -> TokenKeys.needsSharedKey(store)
                        ? replica.write(
                                        Caller.SERVER,
                                        KvCommand.Kind.SET_TOKEN_KEY,
                                        TokenKeys.buildSetTokenKeyRequest(store))
                                .thenApply(any -> read.apply(store.accounts()))
                        : CompletableFuture.completedFuture(read.apply(store.accounts())));
    }

    /** Hashes a new password, in the same queue as the caller's attempts to authenticate. */
    public CompletionStage<ByteString> hashPassword(Caller caller, String password) {
        return passwords.hashPassword(hostOf(caller), caller::isCancelled, password);
    }

    /** Looks up the user. An unknown user still gets a password check, so timing does not reveal who exists. */
    private Candidate findUser(Accounts accounts, String name, String password) {
        AuthState state = accounts.state();
        if (!state.getEnabled()) {
            throw new AuthException(KvError.AUTH_NOT_ENABLED);
        }
        User apiToken = ApiTokens.find(password, accounts);
        if (apiToken != null && !replica.hasExpired(apiToken)) {
            replica.tokenUses().record(apiToken.getApiToken());
            return new Candidate(apiToken, state, true);
        }
        User user = accounts.user(name);
        if (user != null && user.getOptions().getNoPassword() && !Accounts.isSpecial(user)) {
            throw new NoTokenException("auth: authentication failed, password was given for no password user");
        }
        return new Candidate(user == null || Accounts.isSpecial(user) ? User.getDefaultInstance() : user, state, false);
    }

    private String issueToken(Candidate found, boolean passwordMatches) {
        if (!passwordMatches) {
            throw new AuthException(KvError.AUTH_FAILED);
        }
        return tokens.issue(found.user, found.state)
                .orElseThrow(() -> new NoTokenException("auth: token signing attempted with verify-only key"));
    }

    private static String hostOf(Caller caller) {
        String address = caller.address();
        int port = address.lastIndexOf(':');
        return port < 0 ? address : address.substring(0, port);
    }
}
