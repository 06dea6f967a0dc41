package io.fairlead.server.service.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.HttpResult;
import io.fairlead.server.ProcessCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Simulates service instances that send heartbeats and fail over between members. It also polls every member to check
 * that all live instances stay listed.
 */
final class RegistryFleet implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long HEARTBEAT_MILLIS = 500;
    private static final long POLL_MILLIS = 100;

    private final String path;
    private final List<HttpTester> members;
    private final Set<String> liveInstances = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(12);

    RegistryFleet(ProcessCluster cluster, String service, int size) {
        this.path = "/registry/v1/services/" + service;
        this.members = IntStream.range(0, cluster.size())
                .mapToObj(member -> new HttpTester(cluster.clientPort(member), TIMEOUT))
                .toList();
        IntStream.range(0, size).forEach(i -> registerAndStartHeartbeats("i" + i));
    }

    /** Registers an instance, which sends heartbeats until {@link #stopHeartbeats} is called. */
    void registerAndStartHeartbeats(String id) {
        AtomicInteger preferred = new AtomicInteger(liveInstances.size());
        HttpResult response = sendWithFailover(
                preferred, "PUT", id, "{\"host\":\"10.1.0.7\",\"ttlSeconds\":" + TTL.toSeconds() + "}");
        if (response.status() != 200) {
            throw new IllegalStateException(response.body());
        }
        liveInstances.add(id);
        var unused = clients.schedule(() -> sendHeartbeat(id, preferred), HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sendHeartbeat(String id, AtomicInteger preferred) {
        if (liveInstances.contains(id)) {
            HttpResult response = sendWithFailover(preferred, "POST", id + "/heartbeat", "");
            if (response.status() == 404) {
                violations.add(id + " is not known any more");
            }
            var unused = clients.schedule(() -> sendHeartbeat(id, preferred), HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Tries the members in turn until one responds without a server error. That member is tried first the next time.
     */
    private HttpResult sendWithFailover(AtomicInteger preferred, String method, String instance, String body) {
        while (true) {
            HttpTester member = members.get(preferred.get() % members.size());
            try {
                HttpResult response = member.send(method, path + "/instances/" + instance, body);
                if (response.status() < 500) {
                    return response;
                }
            } catch (UncheckedIOException e) {
                // The member is down or partitioned; try the next one.
            }
            preferred.incrementAndGet();
        }
    }

    /** Stops the heartbeats of an instance. */
    void stopHeartbeats(String id) {
        liveInstances.remove(id);
    }

    /** Starts polling every member for missing instances. All members must already list all instances. */
    void startPolling() {
        for (HttpTester member : members) {
            var unused = clients.scheduleWithFixedDelay(
                    () -> recordMissingInstances(member), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void recordMissingInstances(HttpTester member) {
        Set<String> expected = new HashSet<>(liveInstances);
        try {
            HttpResult response = member.send("GET", path);
            if (response.status() == 200) {
                expected.removeAll(parseInstanceIds(response));
                expected.retainAll(liveInstances); // Instances stopped during the request may have expired.
                expected.forEach(id -> violations.add(id + " is not listed: " + response.body()));
            }
        } catch (UncheckedIOException e) {
            // An unreachable member does not count as missing instances.
        }
    }

    private static Set<String> parseInstanceIds(HttpResult response) {
        Set<String> ids = new HashSet<>();
        for (JsonNode instance : response.json().get("instances")) {
            ids.add(instance.get("id").asText());
        }
        return ids;
    }

    /** Returns the IDs of the instances that a member lists. */
    Set<String> instancesListedBy(int member) {
        HttpResult response = members.get(member).send("GET", path);
        return response.status() == 200 ? parseInstanceIds(response) : Set.of();
    }

    /** Returns whether any reachable member no longer lists the instance. */
    boolean isMissingOnAnyMember(String id) {
        return members.stream().anyMatch(member -> {
            try {
                HttpResult response = member.send("GET", path);
                return response.status() == 200 && !parseInstanceIds(response).contains(id);
            } catch (UncheckedIOException e) {
                return false;
            }
        });
    }

    /** Returns the IDs of the instances that still send heartbeats. */
    Set<String> liveInstances() {
        return Set.copyOf(liveInstances);
    }

    /** Returns a description of each time that a member did not know a live instance. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        clients.shutdownNow();
    }
}
