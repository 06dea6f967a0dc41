package io.fairlead.cli.kvctl.cluster;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.adapter.shared.Datacenter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all members share, including those that are added later.
 *
 * @param sans additional hosts for the certificates of the client ports
 * @param datacenter the name for Consul clients; null if an earlier kvctl has set up the cluster without one
 */
public record ClusterSettings(
        String token,
        int clientPort,
        int peerPort,
        int metricsPort,
        List<Host> sans,
        @Nullable String datacenter) {
    public ClusterSettings {
        Objects.requireNonNull(token, "token is missing");
        sans = List.copyOf(sans);
        if (datacenter != null) {
            Datacenter.problemOf(datacenter).ifPresent(problem -> {
                throw new CommandException(CommandException.BAD_OPTION, problem);
            });
        }
        List<Integer> ports = List.of(clientPort, peerPort, metricsPort);
        // The service may not bind privileged ports.
        if (ports.stream()
                        .filter(port -> port >= 1024 && port <= 65_535)
                        .distinct()
                        .count()
                != ports.size()) {
            throw new CommandException(
                    CommandException.BAD_OPTION,
                    "invalid ports " + ports
                            + ": --client-port, --peer-port and --metrics-port must differ, and be 1024 to 65535");
        }
    }

    /** Returns the value of {@code initial-cluster}. */
    public String initialCluster(List<Host> hosts) {
        return hosts.stream()
                .map(host -> host.name() + "=" + host.url(peerPort))
                .collect(Collectors.joining(","));
    }
}
