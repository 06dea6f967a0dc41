package io.fairlead.server.adapter.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Delegation;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.comparison.TokenKeys;
import io.fairlead.kv.proto.AuthDisableRequest;
import io.fairlead.kv.proto.AuthDisableResponse;
import io.fairlead.kv.proto.AuthEnableRequest;
import io.fairlead.kv.proto.AuthEnableResponse;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleAddResponse;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthRoleDeleteResponse;
import io.fairlead.kv.proto.AuthRoleGetRequest;
import io.fairlead.kv.proto.AuthRoleGetResponse;
import io.fairlead.kv.proto.AuthRoleGrantPermissionRequest;
import io.fairlead.kv.proto.AuthRoleGrantPermissionResponse;
import io.fairlead.kv.proto.AuthRoleListRequest;
import io.fairlead.kv.proto.AuthRoleListResponse;
import io.fairlead.kv.proto.AuthRoleRevokePermissionRequest;
import io.fairlead.kv.proto.AuthRoleRevokePermissionResponse;
import io.fairlead.kv.proto.AuthStatusRequest;
import io.fairlead.kv.proto.AuthStatusResponse;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserAddResponse;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordResponse;
import io.fairlead.kv.proto.AuthUserDeleteRequest;
import io.fairlead.kv.proto.AuthUserDeleteResponse;
import io.fairlead.kv.proto.AuthUserGetRequest;
import io.fairlead.kv.proto.AuthUserGetResponse;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleResponse;
import io.fairlead.kv.proto.AuthUserListRequest;
import io.fairlead.kv.proto.AuthUserListResponse;
import io.fairlead.kv.proto.AuthUserRevokeRoleRequest;
import io.fairlead.kv.proto.AuthUserRevokeRoleResponse;
import io.fairlead.kv.proto.AuthenticateRequest;
import io.fairlead.kv.proto.AuthenticateResponse;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.EnableAuth;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.Role;
import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.Replica.Freshness;
import io.fairlead.server.replica.Replica.Length;
import io.fairlead.server.replica.StoreLimits;
import io.fairlead.server.rpc.Code;
import io.fairlead.server.rpc.Reply;
import io.fairlead.server.rpc.RpcError;
import io.fairlead.server.rpc.Rpcs;
import io.fairlead.server.service.access.Passwords;
import io.fairlead.server.service.access.RootCredentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's Auth service: users, roles and authentication. Passwords are hashed before a change is proposed, so plaintext
 * passwords never reach the Raft log.
 */
record AuthService(Replica replica, EtcdResponder responder, Authenticator authenticator) {
    private static final Logger LOG = LoggerFactory.getLogger(AuthService.class);
    private static final String SERVICE = "etcdserverpb.Auth/";

    private static final RpcError LONG_PASSWORD =
            new RpcError(Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes");

    private static final Role ROOT = Role.newBuilder()
            .setName(ByteString.copyFromUtf8(Accounts.ROOT))
            .addKeyPermission(Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setRangeEnd(ByteString.copyFrom(new byte[1])))
            .build();

    /** Registers this service's methods. */
    void addTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "Authenticate",
                AuthenticateRequest.getDefaultInstance(),
                AuthenticateResponse.getDefaultInstance(),
                responder.message(this::authenticate));
        rpcs.unary(
                SERVICE + "AuthStatus",
                AuthStatusRequest.getDefaultInstance(),
                AuthStatusResponse.getDefaultInstance(),
                responder.message((caller, request) -> read(caller, Need.NOTHING, this::status)));
        rpcs.unary(
                SERVICE + "AuthEnable",
                AuthEnableRequest.getDefaultInstance(),
                AuthEnableResponse.getDefaultInstance(),
                (caller, request, reply) -> responder.sendResult(enable(caller), reply));
        addChangeMethod(
                rpcs,
                "AuthDisable",
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setDisable(request));
        addUsersTo(rpcs);
        addRolesTo(rpcs);
    }

    private CompletionStage<KvResult> enable(Caller caller) {
        ChangeAuthRequest request = ChangeAuthRequest.newBuilder()
                .setEnable(EnableAuth.newBuilder().setTokenKey(TokenKeys.generate()))
                .build();
        return replica.write(caller, KvCommand.Kind.AUTH, request).thenApply(result -> {
            if (!result.isError() && !RootCredentials.exist(replica.accounts(), System.currentTimeMillis())) {
                LOG.warn("authentication is enabled, but root has no password and no API token, so it can sign in only"
                        + " with a client certificate that has the common name root");
            }
            return result;
        });
    }

    private void addUsersTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "UserAdd",
                AuthUserAddRequest.getDefaultInstance(),
                AuthUserAddResponse.getDefaultInstance(),
                this::addUser);
        rpcs.unary(
                SERVICE + "UserChangePassword",
                AuthUserChangePasswordRequest.getDefaultInstance(),
                AuthUserChangePasswordResponse.getDefaultInstance(),
                this::changePassword);
        rpcs.unary(
                SERVICE + "UserGet",
                AuthUserGetRequest.getDefaultInstance(),
                AuthUserGetResponse.getDefaultInstance(),
                responder.message((caller, request) -> read(
                        caller,
                        Need.aboutUser(request.getName()),
                        accounts -> user(replica.rights(caller), accounts, request.getName()))));
        rpcs.unary(
                SERVICE + "UserList",
                AuthUserListRequest.getDefaultInstance(),
                AuthUserListResponse.getDefaultInstance(),
                responder.message((caller, request) ->
                        read(caller, Need.ADMINISTRATOR, accounts -> users(replica.rights(caller), accounts))));
        addChangeMethod(
                rpcs,
                "UserDelete",
                AuthUserDeleteRequest.getDefaultInstance(),
                AuthUserDeleteResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setDeleteUser(request));
        addChangeMethod(
                rpcs,
                "UserGrantRole",
                AuthUserGrantRoleRequest.getDefaultInstance(),
                AuthUserGrantRoleResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setGrantRole(request));
        addChangeMethod(
                rpcs,
                "UserRevokeRole",
                AuthUserRevokeRoleRequest.getDefaultInstance(),
                AuthUserRevokeRoleResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setRevokeRole(request));
    }

    private void addRolesTo(Rpcs rpcs) {
        rpcs.unary(
                SERVICE + "RoleGet",
                AuthRoleGetRequest.getDefaultInstance(),
                AuthRoleGetResponse.getDefaultInstance(),
                responder.message((caller, request) -> read(
                        caller,
                        Need.aboutRole(request.getRole()),
                        accounts -> role(replica.rights(caller), accounts, request.getRole()))));
        rpcs.unary(
                SERVICE + "RoleList",
                AuthRoleListRequest.getDefaultInstance(),
                AuthRoleListResponse.getDefaultInstance(),
                responder.message((caller, request) ->
                        read(caller, Need.ADMINISTRATOR, accounts -> roles(replica.rights(caller), accounts))));
        addChangeMethod(
                rpcs,
                "RoleAdd",
                AuthRoleAddRequest.getDefaultInstance(),
                AuthRoleAddResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setAddRole(request));
        addChangeMethod(
                rpcs,
                "RoleDelete",
                AuthRoleDeleteRequest.getDefaultInstance(),
                AuthRoleDeleteResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setDeleteRole(request));
        addChangeMethod(
                rpcs,
                "RoleGrantPermission",
                AuthRoleGrantPermissionRequest.getDefaultInstance(),
                AuthRoleGrantPermissionResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder()
                        .setGrantPermission(
                                request.hasPerm()
                                        ? request.toBuilder()
                                                .setPerm(withoutGrant(request.getPerm()))
                                                .build()
                                        : request));
        addChangeMethod(
                rpcs,
                "RoleRevokePermission",
                AuthRoleRevokePermissionRequest.getDefaultInstance(),
                AuthRoleRevokePermissionResponse.getDefaultInstance(),
                request -> ChangeAuthRequest.newBuilder().setRevokePermission(request));
    }

    /** Registers a method whose request is proposed as an auth change without further processing. */
    private <Q extends Message> void addChangeMethod(
            Rpcs rpcs, String method, Q request, Message response, Function<Q, ChangeAuthRequest.Builder> change) {
        rpcs.unary(
                SERVICE + method,
                request,
                response,
                (caller, received, reply) -> propose(caller, change.apply(received), reply));
    }

    private void propose(Caller caller, ChangeAuthRequest.Builder change, Reply reply) {
        responder.sendResult(replica.write(caller, KvCommand.Kind.AUTH, change.build()), reply);
    }

    // -------------------------------------------------------------------------------------------------------- reads

    private <M extends Message> CompletionStage<M> read(Caller caller, Need need, Function<Accounts, M> toResponse) {
        return replica.read(
                caller, need, Freshness.LINEARIZABLE, Length.SHORT, store -> toResponse.apply(store.accounts()));
    }

    private AuthStatusResponse status(Accounts accounts) {
        return AuthStatusResponse.newBuilder()
                .setHeader(responder.header())
                .setEnabled(accounts.isEnabled())
                .setAuthRevision(accounts.state().getRevision())
                .build();
    }

    private AuthUserGetResponse user(Rights viewer, Accounts accounts, String name) {
        User user = accounts.user(name);
        AuthUserGetResponse.Builder response = AuthUserGetResponse.newBuilder().setHeader(responder.header());
        if (!viewer.isRoot() && !viewer.user().equals(name)) {
            List<String> managed = user == null ? List.of() : Delegation.managedRoles(viewer, user, accounts);
            if (managed.isEmpty()) {
                throw RefusedException.of(KvError.PERMISSION_DENIED);
            }
            return response.addAllRoles(managed).build();
        }
        if (user == null) {
            throw new RequestException(EtcdErrors.of(KvError.USER_NOT_FOUND));
        }
        return response.addAllRoles(user.getRolesList()).build();
    }

    private AuthUserListResponse users(Rights viewer, Accounts accounts) {
        AuthUserListResponse.Builder response =
                AuthUserListResponse.newBuilder().setHeader(responder.header());
        accounts.users().stream()
                .filter(user -> viewer.isRoot()
                        || !Delegation.managedRoles(viewer, user, accounts).isEmpty())
                .forEach(user -> response.addUsersBytes(user.getName()));
        return response.build();
    }

    private AuthRoleGetResponse role(Rights viewer, Accounts accounts, String name) {
        Role stored = name.equals(Accounts.ROOT) ? ROOT : accounts.role(name);
        Role role = stored == null ? null : Delegation.visiblePart(viewer, stored);
        if (role == null) {
            throw new RequestException(
                    EtcdErrors.of(viewer.isRoot() ? KvError.ROLE_NOT_FOUND : KvError.PERMISSION_DENIED));
        }
        return AuthRoleGetResponse.newBuilder()
                .setHeader(responder.header())
                .addAllPerm(role.getKeyPermissionList().stream()
                        .map(AuthService::withoutGrant)
                        .toList())
                .build();
    }

    /** The name of a grant is not a part of etcd's API. */
    private static Permission withoutGrant(Permission permission) {
        return permission.toBuilder().clearGrant().clearAdmin().clearApprove().build();
    }

    private AuthRoleListResponse roles(Rights viewer, Accounts accounts) {
        AuthRoleListResponse.Builder response =
                AuthRoleListResponse.newBuilder().setHeader(responder.header());
        accounts.roles().stream()
                .filter(role -> Delegation.visiblePart(viewer, role) != null)
                .forEach(role -> response.addRolesBytes(role.getName()));
        return response.build();
    }

    // ---------------------------------------------------------------------------------------------------- passwords

    private void addUser(Caller caller, AuthUserAddRequest request, Reply reply) {
        AuthUserAddRequest.Builder user = request.toBuilder().clearPassword();
        if (request.getOptions().getNoPassword() || !request.getHashedPassword().isEmpty()) {
            propose(caller, ChangeAuthRequest.newBuilder().setAddUser(user), reply);
            return;
        }
        proposeWithHashedPassword(
                caller,
                request.getName(),
                request.getPassword(),
                hashed -> ChangeAuthRequest.newBuilder().setAddUser(user.setHashedPassword(hashed)),
                reply);
    }

    private void changePassword(Caller caller, AuthUserChangePasswordRequest request, Reply reply) {
        // Authenticating first lets a lagging member catch up with the caller's login.
        var unused = replica.require(caller, Need.USER).whenComplete((any, failure) -> {
            Rights rights = replica.rights(caller);
            if (!rights.isRoot()
                    && rights.user().equals(request.getName())
                    && request.getHashedPassword().isEmpty()) {
                responder.sendResult(
                        new Passwords(replica, authenticator).changeOwn(caller, null, request.getPassword()), reply);
            } else {
                setPasswordAsRoot(caller, request, reply);
            }
        });
    }

    private void setPasswordAsRoot(Caller caller, AuthUserChangePasswordRequest request, Reply reply) {
        AuthUserChangePasswordRequest.Builder user = request.toBuilder().clearPassword();
        if (!request.getHashedPassword().isEmpty()) {
            propose(caller, ChangeAuthRequest.newBuilder().setChangePassword(user), reply);
            return;
        }
        proposeWithHashedPassword(
                caller,
                request.getName(),
                request.getPassword(),
                hashed -> ChangeAuthRequest.newBuilder().setChangePassword(user.setHashedPassword(hashed)),
                reply);
    }

    /** Hashes a password and proposes the change. Hashing is expensive, so the caller is authorized first. */
    private void proposeWithHashedPassword(
            Caller caller,
            String name,
            String password,
            Function<String, ChangeAuthRequest.Builder> change,
            Reply reply) {
        if (StoreLimits.PASSWORD_BYTES.isExceededBy(password.getBytes(StandardCharsets.UTF_8).length)) {
            reply.fail(LONG_PASSWORD);
            return;
        }
        responder.sendResult(
                replica.read(caller, Need.ROOT, Freshness.LINEARIZABLE, Length.SHORT, store -> true)
                        .thenCompose(authorized -> authenticator.hashPassword(caller, password))
                        .thenCompose(hashed -> replica.write(
                                caller,
                                KvCommand.Kind.AUTH,
                                change.apply(Base64.getEncoder().encodeToString(hashed.toByteArray()))
                                        .setSaslSecret(authenticator.saslSecret(name, password, hashed))
                                        .build())),
                reply);
    }

    private CompletionStage<AuthenticateResponse> authenticate(Caller caller, AuthenticateRequest request) {
        return authenticator
                .authenticate(caller, request.getName(), request.getPassword())
                .thenApply(token -> AuthenticateResponse.newBuilder()
                        .setHeader(responder.header())
                        .setToken(token)
                        .build());
    }
}
