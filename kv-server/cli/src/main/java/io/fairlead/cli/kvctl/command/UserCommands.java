package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.PasswordPrompt;
import io.fairlead.kv.proto.AuthRoleGetRequest;
import io.fairlead.kv.proto.AuthRoleGetResponse;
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
import io.fairlead.kv.proto.UserAddOptions;
import io.fairlead.server.common.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl user} command. */
@Command(name = "user", description = "Manages users, their passwords and their roles.")
public final class UserCommands {
    private final CommandContext session;

    public UserCommands(CommandContext session) {
        this.session = session;
    }

    private <A extends Message> A sendAuthRequest(String method, Message request, Parser<A> parser) {
        return session.client().callAtMostOnce("etcdserverpb.Auth/" + method, request, parser);
    }

    @Command(
            description = "Creates a user. Prompts for the password unless one is given.",
            footer = {
                "  kvctl user add alice",
                "  kvctl user add alice --interactive=false < password.txt",
                "  kvctl user add web --no-password"
            })
    void add(
            @Parameters(paramLabel = "NAME[:PASSWORD]", description = "The name of the user.") String user,
            @Option(
                            names = "--interactive",
                            arity = "0..1",
                            defaultValue = "true",
                            fallbackValue = "true",
                            paramLabel = "true|false",
                            description = "Set to false to read the password from standard input instead of"
                                    + " prompting. Default: true.")
                    boolean interactive,
            @Option(
                            names = "--new-user-password",
                            paramLabel = "PASSWORD",
                            defaultValue = "",
                            description = "Password of the new user. It is visible in the process list.")
                    String passwordOption,
            @Option(
                            names = "--no-password",
                            description =
                                    "Create a user without a password, who authenticates with a client certificate that has the"
                                            + " user name as its common name (CN).")
                    boolean noPassword) {
        int colon = noPassword || !passwordOption.isEmpty() ? -1 : user.indexOf(':');
        String name = colon < 0 ? user : user.substring(0, colon);
        if (name.isEmpty()) {
            throw CommandException.badArguments("empty user name is not allowed");
        }
        String password = "";
        if (!noPassword) {
            password = !passwordOption.isEmpty()
                    ? passwordOption
                    : colon >= 0 ? user.substring(colon + 1) : readPassword(name, interactive);
        }
        AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))
                .build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("UserAdd", request, AuthUserAddResponse.parser()), "User " + name + " created"));
    }

    private String readPassword(String user, boolean interactive) {
        if (!interactive) {
            return session.readRequiredInputLine().strip();
        }
        String password = PasswordPrompt.read(session.terminal(), "Password of " + user + ": ");
        if (password.isEmpty()) {
            throw CommandException.badArguments("empty password");
        }
        if (!password.equals(
                PasswordPrompt.read(session.terminal(), "Type password of " + user + " again for confirmation: "))) {
            throw CommandException.badArguments("given passwords are different");
        }
        return password;
    }

    @Command(description = "Deletes a user.", footer = "  kvctl user delete alice")
    void delete(@Parameters(paramLabel = "NAME", description = "The name of the user.") String name) {
        AuthUserDeleteRequest request =
                AuthUserDeleteRequest.newBuilder().setName(name).build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("UserDelete", request, AuthUserDeleteResponse.parser()), "User " + name + " deleted"));
    }

    @Command(
            description = "Shows the roles of a user.",
            footer = {"  kvctl user get alice", "  kvctl user get alice --detail"})
    void get(
            @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
            @Option(names = "--detail", description = "Also show the permissions of each role.") boolean detail) {
        AuthUserGetResponse user = session.client()
                .callIdempotent(
                        "etcdserverpb.Auth/UserGet",
                        AuthUserGetRequest.newBuilder().setName(name).build(),
                        AuthUserGetResponse.parser());
        if (!detail) {
            String roles = user.getRolesCount() == 0 ? "" : " " + String.join(" ", user.getRolesList());
            session.print(CommandResult.ofLine(user, "User: " + name + "\nRoles:" + roles));
            return;
        }
        session.terminal().println("User: " + name);
        for (String role : user.getRolesList()) {
            session.terminal().println("");
            session.print(new PermissionsResult(
                    role,
                    session.client()
                            .callIdempotent(
                                    "etcdserverpb.Auth/RoleGet",
                                    AuthRoleGetRequest.newBuilder()
                                            .setRole(role)
                                            .build(),
                                    AuthRoleGetResponse.parser())));
        }
    }

    @Command(description = "Lists all users.", footer = "  kvctl user list")
    void list() {
        AuthUserListResponse users = session.client()
                .callIdempotent(
                        "etcdserverpb.Auth/UserList",
                        AuthUserListRequest.getDefaultInstance(),
                        AuthUserListResponse.parser());
        session.print(CommandResult.of(users, terminal -> users.getUsersList().forEach(terminal::println)));
    }

    @Command(
            description = "Changes your own password, or as root that of any user. Unless you give --user, your own"
                    + " current password is read first.",
            footer = {"  kvctl user passwd", "  kvctl --user root user passwd alice"})
    void passwd(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "The name of the user. Default: you.")
                    @Nullable String given,
            @Option(
                            names = "--interactive",
                            arity = "0..1",
                            defaultValue = "true",
                            fallbackValue = "true",
                            paramLabel = "true|false",
                            description = "Set to false to read the password from standard input instead of"
                                    + " prompting. Default: true.")
                    boolean interactive) {
        ClusterClient.Config config = session.client().config();
        ClusterClient.Credentials login = config.user();
        String name = given == null && login != null ? login.name() : given;
        if (name == null || config.apiToken() != null) {
            AccessApi api = new AccessApi(session);
            JsonNode self = api.get("/self");
            String own = self.path("user").asText();
            if (name == null || (name.equals(own) && !self.path("root").asBoolean())) {
                if (!self.path("hasPassword").asBoolean()) {
                    throw CommandException.badArguments(
                            name == null
                                    ? "you are not signed in as a user who has a password; give the NAME of a user"
                                    : name + " has no password in this cluster");
                }
                String current = interactive
                        ? PasswordPrompt.read(session.terminal(), "Current password: ")
                        : session.readRequiredInputLine().strip();
                api.sendWriteRequest(
                        "PUT",
                        "/self/password",
                        Json.MAPPER
                                .createObjectNode()
                                .put("currentPassword", current)
                                .put("password", readPassword(own, interactive)),
                        "try the new password");
                api.printSingleResult(Json.MAPPER.createObjectNode().put("user", own), "Password updated");
                return;
            }
        }
        AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                .setName(name)
                .setPassword(readPassword(name, interactive))
                .build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("UserChangePassword", request, AuthUserChangePasswordResponse.parser()),
                "Password updated"));
    }

    @Command(
            name = "grant-role",
            description = "Grants a role to a user.",
            footer = "  kvctl user grant-role alice orders")
    void grantRole(
            @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
            @Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        AuthUserGrantRoleRequest request = AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(role)
                .build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("UserGrantRole", request, AuthUserGrantRoleResponse.parser()),
                "Role " + role + " is granted to user " + name));
    }

    @Command(
            name = "revoke-role",
            description = "Revokes a role from a user.",
            footer = "  kvctl user revoke-role alice orders")
    void revokeRole(
            @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
            @Parameters(paramLabel = "ROLE", description = "The name of the role.") String role) {
        AuthUserRevokeRoleRequest request = AuthUserRevokeRoleRequest.newBuilder()
                .setName(name)
                .setRole(role)
                .build();
        session.print(CommandResult.ofLine(
                sendAuthRequest("UserRevokeRole", request, AuthUserRevokeRoleResponse.parser()),
                "Role " + role + " is revoked from user " + name));
    }
}
