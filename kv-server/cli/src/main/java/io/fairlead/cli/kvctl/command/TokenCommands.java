package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.server.auth.ApiTokens;
import io.fairlead.server.common.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the {@code kvctl token} command. */
@Command(name = "token", description = "Manages API tokens, which are long-lived credentials for programs.")
public final class TokenCommands {
    /**
     * The read limit for an imported token. It exceeds the longest valid token, so the server rejects truncated input.
     */
    private static final int MAX_INPUT_BYTES = 4096;

    private final CommandContext context;

    public TokenCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            description = "Creates an API token and prints it. The cluster stores only its hash, so it cannot be shown"
                    + " again. Without --role and --for-user, it is a personal token that acts as you.",
            footer = {
                "  kvctl token create orders-prod --role orders --ttl 90d",
                "  kvctl token create laptop --ttl 30d",
                "  kvctl token create legacy --role orders --from-file consul.token"
            })
    void create(
            @Parameters(index = "0", paramLabel = "NAME", description = "The name of the token.") String name,
            @Parameters(index = "1..*", arity = "0..*", hidden = true) @Nullable List<String> unexpected,
            @Option(names = "--role", paramLabel = "ROLE", description = "The role that the token has.") @Nullable String role,
            @Option(names = "--for-user", paramLabel = "USER", description = "The user that the token acts as.")
                    @Nullable String user,
            @Option(
                            names = "--namespace",
                            paramLabel = "NAMESPACE",
                            description =
                                    "The namespace of Eureka and Consul requests that name none. Default: public.")
                    @Nullable String namespace,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            description = "The group of those requests. Default: DEFAULT_GROUP.")
                    @Nullable String group,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            description = "The lifetime of the token, such as 90d or 720h. Default: no expiry.")
                    @Nullable String ttl,
            @Option(
                            names = "--pipeline",
                            description =
                                    "With --role: its change requests count as yours, and need one approval instead of two. Keep it from the approvers.")
                    boolean isPipeline,
            @Option(
                            names = "--from-file",
                            paramLabel = "FILE",
                            description = "Import an existing value, such as a Consul token, from a file. With -, read"
                                    + " it from standard input.")
                    @Nullable String file) {
        if (unexpected != null && !unexpected.isEmpty()) {
            throw CommandException.badArguments(
                    "expected only the NAME of the token\n  to import a value, use --from-file; other users of this"
                            + " machine can see arguments");
        }
        if (role != null && user != null) {
            throw CommandException.badArguments("a token needs either --role ROLE or --for-user USER");
        }
        AccessApi api = new AccessApi(context);
        // The value is chosen here, so that a retry after a lost response creates the same token.
        String value = file == null ? ApiTokens.generate() : readTokenFile(file);
        ObjectNode request = Json.MAPPER
                .createObjectNode()
                .put("name", name)
                .put("role", role)
                .put("user", user)
                .put("ttl", ttl)
                .put("token", value);
        // Members of earlier releases refuse these fields, even if they are null.
        if (namespace != null || group != null) {
            request.put("namespace", namespace).put("group", group);
        }
        if (isPipeline) {
            request.put("pipeline", true);
        }
        if (file != null) {
            api.printSingleResult(api.sendWriteRequest("POST", "/tokens", request), "Token " + name + " imported");
            return;
        }
        JsonNode created = api.sendWriteRequest(
                "POST",
                "/tokens",
                request,
                "if 'kvctl token list' shows that the token is new, revoke it and create it again");
        ObjectNode result = Json.MAPPER.createObjectNode();
        created.forEachEntry(result::set);
        api.printSingleResult(result.put("token", value), value);
    }

    private String readTokenFile(String file) {
        try (InputStream in = file.equals("-") ? context.terminal().in() : Files.newInputStream(Path.of(file))) {
            String text = new String(in.readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8);
            String value = text.replace("\uFEFF", "").strip(); // Editors on Windows add a byte order mark.
            if (value.isEmpty()) {
                throw new CommandException(CommandException.BAD_INPUT, "the input of --from-file is empty");
            }
            return value;
        } catch (NoSuchFileException e) {
            // Do not print the file name, because the user may have passed the token itself.
            throw new CommandException(
                    CommandException.BAD_OPTION,
                    "--from-file: no such file; give a file that contains the token, or -");
        } catch (IOException e) {
            throw new CommandException(CommandException.BAD_OPTION, "--from-file: " + FileErrors.describe(e));
        }
    }

    @Command(
            description = "Lists the API tokens that you may revoke, without their values.",
            footer = "  kvctl token list")
    void list() {
        AccessApi api = new AccessApi(context);
        JsonNode all = api.get("/tokens");
        List<String> columns = new ArrayList<>(List.of("name", "role", "user", "created", "expires"));
        if (all.findValue("creator") != null) {
            columns.add("creator");
        }
        if (all.findValue("namespace") != null) {
            columns.addAll(List.of("namespace", "group"));
        }
        columns.add("last used");
        if (all.findValue("pipeline") != null) {
            columns.add("pipeline");
        }
        api.printRows(
                all,
                all.path("tokens").valueStream().map(TokenCommands::tokenRow).toList(),
                columns.toArray(String[]::new));
    }

    private static JsonNode tokenRow(JsonNode token) {
        String expires = token.path("expires").asText("never");
        return token.<ObjectNode>deepCopy()
                .put("pipeline", token.has("pipeline") ? "pipeline" : "")
                .put("last used", token.path("lastUsed").asText("no recorded use"))
                .put("expires", token.path("expired").asBoolean() ? expires + " (expired)" : expires);
    }

    @Command(
            description = "Revokes an API token. Its watches, leases, locks and instances with a TTL end with it.",
            footer = "  kvctl token revoke orders-prod")
    void revoke(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "The name of the token.") @Nullable String name,
            @Option(names = "--self", description = "Revoke the token in KVCTL_TOKEN or --token.") boolean isSelf) {
        if (isSelf == (name != null)) {
            throw CommandException.badArguments("give either the NAME of a token or --self");
        }
        AccessApi api = new AccessApi(context);
        if (name == null) {
            api.sendWriteRequest("DELETE", "/self/token", null);
            api.printSingleResult(Json.MAPPER.createObjectNode().put("revoked", true), "Token revoked");
            return;
        }
        api.sendWriteRequest("DELETE", "/tokens/" + AccessApi.encodePathSegment("NAME", name), null);
        api.printSingleResult(Json.MAPPER.createObjectNode().put("name", name), "Token " + name + " revoked");
    }
}
