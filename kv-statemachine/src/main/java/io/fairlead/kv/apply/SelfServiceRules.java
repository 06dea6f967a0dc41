package io.fairlead.kv.apply;

import io.fairlead.kv.Feature;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.apply.AuthExecutor.RejectedChangeException;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.MapGroup;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.kv.proto.User;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of access a user may make, and passes these to the {@link AuthExecutor}. A change that has no
 * rule here needs the root role.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class SelfServiceRules {
    private final StoreWriter store;
    private final Accounts accounts;
    private final AuthExecutor executor;
    private final SelfServiceLimits limits;

    public SelfServiceRules(StoreWriter store, AuthExecutor executor) {
        this.store = store;
        this.executor = executor;
        accounts = store.auth().accounts();
        limits = new SelfServiceLimits(store);
    }

    /** Executes a change for a user, whose name is empty for the server and while authentication is disabled. */
    public KvResult execute(ChangeAuthRequest request, String user) {
        return execute(user, caller -> {
            if (request.hasGrantPermission()) {
                require(caller.isRoot());
                checkStaysInNamespaces(request.getGrantPermission().getName());
            }
            if (!request.getReplacedPassword().isEmpty()) {
                User own = accounts.user(user);
                require(own != null
                        && request.getChangePassword().getName().equals(user)
                        && own.getPassword().equals(request.getReplacedPassword()));
                return executor.execute(request, true);
            }
            return caller.isRoot() ? executor.execute(request, false) : executeDelegated(request, caller);
        });
    }

    /** Like {@link #execute(ChangeAuthRequest, String)}. */
    public KvResult execute(ChangeAccessRequest request, String user) {
        return execute(user, caller -> {
            Supplier<KvResult> change =
                    () -> executor.execute(request, !caller.isRoot() || request.hasConfirmExternal());
            if (request.hasSetGrant()) {
                return setGrant(request.getSetGrant(), caller, change);
            }
            checkIssuingToken(request.getPutUser().getApiToken());
            if (caller.isRoot()) {
                return change.get();
            }

            return request.hasMapGroup()
                    ? mapGroup(request.getMapGroup(), caller, change)
                    : createToken(request.getPutUser(), caller, change);
        });
    }

    private KvResult execute(String user, Function<Rights, KvResult> change) {
        Rights caller = user.isEmpty() ? Rights.ALL : Objects.requireNonNull(accounts.permissionsOf(user));
        try {
            require(caller.isRoot() || store.featureLevel().supports(Feature.SELF_SERVICE));
            return change.apply(caller);
        } catch (RejectedChangeException e) {
            return e.result;
        }
    }

    private KvResult executeDelegated(ChangeAuthRequest request, Rights caller) {
        Supplier<KvResult> change = () -> executor.execute(request, true);
        switch (request.getChangeCase()) {
            case ADD_ROLE -> {
                String role = request.getAddRole().getName();
                require(caller.isAdministrator() && !role.equals(Accounts.ROOT));
                limits.checkNewRole(caller);
                return fixNamespaces(role, caller.administered(), change);
            }
            case GRANT_ROLE -> {
                return giveOut(request.getGrantRole().getRole(), caller, change);
            }
            case REVOKE_ROLE -> requireManaged(request.getRevokeRole().getRole(), caller);
            case DELETE_ROLE -> requireManaged(request.getDeleteRole().getRole(), caller);
            case DELETE_USER ->
                require(Delegation.managesToken(
                        caller, accounts.user(request.getDeleteUser().getName()), accounts));
            default -> require(false);
        }
        return change.get();
    }

    private KvResult setGrant(SetGrant grant, Rights caller, Supplier<KvResult> change) {
        Role role = accounts.role(grant.getRole());
        if (!caller.isRoot()) {
            checkMayGrant(grant, role, caller);
        }
        if (role == null || grant.getPermissionsCount() == 0) {
            return change.get();
        }
        List<String> owners = Delegation.namespacesOf(role);
        if (grant.getDelegate()) {
            if (owners.isEmpty()) {
                throw invalid(
                        "the role belongs to no namespace, so a grant cannot be delegated; use a role that so far has only read and write grants in the team's namespace");
            }
            return fixNamespaces(grant.getRole(), owners, change);
        }
        // An administrator must not take a role from another team by adding a grant to it.
        boolean isFixed = role.getNamespacesCount() > 0 || (!owners.isEmpty() && !Delegation.manages(caller, role));
        if (isFixed && !owners.contains(Delegation.namespaceOf(grant.getPermissions(0)))) {
            throw invalid(
                    "the administrators of " + String.join(", ", owners)
                            + " manage this role and could pass the grant on; allow that with --delegate (\"delegate\": true), or use another role");
        }
        boolean isUnclaimed = !caller.isRoot()
                && !isFixed
                && (role.getUnclaimed() || (role.getKeyPermissionCount() == 0 && isInUse(role)));
        return amend(grant.getRole(), change, changed -> changed.setUnclaimed(isUnclaimed));
    }

    private boolean isInUse(Role role) {
        String name = role.getName().toStringUtf8();
        return role.getGroupsCount() > 0
                || accounts.users().stream()
                        .anyMatch(user -> user.getRolesList().contains(name));
    }

    private void checkMayGrant(SetGrant grant, @Nullable Role role, Rights caller) {
        require(caller.isAdministrator() && !grant.getRole().equals(Accounts.ROOT));
        String namespace = Delegation.namespaceOf(grant.getGrant());
        if (!caller.administered().contains(namespace)) {
            throw denied("you can grant and revoke only within these namespaces: "
                    + String.join(", ", caller.administered()));
        }
        if (Stream.concat(
                        grant.getPermissionsList().stream(),
                        role == null ? Stream.empty() : role.getKeyPermissionList().stream())
                .anyMatch(permission ->
                        permission.getAdmin() && permission.getGrant().equals(grant.getGrant()))) {
            throw denied("only the root role can grant and revoke admin access");
        }
        if (grant.getPermissionsCount() > 0) {
            limits.checkGrant(grant, namespace);
        }
    }

    private void checkStaysInNamespaces(String name) {
        Role role = accounts.role(name);
        if (role != null && role.getNamespacesCount() > 0) {
            throw invalid("the administrators of " + String.join(", ", role.getNamespacesList())
                    + " manage this role, so it cannot have permissions on etcd keys; use another role");
        }
    }

    /** The token that asked for a new one may have been revoked while the request was in flight. */
    private void checkIssuingToken(ApiToken token) {
        if (!token.getIssuedWith().isEmpty() && accounts.apiToken(token.getIssuedWith()) == null) {
            throw new RejectedChangeException(KvError.INVALID_AUTH_TOKEN);
        }
    }

    private KvResult createToken(User record, Rights caller, Supplier<KvResult> change) {
        String owner = record.getApiToken().getUser();
        require(record.hasApiToken() && record.getRolesCount() == (owner.isEmpty() ? 1 : 0));
        if (owner.isEmpty()) {
            return giveOut(record.getRoles(0), caller, () -> {
                limits.checkNewToken(record, caller);
                return change.get();
            });
        }
        if (!owner.equals(caller.user())) {
            throw denied("only the root role can create a token for another user");
        }
        limits.checkNewToken(record, caller);
        limits.checkReserve();
        return change.get();
    }

    private KvResult mapGroup(MapGroup mapping, Rights caller, Supplier<KvResult> change) {
        requireManaged(mapping.getRole(), caller);
        if (mapping.getRemove()) {
            return change.get();
        }
        limits.checkMapping(mapping, caller);
        return giveOut(mapping.getRole(), caller, change);
    }

    private KvResult giveOut(String role, Rights caller, Supplier<KvResult> change) {
        requireManaged(role, caller);
        limits.checkReserve();
        return fixNamespaces(role, Delegation.namespacesOf(Objects.requireNonNull(accounts.role(role))), change);
    }

    private void requireManaged(String name, Rights caller) {
        require(caller.isAdministrator());
        if (!Delegation.manages(caller, accounts.role(name))) {
            throw denied("you manage only the roles that were created for your namespaces ("
                    + String.join(", ", caller.administered())
                    + "), or to which root has granted only read and write access in them");
        }
    }

    private KvResult fixNamespaces(String name, List<String> namespaces, Supplier<KvResult> change) {
        return amend(name, change, role -> role.clearNamespaces().addAllNamespaces(namespaces));
    }

    private KvResult amend(String name, Supplier<KvResult> change, UnaryOperator<Role.Builder> amendment) {
        KvResult result = change.get();
        Role role = accounts.role(name);
        if (!result.isError() && role != null) {
            store.auth().put(amendment.apply(role.toBuilder()).build());
        }
        return result;
    }

    /** Gives no details, because etcd's clients compare the text. */
    private static void require(boolean isAllowed) {
        if (!isAllowed) {
            throw new RejectedChangeException(KvError.PERMISSION_DENIED);
        }
    }

    private static RejectedChangeException denied(String reason) {
        return new RejectedChangeException(KvResult.failed(KvError.PERMISSION_DENIED, reason));
    }

    private static RejectedChangeException invalid(String reason) {
        return new RejectedChangeException(KvResult.failed(KvError.INVALID_AUTH_MANAGEMENT, reason));
    }
}
