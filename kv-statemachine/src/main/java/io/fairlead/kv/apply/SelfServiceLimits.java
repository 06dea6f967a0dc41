package io.fairlead.kv.apply;

import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.apply.AuthExecutor.RejectedChangeException;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.keys.SystemKeys;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.kv.proto.User;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps one user or team from using up the cluster's limits on users and roles. All members must apply the same numbers,
 * so changing one needs a new feature level.
 */
public record SelfServiceLimits(StoreWriter store) {
    public static final int TOKENS_PER_USER = 50;
    public static final int TOKENS_PER_TEAM = 1000;
    public static final int ROLES_PER_TEAM = 200;
    public static final int MAPPINGS_PER_TEAM = 200;
    public static final int GRANT_BYTES_PER_NAMESPACE = 256 << 10;

    private Accounts accounts() {
        return store.auth().accounts();
    }

    private Set<String> managedRoles(Rights caller) {
        return accounts().roles().stream()
                .filter(role -> Delegation.manages(caller, role))
                .map(role -> role.getName().toStringUtf8())
                .collect(Collectors.toSet());
    }

    void checkNewRole(Rights caller) {
        check(
                managedRoles(caller).size() + 1L,
                (long) ROLES_PER_TEAM * caller.administered().size(),
                "roles in your namespaces; delete one");
        checkReserve();
    }

    void checkNewToken(User record, Rights caller) {
        // A repeated request must get the same response at the limit as below it.
        Stream<User> others = accounts().users().stream()
                .filter(user -> user.hasApiToken() && !user.getName().equals(record.getName()));
        if (record.getRolesCount() == 0) {
            check(
                    others.filter(user -> user.getApiToken().getUser().equals(caller.user()))
                                    .count()
                            + 1,
                    TOKENS_PER_USER,
                    "tokens per user, including expired ones; revoke one");
        } else {
            Set<String> roles = managedRoles(caller);
            check(
                    others.filter(user -> user.getRolesCount() > 0 && roles.contains(user.getRoles(0)))
                                    .count()
                            + 1,
                    (long) TOKENS_PER_TEAM * caller.administered().size(),
                    "tokens in your namespaces, including expired ones; revoke one");
        }
    }

    void checkMapping(MapGroup mapping, Rights caller) {
        long others = accounts().roles().stream()
                .filter(role -> Delegation.manages(caller, role))
                .flatMap(role -> role.getGroupsList().stream()
                        .filter(group ->
                                !role.getName().equals(mapping.getRoleBytes()) || !group.equals(mapping.getGroup())))
                .count();
        check(
                others + 1,
                (long) MAPPINGS_PER_TEAM * caller.administered().size(),
                "group mappings in your namespaces; remove one");
    }

    void checkGrant(SetGrant grant, String namespace) {
        Stream<Permission> kept = accounts().roles().stream()
                .flatMap(role -> role.getKeyPermissionList().stream()
                        .filter(old -> !role.getName().equals(grant.getRoleBytes())
                                || !old.getGrant().equals(grant.getGrant())))
                .filter(old -> Delegation.namespaceOf(old).equals(namespace));
        check(
                Stream.concat(kept, grant.getPermissionsList().stream())
                        .mapToLong(Permission::getSerializedSize)
                        .sum(),
                GRANT_BYTES_PER_NAMESPACE,
                "bytes of grants per namespace; replace some with a prefix");
        checkReserve();
    }

    /** Keeps a quarter of each limit for root and for sign-ins. */
    void checkReserve() {
        Accounts.Totals totals = accounts().totals();
        checkReserve(Kind.USERS, totals.users());
        checkReserve(Kind.ROLES, totals.roles());
        checkReserve(Kind.PERMISSIONS, totals.permissions());
        checkReserve(Kind.BYTES, totals.bytes());
    }

    private void checkReserve(Kind kind, long used) {
        long limit = store.limits().limits().effective(DefaultLimit.AUTH).max(kind);
        check(
                used + 1,
                limit - limit / 4,
                kind.name().toLowerCase(Locale.ROOT) + " in the cluster without the root role; root can raise "
                        + SystemKeys.AUTH_LIMIT);
    }

    private static void check(long value, long limit, String what) {
        if (value > limit) {
            throw new RejectedChangeException(
                    KvResult.failed(KvError.INVALID_AUTH_MANAGEMENT, "the limit is " + limit + " " + what));
        }
    }
}
