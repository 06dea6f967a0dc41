package io.fairlead.server.service.sso;

import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.option.OptionValues;
import io.fairlead.server.limits.CallerExecutor;
import io.fairlead.server.limits.WorkerPools;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LeaderJobs;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.ServerReads;
import io.fairlead.server.service.access.ExternalUsers;
import io.fairlead.server.service.sso.Provider.Flow;
import java.net.URI;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Signs people in with the provider. <b>Threads:</b> any; only its own threads wait for the provider. */
public final class SingleSignOn implements AutoCloseable {
    private static final int THREADS = 8;
    private static final int MAX_WAITING = 64;

    private final OptionValues options;
    private final Replica replica;
    private final ExternalUsers users;
    private final Provider provider;
    private final UserRefresher refresher;
    private final ExecutorService threads = WorkerPools.bounded("sso", THREADS, MAX_WAITING);

    /** What a device shows to the person, and how it polls (RFC 8628). */
    public record DevicePrompt(
            String deviceCode, String userCode, URI page, long expiresSeconds, long intervalSeconds) {}

    /** The result of a poll: either the user, or {@code authorization_pending} or {@code slow_down}. The other is empty. */
    public record Poll(String user, String pending) {}

    /** Checks the configured files. It does not contact the provider, so a member starts without it. */
    public SingleSignOn(OptionValues options, Replica replica, LeaderJobs jobs, FailedChecks failures, Clock clock) {
        SsoOption.CLIENT_SECRET_FILE.secretIn(options);
        SsoOption.DEVICE_CLIENT_SECRET_FILE.secretIn(options);
        this.options = options;
        this.replica = replica;
        users = new ExternalUsers(replica);
        provider = new Provider(options);
        refresher = new UserRefresher(options, provider, replica, failures, clock);
        refresher.start(jobs);
    }

    /** Returns where a browser signs in. {@code secret} is random, and known only to the browser's tab. */
    public CompletionStage<URI> startBrowser(Caller caller, String secret, String consoleUrl) {
        BrowserAttempt attempt = attempt(secret, consoleUrl);
        return withProvider(caller, () -> provider.authorizationUrl(attempt));
    }

    /** Returns the user for the query with which the provider sent the browser back. */
    public CompletionStage<String> finishBrowser(Caller caller, String secret, String consoleUrl, String query) {
        BrowserAttempt attempt = attempt(secret, consoleUrl);
        return withProvider(caller, () -> signIn(Flow.BROWSER, provider.redeemCode(attempt, query), attempt.nonce()))
                .thenCompose(user -> user);
    }

    /** Starts the device flow. The member relays it, so devices have neither the client secret nor the provider's tokens. */
    public CompletionStage<DevicePrompt> startDevice(Caller caller) {
        return withProvider(caller, provider::authorizeDevice);
    }

    /** Checks once whether the person has approved a device. */
    public CompletionStage<Poll> pollDevice(Caller caller, String deviceCode) {
        return withProvider(caller, () -> {
                    TokenResponse response =
                            provider.requestTokens(Flow.DEVICE, new DeviceCodeGrant(new DeviceCode(deviceCode)));
                    String error = Provider.errorOf(response);
                    return error.equals("authorization_pending") || error.equals("slow_down")
                            ? CompletableFuture.completedFuture(new Poll("", error))
                            : signIn(Flow.DEVICE, Provider.tokensOf(response), null)
                                    .thenApply(user -> new Poll(user, ""));
                })
                .thenCompose(poll -> poll);
    }

    /** Returns whether a person has a refresh token that can still be used. Reads the file of the client secret. */
    public boolean isRefreshable(ExternalIdentity person) {
        return refresher.isRefreshable(person);
    }

    private BrowserAttempt attempt(String secret, String consoleUrl) {
        if (secret.length() < 32) {
            throw new WebException(400, "'secret' must have at least 32 random characters");
        }
        String configured = options.text(SsoOption.REDIRECT_URL);
        if (configured.isEmpty() && !SsoOption.isConsoleUrl(consoleUrl)) {
            throw new WebException(
                    400,
                    "single sign-on needs the console at an https URL that ends with /ui/ (http only on loopback)");
        }
        return new BrowserAttempt(secret, URI.create(configured.isEmpty() ? consoleUrl : configured));
    }

    private CompletionStage<String> signIn(Flow flow, OIDCTokens tokens, @Nullable Nonce nonce) {
        Provider.Person person = provider.identify(flow, tokens, nonce, null);
        if (person.name().isEmpty()) {
            throw new WebException(
                    403,
                    "the identity provider sent none of the claims of --oidc-name-claim: "
                            + options.text(SsoOption.NAME_CLAIM) + " (email must be verified)");
        }
        return users.signIn(
                person.name(), refresher.identityOf(person, flow, tokens.getRefreshToken()), person.groupsProblem());
    }

    /** Confirms the quorum first, because a code can be redeemed only once. */
    private <T> CompletionStage<T> withProvider(Caller caller, Supplier<T> work) {
        return ServerReads.read(
                        replica,
                        Freshness.LINEARIZABLE,
                        Length.SHORT,
                        store -> store.accounts().isEnabled())
                .thenApplyAsync(
                        isEnabled -> {
                            users.requireFeature();
                            if (!isEnabled) {
                                throw new WebException(409, "authentication is not enabled, so no sign-in is needed");
                            }
                            if (caller.isCancelled()) {
                                throw new WebException(503, "the request was cancelled");
                            }
                            return work.get();
                        },
                        CallerExecutor.inheritedBy(threads));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        refresher.close();
    }
}
