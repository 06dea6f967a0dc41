package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.service.registry.RegistryScope;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates, lists and revokes API tokens, for callers with the root role. <b>Threads:</b> any; nothing blocks. */
public final class ApiTokenStore {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,127}");

    /** A token must fit into headers and URLs, and a colon would make it {@code NAME:PASSWORD}. */
    private static final Pattern VALUE =
            Pattern.compile("[!-9;-~]{" + ApiTokens.MIN_LENGTH + "," + ApiTokens.MAX_LENGTH + "}");

    private final AccessCommands commands;

    /**
     * A token without its value.
     *
     * @param name identifies the token
     * @param user the user that the token acts as; empty if it has a role
     * @param role the role that the token has; empty if it acts as a user
     * @param scope the scope of Eureka and Consul requests that name none
     * @param created when it was created
     * @param expires when it expires; null if it does not
     */
    public record Token(
            String name,
            String user,
            String role,
            RegistryScope scope,
            Instant created,
            @Nullable Instant expires) {}

    /** Stores the tokens in {@code replica}. */
    public ApiTokenStore(Replica replica) {
        this.commands = new AccessCommands(replica);
    }

    /**
     * Stores a token with the hash of its value. Repeating a request with the same value succeeds, so that a client can
     * retry after a lost response.
     *
     * @return a stage with the stored token
     * @throws IllegalArgumentException naming what is wrong with the token, but never its value
     */
    public CompletionStage<Token> create(Caller caller, Token token, String value) {
        if (!NAME.matcher(token.name()).matches()) {
            throw new IllegalArgumentException("'name' must have from 1 to 128 letters, digits and characters out of "
                    + "._@- and start with a letter or digit");
        }
        if (token.user().isEmpty() == token.role().isEmpty()) {
            throw new IllegalArgumentException("a token needs either 'user' or 'role'");
        }
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("the value of a token must have from " + ApiTokens.MIN_LENGTH + " to "
                    + ApiTokens.MAX_LENGTH + " printable ASCII characters, without spaces and colons");
        }
        Instant expires = token.expires();
        if (expires != null && !expires.isAfter(token.created())) {
            throw new IllegalArgumentException("the token would expire in the past");
        }
        User.Builder record = User.newBuilder()
                .setName(ByteString.copyFromUtf8(ApiTokens.USER_PREFIX + token.name()))
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .addAllRoles(token.role().isEmpty() ? List.of() : List.of(token.role()))
                .setApiToken(ApiToken.newBuilder()
                        .setHash(ApiTokens.hash(value))
                        .setUser(token.user())
                        .setCreatedMillis(token.created().toEpochMilli())
                        .setExpiresMillis(expires == null ? 0 : expires.toEpochMilli()));
        if (!token.scope().isDefault()) {
            if (!commands.replica().supports(Feature.REGISTRY_SCOPES)) {
                throw new WebException(
                        503,
                        "a token with a namespace or group needs feature level " + Feature.REGISTRY_SCOPES.level()
                                + "; upgrade all members");
            }
            record.getApiTokenBuilder()
                    .setNamespace(token.scope().namespace())
                    .setGroup(token.scope().group());
        }
        return commands.change(caller, ChangeAccessRequest.newBuilder().setPutUser(record))
                .thenApply(done -> token)
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof RefusedException refused
                                && refused.reason() == KvError.USER_EXISTS
                        ? findRepeated(caller, token, value)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletionStage<Token> findRepeated(Caller caller, Token token, String value) {
        return commands.read(caller, Need.ROOT, accounts -> {
            User record = ApiTokens.find(value, accounts);
            if (record == null || !isRepetition(token, describe(record))) {
                throw RefusedException.of(KvError.USER_EXISTS);
            }
            return describe(record);
        });
    }

    private static boolean isRepetition(Token requested, Token stored) {
        Instant expires = stored.expires();
        return requested.name().equals(stored.name())
                && requested.user().equals(stored.user())
                && requested.role().equals(stored.role())
                && requested.scope().equals(stored.scope())
                && lifetimeMillis(requested) == lifetimeMillis(stored)
                && (expires == null || expires.isAfter(requested.created()));
    }

    private static long lifetimeMillis(Token token) {
        Instant expires = token.expires();
        return expires == null ? 0 : expires.toEpochMilli() - token.created().toEpochMilli();
    }

    /** Lists all tokens by name, including those that have expired. */
    public CompletionStage<List<Token>> list(Caller caller) {
        return commands.read(
                caller,
                Need.ROOT,
                accounts -> accounts.users().stream()
                        .filter(User::hasApiToken)
                        .map(ApiTokenStore::describe)
                        .toList());
    }

    private static Token describe(User record) {
        ApiToken token = record.getApiToken();
        return new Token(
                record.getName().toStringUtf8().substring(ApiTokens.USER_PREFIX.length()),
                token.getUser(),
                record.getRolesCount() == 0 ? "" : record.getRoles(0),
                scopeOf(record),
                Instant.ofEpochMilli(token.getCreatedMillis()),
                token.getExpiresMillis() == 0 ? null : Instant.ofEpochMilli(token.getExpiresMillis()));
    }

    /** Returns the {@link Token#scope} in the record of a token. */
    public static RegistryScope scopeOf(User record) {
        ApiToken token = record.getApiToken();
        return token.getNamespace().isEmpty()
                ? RegistryScope.DEFAULT
                : new RegistryScope(token.getNamespace(), token.getGroup());
    }

    /** Deletes a token. Each member rejects it as soon as it has applied the change. */
    public CompletionStage<?> revoke(Caller caller, String name) {
        return commands.deleteUser(caller, ApiTokens.USER_PREFIX + name, User::hasApiToken);
    }
}
