package io.fairlead.server.adapter.consul;

import io.fairlead.server.embedded.process.FreePort;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Runs a real Consul cluster on loopback addresses: a server on the first, and a client agent on each of the others.
 */
public final class RealConsul implements AutoCloseable {
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, InetSocketAddress> agents = new LinkedHashMap<>();
    private String seed = "";

    public static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "consul")));
    }

    /** Starts an agent without waiting for it. The first one is the server. */
    public void startAgent(Path directory, String host, String node, String... options) throws IOException {
        int http = FreePort.next();
        int serf = FreePort.next();
        List<String> command =
                new ArrayList<>(List.of("consul", "agent", "-node", node, "-bind", host, "-client", host));
        // Without check_update_interval=0s, a check's new output would take minutes to reach the catalog.
        command.addAll(List.of(
                "-hcl",
                "disable_update_check=true disable_coordinates=true check_update_interval=\"0s\" connect{enabled=false}"
                        + " ports{http=%d dns=-1 grpc=-1 serf_lan=%d serf_wan=-1 server=%d}"
                                .formatted(http, serf, FreePort.next())));
        command.addAll(List.of(options));
        if (seed.isEmpty()) {
            seed = host + ":" + serf;
            command.add("-dev");
        } else {
            command.addAll(List.of(
                    "-retry-join",
                    seed,
                    "-retry-interval",
                    "100ms",
                    "-data-dir",
                    directory.resolve(host).toString()));
        }
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(host + ".log").toFile())
                .start());
        agents.put(host, new InetSocketAddress(host, http));
    }

    public InetSocketAddress agentAddressOf(String host) {
        return Objects.requireNonNull(agents.get(host));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
