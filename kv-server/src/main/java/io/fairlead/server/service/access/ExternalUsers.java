package io.fairlead.server.service.access;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ConfirmExternal;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.User;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.Failures;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.OptimisticUpdate;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The users of an identity provider, and the roles of its groups. <b>Threads:</b> any; nothing blocks. */
public final class ExternalUsers {
    private static final int MAX_NAME_LENGTH = 128;

    private final Replica replica;
    private final AccessCommands commands;

    /** The members of {@code group} have {@code role}. */
    public record Mapping(String group, String role) {}

    /** Stores the users in {@code replica}. */
    public ExternalUsers(Replica replica) {
        this.replica = replica;
        this.commands = new AccessCommands(replica);
    }

    /**
     * Adds or updates the user of a person whom the provider has authenticated. Fails if the person has no role.
     *
     * @param name the person's name at the provider. A user keeps its first name, because history and change requests refer to it.
     * @return a stage with the name of the user
     */
    public CompletionStage<String> signIn(String name, ExternalIdentity identity) {
        return signIn(name, identity, "");
    }

    /** Like {@link #signIn(String, ExternalIdentity)}. Unless {@code groupsProblem} is empty, it says why groups may be missing. */
    public CompletionStage<String> signIn(String name, ExternalIdentity identity, String groupsProblem) {
        return OptimisticUpdate.<String>run(
                        "the user",
                        attempt -> commands.read(
                                        Caller.SERVER,
                                        Need.NOTHING,
                                        accounts -> planSignIn(accounts, name, identity, groupsProblem))
                                .thenCompose(request -> store(request, true)
                                        .thenApply(isStored ->
                                                Optional.of(request.getUser()).filter(any -> isStored))))
                .thenCompose(user -> commands.read(Caller.SERVER, Need.NOTHING, accounts -> {
                    requireRole(
                            accounts,
                            name,
                            Objects.requireNonNullElse(accounts.user(user), User.getDefaultInstance()),
                            groupsProblem);
                    return user;
                }));
    }

    private ConfirmExternal.Builder planSignIn(
            Accounts accounts, String name, ExternalIdentity identity, String groupsProblem) {
        User known = accounts.externalUser(identity);
        if (known == null) {
            requireRole(accounts, name, User.newBuilder().setExternal(identity).build(), groupsProblem);
            return ConfirmExternal.newBuilder()
                    .setUser(unusedName(accounts, name, identity))
                    .setIdentity(identity);
        }
        ExternalIdentity stored = known.getExternal();
        if (!groupsProblem.isEmpty() && losesRole(known, identity)) {
            // Some providers omit an empty claim, so the stored groups must not admit the person. A person who has
            // other
            // roles can sign in with those, unless the difference may be one between the two clients.
            requireRole(accounts, name, known.toBuilder().setExternal(identity).build(), groupsProblem);
            if (stored.getFromDevice() != identity.getFromDevice()
                    && stored.getValidUntilMillis() > identity.getConfirmedMillis()) {
                throw new WebException(403, "the groups of " + name + " are unknown: " + groupsProblem);
            }
        }
        if (identity.getEncryptedRefreshToken().isEmpty()) {
            boolean hasToken = !stored.getEncryptedRefreshToken().isEmpty();
            return ifUnchanged(known)
                    .setIdentity(identity.toBuilder()
                            .setEncryptedRefreshToken(stored.getEncryptedRefreshToken())
                            .setFromDevice((hasToken ? stored : identity).getFromDevice()));
        }
        return ConfirmExternal.newBuilder().setUserBytes(known.getName()).setIdentity(identity);
    }

    /** Returns whether a user has a role that it would not have with the groups of {@code next}. */
    public boolean losesRole(User user, ExternalIdentity next) {
        Accounts accounts = replica.accounts();
        return !accounts.rolesOf(user.toBuilder().setExternal(next).build()).containsAll(accounts.rolesOf(user));
    }

    private static void requireRole(Accounts accounts, String name, User user, String groupsProblem) {
        if (accounts.rolesOf(user).isEmpty()) {
            List<String> groups = user.getExternal().getGroupsList();
            String remedy = groups.isEmpty()
                    ? "the identity provider sent no groups; an administrator can check --oidc-groups-claim and --oidc-scopes"
                    : "an administrator can give one to any of the groups " + groups + " with kvctl sso map";
            throw new WebException(403, name + " has no role: " + (groupsProblem.isEmpty() ? remedy : groupsProblem));
        }
    }

    private static String unusedName(Accounts accounts, String name, ExternalIdentity identity) {
        // Invisible characters could imitate another name, and keys and token names use the others as separators.
        String plain = "oidc:"
                + name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).replaceAll("[\\p{C}\\p{Z}/:~]", "_");
        byte[] hash = ApiTokens.hash(identity.getIssuer() + " " + identity.getSubject())
                .toByteArray();
        return accounts.user(plain) == null
                ? plain
                : plain + "~" + HexFormat.of().formatHex(hash, 0, 4);
    }

    /**
     * Stores the result of a check. Only a change of the person's groups or access is audited.
     *
     * @return a stage with false if the user was deleted, or has another refresh token by now
     */
    public CompletionStage<Boolean> update(User user, ExternalIdentity next) {
        ExternalIdentity stored = user.getExternal();
        boolean isRoutine = next.getGroupsList().equals(stored.getGroupsList())
                && next.getRefusedMillis() == stored.getRefusedMillis()
                && next.getConfirmedMillis() < stored.getValidUntilMillis();
        // A sign-in that has kept the refresh token must not discard its successor.
        return store(ifUnchanged(user).clearExpectedConfirmedMillis().setIdentity(next), !isRoutine);
    }

    /**
     * Suspends a person's sessions and API tokens until the next confirmation.
     *
     * @return a stage with false if the user was deleted or confirmed meanwhile
     */
    public CompletionStage<Boolean> suspend(User user, long nowMillis) {
        return store(
                ifUnchanged(user)
                        .setIdentity(user.getExternal().toBuilder()
                                .setValidUntilMillis(nowMillis)
                                .setRefusedMillis(nowMillis)),
                true);
    }

    private ConfirmExternal.Builder ifUnchanged(User user) {
        return ConfirmExternal.newBuilder()
                .setUserBytes(user.getName())
                .setExpectedRefreshToken(user.getExternal().getEncryptedRefreshToken())
                .setExpectedConfirmedMillis(
                        replica.supports(Feature.UNCHECKED_USERS)
                                ? user.getExternal().getConfirmedMillis()
                                : 0);
    }

    private CompletionStage<Boolean> store(ConfirmExternal.Builder confirmation, boolean isAudited) {
        requireFeature();
        ChangeAccessRequest.Builder request = ChangeAccessRequest.newBuilder().setConfirmExternal(confirmation);
        CompletionStage<?> write = isAudited
                ? commands.change(Caller.SERVER, request)
                : replica.writeUnaudited(KvCommand.Kind.ACCESS, request.build())
                        .thenApply(RefusedException::throwIfError);
        return write.thenApply(done -> true)
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof RefusedException refused
                                && refused.reason() == KvError.USER_NOT_FOUND
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Lists the external users by name, each with the roles of its groups among its own. A namespace administrator sees
     * only the people, roles and groups that have access to its namespaces.
     */
    public CompletionStage<List<User>> list(Caller caller) {
        return commands.read(caller, Need.ADMINISTRATOR, accounts -> {
            Rights rights = replica.rights(caller);
            NamespaceAccess visible = new NamespaceAccess(accounts, rights.administered());
            return accounts.users().stream()
                    .filter(User::hasExternal)
                    .map(user -> rights.isRoot()
                            ? user.toBuilder()
                                    .clearRoles()
                                    .addAllRoles(accounts.rolesOf(user))
                                    .build()
                            : visible.relevantPart(user))
                    .filter(user -> rights.isRoot() || user.getRolesCount() > 0)
                    .toList();
        });
    }

    /** Adds or removes a mapping, which also applies to running sessions. */
    public CompletionStage<?> map(Caller caller, MapGroup request) {
        return change(caller, ChangeAccessRequest.newBuilder().setMapGroup(request));
    }

    /** Lists the mappings of the roles that the caller manages. */
    public CompletionStage<List<Mapping>> mappings(Caller caller) {
        return commands.read(
                caller,
                Need.ADMINISTRATOR,
                accounts -> accounts.roles().stream()
                        .filter(role -> Delegation.manages(replica.rights(caller), role))
                        .flatMap(role -> role.getGroupsList().stream()
                                .map(group -> new Mapping(group, role.getName().toStringUtf8())))
                        .toList());
    }

    /** Throws unless all members support single sign-on. */
    public void requireFeature() {
        if (!replica.supports(Feature.SINGLE_SIGN_ON)) {
            throw new WebException(
                    503,
                    "single sign-on needs feature level " + Feature.SINGLE_SIGN_ON.level() + "; upgrade all members");
        }
    }

    private CompletionStage<?> change(Caller caller, ChangeAccessRequest.Builder request) {
        requireFeature();
        return commands.change(caller, request);
    }
}
