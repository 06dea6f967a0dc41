package io.fairlead.server.settings;

import io.fairlead.server.HostPort;
import io.fairlead.server.StartException;
import io.fairlead.server.common.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The command line of {@code etcd gateway start}. As in etcd, flags may also come before {@code start}.
 *
 * @param retryDelay how long an endpoint is avoided after a failed connection
 */
public record GatewayOptions(HostPort listen, List<HostPort> endpoints, Duration retryDelay) {
    public static final String HELP = """
            Usage: etcd gateway start [FLAG...]

            Runs a TCP proxy that forwards each client connection to one of the members.

              --listen-addr HOST:PORT     Address to listen on (default 127.0.0.1:23790).
              --endpoints HOST:PORT,...   Client addresses or URLs of the members (default 127.0.0.1:2379).
              --retry-delay DURATION      Time for which an endpoint is avoided after a failed connection (default 1m).
            """;

    /**
     * Parses the arguments after {@code gateway}.
     *
     * @throws StartException if they are invalid
     */
    public static GatewayOptions parse(List<String> arguments) {
        String listen = "127.0.0.1:23790";
        List<HostPort> endpoints = new ArrayList<>();
        Duration retryDelay = Duration.ofMinutes(1);
        List<String> commands = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String[] flag = rest.next().split("=", 2);
            switch (flag[0]) {
                case "--listen-addr" -> listen = valueOf(flag, rest);
                case "--endpoints" -> {
                    for (String endpoint : valueOf(flag, rest).split(",", -1)) {
                        endpoints.add(address(flag[0], endpoint.strip()));
                    }
                }
                case "--retry-delay" ->
                    retryDelay = Durations.parseUnsigned(valueOf(flag, rest))
                            .orElseThrow(() -> new UsageException("--retry-delay must be a duration such as 30s"));
                case "--discovery-srv", "--discovery-srv-name", "--insecure-discovery", "--trusted-ca-file" ->
                    throw new UsageException(
                            flag[0] + " is for DNS discovery, which is not supported: list the members in --endpoints");
                default -> commands.add(flag[0]);
            }
        }
        if (!commands.remove("start") || !commands.isEmpty()) {
            throw new UsageException(
                    (commands.isEmpty() ? "the command is missing" : "unknown argument '" + commands.get(0) + "'")
                            + "; see 'etcd gateway --help'");
        }
        return new GatewayOptions(
                address("--listen-addr", listen),
                endpoints.isEmpty() ? List.of(address("--endpoints", "127.0.0.1:2379")) : List.copyOf(endpoints),
                retryDelay);
    }

    private static String valueOf(String[] flag, Iterator<String> rest) {
        if (flag.length == 1 && !rest.hasNext()) {
            throw new UsageException(flag[0] + " needs a value");
        }
        return flag.length == 1 ? rest.next() : flag[1];
    }

    /** The scheme makes no difference, because TLS passes through the gateway. */
    private static HostPort address(String flag, String text) {
        try {
            HostPort address = HostPort.parse(text.contains("://") ? text : "http://" + text);
            if (address.isUnixSocket()) {
                throw new UsageException(flag + ": '" + text + "' is a Unix socket, but the gateway supports only TCP");
            }
            return address;
        } catch (IllegalArgumentException e) {
            throw new UsageException(flag + ": '" + text + "' " + e.getMessage());
        }
    }
}
