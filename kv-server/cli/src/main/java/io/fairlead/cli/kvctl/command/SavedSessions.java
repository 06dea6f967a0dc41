package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.cluster.PrivateFiles;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.file.FileErrors;
import io.fairlead.cli.kvctl.file.TempPath;
import io.fairlead.cli.kvctl.output.Terminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of {@code kvctl login}. There is one file for each scheme, host and port, so that a token is not sent to
 * another cluster, or without TLS if it was obtained with TLS.
 */
final class SavedSessions {
    private final Map<String, String> environment;
    private ClusterClient.@Nullable Config used;

    SavedSessions(Map<String, String> environment) {
        this.environment = environment;
    }

    private @Nullable Path findDirectory() {
        for (String name : List.of("XDG_CONFIG_HOME", "HOME", "USERPROFILE")) {
            String base = environment.getOrDefault(name, "");
            if (!base.isEmpty()) {
                try {
                    return Path.of(base, name.startsWith("XDG") ? "" : ".config", "fairlead", "sessions");
                } catch (InvalidPathException e) {
                    return null; // The locale cannot encode the path. Commands that need no session must still work.
                }
            }
        }
        return null;
    }

    Path directory() {
        Path directory = findDirectory();
        if (directory == null) {
            throw new CommandException(
                    CommandException.FAILED, "there is no directory for sessions: set HOME or XDG_CONFIG_HOME");
        }
        return directory;
    }

    Path fileOf(ClusterClient.Config config, Endpoint endpoint) {
        return directory()
                .resolve((config.tls().usesTls(endpoint) ? "https_" : "http_")
                        + HttpApiClient.urlEncode(endpoint.host().toLowerCase(Locale.ROOT)) + "_" + endpoint.port());
    }

    /** Returns the saved tokens, each with those of the configured endpoints that it was saved for. */
    Map<String, List<Endpoint>> find(ClusterClient.Config config) {
        Map<String, List<Endpoint>> found = new LinkedHashMap<>();
        Path directory = findDirectory();
        if (directory != null && Files.isDirectory(directory)) {
            for (Endpoint endpoint : config.endpoints()) {
                String token = read(fileOf(config, endpoint));
                if (token.matches("[!-~]+")) {
                    found.computeIfAbsent(token, any -> new ArrayList<>()).add(endpoint);
                }
            }
        }
        return found;
    }

    /** Adds the saved token to settings without credentials, if it belongs to all of their endpoints. */
    ClusterClient.Config addTo(ClusterClient.Config config, Terminal terminal) {
        Map<String, List<Endpoint>> found =
                config.user() == null && config.apiToken() == null ? find(config) : Map.of();
        if (found.containsValue(config.endpoints())) {
            used = config.with(config.endpoints(), found.keySet().iterator().next());
            return used;
        }
        if (!found.isEmpty()) {
            terminal.warn(
                    "Note: the saved session is not used, because it covers only some endpoints; run 'kvctl login' with all of them");
        }
        return config;
    }

    /** Returns an error message, or else why the saved session has ended if that caused the error. */
    String explain(String error) {
        if (used == null || !(error.contains("invalid auth token") || error.contains("permission denied"))) {
            return error;
        }
        try {
            String state = new HttpApiClient(used)
                    .send("GET", LoginCommands.SESSION, null)
                    .path("state")
                    .asText();
            return state.equals("active")
                    ? error
                    : "your session has ended: "
                            + (state.equals("unknown") ? "the cluster does not know it" : state.replace('_', ' '))
                            + "\n  run 'kvctl login' again, or 'kvctl logout'";
        } catch (CallException e) {
            return error;
        }
    }

    void save(Path file, String token) {
        try (TempPath draft = new TempPath(file.resolveSibling(".kvctl-" + UUID.randomUUID()))) {
            PrivateFiles.write(draft.path(), token + "\n");
            draft.moveTo(file);
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    void remove(String token) {
        try (Stream<Path> files = Files.list(directory())) {
            for (Path file : files.filter(each -> read(each).equals(token)).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw failure("delete", directory(), e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.isRegularFile(file)
                    ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                    : "";
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    private static CommandException failure(String action, Path path, IOException cause) {
        return new CommandException(
                CommandException.FAILED,
                "cannot " + action + " the session in " + path + ": " + FileErrors.describe(cause));
    }
}
