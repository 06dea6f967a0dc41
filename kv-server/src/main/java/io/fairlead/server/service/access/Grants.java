package io.fairlead.server.service.access;

import com.google.protobuf.ByteString;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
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
 * and the store checks it like any other permission. Changes need the root role.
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
     */
    public record Grant(Resource resource, boolean mayWrite) {}

    /**
     * Everything that a role allows.
     *
     * @param grants the grants by resource
     * @param keyPermissions all other permissions, including what is left of a grant that was changed with etcd's tools
     */
    public record RoleGrants(List<Grant> grants, List<Permission> keyPermissions) {}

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
        return set(caller, role, grant.resource(), permissionsOf(grant));
    }

    /** Removes a role's grant of exactly this resource. */
    public CompletionStage<?> revoke(Caller caller, String role, Resource resource) {
        return set(caller, role, resource, List.of());
    }

    private CompletionStage<?> set(Caller caller, String role, Resource resource, List<Permission> permissions) {
        return commands.change(
                caller,
                ChangeAccessRequest.newBuilder()
                        .setSetGrant(SetGrant.newBuilder()
                                .setRole(role)
                                .setGrant(resource.id())
                                .addAllPermissions(permissions)));
    }

    private List<Permission> permissionsOf(Grant grant) {
        return keys.of(grant.resource()).stream()
                .map(range -> Permission.newBuilder()
                        .setPermType(grant.mayWrite() ? Permission.Type.READWRITE : Permission.Type.READ)
                        .setKey(ByteString.copyFrom(range.from()))
                        .setRangeEnd(rangeEnd(range))
                        .setGrant(grant.resource().id())
                        .build())
                .toList();
    }

    private static ByteString rangeEnd(KeyRange range) {
        byte[] to = range.to();
        return range.isSingle() ? ByteString.EMPTY : ByteString.copyFrom(to == null ? new byte[1] : to);
    }

    /** Lists what a role allows. The caller needs that role or the root role. */
    public CompletionStage<RoleGrants> list(Caller caller, String name) {
        return commands.read(caller, Need.aboutRole(name), accounts -> {
            Role role = accounts.role(name);
            if (role == null && !name.equals(Accounts.ROOT)) {
                throw RefusedException.of(KvError.ROLE_NOT_FOUND);
            }
            return describe(role == null ? Role.getDefaultInstance() : role);
        });
    }

    /** Returns the grants of the roles with accepted names, by role. Only root may call it. */
    public CompletionStage<Map<String, List<Grant>>> listAll(Caller caller, Predicate<String> names) {
        return commands.read(caller, Need.ROOT, accounts -> {
            Map<String, List<Grant>> all = new TreeMap<>();
            accounts.roles().stream()
                    .filter(role -> names.test(role.getName().toStringUtf8()))
                    .forEach(role -> all.put(
                            role.getName().toStringUtf8(), describe(role).grants()));
            return all;
        });
    }

    private RoleGrants describe(Role role) {
        Map<String, List<Permission>> byGrant = role.getKeyPermissionList().stream()
                .collect(Collectors.groupingBy(Permission::getGrant, TreeMap::new, Collectors.toList()));
        List<Grant> grants = new ArrayList<>();
        List<Permission> others = new ArrayList<>();
        byGrant.forEach((id, permissions) ->
                completeGrant(id, permissions).ifPresentOrElse(grants::add, () -> others.addAll(permissions)));
        return new RoleGrants(grants, others);
    }

    private Optional<Grant> completeGrant(String id, List<Permission> stored) {
        try {
            return Resource.parse(id)
                    .map(resource -> new Grant(resource, stored.get(0).getPermType() != Permission.Type.READ))
                    .filter(grant -> new HashSet<>(stored).equals(new HashSet<>(permissionsOf(grant))));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // --consul-key-prefix has changed since.
        }
    }
}
