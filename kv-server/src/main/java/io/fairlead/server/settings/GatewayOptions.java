package io.fairlead.server.settings;

import io.fairlead.server.HostPort;
import io.fairlead.server.StartException;
import io.fairlead.server.common.Durations;
import io.fairlead.server.tls.KeyFiles;
import io.fairlead.server.tls.OptionFile;
import io.fairlead.server.transport.TcpGateway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The command line of {@code gateway start}. As in etcd, flags may also come before {@code start}. */
public final class GatewayOptions {
    private static final String HELP = """
             gateway start [FLAG...]

            Runs a TCP proxy that forwards each client connection to a member that is ready.

              --listen-addr HOST:PORT     Address to listen on (default 127.0.0.1:23790).
              --endpoints HOST:PORT,...   Client addresses or URLs of the members (default 127.0.0.1:2379).
              --readiness-endpoints HOST:PORT,...
                                          Where to check /readyz for each endpoint (default: the endpoint itself).
              --cert-file FILE            Client certificate for the checks, if the members require one.
              --key-file FILE             Key of that certificate.
              --trusted-ca-file FILE      CAs that verify the members in the checks (default: no verification).
              --retry-delay DURATION      Longest time between checks of an endpoint that rejects them (default 1m).
            """;

    private GatewayOptions() {}

    /** The output of {@code gateway --help}. */
    public static String help(Program program) {
        return "Usage: " + program.label() + HELP;
    }

    /**
     * Parses the arguments after {@code gateway}.
     *
     * @throws StartException if they are invalid
     */
    public static TcpGateway.Config parse(List<String> arguments) {
        String listen = "127.0.0.1:23790";
        List<HostPort> endpoints = new ArrayList<>();
        List<HostPort> readiness = new ArrayList<>();
        String certificate = "";
        String key = "";
        String authorities = "";
        Duration retryDelay = Duration.ofMinutes(1);
        List<String> commands = new ArrayList<>();
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String[] flag = rest.next().split("=", 2);
            switch (flag[0]) {
                case "--listen-addr" -> listen = valueOf(flag, rest);
                case "--endpoints" -> endpoints.addAll(addresses(flag, rest));
                case "--readiness-endpoints" -> readiness.addAll(addresses(flag, rest));
                case "--cert-file" -> certificate = valueOf(flag, rest);
                case "--key-file" -> key = valueOf(flag, rest);
                case "--trusted-ca-file" -> authorities = valueOf(flag, rest);
                case "--retry-delay" ->
                    retryDelay = Durations.parseUnsigned(valueOf(flag, rest))
                            .orElseThrow(() -> new UsageException("--retry-delay must be a duration such as 30s"));
                case "--discovery-srv", "--discovery-srv-name", "--insecure-discovery" ->
                    throw new UsageException(
                            flag[0] + " is for DNS discovery, which is not supported: list the members in --endpoints");
                default -> commands.add(flag[0]);
            }
        }
        if (!commands.remove("start") || !commands.isEmpty()) {
            throw new UsageException(
                    (commands.isEmpty() ? "the command is missing" : "unknown argument '" + commands.get(0) + "'")
                            + "; see 'gateway --help'");
        }
        if (endpoints.isEmpty()) {
            endpoints.add(address("--endpoints", "127.0.0.1:2379"));
        }
        if (!readiness.isEmpty() && readiness.size() != endpoints.size()) {
            throw new UsageException(
                    "--readiness-endpoints needs one address for each of --endpoints, in the same order");
        }
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new UsageException("--cert-file and --key-file must be given together");
        }
        return new TcpGateway.Config(
                address("--listen-addr", listen),
                List.copyOf(endpoints),
                List.copyOf(readiness.isEmpty() ? endpoints : readiness),
                retryDelay,
                new KeyFiles(new OptionFile("cert-file", certificate), new OptionFile("key-file", key)),
                new OptionFile("trusted-ca-file", authorities));
    }

    private static List<HostPort> addresses(String[] flag, Iterator<String> rest) {
        return Stream.of(valueOf(flag, rest).split(",", -1))
                .map(text -> address(flag[0], text.strip()))
                .toList();
    }

    private static String valueOf(String[] flag, Iterator<String> rest) {
        if (flag.length == 1 && !rest.hasNext()) {
            throw new UsageException(flag[0] + " needs a value");
        }
        return flag.length == 1 ? rest.next() : flag[1];
    }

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
