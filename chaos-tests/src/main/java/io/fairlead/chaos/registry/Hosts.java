package io.fairlead.chaos.registry;

import io.fairlead.server.service.registry.Reachability;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The hosts of the applications: which ports are open, and which hosts the members cannot reach. */
final class Hosts {
    private final RunContext run;
    private final Set<String> openAddresses = new HashSet<>();
    private final Map<String, Long> unreachableUntil = new HashMap<>();

    Hosts(RunContext run) {
        this.run = run;
    }

    void listen(Api.Identity identity) {
        openAddresses.add(identity.address());
    }

    void close(Api.Identity identity) {
        openAddresses.remove(identity.address());
    }

    /** Drops all packets from the members to a host until {@code time}. It replaces an earlier time. */
    void dropPacketsUntil(String host, long time) {
        unreachableUntil.put(host, time);
    }

    /** Returns what a member's connection attempt gets now. When the clients have stopped, no host responds. */
    Reachability connect(String host, int port) {
        if (run.isStopped() || run.now() < unreachableUntil.getOrDefault(host, 0L)) {
            return Reachability.UNKNOWN;
        }
        return openAddresses.contains(host + ":" + port) ? Reachability.CONNECTED : Reachability.REFUSED;
    }

    Reachability connect(Api.Identity identity) {
        return connect(identity.host(), identity.port());
    }
}
