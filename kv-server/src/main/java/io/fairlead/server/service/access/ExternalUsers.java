package io.fairlead.server.service.access;

import io.fairlead.kv.Feature;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ConfirmExternal;
import io.fairlead.kv.proto.ExternalIdentity;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.User;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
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
        return commands.read(Caller.SERVER, Need.NOTHING, accounts -> {
                    User known = accounts.externalUser(identity);
                    if (known != null) {
                        return known.getName().toStringUtf8();
                    }
                    requireRole(
                            accounts,
                            name,
                            User.newBuilder().setExternal(identity).build());
                    return unusedName(accounts, name, identity);
                })
                .thenCompose(user -> confirm(user, identity, "")
                        .thenCompose(stored -> commands.read(Caller.SERVER, Need.NOTHING, accounts -> {
                            requireRole(
                                    accounts,
                                    name,
                                    Objects.requireNonNullElse(accounts.user(user), User.getDefaultInstance()));
                            return user;
                        })));
    }

    private static void requireRole(Accounts accounts, String name, User user) {
        if (accounts.rolesOf(user).isEmpty()) {
            List<String> groups = user.getExternal().getGroupsList();
            throw new WebException(
                    403,
                    name + " has no role: "
                            + (groups.isEmpty()
                                    ? "the identity provider sent no groups; an administrator can check --oidc-groups-claim and --oidc-scopes"
                                    : "an administrator can give one to any of the groups " + groups
                                            + " with kvctl sso map"));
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

    /** Stores what the provider has confirmed. Unless {@code expectedRefreshToken} is empty, it must still be stored. */
    public CompletionStage<?> confirm(String user, ExternalIdentity identity, String expectedRefreshToken) {
        return change(
                Caller.SERVER,
                ChangeAccessRequest.newBuilder()
                        .setConfirmExternal(ConfirmExternal.newBuilder()
                                .setUser(user)
                                .setIdentity(identity)
                                .setExpectedRefreshToken(expectedRefreshToken)));
    }

    /** Lists the external users by name. The caller needs the root role. */
    public CompletionStage<List<User>> list(Caller caller) {
        return commands.read(
                caller,
                Need.ROOT,
                accounts -> accounts.users().stream().filter(User::hasExternal).toList());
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
