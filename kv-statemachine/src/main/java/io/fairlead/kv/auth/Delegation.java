package io.fairlead.kv.auth;

import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which roles and tokens a caller manages. A role belongs to the namespaces of its grants. These are fixed once
 * a namespace administrator has created the role or given it out, so that a later grant elsewhere cannot reach the users
 * that the administrator chose without the consent of whoever grants it.
 */
public final class Delegation {
    private Delegation() {}

    /** Returns the one namespace that a {@linkplain Permission#getGrant grant} lies in; empty if there is none. */
    public static String namespaceOf(String grant) {
        String[] parts = grant.split("[:/]", 2);
        String namespace = switch (parts.length == 2 ? parts[0] : "") {
            case "namespace" -> parts[1];
            case "group", "service", "document", "store" ->
                parts[1].split("/", 2)[0].replace("%2F", "/").replace("%25", "%");
            default -> "";
        };
        return namespace.endsWith("*") ? "" : namespace;
    }

    /** Returns the namespace whose administrators may grant a permission; empty if only root may. */
    public static String namespaceOf(Permission permission) {
        return permission.getAdmin() ? "" : namespaceOf(permission.getGrant());
    }

    /** Returns the namespaces that a role belongs to, in order; none if only root manages it. */
    public static List<String> namespacesOf(Role role) {
        if (role.getNamespacesCount() > 0) {
            return role.getNamespacesList();
        }
        List<String> all = role.getKeyPermissionList().stream()
                .map(Delegation::namespaceOf)
                .distinct()
                .sorted()
                .toList();
        return all.contains("")
                        || role.getUnclaimed()
                        || role.getName().toStringUtf8().equals(Accounts.ROOT)
                ? List.of()
                : all;
    }

    /** Returns whether a caller may give a role to users, groups and tokens, take it from them, and delete it. */
    public static boolean manages(Rights rights, @Nullable Role role) {
        if (rights.isRoot() || role == null || !rights.isAdministrator()) {
            return rights.isRoot();
        }
        List<String> namespaces = namespacesOf(role);
        return !namespaces.isEmpty() && rights.administered().containsAll(namespaces);
    }

    /** Returns what a caller may see of a role, or null. Of another team's role, that is what its own team shares. */
    public static @Nullable Role visiblePart(Rights rights, Role role) {
        if (manages(rights, role) || rights.roles().contains(role.getName().toStringUtf8())) {
            return role;
        }
        List<Permission> shared = role.getKeyPermissionList().stream()
                .filter(permission -> rights.administered().contains(namespaceOf(permission.getGrant())))
                .toList();
        return shared.isEmpty()
                ? null
                : Role.newBuilder()
                        .setName(role.getName())
                        .addAllKeyPermission(shared)
                        .build();
    }

    /** Returns the roles of a user that a caller manages. */
    public static List<String> managedRoles(Rights rights, User user, Accounts accounts) {
        return user.getRolesList().stream()
                .filter(role -> manages(rights, accounts.role(role)))
                .toList();
    }

    /** Returns whether a record is an API token that a caller may list and revoke. */
    public static boolean managesToken(Rights rights, @Nullable User record, Accounts accounts) {
        if (record == null || !record.hasApiToken()) {
            return false;
        }
        String owner = record.getApiToken().getUser();
        return rights.isRoot()
                || rights.user().equals(owner.isEmpty() ? record.getName().toStringUtf8() : owner)
                || !managedRoles(rights, record, accounts).isEmpty();
    }
}
