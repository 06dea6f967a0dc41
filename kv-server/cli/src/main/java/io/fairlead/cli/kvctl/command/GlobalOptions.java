package io.fairlead.cli.kvctl.command;

import io.fairlead.cli.kvctl.client.ClientTlsConfig;
import io.fairlead.cli.kvctl.client.ClusterClient;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.client.SrvDiscovery;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.PasswordPrompt;
import io.fairlead.cli.kvctl.output.Terminal;
import java.io.File;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that every command accepts, before or after its name. */
public final class GlobalOptions {
    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            split = ",",
            paramLabel = "HOST:PORT,...",
            hideParamSyntax = true,
            defaultValue = "127.0.0.1:2379",
            description = "Client addresses of the members. If one does not respond, the next is tried. Default:"
                    + " 127.0.0.1:2379.")
    List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--discovery-srv",
            scope = ScopeType.INHERIT,
            paramLabel = "DOMAIN",
            description = "Discover the members from the DNS SRV records of this domain instead of using --endpoints.")
    @Nullable String domain;

    @Option(
            names = "--discovery-srv-name",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME",
            defaultValue = "",
            description = "Suffix of the SRV service name, which selects one of several clusters in the"
                    + " --discovery-srv domain.")
    String cluster = "";

    @Option(
            names = "--insecure-discovery",
            scope = ScopeType.INHERIT,
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            paramLabel = "true|false",
            description = "Also accept SRV records of endpoints without TLS. Default: true.")
    boolean insecureDiscovery = true;

    @Option(
            names = {"-w", "--write-out"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            defaultValue = "simple",
            description = "Output format: simple, table, json, fields or protobuf. Default: simple.")
    String outputFormat = "simple";

    @Option(names = "--hex", scope = ScopeType.INHERIT, description = "Print keys, values and IDs in hexadecimal.")
    boolean hex;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME[:PASSWORD]",
            description = "User to authenticate as. Prompts for the password if none is given.")
    @Nullable String user;

    @Option(
            names = "--password",
            scope = ScopeType.INHERIT,
            paramLabel = "PASSWORD",
            description = "Password of the user in --user.")
    @Nullable String password;

    @Option(
            names = "--token",
            scope = ScopeType.INHERIT,
            paramLabel = "TOKEN",
            description = "API token to authenticate with, instead of --user. Prefer the environment variable"
                    + " KVCTL_TOKEN, because other users of this machine can see arguments.")
    @Nullable String token;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "File with the API token. It is read for each request, so the token can be rotated.")
    @Nullable Path tokenFile;

    @Option(
            names = "--cacert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "CA certificates for verifying the members' TLS certificates.")
    @Nullable File caFile;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Client certificate for mutual TLS. Requires --key.")
    @Nullable File certificate;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Private key of the client certificate in --cert.")
    @Nullable File key;

    @Option(
            names = "--insecure-skip-tls-verify",
            scope = ScopeType.INHERIT,
            description = "Do not verify the members' TLS certificates. Insecure: an attacker on the network can read"
                    + " and modify all traffic.")
    boolean skipsTlsVerification;

    @Option(
            names = "--insecure-transport",
            scope = ScopeType.INHERIT,
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            paramLabel = "true|false",
            description = "If true, endpoints that have no URL scheme use no TLS, unless --cacert or --cert is set."
                    + " If false, they use TLS. Default: true.")
    boolean insecureTransport = true;

    @Option(
            names = "--dial-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "2s",
            converter = GoDurationConverter.class,
            description = "Timeout for connecting to a member. Default: 2s.")
    Duration dialTimeout = Duration.ofSeconds(2);

    @Option(
            names = "--command-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = GoDurationConverter.class,
            description = "Timeout for each request, except for long-running ones such as watch and lock. Default: 5s;"
                    + " 10m for defrag.")
    Duration commandTimeout = Duration.ofSeconds(5);

    @Option(
            names = "--keepalive-time",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "2s",
            converter = GoDurationConverter.class,
            description = "Interval between keepalive pings. Default: 2s.")
    Duration keepAliveTime = Duration.ofSeconds(2);

    @Option(
            names = "--keepalive-timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            defaultValue = "6s",
            converter = GoDurationConverter.class,
            description = "Close the connection if a keepalive ping gets no response within this time. Default: 6s.")
    Duration keepAliveTimeout = Duration.ofSeconds(6);

    @Option(
            names = {"--max-request-bytes", "--max-recv-bytes"},
            scope = ScopeType.INHERIT,
            hidden = true,
            description = "Accepted for compatibility with etcdctl and ignored: kvctl has no size limit.")
    long limit;

    @Option(
            names = "--debug",
            scope = ScopeType.INHERIT,
            description = "Print the method and endpoint of each request to standard error.")
    boolean debug;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show help and examples for the command.")
    boolean help;

    SavedSessions savedSessions = new SavedSessions(Map.of());

    /** Returns whether an option is a global option. */
    public static boolean isGlobal(OptionSpec option) {
        return option.userObject() instanceof Field field && field.getDeclaringClass() == GlobalOptions.class;
    }

    /** Builds the client's connection settings from the options. May prompt for a password. */
    ClusterClient.Config clientConfig(Terminal terminal) {
        return savedSessions.addTo(explicitConfig(terminal), terminal);
    }

    /** Like {@link #clientConfig}, but ignores the sessions of {@code kvctl login}. */
    ClusterClient.Config explicitConfig(Terminal terminal) {
        String apiToken = apiToken();
        return new ClusterClient.Config(
                        resolveEndpoints().stream()
                                .map(String::strip)
                                .map(Endpoint::parse)
                                .toList(),
                        new ClientTlsConfig(caFile, certificate, key, skipsTlsVerification, !insecureTransport),
                        credentials(terminal),
                        apiToken,
                        dialTimeout,
                        commandTimeout,
                        keepAliveTime,
                        keepAliveTimeout,
                        debug ? terminal::warn : call -> {})
                .withTokenFile("--token-file", tokenFile);
    }

    private List<String> resolveEndpoints() {
        return domain == null || domain.isEmpty()
                ? endpoints
                : new SrvDiscovery(domain, cluster, insecureDiscovery).discoverEndpoints(SrvDiscovery.SYSTEM);
    }

    private @Nullable String apiToken() {
        if (token == null || token.isBlank()) {
            return null;
        }
        if (user != null && !user.isEmpty()) {
            throw CommandException.badArguments(
                    "both a user and an API token are set: use either --user (KVCTL_USER, ETCDCTL_USER) or --token (KVCTL_TOKEN)");
        }
        String value = token.strip();
        if (!value.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "invalid API token: it must be printable ASCII without spaces");
        }
        return value;
    }

    private ClusterClient.@Nullable Credentials credentials(Terminal terminal) {
        if (user == null || user.isEmpty()) {
            return null;
        }
        if (password != null && !password.isEmpty()) {
            return new ClusterClient.Credentials(user, password);
        }
        int colon = user.indexOf(':');
        return colon < 0
                ? new ClusterClient.Credentials(user, PasswordPrompt.read(terminal, "Password: "))
                : new ClusterClient.Credentials(user.substring(0, colon), user.substring(colon + 1));
    }
}
