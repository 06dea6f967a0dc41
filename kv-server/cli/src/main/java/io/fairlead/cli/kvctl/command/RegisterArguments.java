package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code kvctl service register}. */
final class RegisterArguments extends ServiceRef {
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([0-9a-fA-F:.%\\w]+)]|([^:/\\s\\[\\]]+)):(\\d{1,5})");

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "The address that callers use.")
    String address = "";

    @Option(names = "--id", paramLabel = "ID", description = "The ID of the instance. Default: its address.")
    @Nullable String id;

    @Option(names = "--secure", description = "The port uses TLS.")
    boolean isSecure;

    @Option(names = "--weight", paramLabel = "WEIGHT", description = "The relative share of requests. Default: 1.")
    double weight = 1;

    @Option(names = "--zone", paramLabel = "NAME", description = "The availability zone.")
    String zone = "";

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "A metadata entry. May be repeated.")
    Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            converter = GoDurationConverter.class,
            description = "Remove the instance unless it is registered again, or sends a heartbeat, within this time.")
    Duration ttl = Duration.ZERO;

    @Option(names = "--check-http", paramLabel = "PATH", description = "Probe this path of the instance with HTTP.")
    @Nullable String checkPath;

    @Option(names = "--check-tcp", description = "Probe the port with a TCP connection.")
    boolean checksPort;

    void register(RegistryApi api) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches()) {
            throw CommandException.badArguments(
                    "invalid address '" + address + "': write it as 10.0.0.5:8080 or [::1]:8080");
        }
        if (checksPort && checkPath != null) {
            throw CommandException.badArguments("use either --check-http or --check-tcp");
        }
        ObjectNode body = Json.MAPPER
                .createObjectNode()
                .put("host", parts.group(1) == null ? parts.group(2) : parts.group(1))
                .put(isSecure ? "securePort" : "port", Integer.parseInt(parts.group(3)))
                .put("weight", weight)
                .put("zone", zone)
                .put("ttlSeconds", (ttl.toMillis() + 999) / 1000);
        body.set("metadata", Json.MAPPER.valueToTree(metadata));
        if (checkPath != null) {
            body.putObject("check").put("kind", "http").put("path", checkPath);
        } else if (checksPort) {
            body.putObject("check").put("kind", "tcp");
        }
        api.changeInstances(
                this,
                List.of(id == null ? address : id),
                new RegistryApi.Change(
                        "Registered",
                        "PUT",
                        "",
                        "",
                        body,
                        weight == 0 ? one -> !one.path("overrides").has("weight") : null),
                true);
    }
}
