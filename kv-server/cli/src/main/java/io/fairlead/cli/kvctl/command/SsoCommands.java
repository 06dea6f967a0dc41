package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.server.common.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl sso} command. */
@Command(name = "sso", description = "Manages the roles of single sign-on groups.")
public final class SsoCommands {
    private static final String GROUP = "The group, exactly as the identity provider names it.";

    private final CommandContext context;

    public SsoCommands(CommandContext context) {
        this.context = context;
    }

    @Command(description = "Gives a role to the members of a group.", footer = "  kvctl sso map team-orders orders")
    void map(
            @Parameters(paramLabel = "GROUP", description = GROUP) String group,
            @Parameters(paramLabel = "ROLE", description = "The role.") String role) {
        AccessApi api = new AccessApi(context);
        api.sendWriteRequest("POST", "/groups", mapping(group, role));
        api.printSingleResult(mapping(group, role), "Group " + group + " has role " + role);
    }

    @Command(description = "Removes a role from a group.", footer = "  kvctl sso unmap team-orders orders")
    void unmap(
            @Parameters(paramLabel = "GROUP", description = GROUP) String group,
            @Parameters(paramLabel = "ROLE", description = "The role.") String role) {
        AccessApi api = new AccessApi(context);
        api.sendWriteRequest(
                "DELETE",
                "/groups?group=" + HttpApiClient.urlEncode(group) + "&role=" + HttpApiClient.urlEncode(role),
                null);
        api.printSingleResult(mapping(group, role), "Role " + role + " is removed from group " + group);
    }

    @Command(description = "Lists the groups that have roles.", footer = "  kvctl sso list")
    void list() {
        AccessApi api = new AccessApi(context);
        JsonNode all = api.get("/groups");
        api.printRows(all, all.path("mappings"), "group", "role");
    }

    @Command(
            description = "Lists the people who have signed in, with their groups and roles.",
            footer = "  kvctl sso users -w table")
    void users() {
        AccessApi api = new AccessApi(context);
        JsonNode all = api.get("/external-users");
        api.printRows(all, all.path("users"), "name", "groups", "roles", "confirmed", "refreshable", "refused");
        // Not a column, because scripts read the released ones.
        all.path("users")
                .valueStream()
                .filter(user -> user.path("suspended").asBoolean()
                        && !user.path("refused").asBoolean())
                .forEach(user -> context.terminal()
                        .warn("Note: " + user.path("name").asText()
                                + " is suspended until the identity provider confirms the person"));
    }

    private static JsonNode mapping(String group, String role) {
        return Json.MAPPER.createObjectNode().put("group", group).put("role", role);
    }
}
