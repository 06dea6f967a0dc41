package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvError;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Accounts;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.auth.Rights;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleDeleteRequest;
import io.fairlead.kv.proto.AuthUserAddRequest;
import io.fairlead.kv.proto.AuthUserChangePasswordRequest;
import io.fairlead.kv.proto.AuthUserDeleteRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserRevokeRoleRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.User;
import io.fairlead.server.replica.Authenticator;
import io.fairlead.server.replica.RefusedException;
import io.fairlead.server.replica.Replica;
import io.fairlead.server.replica.StoreLimits;
import io.fairlead.server.service.access.Passwords;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Nacos HTTP routes for users and their roles, on the users of the cluster. Only root may manage others. */
record NacosUserRoutes(Replica replica, Authenticator authenticator) {
    /** Nacos' name for the role root. */
    private static final String ADMIN_ROLE = "ROLE_ADMIN";

    private record Binding(String role, String user) {}

    void addTo(NacosHttpApi api) {
        String[] users = {"/v1/auth/users", "/v3/auth/user"};
        String[] roles = {"/v1/auth/roles", "/v3/auth/role"};
        api.addRestResultRoutes("PUT", this::changePassword, users);
        api.forRoot()
                .addRestResultRoutes("POST", this::create, users)
                .addRestResultRoutes("DELETE", this::delete, users)
                .addResultRoutes("GET", this::listUsers, users[0], users[1] + "/list")
                .addResultRoutes(
                        "GET",
                        request -> search(
                                request, "username", accounts -> users(accounts).map(NacosUserRoutes::nameOf)),
                        users[0] + "/search",
                        users[1] + "/search")
                .addRestResultRoutes("POST", this::bind, roles)
                .addRestResultRoutes("DELETE", this::unbind, roles)
                .addResultRoutes("GET", this::listRoles, roles[0], roles[1] + "/list")
                .addResultRoutes(
                        "GET",
                        request -> search(
                                request, "role", accounts -> bindings(accounts).map(Binding::role)),
                        roles[0] + "/search",
                        roles[1] + "/search");
    }

    /** API tokens and anonymous roles are stored as users, too. */
    private static Stream<User> users(Accounts accounts) {
        return accounts.users().stream().filter(user -> !Accounts.isSpecial(user));
    }

    private static String nameOf(User user) {
        return user.getName().toStringUtf8();
    }

    private static Stream<Binding> bindings(Accounts accounts) {
        return users(accounts)
                .flatMap(user -> user.getRolesList().stream()
                        .map(role -> new Binding(role.equals(Accounts.ROOT) ? ADMIN_ROLE : role, nameOf(user))));
    }

    private CompletionStage<ObjectNode> listUsers(NacosHttpRequest request) {
        Predicate<String> name = ConfigSearch.matcher(request, request.param("username"));
        return read(
                request,
                accounts -> request.pageJson(
                        users(accounts)
                                .map(NacosUserRoutes::nameOf)
                                .filter(name)
                                .toList(),
                        user -> NacosHttpApi.object().put("username", user).putNull("password")));
    }

    private CompletionStage<ObjectNode> listRoles(NacosHttpRequest request) {
        Predicate<String> user = ConfigSearch.matcher(request, request.param("username"));
        Predicate<String> role = ConfigSearch.matcher(request, request.param("role"));
        return read(
                request,
                accounts -> request.pageJson(
                        bindings(accounts)
                                .filter(one -> user.test(one.user) && role.test(one.role))
                                .toList(),
                        one -> NacosHttpApi.object().put("role", one.role).put("username", one.user)));
    }

    private CompletionStage<List<String>> search(
            NacosHttpRequest request, String parameter, Function<Accounts, Stream<String>> names) {
        String part = request.presentParam(parameter);
        return read(
                request,
                accounts -> names.apply(accounts)
                        .filter(name -> name.contains(part))
                        .distinct()
                        .toList());
    }

    private CompletionStage<String> create(NacosHttpRequest request) {
        String name = request.requiredParam("username");
        return hash(request, "password")
                .thenCompose(hash -> change(
                        request,
                        ChangeAuthRequest.newBuilder()
                                .setAddUser(AuthUserAddRequest.newBuilder()
                                        .setName(name)
                                        .setHashedPassword(hash))))
                .thenApply(result -> {
                    if (result.isError() && result.error() == KvError.USER_EXISTS) {
                        throw new IllegalArgumentException("user '" + name + "' already exist!");
                    }
                    return done(result, "create user ok!");
                });
    }

    private CompletionStage<String> changePassword(NacosHttpRequest request) {
        Rights rights = replica.rights(request.caller());
        if (!rights.isRoot() && rights.user().equals(request.param("username"))) {
            request.requiredParam("newPassword");
            return new Passwords(replica, authenticator)
                    .changeOwn(
                            request.caller(),
                            null,
                            requireNonNull(request.form().get("newPassword")))
                    .thenApply(result -> "update user ok!");
        }
        return replica.require(request.caller(), Need.ROOT)
                .thenCompose(allowed -> requireUser(request))
                .thenCompose(user -> hash(request, "newPassword")
                        .thenCompose(hash -> change(
                                request,
                                ChangeAuthRequest.newBuilder()
                                        .setChangePassword(AuthUserChangePasswordRequest.newBuilder()
                                                .setName(nameOf(user))
                                                .setHashedPassword(hash)))))
                .thenApply(result -> done(result, "update user ok!"));
    }

    private CompletionStage<String> delete(NacosHttpRequest request) {
        return findUser(request).thenCompose(found -> {
            if (found.isEmpty()) {
                return completedFuture("delete user ok!");
            }
            String name = nameOf(found.get());
            if (found.get().getRolesList().contains(Accounts.ROOT)) {
                throw new IllegalArgumentException("cannot delete admin: " + name);
            }
            return change(
                            request,
                            ChangeAuthRequest.newBuilder()
                                    .setDeleteUser(
                                            AuthUserDeleteRequest.newBuilder().setName(name)))
                    .thenApply(result -> done(result, "delete user ok!", KvError.USER_NOT_FOUND));
        });
    }

    /** In Nacos, a role comes into existence with its first user. */
    private CompletionStage<String> bind(NacosHttpRequest request) {
        String role = ordinaryRole(request);
        return requireUser(request).thenCompose(user -> {
            if (user.getRolesList().contains(role)) {
                throw new IllegalArgumentException(
                        "user '" + nameOf(user) + "' already bound to the role '" + role + "'!");
            }
            return change(
                            request,
                            ChangeAuthRequest.newBuilder()
                                    .setAddRole(AuthRoleAddRequest.newBuilder().setName(role)))
                    .thenApply(result -> done(result, role, KvError.ROLE_EXISTS))
                    .thenCompose(any -> change(
                            request,
                            ChangeAuthRequest.newBuilder()
                                    .setGrantRole(AuthUserGrantRoleRequest.newBuilder()
                                            .setUser(nameOf(user))
                                            .setRole(role))))
                    .thenApply(result -> done(result, "add role ok!"));
        });
    }

    /** Without a user, deletes the role. */
    private CompletionStage<String> unbind(NacosHttpRequest request) {
        String role = ordinaryRole(request);
        String user = request.param("username");
        ChangeAuthRequest.Builder change = user.isEmpty()
                ? ChangeAuthRequest.newBuilder()
                        .setDeleteRole(AuthRoleDeleteRequest.newBuilder().setRole(role))
                : ChangeAuthRequest.newBuilder()
                        .setRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                                .setName(user)
                                .setRole(role));
        return change(request, change)
                .thenApply(result -> done(
                        result,
                        "delete role of user " + user + " ok!",
                        KvError.ROLE_NOT_FOUND,
                        KvError.ROLE_NOT_GRANTED,
                        KvError.USER_NOT_FOUND));
    }

    private static String ordinaryRole(NacosHttpRequest request) {
        String role = request.requiredParam("role");
        if (role.equals(ADMIN_ROLE) || role.equals(Accounts.ROOT)) {
            throw new IllegalArgumentException("role '" + role + "' cannot be changed through this API; use kvctl");
        }
        return role;
    }

    private CompletionStage<Optional<User>> findUser(NacosHttpRequest request) {
        String name = request.requiredParam("username");
        return read(
                request,
                accounts -> Optional.ofNullable(accounts.user(name)).filter(user -> !Accounts.isSpecial(user)));
    }

    private CompletionStage<User> requireUser(NacosHttpRequest request) {
        return findUser(request)
                .thenApply(found -> found.orElseThrow(
                        () -> new IllegalArgumentException("user '" + request.param("username") + "' not found!")));
    }

    private CompletionStage<String> hash(NacosHttpRequest request, String parameter) {
        request.requiredParam(parameter);
        String password = requireNonNull(request.form().get(parameter)); // Spaces at its ends are part of it.
        if (StoreLimits.PASSWORD_BYTES.isExceededBy(password.getBytes(UTF_8).length)) {
            throw new IllegalArgumentException(
                    parameter + " is longer than " + StoreLimits.PASSWORD_BYTES.max() + " bytes");
        }
        return authenticator
                .hashPassword(request.caller(), password)
                .thenApply(hash -> Base64.getEncoder().encodeToString(hash.toByteArray()));
    }

    private <T> CompletionStage<T> read(NacosHttpRequest request, Function<Accounts, T> query) {
        return replica.read(
                request.caller(),
                Need.ROOT,
                Replica.Freshness.LINEARIZABLE,
                Replica.Length.LONG,
                store -> query.apply(store.accounts()));
    }

    private CompletionStage<KvResult> change(NacosHttpRequest request, ChangeAuthRequest.Builder change) {
        return replica.write(request.caller(), KvCommand.Kind.AUTH, change.build());
    }

    /** Returns the message, or throws the error of a result unless it is one of those that Nacos treats as success. */
    private static String done(KvResult result, String message, KvError... harmless) {
        if (result.isError() && !List.of(harmless).contains(result.error())) {
            RefusedException.throwIfError(result);
        }
        return message;
    }
}
