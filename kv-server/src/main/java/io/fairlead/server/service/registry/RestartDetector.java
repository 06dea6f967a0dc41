package io.fairlead.server.service.registry;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the instances that one crash-looping process leaves behind, so that {@link SelfPreservation} counts them once. They have
 * the same address, or, if the process picks a new port each time, their service has registered again from the same host after their
 * last heartbeat. In both cases the network is not the cause.
 *
 * <p><b>Threads:</b> one at a time.
 */
final class RestartDetector {
    private static final int MAX_HOSTS = 10_000;

    /** No process restarts faster. Registrations that follow each other more closely are of different processes. */
    private static final long MIN_RESTART_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** About how long a failover takes. */
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** By service and host, least recent first. */
    private final Map<Long, Host> hosts = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Host> eldest) {
            return size() > MAX_HOSTS;
        }
    };

    private @Nullable Long leaderSinceNanos;

    private static final class Host {
        long registeredNanos;
        int port;
        boolean hasRestarted;
        long restartedNanos;

        /** The process of the newest instance, if that has expired. */
        @Nullable Long lostProcess;

        /** The process that the newest instance continues, because it registered after that one had expired. */
        @Nullable Long continuedProcess;
    }

    /** Notes a new instance. */
    void onRegistered(Instance instance, long now) {
        if (instance.ttlSeconds() == 0 || instance.primaryPort() == 0) {
            return;
        }
        long name = serviceAndHost(instance);
        Host host = hosts.remove(name);
        if (host == null) {
            host = new Host();
        } else if (now - host.registeredNanos >= MIN_RESTART_NANOS) {
            host.hasRestarted = true;
            host.restartedNanos = now;
        }
        host.registeredNanos = now;
        host.port = instance.primaryPort();
        host.continuedProcess = host.lostProcess;
        host.lostProcess = null;
        hosts.put(name, host);
    }

    /** This member has become the leader, and has given every lease its full TTL again. */
    void onElected(long now) {
        leaderSinceNanos = now;
    }

    /** Notes that the time to live of an instance has just ended, and returns its process. */
    long onExpired(Instance instance, long now) {
        long process = processOf(instance, now);
        Host host = hosts.get(serviceAndHost(instance));
        if (host != null && host.port == instance.primaryPort()) {
            host.lostProcess = process;
        }
        return process;
    }

    /** Identifies the process of an instance whose time to live ends at {@code expiry}. */
    long processOf(Instance instance, long expiry) {
        if (instance.primaryPort() == 0) {
            return Fingerprints.of(instance.key().path());
        }
        long name = serviceAndHost(instance);
        long address = Fingerprints.of(name + "\n" + instance.primaryPort());
        Host host = hosts.get(name);
        if (host == null) {
            return address;
        }
        if (host.port == instance.primaryPort()) {
            return host.continuedProcess == null ? address : host.continuedProcess;
        }
        return host.hasRestarted && host.restartedNanos - earliestHeartbeat(instance, expiry) > 0 ? name : address;
    }

    /** If this leader has received no heartbeat, the last one was up to one TTL before the previous leader was lost. */
    private long earliestHeartbeat(Instance instance, long expiry) {
        long ttl = TimeUnit.SECONDS.toNanos(instance.ttlSeconds());
        Long elected = leaderSinceNanos;
        return elected != null && expiry - ttl - elected < ELECTION_NANOS
                ? elected - ELECTION_NANOS - ttl
                : expiry - ttl;
    }

    private static long serviceAndHost(Instance instance) {
        return Fingerprints.of(instance.namespace(), instance.group(), instance.service(), instance.host());
    }
}
