package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.output.CommandResult;
import io.fairlead.cli.kvctl.output.ConfirmationPrompt;
import io.fairlead.kv.proto.AuthDisableRequest;
import io.fairlead.kv.proto.AuthDisableResponse;
import io.fairlead.kv.proto.AuthEnableRequest;
import io.fairlead.kv.proto.AuthEnableResponse;
import io.fairlead.kv.proto.AuthRoleAddRequest;
import io.fairlead.kv.proto.AuthRoleAddResponse;
import io.fairlead.kv.proto.AuthStatusRequest;
import io.fairlead.kv.proto.AuthStatusResponse;
import io.fairlead.kv.proto.AuthUserGrantRoleRequest;
import io.fairlead.kv.proto.AuthUserGrantRoleResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements the {@code kvctl auth} command. */
@Command(name = "auth", description = "Enables, disables or shows the status of authentication.")
public final class AuthCommands {
    private static final String ROOT = "root";

    private final CommandContext session;

    public AuthCommands(CommandContext session) {
        this.session = session;
    }

    @Command(
            description = "Enables authentication. Requests without credentials are then rejected. The user root must"
                    + " exist; it is granted the root role if necessary.",
            footer = {"  kvctl user add root", "  kvctl auth enable", "  kvctl --user root get greeting"})
    void enable(
            @Option(names = "--yes", description = "Do not prompt if root has no password and no API token.")
                    boolean isConfirmed) {
        if (rootLacksCredentials()) {
            session.terminal()
                    .warn("Warning: root has no password and no API token, so it can sign in only with a client"
                            + " certificate.\n  To avoid that, first run: kvctl token create admin --for-user root");
            ConfirmationPrompt.confirm(
                    session.terminal(), isConfirmed || !session.terminal().isInteractive(), "Enable authentication?");
        }
        try {
            enableAuthentication();
        } catch (CallException e) {
            if (!e.reason().contains("root user does not have root role")) {
                throw e;
            }
            grantRootRole();
            enableAuthentication();
        }
        session.terminal().println("Authentication Enabled");
    }

    private boolean rootLacksCredentials() {
        try {
            return new HttpApiClient(session.client().config())
                    .getJsonIfSupported("/auth/v1/self")
                    .filter(self -> self.path("rootLacksCredentials").asBoolean())
                    .isPresent();
        } catch (CallException e) {
            return false; // Authentication is enabled already.
        }
    }

    private void enableAuthentication() {
        AuthEnableResponse unused = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Auth/AuthEnable",
                        AuthEnableRequest.getDefaultInstance(),
                        AuthEnableResponse.parser());
    }

    /**
     * Grants the root role to the root user, creating the role if necessary. Authentication cannot be enabled without
     * it.
     */
    private void grantRootRole() {
        try {
            AuthRoleAddResponse unused = session.client()
                    .callAtMostOnce(
                            "etcdserverpb.Auth/RoleAdd",
                            AuthRoleAddRequest.newBuilder().setName(ROOT).build(),
                            AuthRoleAddResponse.parser());
        } catch (CallException e) {
            if (!e.reason().contains("role name already exists")) {
                throw e;
            }
        }
        AuthUserGrantRoleResponse unused = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Auth/UserGrantRole",
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(ROOT)
                                .setRole(ROOT)
                                .build(),
                        AuthUserGrantRoleResponse.parser());
    }

    @Command(
            description = "Disables authentication. Every client then has full access.",
            footer = {"  kvctl --user root auth disable"})
    void disable() {
        AuthDisableResponse unused = session.client()
                .callAtMostOnce(
                        "etcdserverpb.Auth/AuthDisable",
                        AuthDisableRequest.getDefaultInstance(),
                        AuthDisableResponse.parser());
        session.terminal().println("Authentication Disabled");
    }

    @Command(description = "Shows whether authentication is enabled.", footer = "  kvctl auth status")
    void status() {
        AuthStatusResponse status = session.client()
                .callIdempotent(
                        "etcdserverpb.Auth/AuthStatus",
                        AuthStatusRequest.getDefaultInstance(),
                        AuthStatusResponse.parser());
        session.print(CommandResult.ofLine(
                status,
                "Authentication Status: " + status.getEnabled() + "\nAuthRevision: "
                        + Long.toUnsignedString(status.getAuthRevision())));
    }
}
