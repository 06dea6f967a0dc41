package io.fairlead.cli.kvctl.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.fairlead.cli.kvctl.client.Endpoint;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.common.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Serves a bridge's metrics. Their labels are the validated names of the sides, so nothing needs escaping. */
public final class BridgeMetrics implements AutoCloseable {
    private final HttpServer server;

    public BridgeMetrics(Endpoint address, Supplier<String> metrics) {
        try {
            server = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandException(
                    CommandException.BAD_OPTION, "cannot listen on --metrics-addr " + address + ": " + e.getMessage());
        }
        server.createContext("/metrics", exchange -> {
            try (exchange) {
                byte[] body = metrics.get().getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.setExecutor(DaemonThreads.pool("bridge-metrics", 4, 60, 16));
        server.start();
    }

    static String format(BridgeStatus status, List<Round> rounds, boolean isActive, boolean isComplete, long writes) {
        String peer = "peer=\"" + status.peer() + "\"";
        Map<String, Integer> findings = new TreeMap<>();
        status.counts().forEach((kind, count) -> findings.put(peer + ",kind=\"" + kind + "\"", count));
        Map<String, Integer> instances = new TreeMap<>();
        rounds.forEach(round -> round.instanceCounts()
                .forEach((labels, count) -> instances.merge(peer + "," + labels, count, Integer::sum)));
        return family("active", "Whether this process has the lock.", Map.of(peer, isActive ? 1 : 0))
                + family(
                        "can_switch_off",
                        "Whether the peer is no longer needed.",
                        Map.of(peer, isActive && isComplete && status.canSwitchOff() ? 1 : 0))
                + family("findings", "Lines of the status.", findings)
                + family("instances", "Originals and copies on each side.", instances)
                + family("writes_total", "Instances, documents and keys written or removed.", Map.of(peer, writes));
    }

    private static String family(String suffix, String help, Map<String, ? extends Number> samples) {
        String name = "fairlead_bridge_" + suffix;
        StringBuilder text = new StringBuilder("# HELP " + name + " " + help + "\n# TYPE " + name
                + (suffix.endsWith("_total") ? " counter\n" : " gauge\n"));
        samples.forEach((labels, value) -> text.append(name + "{" + labels + "} " + value + "\n"));
        return text.toString();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
