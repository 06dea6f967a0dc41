package io.fairlead.server.service.healthcheck;

import io.fairlead.server.service.registry.CheckSpec;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegistryLimits;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Probes instances: over the network in a server, or simulated. <b>Threads:</b> one; closed after that thread has stopped. */
@FunctionalInterface
public interface InstanceProbe extends AutoCloseable {
    /** Probes once, within the check's timeout. The stage fails only if this member could not try, which says nothing about the instance. */
    CompletionStage<ProbeResult> probe(Instance instance, CheckSpec check);

    /** How many probes may run at the same time. */
    default int capacity() {
        return RegistryLimits.MIN_PROBES;
    }

    /** Whether to test the connection to a silent instance on a host. */
    default boolean testsConnectionTo(String host) {
        return true;
    }

    @Override
    default void close() {}

    /** Probes over the network, at the addresses that {@code filter} allows. */
    static InstanceProbe network(ProbeAddressFilter filter, MemberPorts members, boolean testsConnections) {
        // The build sets this, because tests register addresses that they do not own.
        boolean onlyLoopback = Boolean.getBoolean("fairlead.connectOnlyToLoopback");
        return new InstanceProbe() {
            // Created when it is first needed, since many clusters have no probed checks.
            private @Nullable NetworkProbe network;

            private NetworkProbe network() {
                if (network == null) {
                    network = new NetworkProbe(filter, members::resolve, InetAddress::getAllByName);
                }
                return network;
            }

            @Override
            public CompletionStage<ProbeResult> probe(Instance instance, CheckSpec check) {
                return network().probe(instance, check);
            }

            @Override
            public int capacity() {
                return network().capacity();
            }

            @Override
            public boolean testsConnectionTo(String host) {
                return testsConnections && (!onlyLoopback || host.startsWith("127."));
            }

            @Override
            public void close() {
                if (network != null) {
                    network.close();
                }
            }
        };
    }
}
