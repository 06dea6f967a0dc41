package io.fairlead.server.service.access;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds who has access to the services and documents of namespaces. It compares key ranges, as the store does, so grants
 * of a prefix and permissions on etcd keys count too.
 */
public final class NamespaceAccess {
    private final Accounts accounts;
    /** Only the roles with access, and only their grants that give it. */
    private final Map<String, List<String>> grantsByRole = new HashMap<>();

    private final Map<String, List<String>> rolesByGroup = new TreeMap<>();

    /** What has access, in the order of the list. */
    public enum Kind {
        USER,
        SSO,
        GROUP,
        TOKEN,
        ANONYMOUS
    }

    /**
     * A user, group or role token with access.
     *
     * @param state {@code active}, {@code suspended} or {@code expired}
     * @param grants such as {@code write namespace:orders}, {@code read keys} or {@code root}
     */
    public record Holder(
            String name, Kind kind, String state, List<String> grants, List<String> roles, List<String> groups) {}

    NamespaceAccess(Accounts accounts, List<String> namespaces) {
        this.accounts = accounts;
        List<KeyRange> ranges = namespaces.stream()
                .flatMap(name -> new ResourceKeys("").of(new Resource(ResourceType.NAMESPACE, List.of(name))).stream())
                .toList();
        grantsByRole.put(Accounts.ROOT, List.of(Accounts.ROOT)); // This role need not be stored.
        for (Role role : accounts.roles()) {
            String name = role.getName().toStringUtf8();
            List<String> grants = role.getKeyPermissionList().stream()
                    .filter(one -> ranges.stream()
                            .anyMatch(KeyRange.of(
                                    one.getKey().toByteArray(),
                                    one.getRangeEnd().toByteArray())::overlaps))
                    .map(NamespaceAccess::describe)
                    .distinct()
                    .toList();
            if (!grants.isEmpty() || name.equals(Accounts.ROOT)) {
                grantsByRole.putIfAbsent(name, grants);
                role.getGroupsList()
                        .forEach(group -> rolesByGroup
                                .computeIfAbsent(group, any -> new ArrayList<>())
                                .add(name));
            }
        }
    }

    /** Lists who has access to a namespace. The caller must administer it, or have the root role. */
    public static CompletionStage<List<Holder>> list(Replica replica, Caller caller, String namespace, long nowMillis) {
        return new AccessCommands(replica)
                .read(
                        caller,
                        (rights, attached) ->
                                rights.isRoot() || rights.administered().contains(namespace),
                        accounts -> new NamespaceAccess(accounts, List.of(namespace)).holders(nowMillis));
    }

    private static String describe(Permission permission) {
        String access = permission.getAdmin()
                ? "admin"
                : permission.getApprove()
                        ? "approve"
                        : permission.getPermType() == Permission.Type.READ ? "read" : "write";
        return access + " " + (permission.getGrant().isEmpty() ? "keys" : permission.getGrant());
    }

    /** Returns a user with only the roles and groups that give it access. The roles include those of its groups. */
    User relevantPart(User user) {
        User.Builder part = user.toBuilder()
                .clearRoles()
                .addAllRoles(accounts.rolesOf(user).stream()
                        .filter(grantsByRole::containsKey)
                        .toList());
        if (user.hasExternal()) {
            part.getExternalBuilder()
                    .clearGroups()
                    .addAllGroups(user.getExternal().getGroupsList().stream()
                            .filter(rolesByGroup::containsKey)
                            .toList());
        }
        return part.build();
    }

    private List<Holder> holders(long nowMillis) {
        Stream<Holder> users = accounts.users().stream()
                .map(this::relevantPart)
                .filter(user -> user.getRolesCount() > 0)
                .map(user -> new Holder(
                        user.getName().toStringUtf8(),
                        kindOf(user),
                        stateOf(user, nowMillis),
                        grantsOf(user.getRolesList()),
                        user.getRolesList(),
                        user.getExternal().getGroupsList()));
        // A group also stands for its members who have not signed in yet.
        Stream<Holder> groups = rolesByGroup.entrySet().stream()
                .map(group -> new Holder(
                        group.getKey(), Kind.GROUP, "active", grantsOf(group.getValue()), group.getValue(), List.of()));
        return Stream.concat(users, groups)
                .sorted(Comparator.comparing(Holder::kind))
                .toList();
    }

    private List<String> grantsOf(List<String> roles) {
        return roles.stream()
                .flatMap(role -> grantsByRole.getOrDefault(role, List.of()).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static Kind kindOf(User user) {
        if (Accounts.isSpecial(user)) {
            return user.hasApiToken() ? Kind.TOKEN : Kind.ANONYMOUS;
        }
        return user.hasExternal() ? Kind.SSO : Kind.USER;
    }

    private static String stateOf(User user, long nowMillis) {
        if (user.hasExternal() && user.getExternal().getValidUntilMillis() <= nowMillis) {
            return "suspended";
        }
        return ApiTokens.hasExpired(user.getApiToken(), nowMillis) ? "expired" : "active";
    }
}
