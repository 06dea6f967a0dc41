package io.fairlead.server.service.access;

import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates between the names of token records and those that one caller uses, so that users and teams do not compete
 * for names. A personal token is stored as {@code OWNER:NAME}. A token with a role is stored as {@code NAME}, or as
 * {@code NAME~NAMESPACE} if another team has taken that. Root uses the stored names.
 */
record TokenNames(Rights caller, Accounts accounts) {
    private static final String TEAM_SEPARATOR = "~";

    String personal(String name) {
        return ApiTokens.USER_PREFIX + caller.user() + ":" + name;
    }

    /** Returns the record name for a new token with a role. */
    String forRole(String name, String roleName) {
        String plain = ApiTokens.USER_PREFIX + name;
        Role role = accounts.role(roleName);
        return accounts.user(plain) == null || role == null || caller.isRoot() || !Delegation.manages(caller, role)
                ? plain
                : plain + TEAM_SEPARATOR + Delegation.namespacesOf(role).get(0);
    }

    /** Returns the record name of the token that the caller manages under a name. */
    Optional<String> find(String name) {
        String plain = ApiTokens.USER_PREFIX + name;
        Stream<String> candidates = caller.isRoot()
                ? Stream.of(plain)
                : Stream.concat(
                        Stream.of(personal(name), plain),
                        caller.administered().stream().map(namespace -> plain + TEAM_SEPARATOR + namespace));
        return candidates
                .filter(one -> Delegation.managesToken(caller, accounts.user(one), accounts))
                .findFirst();
    }

    /** Returns the shortest name under which the caller finds a token. */
    String shown(User record) {
        String stored = record.getName().toStringUtf8();
        String full = stored.substring(ApiTokens.USER_PREFIX.length());
        String name = stored.startsWith(personal(""))
                ? stored.substring(personal("").length())
                : full.split(TEAM_SEPARATOR, 2)[0];
        return find(name).filter(stored::equals).isPresent() ? name : full;
    }
}
