package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, lists and revokes API tokens. See {@link TokenNames} for their names. <b>Threads:</b> any; nothing blocks. */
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
     * @param creator who created it; empty for a personal token, and if that was not recorded
     * @param isPipeline whether the change requests of a token with a role count as its creator's
     * @param scope the scope of Eureka and Consul requests that name none
     * @param created when it was created
     * @param expires when it expires; null if it does not
     * @param lastUsed when a member last accepted it; null if no use is recorded
     */
    public record Token(
            String name,
            String user,
            String role,
            String creator,
            boolean isPipeline,
            RegistryScope scope,
            Instant created,
            @Nullable Instant expires,
            @Nullable Instant lastUsed) {}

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
        Rights rights = commands.replica().rights(caller);
        // Root must name the owner, or a forgotten role would yield a token with all permissions.
        boolean isPersonal = !rights.isRoot() && token.role().isEmpty();
        if (!isPersonal && token.user().isEmpty() == token.role().isEmpty()) {
            throw new IllegalArgumentException(
                    "a token needs either 'user' or 'role' (in kvctl, either --role or --for-user)");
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
        Accounts accounts = commands.replica().accounts();
        User issuing = ApiTokens.findLongLived(caller.token(), accounts);
        if (!rights.isRoot()) {
            commands.requireSelfService("creating a token without the root role");
            TokenNames names = new TokenNames(rights, accounts);
            // The store refuses a name that the caller already uses for any kind of token.
            record.setName(ByteString.copyFromUtf8(names.find(token.name())
                    .orElseGet(() ->
                            isPersonal ? names.personal(token.name()) : names.forRole(token.name(), token.role()))));
        }
        if (isPersonal) {
            makePersonal(record, token, rights.user(), issuing);
        } else if (commands.replica().supports(Feature.SELF_SERVICE)) {
            record.getApiTokenBuilder().setCreator(responsibleUser(rights.user(), accounts));
        }
        List<String> issuers = issuersOfNewToken(rights.user(), issuing);
        if (commands.replica().supports(Feature.APPROVERS)) {
            record.getApiTokenBuilder().addAllIssuers(issuers);
        }
        if (token.isPipeline()) {
            checkPipeline(token, issuers);
            record.getApiTokenBuilder().setPipeline(true);
        }
        Token stored = describe(record.build(), token.name());
        return commands.change(caller, ChangeAccessRequest.newBuilder().setPutUser(record))
                .thenApply(done -> stored)
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof RefusedException refused
                                && refused.reason() == KvError.USER_EXISTS
                        ? findRepeated(caller, stored, value)
                        : CompletableFuture.failedFuture(failure));
    }

    private void checkPipeline(Token token, List<String> issuers) {
        if (token.role().isEmpty()) {
            throw new IllegalArgumentException("a pipeline token needs 'role' (in kvctl, --role)");
        }
        commands.require(Feature.APPROVERS, "a pipeline token");
        if (issuers.isEmpty() || issuers.stream().anyMatch(ApiTokenStore::isRoleToken)) {
            throw RefusedException.of(
                    KvError.PERMISSION_DENIED,
                    "a pipeline token counts as the person who creates it: sign in as a user, with authentication enabled");
        }
    }

    /** Keeps only the last token with a role, or tokens that rotate themselves would grow without limit. */
    private static List<String> issuersOfNewToken(String caller, @Nullable User issuing) {
        return Stream.concat(
                        issuersOf(issuing).stream().filter(name -> !isRoleToken(name) || !isRoleToken(caller)),
                        Stream.of(caller))
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns all who may have seen the value of a token when it was created, other than the user that it acts as. */
    public static List<String> issuersOf(@Nullable User record) {
        ApiToken token = record == null ? ApiToken.getDefaultInstance() : record.getApiToken();
        return Stream.concat(token.getIssuersList().stream(), Stream.of(token.getCreator()))
                .filter(name -> !name.isEmpty() && !name.equals(token.getUser()))
                .distinct()
                .toList();
    }

    /** Returns whether the name of a caller stands for a token with a role. */
    public static boolean isRoleToken(String caller) {
        return caller.startsWith(ApiTokens.USER_PREFIX);
    }

    private static void makePersonal(User.Builder record, Token requested, String caller, @Nullable User issuing) {
        ApiToken.Builder token =
                record.getApiTokenBuilder().setUser(requested.user().isEmpty() ? caller : requested.user());
        if (issuing == null) {
            return;
        }
        if (issuing.getRolesCount() > 0) {
            throw RefusedException.of(
                    KvError.PERMISSION_DENIED, "permission denied: a token with a role cannot have personal tokens");
        }
        token.setIssuedWith(issuing.getApiToken().getHash());
        long latest = issuing.getApiToken().getExpiresMillis();
        if (token.getExpiresMillis() == 0) {
            token.setExpiresMillis(latest);
        } else if (latest != 0 && token.getExpiresMillis() > latest) {
            throw new IllegalArgumentException("'ttl' is too long: the token that you are using expires at "
                    + Instant.ofEpochMilli(latest) + "; sign in without a token, or omit 'ttl'");
        }
    }

    /** Returns the {@link Token#creator} if the name stands for a token that has one, and otherwise the name. */
    public static String responsibleUser(String name, Accounts accounts) {
        User user = accounts.user(name);
        return user == null || user.getApiToken().getCreator().isEmpty()
                ? name
                : user.getApiToken().getCreator();
    }

    private CompletionStage<Token> findRepeated(Caller caller, Token token, String value) {
        return commands.read(caller, Need.CREDENTIALS, accounts -> {
            Rights rights = commands.replica().rights(caller);
            User record = ApiTokens.find(value, accounts);
            if (record == null || !isRepetition(token, describe(record, rights))) {
                throw RefusedException.of(KvError.USER_EXISTS);
            }
            return describe(record, rights);
        });
    }

    private static boolean isRepetition(Token requested, Token stored) {
        Instant expires = stored.expires();
        return requested.name().equals(stored.name())
                && requested.user().equals(stored.user())
                && requested.role().equals(stored.role())
                && requested.isPipeline() == stored.isPipeline()
                && requested.scope().equals(stored.scope())
                && (lifetimeMillis(requested) == lifetimeMillis(stored) || Objects.equals(expires, requested.expires()))
                && (expires == null || expires.isAfter(requested.created()));
    }

    private static long lifetimeMillis(Token token) {
        Instant expires = token.expires();
        return expires == null ? 0 : expires.toEpochMilli() - token.created().toEpochMilli();
    }

    /** Lists the tokens that the caller may revoke, including those that have expired. */
    public CompletionStage<List<Token>> list(Caller caller) {
        return commands.read(caller, Need.CREDENTIALS, accounts -> {
            Rights rights = commands.replica().rights(caller);
            return accounts.users().stream()
                    .filter(record -> Delegation.managesToken(rights, record, accounts))
                    .map(record -> describe(record, rights))
                    .toList();
        });
    }

    private Token describe(User record, Rights viewer) {
        return describe(record, new TokenNames(viewer, commands.replica().accounts()).shown(record));
    }

    private Token describe(User record, String name) {
        ApiToken token = record.getApiToken();
        long lastUsed = commands.replica().tokenUses().lastUsedMillis(token);
        return new Token(
                name,
                token.getUser(),
                record.getRolesCount() == 0 ? "" : record.getRoles(0),
                token.getCreator(),
                token.getPipeline(),
                scopeOf(record),
                Instant.ofEpochMilli(token.getCreatedMillis()),
                token.getExpiresMillis() == 0 ? null : Instant.ofEpochMilli(token.getExpiresMillis()),
                lastUsed == 0 ? null : Instant.ofEpochMilli(lastUsed));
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
        return commands.read(caller, Need.CREDENTIALS, accounts -> {
                    Rights rights = commands.replica().rights(caller);
                    return new TokenNames(rights, accounts).find(name).orElse("");
                })
                .thenCompose(found -> delete(caller, found));
    }

    /** Deletes the token that the caller has presented or signed in with. */
    public CompletionStage<?> revokePresented(Caller caller) {
        return commands.read(caller, Need.CREDENTIALS, accounts -> {
                    User record = ApiTokens.findLongLived(caller.token(), accounts);
                    return record == null ? "" : record.getName().toStringUtf8();
                })
                .thenCompose(found -> delete(caller, found));
    }

    private CompletionStage<?> delete(Caller caller, String recordName) {
        Rights rights = commands.replica().rights(caller);
        if (!rights.isRoot()) {
            commands.requireSelfService("revoking a token without the root role");
        }
        return commands.deleteUser(
                caller,
                recordName,
                record -> Delegation.managesToken(
                        rights, record, commands.replica().accounts()));
    }
}
