package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands for sign-in sessions. */
public final class LoginCommands {
    static final String SESSION = "/auth/v1/session";

    private final CommandContext context;
    private final SavedSessions saved;

    public LoginCommands(CommandContext context) {
        this.context = context;
        this.saved = context.options().savedSessions;
    }

    /** Implements {@code kvctl login}. */
    @Command(
            name = "login",
            description =
                    "Signs in, and saves the session in ~/.config/fairlead/sessions. Later commands for this cluster"
                            + " use it unless --user or --token is set.",
            footer = {"  kvctl login", "  kvctl login alice", "  kvctl login alice < password.txt"})
    public final class Login implements Runnable {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description = "The user to sign in as, with a password. Omit it for single sign-on.")
        @Nullable String name;

        @Override
        public void run() {
            var unused = saved.directory(); // Fails before a session exists that could not be saved.
            if (name != null) {
                context.options().user = name;
                context.options().token = null;
            }
            ClusterClient.Config given = context.options().explicitConfig(context.terminal());
            ClusterClient.Config config = given.with(given.endpoints(), null);
            AccessApi api = new AccessApi(context, config);
            ObjectNode session = signIn(given, new HttpApiClient(config)).deepCopy();
            String token = session.path("token").asText();
            filesFor(config.with(config.endpoints(), token)).forEach(file -> saved.save(file, token));
            api.printSingleResult(
                    session.retain("user", "expires"),
                    "Signed in as " + session.path("user").asText() + " until "
                            + session.path("expires").asText());
            for (String variable : List.of("USER", "TOKEN")) {
                if (!Objects.requireNonNullElse(context.prefixedEnvironmentVariable(variable), "")
                        .isEmpty()) {
                    context.terminal()
                            .warn("Note: the session is not used while KVCTL_" + variable + " or ETCDCTL_" + variable
                                    + " is set");
                }
            }
        }
    }

    private JsonNode signIn(ClusterClient.Config given, HttpApiClient http) {
        ClusterClient.Credentials user = given.user();
        if (user == null && given.apiToken() == null) {
            return DeviceLogin.signIn(http, context.terminal());
        }
        return http.send(
                "POST",
                SESSION,
                Json.MAPPER
                        .createObjectNode()
                        .put("name", user == null ? "" : user.name())
                        .put("password", user == null ? given.apiToken() : withoutFileMarks(user.password())));
    }

    /**
     * Includes the other members if the cluster was reached at an address that it advertises. Otherwise, as with port
     * forwarding, its addresses may belong to something else on this side.
     */
    private Set<Path> filesFor(ClusterClient.Config config) {
        Set<Path> files = new HashSet<>();
        config.endpoints().forEach(endpoint -> files.add(saved.fileOf(config, endpoint)));
        Endpoint first = config.endpoints().get(0);
        try {
            List<Path> advertised = new HttpApiClient(config)
                            .send("POST", "/v3/cluster/member/list", Json.MAPPER.createObjectNode())
                            .findValues("clientURLs")
                            .stream()
                            .flatMap(JsonNode::valueStream)
                            .map(JsonNode::asText)
                            .filter(url -> url.startsWith(config.tls().usesTls(first) ? "https:" : "http"))
                            .map(Endpoint::parse)
                            .filter(member -> isLocal(member) == isLocal(first))
                            .map(member -> saved.fileOf(config, member))
                            .toList();
            if (!Collections.disjoint(files, advertised)) {
                files.addAll(advertised);
            }
        } catch (CommandException e) {
            context.terminal()
                    .warn("Note: the session is saved only for --endpoints, because the members could not be listed");
        }
        return files;
    }

    /** A password that is piped from a file written on Windows has a carriage return, and maybe a byte order mark. */
    private static String withoutFileMarks(String password) {
        return password.replaceAll("^\uFEFF|\r$", "");
    }

    private static boolean isLocal(Endpoint endpoint) {
        return endpoint.host().matches("localhost|(127|0)\\.[0-9.]+|\\[::1?]");
    }

    /** Implements {@code kvctl logout}. */
    @Command(
            name = "logout",
            description = "Ends the session that kvctl login has saved for the endpoints.",
            footer = {"  kvctl logout"})
    public final class Logout implements Runnable {

        @Override
        public void run() {
            context.options().user = null; // No password is needed.
            ClusterClient.Config config = context.options().explicitConfig(context.terminal());
            AccessApi api = new AccessApi(context, config);
            Map<String, List<Endpoint>> found = saved.find(config);
            found.keySet().forEach(saved::remove);
            try {
                found.forEach((token, endpoints) ->
                        new HttpApiClient(config.with(endpoints, token)).send("DELETE", SESSION, null));
            } catch (CallException e) {
                throw new CommandException(
                        e.exitCode(),
                        e.getMessage()
                                + "\n  the session was deleted on this machine, but the cluster may keep it until it expires");
            }
            api.printSingleResult(
                    Json.MAPPER.createObjectNode().put("signedOut", !found.isEmpty()),
                    found.isEmpty() ? "No session is saved for " + config.endpoints() : "Signed out");
        }
    }

    /** Implements {@code kvctl whoami}. */
    @Command(
            name = "whoami",
            description = "Shows the user that commands act as, and its roles.",
            footer = {"  kvctl whoami"})
    public final class Whoami implements Runnable {

        @Override
        public void run() {
            AccessApi api = new AccessApi(context);
            ObjectNode self = api.get("/self").deepCopy();
            String user = self.path("user").asText();
            String roles =
                    self.path("roles").valueStream().map(JsonNode::asText).collect(Collectors.joining(" "));
            api.printSingleResult(
                    self.retain("user", "roles"),
                    user.isEmpty() ? "Authentication is not enabled" : "User: " + user + "\nRoles: " + roles);
        }
    }

    /** Implements {@code kvctl user sessions}. */
    @Command(
            name = "sessions",
            description = "Lists the sign-in sessions of a user.",
            footer = {"  kvctl user sessions alice"})
    public final class ListSessions implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        String name = "";

        @Override
        public void run() {
            AccessApi api = new AccessApi(context);
            JsonNode all = api.get(sessionsOf(name));
            api.printRows(all, all.path("sessions"), "address", "created", "expires");
        }
    }

    /** Implements {@code kvctl user end-sessions}. */
    @Command(
            name = "end-sessions",
            description = "Signs a user out everywhere. The password and API tokens stay valid.",
            footer = {"  kvctl user end-sessions alice"})
    public final class EndSessions implements Runnable {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        String name = "";

        @Override
        public void run() {
            AccessApi api = new AccessApi(context);
            api.sendWriteRequest("DELETE", sessionsOf(name), null);
            api.printSingleResult(Json.MAPPER.createObjectNode().put("user", name), "Sessions of " + name + " ended");
        }
    }

    private static String sessionsOf(String user) {
        return "/users/" + AccessApi.encodePathSegment("NAME", user) + "/sessions";
    }
}
