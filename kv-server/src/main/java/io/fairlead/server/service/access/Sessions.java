package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.Session;
import io.fairlead.kv.proto.Session.EndReason;
import io.fairlead.kv.proto.SessionRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.auth.AuthException;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sign-in sessions. A session is a replicated token that acts as its user, so all members accept it until it is ended.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class Sessions {
    /** How long after the expiry of a session its client can still learn why it ended. */
    public static final Duration REMEMBERED = Duration.ofDays(3);

    private static final int ID_BYTES = 12;

    private final Replica replica;
    private final Clock clock;
    private final Duration ttl;

    /** New sessions last for {@code ttl}. */
    public Sessions(Replica replica, Clock clock, Duration ttl) {
        this.replica = replica;
        this.clock = clock;
        this.ttl = ttl;
    }

    /**
     * Starts a session for a user without a password, whom an identity provider has authenticated.
     *
     * @param value the secret of the session, from {@link ApiTokens#generate}
     * @return a stage with the record of the session
     */
    public CompletionStage<User> open(Caller caller, String user, String value) {
        return store(newToken(caller, user, value), ByteString.EMPTY);
    }

    /** Starts a session for the record of a user or an API token, as it was when its secret was verified. */
    public CompletionStage<User> openVerified(Caller caller, User verified, String value) {
        ApiToken parent = verified.getApiToken();
        if (parent.hasSession()) {
            return CompletableFuture.failedFuture(new AuthException(KvError.AUTH_FAILED));
        }
        ApiToken.Builder token = newToken(caller, ApiTokens.userOf(verified), value)
                .setNamespace(parent.getNamespace())
                .setGroup(parent.getGroup());
        token.getSessionBuilder().setParentHash(parent.getHash());
        if (ApiTokens.hasExpired(parent, token.getExpiresMillis())) {
            token.setExpiresMillis(parent.getExpiresMillis());
        }
        return store(token, verified.getPassword());
    }

    private ApiToken.Builder newToken(Caller caller, String user, String value) {
        long now = clock.millis();
        return ApiToken.newBuilder()
                .setHash(ApiTokens.hash(value))
                .setUser(user)
                .setCreatedMillis(now)
                .setExpiresMillis(now + ttl.toMillis())
                .setSession(Session.newBuilder()
                        .setAddress(caller.address())
                        .setKeepUntilMillis(now + ttl.plus(REMEMBERED).toMillis()));
    }

    private CompletionStage<User> store(ApiToken.Builder token, ByteString passwordHash) {
        String id = HexFormat.of().formatHex(token.getHash().toByteArray(), 0, ID_BYTES);
        User record = User.newBuilder()
                .setName(ByteString.copyFromUtf8("session:" + id))
                .setApiToken(token)
                .build();
        return write(
                        Caller.SERVER,
                        about(record)
                                .setOpen(SessionRequest.Open.newBuilder()
                                        .setRecord(record)
                                        .setPasswordHash(passwordHash)))
                .thenApply(RefusedException::throwIfError)
                .thenApply(done -> record);
    }

    /** Ends one session. */
    public CompletionStage<?> end(User session, EndReason reason) {
        return write(Caller.SERVER, about(session).setEnd(reason)).thenApply(RefusedException::throwIfError);
    }

    /** Ends all sessions of a user. The caller needs the root role. */
    public CompletionStage<?> endAll(Caller caller, String user, EndReason reason) {
        return write(caller, SessionRequest.newBuilder().setUser(user).setEnd(reason))
                .thenApply(RefusedException::throwIfError);
    }

    /** Lists the active sessions of a user, oldest first. The caller needs the root role. */
    public CompletionStage<List<ApiToken>> list(Caller caller, String user) {
        return new AccessCommands(replica).read(caller, Need.ROOT, accounts -> {
            if (accounts.user(user) == null) {
                throw new WebException(404, "the user does not exist");
            }
            return accounts.sessions().stream()
                    .map(User::getApiToken)
                    .filter(token -> token.getUser().equals(user) && !ApiTokens.hasExpired(token, clock.millis()))
                    .sorted(Comparator.comparingLong(ApiToken::getCreatedMillis))
                    .toList();
        });
    }

    private static SessionRequest.Builder about(User session) {
        return SessionRequest.newBuilder()
                .setUser(session.getApiToken().getUser())
                .setHash(session.getApiToken().getHash());
    }

    private CompletionStage<KvResult> write(Caller caller, SessionRequest.Builder request) {
        return replica.write(caller, KvCommand.Kind.SESSION, request.build());
    }
}
