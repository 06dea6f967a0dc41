package io.fairlead.server.service.sso;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.fairlead.kv.Feature;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.User;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.JobRun;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.access.ExternalUsers;
import io.fairlead.server.service.sso.Provider.Flow;
import io.fairlead.server.service.sso.RefreshTokenCipher.Decrypted;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * <p>A person whose checks keep failing is suspended. A failure counts only if the provider then confirms another person,
 * so that neither an outage nor an expired client secret locks everyone out.
 *
 * <p><b>Threads:</b> its own, because the calls to the provider block; {@link #identityOf} and {@link #isRefreshable} on any.
 */
final class UserRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UserRefresher.class);
    private static final String JOB = "sso-refresh";
    private static final long SAVE_RETRY_MILLIS = 1_000;
    private static final int MAX_FAILURES = 5;
    /** How many people without a session or token are checked, to distinguish a person's failure from an outage. */
    private static final int MAX_INACTIVE_CHECKS = 3;
    /** For how many intervals a confirmation by another member counts. Fewer than {@link #MAX_FAILURES}. */
    private static final int RECENT_INTERVALS = 3;

    private final Provider provider;
    private final Replica replica;
    private final Clock clock;
    private final ExternalUsers users;
    private final RefreshTokenCipher cipher;
    private final FailedChecks failures;
    private final Duration interval;
    private final long ttlMillis;
    private final ExecutorService thread = WorkerPools.single("sso-refresh");
    /** A result that the cluster has not yet accepted. It may have the only valid refresh token. */
    private @Nullable Update unsaved;

    private record Update(User user, ExternalIdentity identity) {}

    private enum Outcome {
        CONFIRMED,
        /** The person has no access anyway, or another member is responsible. */
        SKIPPED,
        /** The provider was queried, and has neither confirmed nor refused the person. */
        FAILED,
        NO_TOKEN,
        /** The refresh token was encrypted with an unknown client secret. */
        LOST_TOKEN
    }

    private record Result(Outcome outcome, String cause) {
        static final Result CONFIRMED = new Result(Outcome.CONFIRMED, "");
        static final Result SKIPPED = new Result(Outcome.SKIPPED, "");
    }

    UserRefresher(OptionValues options, Provider provider, Replica replica, FailedChecks failures, Clock clock) {
        this.failures = failures;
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
        List<String> active = activeUsers();
        failures.startRound(run.term(), active);
        if (active.isEmpty()) {
            return;
        }
        try {
            provider.discover();
        } catch (WebException e) {
            active.forEach(name -> failures.add(user(name), String.valueOf(e.getMessage())));
            throw e;
        }
        // The failures since the last confirmation, which may be the start of an outage.
        Map<String, Outcome> undecided = new LinkedHashMap<>();
        boolean hasConfirmed = false;
        for (String name : active) {
            Result result = check(run, name);
            if (result.cause.isEmpty()) {
                failures.remove(name);
            } else {
                failures.add(user(name), result.cause);
                undecided.put(name, result.outcome);
            }
            if (result.outcome == Outcome.CONFIRMED) {
                hasConfirmed = true;
                countFailures(undecided.keySet());
                undecided.clear();
            }
        }
        if (hasConfirmed || undecided.isEmpty()) {
            return;
        }
        if (confirmsInactiveUser(run, Set.copyOf(active))) {
            countFailures(undecided.keySet());
        } else if (!undecided.containsValue(Outcome.FAILED)) {
            // A new secret loses the tokens of all people at once. The provider is reachable, so they can sign in
            // again.
            undecided.values().removeIf(outcome -> outcome != Outcome.LOST_TOKEN);
            countFailures(undecided.keySet());
        }
    }

    /** The people with a session or an API token. Those whose last check has failed come first. */
    private List<String> activeUsers() {
        Accounts accounts = replica.accounts();
        return Stream.concat(accounts.sessions().stream(), accounts.users().stream())
                .map(User::getApiToken)
                .filter(token -> !ApiTokens.hasExpired(token, clock.millis()))
                .map(ApiToken::getUser)
                .distinct()
                .filter(name -> user(name).getExternal().getValidUntilMillis() != 0)
                .sorted(Comparator.comparing(name -> !failures.contains(name)))
                .toList();
    }

    /** A deleted user looks like one whom the provider has refused. */
    private User user(String name) {
        return Objects.requireNonNullElse(replica.accounts().user(name), User.getDefaultInstance());
    }

    private boolean confirmsInactiveUser(JobRun run, Set<String> active)
            throws InterruptedException, ExecutionException {
        List<String> names = replica.accounts().users().stream()
                .filter(user -> hasToken(user.getExternal()))
                .sorted(Comparator.comparingLong(user -> -user.getExternal().getConfirmedMillis()))
                .map(user -> user.getName().toStringUtf8())
                .filter(name -> !active.contains(name))
                .limit(MAX_INACTIVE_CHECKS)
                .toList();
        for (String name : names) {
            if (check(run, name).outcome == Outcome.CONFIRMED) {
                return true;
            }
        }
        return false;
    }

    private void countFailures(Set<String> names) throws InterruptedException, ExecutionException {
        for (String name : names) {
            User user = user(name);
            // At lower levels, only a refresh token keeps this write from undoing a concurrent sign-in.
            boolean isSafe = hasToken(user.getExternal()) || replica.supports(Feature.UNCHECKED_USERS);
            if (failures.count(user) >= MAX_FAILURES
                    && isSafe
                    && user.getExternal().getValidUntilMillis() > clock.millis()
                    && users.suspend(user, clock.millis()).toCompletableFuture().get()) {
                LOG.warn("single sign-on user suspended after failed checks: user={}", name);
            }
        }
    }

    private boolean hasToken(ExternalIdentity person) {
        return person.getIssuer().equals(provider.issuer())
                && !person.getEncryptedRefreshToken().isEmpty();
    }

    /** Whether a member can use the person's refresh token, as far as this one knows. */
    boolean isRefreshable(ExternalIdentity person) {
        return hasToken(person) && (!cipher.isShared() || cipher.decrypt(person.getEncryptedRefreshToken()) != null);
    }

    private Result check(JobRun run, String name) throws InterruptedException, ExecutionException {
        replica.confirmQuorum().toCompletableFuture().get();
        run.checkpoint();
        User user = user(name);
        ExternalIdentity stored = user.getExternal();
        Decrypted token = hasToken(stored) ? cipher.decrypt(stored.getEncryptedRefreshToken()) : null;
        if (token == null) {
            return checkWithoutToken(stored);
        }
        Result result;
        try {
            result = refresh(user, token);
        } catch (RuntimeException e) {
            result = new Result(
                    Outcome.FAILED, e instanceof WebException ? String.valueOf(e.getMessage()) : e.toString());
        }
        save();
        return result;
    }

    private Result checkWithoutToken(ExternalIdentity stored) {
        if (stored.getValidUntilMillis() == 0 || replica.leaderTerm() == 0) {
            return Result.SKIPPED;
        }
        if (!stored.getIssuer().equals(provider.issuer())) {
            return new Result(Outcome.NO_TOKEN, "the user belongs to another issuer, " + stored.getIssuer());
        }
        if (!hasToken(stored)) {
            return new Result(
                    Outcome.NO_TOKEN,
                    "the identity provider gave no refresh token; allow the refresh grant and offline access for the client of "
                            + (stored.getFromDevice() ? "kvctl login" : "the console"));
        }
        if (cipher.isShared()) {
            return new Result(Outcome.LOST_TOKEN, "the client secret has changed, so the person must sign in again");
        }
        if (!replica.supports(Feature.UNCHECKED_USERS)) {
            return Result.SKIPPED; // A member of an earlier release does not store each confirmation.
        }
        return clock.millis() - stored.getConfirmedMillis() < RECENT_INTERVALS * interval.toMillis()
                ? Result.CONFIRMED
                : new Result(
                        Outcome.NO_TOKEN,
                        "the member that handled the sign-in has stopped or restarted, or its checks fail");
    }

    private Result refresh(User user, Decrypted decrypted) {
        ExternalIdentity stored = user.getExternal();
        RefreshToken token = decrypted.token();
        if (decrypted.hasOldKey()) {
            keep(user, token);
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
            return Result.SKIPPED;
        }
        OIDCTokens tokens = Provider.tokensOf(response);
        RefreshToken next = Objects.requireNonNullElse(tokens.getRefreshToken(), token);
        if (!next.equals(token)) {
            keep(user, next); // The old token is spent, even if the next step fails.
        }
        Provider.Person person = provider.identify(flow, tokens, null, stored.getSubject());
        ExternalIdentity confirmed = identityOf(person, flow, next);
        if (!person.groupsProblem().isEmpty() && users.losesRole(user, confirmed)) {
            return new Result(Outcome.FAILED, person.groupsProblem());
        }
        if (unsaved != null
                || !cipher.isShared() // The leader sees from this that the person is still being checked.
                || stored.getValidUntilMillis() <= clock.millis()
                || !person.groups().equals(stored.getGroupsList())
                || clock.millis() - stored.getConfirmedMillis() > ttlMillis / 100) {
            unsaved = new Update(user, confirmed);
        }
        return Result.CONFIRMED;
    }

    private void keep(User user, RefreshToken token) {
        unsaved = new Update(
                user,
                user.getExternal().toBuilder()
                        .setEncryptedRefreshToken(cipher.encrypt(token))
                        .build());
    }

    /** Retries even after the term has ended, because no other member has the result. */
    private void save() throws InterruptedException {
        for (Update update = unsaved; update != null; update = unsaved) {
            String name = update.user().getName().toStringUtf8();
            try {
                users.update(update.user(), update.identity())
                        .toCompletableFuture()
                        .get();
                unsaved = null;
            } catch (ExecutionException | RuntimeException e) {
                if (e.getCause() instanceof RefusedException refused) {
                    unsaved = null;
                    LOG.warn("cannot update a single sign-on user: user={} cause={}", name, refused.getMessage());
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
