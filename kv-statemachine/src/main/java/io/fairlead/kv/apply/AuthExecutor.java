package io.fairlead.kv.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.fairlead.kv.Feature;
import io.fairlead.kv.KeyRange;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Accounts.Totals;
import io.fairlead.kv.limit.DefaultLimit;
import io.fairlead.kv.limit.Limit.Kind;
import io.fairlead.kv.limit.Limits;
import io.fairlead.kv.proto.ApiToken;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthRoleRevokePermissionRequest;
import io.fairlead.kv.proto.AuthState;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.ChangeAccessRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.SetGrant;
import io.fairlead.kv.proto.User;
import io.fairlead.kv.table.AuthTable;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes users, roles and permissions, by etcd's rules. An API token, and the anonymous callers of a protocol, are
 * each stored as a user without a password, so that backups, limits and permission checks need no separate rules for
 * them.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class AuthExecutor {
    /**
     * The maximum length of a user or role name. The user name is copied into each of the user's commands, and into the
     * server log.
     */
    static final int MAX_NAME_BYTES = 1024;

    private static final Comparator<Permission> BY_KEY =
            Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());

    private final StoreWriter store;
    private final AuthTable table;
    private final Accounts accounts;

    public AuthExecutor(StoreWriter store) {
        this.store = store;
        table = store.auth();
        accounts = table.accounts();
    }

    /** Aborts an auth change, and carries the error for the client. */
    static final class RejectedChangeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient KvResult result;

        RejectedChangeException(KvError error) {
            this(KvResult.failed(error));
        }

        RejectedChangeException(KvResult result) {
            super(result.errorMessage(), null, false, false);
            this.result = result;
        }
    }

    /** Executes a change of users, roles, permissions or the authentication status. */
    KvResult execute(ChangeAuthRequest request, boolean isSelfService) {
        return execute(isSelfService, () -> applyChange(request));
    }

    /** Executes a change of a grant, an API token or an anonymous user. */
    KvResult execute(ChangeAccessRequest request, boolean isSelfService) {
        return execute(isSelfService, () -> switch (request.getChangeCase()) {
            case SET_GRANT -> setGrant(request.getSetGrant());
            case MAP_GROUP -> new ExternalUserExecutor(store, this).mapGroup(request.getMapGroup());
            case CONFIRM_EXTERNAL -> new ExternalUserExecutor(store, this).confirm(request.getConfirmExternal());
            case PUT_USER -> putTokenOrAnonymousUser(request.getPutUser());
            case CHANGE_NOT_SET -> throw new RejectedChangeException(KvError.MALFORMED_COMMAND);
        });
    }

    private KvResult execute(boolean isSelfService, BooleanSupplier change) {
        try {
            if (change.getAsBoolean()) {
                AuthState state = accounts.state();
                table.setAuthState(state.toBuilder()
                        .setRevision(state.getRevision() + 1)
                        .setSelfServiceRevisions(isSelfService ? state.getSelfServiceRevisions() + 1 : 0)
                        .build());
            }
            return KvResult.of(store.mvccWriter().revision());
        } catch (RejectedChangeException e) {
            return e.result;
        }
    }

    /** Applies an auth change. Returns whether the auth revision must be incremented. */
    private boolean applyChange(ChangeAuthRequest request) {
        return switch (request.getChangeCase()) {
            case ENABLE -> enableAuth(request.getEnable().getTokenKey());
            case DISABLE -> disableAuth();
            case ADD_USER -> addUser(request.getAddUser(), request.getSaslSecret());
            case DELETE_USER -> deleteUser(request.getDeleteUser().getName());
            case CHANGE_PASSWORD ->
                changePassword(
                        request.getChangePassword(),
                        request.getSaslSecret(),
                        !request.getReplacedPassword().isEmpty());
            case GRANT_ROLE ->
                grantRole(
                        request.getGrantRole().getUser(), request.getGrantRole().getRole());
            case REVOKE_ROLE ->
                revokeRole(
                        request.getRevokeRole().getName(),
                        request.getRevokeRole().getRole());
            case ADD_ROLE -> addRole(request.getAddRole().getName());
            case DELETE_ROLE -> deleteRole(request.getDeleteRole().getRole());
            case GRANT_PERMISSION -> grantPermission(request.getGrantPermission());
            case REVOKE_PERMISSION -> revokePermission(request.getRevokePermission());
            case CHANGE_NOT_SET -> throw new RejectedChangeException(KvError.MALFORMED_COMMAND);
        };
    }

    /** Enables authentication. Returns false because permissions do not change, so the auth revision stays the same. */
    private boolean enableAuth(ByteString tokenKey) {
        if (accounts.isEnabled()) {
            return false;
        }
        User root = accounts.user(Accounts.ROOT);
        if (root == null) {
            throw new RejectedChangeException(KvError.ROOT_USER_MISSING);
        }
        if (!root.getRolesList().contains(Accounts.ROOT)) {
            throw new RejectedChangeException(KvError.ROOT_ROLE_MISSING);
        }
        table.setAuthState(accounts.state().toBuilder()
                .setEnabled(true)
                .setTokenKey(tokenKey)
                .setTokenKeyShared(store.featureLevel().supports(Feature.SHARED_TOKEN_KEY))
                .build());
        return false;
    }

    /**
     * Sets the cluster-wide key for login tokens, unless one is already set or authentication is disabled. The decision
     * must not depend on the current key, which may differ between members.
     *
     * @return false if nothing has changed
     */
    public boolean setTokenKey(ByteString tokenKey) {
        AuthState state = accounts.state();
        if (!state.getEnabled() || state.getTokenKeyShared() || tokenKey.isEmpty()) {
            return false;
        }
        table.setAuthState(
                state.toBuilder().setTokenKey(tokenKey).setTokenKeyShared(true).build());
        return true;
    }

    /** Replaces the user root and enables authentication. The cluster sets the key for login tokens once it runs. */
    public void enableWithRoot(String bcryptHash) {
        ByteString name = ByteString.copyFromUtf8(Accounts.ROOT);
        if (accounts.role(Accounts.ROOT) == null) {
            table.put(Role.newBuilder().setName(name).build());
        }
        table.put(User.newBuilder()
                .setName(name)
                .setPassword(ByteString.copyFromUtf8(bcryptHash))
                .addRoles(Accounts.ROOT)
                .build());
        table.setAuthState(AuthState.newBuilder()
                .setEnabled(true)
                .setRevision(accounts.state().getRevision() + 1)
                .build());
    }

    private boolean disableAuth() {
        if (!accounts.isEnabled()) {
            return false;
        }
        table.setAuthState(accounts.state().toBuilder()
                .clearEnabled()
                .clearTokenKey()
                .clearTokenKeyShared()
                .build());
        return true;
    }

    private boolean addUser(AuthUserAddRequest request, ByteString saslSecret) {
        validateName(request.getName(), KvError.USER_EMPTY);
        if (accounts.user(request.getName()) != null) {
            throw new RejectedChangeException(KvError.USER_EXISTS);
        }
        User.Builder user = User.newBuilder().setName(request.getNameBytes()).setOptions(request.getOptions());
        if (!request.getOptions().getNoPassword()) {
            user.setPassword(decodePasswordHash(request.getHashedPassword())).setSaslSecret(saslSecret);
        }
        putWithinLimits(user.build());
        return true;
    }

    private boolean putTokenOrAnonymousUser(User user) {
        String name = user.getName().toStringUtf8();
        validateName(name, KvError.USER_EMPTY);
        User existing = accounts.user(name);
        if (existing != null && !(existing.getAnonymous() && user.getAnonymous())) {
            throw new RejectedChangeException(KvError.USER_EXISTS);
        }
        ApiToken token = user.getApiToken();
        if (user.hasApiToken() && accounts.apiToken(token.getHash()) != null) {
            throw invalidChangeException("another API token has the same value");
        }
        if (!token.getUser().isEmpty() && Accounts.isSpecial(requireUser(token.getUser()))) {
            throw invalidChangeException("an API token cannot be bound to another token or to anonymous callers");
        }
        user.getRolesList().forEach(role -> checkRoleGrantable(user, role));
        putWithinLimits(user);
        return true;
    }

    private void checkRoleGrantable(User user, String role) {
        if (!role.equals(Accounts.ROOT)) {
            requireRole(role);
        } else if (user.getAnonymous()) {
            throw invalidChangeException("anonymous callers cannot have the root role");
        }
    }

    private static RejectedChangeException invalidChangeException(String reason) {
        return new RejectedChangeException(KvResult.failed(KvError.INVALID_AUTH_MANAGEMENT, reason));
    }

    void putWithinLimits(User user) {
        User before = accounts.user(user.getName().toStringUtf8());
        checkLimits(before, user, accounts.totals().replacing(before, user));
        table.put(user);
    }

    void putWithinLimits(Role role) {
        Role before = accounts.role(role.getName().toStringUtf8());
        checkLimits(before, role, accounts.totals().replacing(before, role));
        table.put(role);
    }

    private void checkLimits(@Nullable MessageLite before, MessageLite after, Totals next) {
        if (store.limits().enforcesDefaultLimits()) {
            Totals now = accounts.totals();
            checkLimit(Kind.ITEM, before == null ? 0 : before.getSerializedSize(), after.getSerializedSize());
            checkLimit(Kind.USERS, now.users(), next.users());
            checkLimit(Kind.ROLES, now.roles(), next.roles());
            checkLimit(Kind.PERMISSIONS, now.permissions(), next.permissions());
            checkLimit(Kind.BYTES, now.bytes(), next.bytes());
        }
    }

    private void checkLimit(Kind kind, long before, long after) {
        Limits limits = store.limits().limits();
        if (after > Math.max(before, limits.effective(DefaultLimit.AUTH).max(kind))) {
            throw new RejectedChangeException(limits.exceeded(DefaultLimit.AUTH, kind));
        }
    }

    static void validateName(String name, KvError ifEmpty) {
        if (name.isEmpty()) {
            throw new RejectedChangeException(ifEmpty);
        }
        if (ByteString.copyFromUtf8(name).size() > MAX_NAME_BYTES) {
            throw new RejectedChangeException(KvError.NAME_TOO_LONG);
        }
    }

    private static ByteString decodePasswordHash(String hashed) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(hashed));
        } catch (IllegalArgumentException e) {
            throw new RejectedChangeException(KvError.MALFORMED_COMMAND);
        }
    }

    private boolean deleteUser(String name) {
        if (accounts.isEnabled() && name.equals(Accounts.ROOT)) {
            throw new RejectedChangeException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        removeWithIssuedTokens(requireUser(name));
        // Delete the user's API tokens too, or a later user of the same name would inherit them.
        removeUsers(user -> user.getApiToken().getUser().equals(name));
        return true;
    }

    private void removeWithIssuedTokens(User user) {
        table.removeUser(user.getName().toStringUtf8());
        if (!user.getApiToken().getHash().isEmpty()) {
            accounts.users().stream()
                    .filter(other -> other.getApiToken()
                            .getIssuedWith()
                            .equals(user.getApiToken().getHash()))
                    .toList()
                    .forEach(this::removeWithIssuedTokens);
        }
    }

    private void removeUsers(Predicate<User> condition) {
        accounts.users().stream()
                .filter(condition)
                .toList()
                .forEach(user -> table.removeUser(user.getName().toStringUtf8()));
    }

    private User requireUser(String name) {
        User user = accounts.user(name);
        if (user == null) {
            throw new RejectedChangeException(KvError.USER_NOT_FOUND);
        }
        return user;
    }

    private boolean changePassword(AuthUserChangePasswordRequest request, ByteString saslSecret, boolean isOwn) {
        User user = requireUser(request.getName());
        if (Accounts.isSpecial(user)) {
            throw invalidChangeException(
                    "this name stands for an API token or for anonymous callers, which have no password");
        }
        if (user.hasExternal()) {
            throw invalidChangeException("this user signs in at the identity provider, and has no password");
        }
        if (!user.getOptions().getNoPassword()) {
            putWithinLimits(user.toBuilder()
                    .setPassword(decodePasswordHash(request.getHashedPassword()))
                    .setPasswordRevision(isOwn ? accounts.state().getRevision() + 1 : 0)
                    .setSaslSecret(saslSecret)
                    .build());
        }
        return true;
    }

    private boolean grantRole(String name, String role) {
        User user = requireRegularUser(name);
        checkRoleGrantable(user, role);
        if (user.getRolesList().contains(role)) {
            return false;
        }
        List<String> roles = new ArrayList<>(user.getRolesList());
        roles.add(role);
        roles.sort(Comparator.naturalOrder());
        putWithinLimits(user.toBuilder().clearRoles().addAllRoles(roles).build());
        return true;
    }

    private User requireRegularUser(String name) {
        User user = requireUser(name);
        if (Accounts.isSpecial(user)) {
            throw invalidChangeException(
                    "the role of an API token or of anonymous callers is set with kvctl token or kvctl anonymous");
        }
        return user;
    }

    private boolean revokeRole(String name, String role) {
        if (accounts.isEnabled() && name.equals(Accounts.ROOT) && role.equals(Accounts.ROOT)) {
            throw new RejectedChangeException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        if (!removeRoleFromUser(requireRegularUser(name), role)) {
            throw new RejectedChangeException(KvError.ROLE_NOT_GRANTED);
        }
        return true;
    }

    private boolean removeRoleFromUser(User user, String role) {
        if (!user.getRolesList().contains(role)) {
            return false;
        }
        List<String> roles = new ArrayList<>(user.getRolesList());
        roles.remove(role);
        table.put(user.toBuilder().clearRoles().addAllRoles(roles).build());
        return true;
    }

    private boolean addRole(String name) {
        validateName(name, KvError.ROLE_EMPTY);
        if (accounts.role(name) != null) {
            throw new RejectedChangeException(KvError.ROLE_EXISTS);
        }
        putWithinLimits(Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build());
        return true;
    }

    Role requireRole(String name) {
        Role role = accounts.role(name);
        if (role == null) {
            throw new RejectedChangeException(KvError.ROLE_NOT_FOUND);
        }
        return role;
    }

    private boolean deleteRole(String name) {
        if (accounts.isEnabled() && name.equals(Accounts.ROOT)) {
            throw new RejectedChangeException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        requireRole(name);
        table.removeRole(name);
        removeUsers(user -> Accounts.isSpecial(user) && user.getRolesList().contains(name));
        accounts.users().forEach(user -> removeRoleFromUser(user, name));
        return true;
    }

    private boolean grantPermission(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw new RejectedChangeException(KvError.PERMISSION_NOT_GIVEN);
        }
        Permission granted = validatePermission(request.getPerm());
        Role role = requireRole(request.getName());
        List<Permission> permissions = permissionsExcept(role, granted.getKey(), granted.getRangeEnd());
        permissions.add(granted);
        putWithinLimits(role, permissions);
        return true;
    }

    private static Permission validatePermission(Permission granted) {
        KeyRange range = KeyRange.of(
                granted.getKey().toByteArray(), granted.getRangeEnd().toByteArray());
        if (granted.getKey().isEmpty() || range.isEmpty() || granted.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw new RejectedChangeException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        return granted;
    }

    private void putWithinLimits(Role role, List<Permission> permissions) {
        permissions.sort(BY_KEY);
        putWithinLimits(role.toBuilder()
                .clearKeyPermission()
                .addAllKeyPermission(permissions)
                .build());
    }

    /**
     * Sets or revokes a role's grant. Grants may overlap, so each has its own permissions, and revoking one leaves the
     * others complete.
     */
    private boolean setGrant(SetGrant request) {
        if (request.getGrant().isEmpty()) {
            throw new RejectedChangeException(KvError.MALFORMED_COMMAND);
        }
        Role role = requireRole(request.getRole());
        List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
        boolean existed = permissions.removeIf(old -> old.getGrant().equals(request.getGrant()));
        if (!existed && request.getPermissionsCount() == 0) {
            throw new RejectedChangeException(KvError.PERMISSION_NOT_GRANTED);
        }
        for (Permission granted : request.getPermissionsList()) {
            permissions.add(validatePermission(granted).toBuilder()
                    .setGrant(request.getGrant())
                    .build());
        }
        putWithinLimits(role, permissions);
        return true;
    }

    private boolean revokePermission(AuthRoleRevokePermissionRequest request) {
        Role role = requireRole(request.getRole());
        List<Permission> permissions = permissionsExcept(role, request.getKey(), request.getRangeEnd());
        if (permissions.size() == role.getKeyPermissionCount()) {
            throw new RejectedChangeException(KvError.PERMISSION_NOT_GRANTED);
        }
        table.put(role.toBuilder()
                .clearKeyPermission()
                .addAllKeyPermission(permissions)
                .build());
        return true;
    }

    private static List<Permission> permissionsExcept(Role role, ByteString key, ByteString rangeEnd) {
        List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
        permissions.removeIf(permission ->
                permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd));
        return permissions;
    }
}
