package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Grants resources to roles. A grant is stored as ordinary key permissions that carry its name, so etcd's tools show it,
 * and the store checks it like any other permission. The store also decides who may change it.
 *
 * <p><b>Threads:</b> any; nothing blocks.
 */
public final class Grants {
    private final AccessCommands commands;
    private final ResourceKeys keys;

    /**
     * One grant of a role.
     *
     * @param resource what it applies to
     * @param mayWrite whether it allows writing as well as reading
     * @param isAdmin whether it also allows managing access to the resource, which must be one namespace
     * @param approves whether it also allows approving change requests, which other writers then no longer can
     */
    public record Grant(Resource resource, boolean mayWrite, boolean isAdmin, boolean approves) {
        /** Creates a grant of read or write access. */
        public Grant(Resource resource, boolean mayWrite) {
            this(resource, mayWrite, false, false);
        }

        /** {@return read, write, approve or admin} Each includes those before it. */
        public String access() {
            return isAdmin ? "admin" : approves ? "approve" : mayWrite ? "write" : "read";
        }
    }

    /**
     * Everything that a role allows.
     *
     * @param grants the grants by resource
     * @param keyPermissions all other permissions, including what is left of a grant that was changed with etcd's tools
     * @param namespaces the namespaces whose administrators manage the role
     */
    public record RoleGrants(List<Grant> grants, List<Permission> keyPermissions, List<String> namespaces) {}

    /** Grants of Consul keys apply below {@code consulKeyPrefix}. */
    public Grants(Replica replica, String consulKeyPrefix) {
        this.commands = new AccessCommands(replica);
        this.keys = new ResourceKeys(consulKeyPrefix);
    }

    /**
     * Adds a grant to a role, or replaces the role's grant of the same resource.
     *
     * @throws IllegalArgumentException if the resource cannot be granted
     */
    public CompletionStage<?> grant(Caller caller, String role, Grant grant) {
        return grant(caller, role, grant, false);
    }

    /** Adds a grant. If it is delegated, the administrators who manage the role may pass it on. */
    public CompletionStage<?> grant(Caller caller, String role, Grant grant, boolean isDelegated) {
        Resource resource = grant.resource();
        if (grant.isAdmin()
                && (resource.type() != ResourceType.NAMESPACE || resource.id().endsWith(Resource.ANY))) {
            throw new IllegalArgumentException("admin access needs the type namespace, and a name without *");
        }
        if (grant.isAdmin() || isDelegated) {
            commands.requireSelfService("a namespace administrator");
        }
        if (resource.type() == ResourceType.STORE) {
            commands.require(Feature.NAMESPACE_STORES, "a grant on a store");
        }
        if (grant.approves()) {
            checkApproveGrant(caller, role, resource);
        }
        return set(caller, role, resource, permissionsOf(grant), isDelegated);
    }

    private void checkApproveGrant(Caller caller, String name, Resource resource) {
        if (!List.of(ResourceType.NAMESPACE, ResourceType.GROUP, ResourceType.DOCUMENT)
                .contains(resource.type())) {
            throw new IllegalArgumentException("approve access needs the type namespace, group or document");
        }
        commands.require(Feature.APPROVERS, "approve access");
        // The store refuses this for all but root, who would remove the administrators by accident.
        Role role = commands.replica().accounts().role(name);
        if (role != null
                && commands.replica().rights(caller).isRoot()
                && role.getKeyPermissionList().stream()
                        .anyMatch(old -> old.getAdmin() && old.getGrant().equals(resource.id()))) {
            throw new IllegalArgumentException("this would replace the role's admin access, which includes approving;"
                    + " grant approve to another role, even one without members, or revoke admin first");
        }
    }

    /** Removes a role's grant of exactly this resource. */
    public CompletionStage<?> revoke(Caller caller, String role, Resource resource) {
        if (resource.type() == ResourceType.STORE) {
            commands.require(Feature.NAMESPACE_STORES, "a grant on a store");
        }
        return set(caller, role, resource, List.of(), false);
    }

    private CompletionStage<?> set(
            Caller caller, String role, Resource resource, List<Permission> permissions, boolean isDelegated) {
        return commands.change(
                caller,
                ChangeAccessRequest.newBuilder()
                        .setSetGrant(SetGrant.newBuilder()
                                .setRole(role)
                                .setDelegate(isDelegated)
                                .setGrant(resource.id())
                                .addAllPermissions(permissions)));
    }

    private List<Permission> permissionsOf(Grant grant) {
        return keys.of(grant.resource()).stream()
                .map(range -> Permission.newBuilder()
                        .setPermType(grant.mayWrite() ? Permission.Type.READWRITE : Permission.Type.READ)
                        .setKey(ByteString.copyFrom(range.from()))
                        .setRangeEnd(rangeEnd(range))
                        .setAdmin(grant.isAdmin())
                        .setApprove(grant.approves())
                        .setGrant(grant.resource().id())
                        .build())
                .toList();
    }

    private static ByteString rangeEnd(KeyRange range) {
        byte[] to = range.to();
        return range.isSingle() ? ByteString.EMPTY : ByteString.copyFrom(to == null ? new byte[1] : to);
    }

    /** Lists what a role allows. An administrator sees only its own grants to the roles of other teams. */
    public CompletionStage<RoleGrants> list(Caller caller, String name) {
        return commands.read(caller, Need.aboutRole(name), accounts -> {
            Rights rights = commands.replica().rights(caller);
            Role role = accounts.role(name);
            Role visible = role == null ? null : Delegation.visiblePart(rights, role);
            if (visible == null && !(name.equals(Accounts.ROOT) && rights.isRoot())) {
                throw RefusedException.of(rights.isRoot() ? KvError.ROLE_NOT_FOUND : KvError.PERMISSION_DENIED);
            }
            return describe(
                    visible == null ? Role.getDefaultInstance() : visible,
                    role == null ? List.of() : Delegation.namespacesOf(role));
        });
    }

    /** Returns the grants of the roles with accepted names, by role. Only root may call it. */
    public CompletionStage<Map<String, List<Grant>>> listAll(Caller caller, Predicate<String> names) {
        return commands.read(caller, Need.ROOT, accounts -> {
            Map<String, List<Grant>> all = new TreeMap<>();
            accounts.roles().stream()
                    .filter(role -> names.test(role.getName().toStringUtf8()))
                    .forEach(role -> all.put(
                            role.getName().toStringUtf8(),
                            describe(role, List.of()).grants()));
            return all;
        });
    }

    private RoleGrants describe(Role role, List<String> namespaces) {
        Map<String, List<Permission>> byGrant = role.getKeyPermissionList().stream()
                .collect(Collectors.groupingBy(Permission::getGrant, TreeMap::new, Collectors.toList()));
        List<Grant> grants = new ArrayList<>();
        List<Permission> others = new ArrayList<>();
        byGrant.forEach((id, permissions) ->
                completeGrant(id, permissions).ifPresentOrElse(grants::add, () -> others.addAll(permissions)));
        return new RoleGrants(grants, others, namespaces);
    }

    private Optional<Grant> completeGrant(String id, List<Permission> stored) {
        try {
            return Resource.parse(id)
                    .map(resource -> new Grant(
                            resource,
                            stored.get(0).getPermType() != Permission.Type.READ,
                            stored.get(0).getAdmin(),
                            stored.get(0).getApprove()))
                    .filter(grant -> new HashSet<>(stored).equals(new HashSet<>(permissionsOf(grant))));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // --consul-key-prefix has changed since.
        }
    }
}
