package io.fairlead.server.service.sso;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ExternalUsers;
import io.fairlead.server.service.sso.Provider.Flow;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses refresh tokens to notice removed groups and disabled people. A refresh token may be valid only once, so only one
 * member uses it: the leader, or for a public client the member that can decrypt it.
 *
 * <p><b>Threads:</b> its own, because the calls to the provider block; {@link #identityOf} on any.
 */
final class UserRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UserRefresher.class);
    private static final String JOB = "sso-refresh";
    private static final long SAVE_RETRY_MILLIS = 1_000;

    private final Provider provider;
    private final Replica replica;
    private final Clock clock;
    private final ExternalUsers users;
    private final RefreshTokenCipher cipher;
    private final Duration interval;
    private final long ttlMillis;
    private final ExecutorService thread = WorkerPools.single("sso-refresh");
    /** A result that the cluster has not yet accepted. It may have the only valid refresh token. */
    private @Nullable Update unsaved;

    private record Update(User user, ExternalIdentity identity) {}

    UserRefresher(OptionValues options, Provider provider, Replica replica, Clock clock) {
        this.provider = provider;
        this.replica = replica;
        this.clock = clock;
        users = new ExternalUsers(replica);
        cipher = new RefreshTokenCipher(options);
        interval = options.duration(SsoOption.REFRESH_INTERVAL);
        ttlMillis = options.duration(SsoOption.CONFIRMATION_TTL).toMillis();
    }

    /** Returns the record of a person whom the provider has just confirmed. */
    ExternalIdentity identityOf(Provider.Person person, Flow flow, @Nullable RefreshToken token) {
        long now = clock.millis();
        return ExternalIdentity.newBuilder()
                .setIssuer(provider.issuer())
                .setSubject(person.subject())
                .addAllGroups(person.groups())
                .setConfirmedMillis(now)
                .setValidUntilMillis(now + ttlMillis)
                .setEncryptedRefreshToken(token == null ? "" : cipher.encrypt(token))
                .setFromDevice(flow == Flow.DEVICE)
                .build();
    }

    void start(LeaderJobs jobs) {
        if (cipher.isShared()) {
            // A new leader waits for a whole interval, in which the old one can store its last result.
            jobs.every(interval, JOB, run -> run.isFirstInTerm() ? completedFuture(null) : submit(run));
        } else {
            jobs.everyOnAllMembers(interval, JOB, this::submit);
        }
    }

    private CompletionStage<?> submit(JobRun run) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        refreshAll(run);
                    } catch (InterruptedException | ExecutionException e) {
                        throw new CompletionException(Objects.requireNonNullElse(e.getCause(), e));
                    }
                },
                thread);
    }

    private void refreshAll(JobRun run) throws InterruptedException, ExecutionException {
        Accounts accounts = replica.accounts();
        List<String> active = Stream.concat(accounts.sessions().stream(), accounts.users().stream())
                .map(User::getApiToken)
                .filter(token -> !ApiTokens.hasExpired(token, clock.millis()))
                .map(ApiToken::getUser)
                .distinct()
                .filter(name -> isRefreshable(accounts.user(name)))
                .toList();
        if (active.isEmpty()) {
            return;
        }
        provider.discover();
        for (String name : active) {
            replica.confirmQuorum().toCompletableFuture().get();
            run.checkpoint();
            User user = replica.accounts().user(name);
            if (user != null && isRefreshable(user)) {
                try {
                    refresh(user);
                } catch (RuntimeException e) {
                    LOG.warn(
                            "cannot check a single sign-on user, who keeps the groups: user={} cause={}",
                            name,
                            e.getMessage());
                }
                save();
            }
        }
    }

    private boolean isRefreshable(@Nullable User user) {
        return user != null
                && user.getExternal().getIssuer().equals(provider.issuer())
                && !user.getExternal().getEncryptedRefreshToken().isEmpty();
    }

    private void refresh(User user) {
        ExternalIdentity stored = user.getExternal();
        RefreshToken token = cipher.decrypt(stored.getEncryptedRefreshToken());
        if (token == null) {
            if (cipher.isShared()) {
                throw new IllegalStateException("the client secret has changed since the user's last sign-in");
            }
            return;
        }
        Flow flow = stored.getFromDevice() ? Flow.DEVICE : Flow.BROWSER;
        TokenResponse response = provider.requestTokens(flow, new RefreshTokenGrant(token));
        if (Provider.refusesRefreshToken(response)) {
            LOG.info(
                    "the identity provider no longer confirms a user: user={}",
                    user.getName().toStringUtf8());
            unsaved = new Update(
                    user,
                    stored.toBuilder()
                            .clearValidUntilMillis()
                            .setRefusedMillis(clock.millis())
                            .clearEncryptedRefreshToken()
                            .build());
            return;
        }
        OIDCTokens tokens = Provider.tokensOf(response);
        RefreshToken next = Objects.requireNonNullElse(tokens.getRefreshToken(), token);
        if (!next.equals(token)) {
            // The old token is spent, even if the next step fails.
            unsaved = new Update(
                    user,
                    stored.toBuilder()
                            .setEncryptedRefreshToken(cipher.encrypt(next))
                            .build());
        }
        Provider.Person person = provider.identify(flow, tokens, null, stored.getSubject());
        if (!next.equals(token)
                || !person.groups().equals(stored.getGroupsList())
                || clock.millis() - stored.getConfirmedMillis() > ttlMillis / 100) {
            unsaved = new Update(user, identityOf(person, flow, next));
        }
    }

    /** Retries even after the term has ended, because no other member has the result. */
    private void save() throws InterruptedException {
        for (Update update = unsaved; update != null; update = unsaved) {
            String name = update.user().getName().toStringUtf8();
            try {
                users.confirm(
                                name,
                                update.identity(),
                                update.user().getExternal().getEncryptedRefreshToken())
                        .toCompletableFuture()
                        .get();
                unsaved = null;
            } catch (ExecutionException | RuntimeException e) {
                if (e.getCause() instanceof RefusedException refused) {
                    unsaved = null;
                    // USER_NOT_FOUND means that the person has signed in again or was deleted.
                    if (refused.reason() != KvError.USER_NOT_FOUND) {
                        LOG.warn("cannot update a single sign-on user: user={} cause={}", name, refused.getMessage());
                    }
                } else {
                    LOG.warn("cannot check single sign-on users; they keep their groups: cause={}", e.getMessage());
                    Thread.sleep(SAVE_RETRY_MILLIS);
                }
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
