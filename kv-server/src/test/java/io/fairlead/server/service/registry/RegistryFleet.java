package io.fairlead.server.service.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.server.HttpTester;
import io.fairlead.server.HttpTester.Answer;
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

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final long HEARTBEAT_MILLIS = 500;
    private static final long LOOK_MILLIS = 100;

    private final String path;
    private final List<HttpTester> members;
    private final Set<String> alive = ConcurrentHashMap.newKeySet();
    private final Queue<String> vanished = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(12);

    RegistryFleet(ProcessCluster cluster, String service, int size) {
        this.path = "/registry/v1/services/" + service;
        this.members = IntStream.range(0, cluster.size())
                .mapToObj(member -> new HttpTester(cluster.clientPort(member), PATIENCE))
                .toList();
        IntStream.range(0, size).forEach(each -> add("i" + each));
    }

    /** Registers an instance, which sends heartbeats until {@link #silence} is called. */
    void add(String id) {
        AtomicInteger preferred = new AtomicInteger(alive.size());
        Answer answer = ask(preferred, "PUT", id, "{\"host\":\"10.1.0.7\",\"ttlSeconds\":" + TTL.toSeconds() + "}");
        if (answer.status() != 200) {
            throw new IllegalStateException(answer.body());
        }
        alive.add(id);
        var unused = clients.schedule(() -> beat(id, preferred), HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void beat(String id, AtomicInteger preferred) {
        if (alive.contains(id)) {
            Answer answer = ask(preferred, "POST", id + "/heartbeat", "");
            if (answer.status() == 404) {
                vanished.add(id + " is not known any more");
            }
            var unused = clients.schedule(() -> beat(id, preferred), HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Tries the members in turn until one responds without a server error. That member is tried first the next time.
     */
    private Answer ask(AtomicInteger preferred, String method, String instance, String body) {
        while (true) {
            HttpTester member = members.get(preferred.get() % members.size());
            try {
                Answer answer = member.send(method, path + "/instances/" + instance, body);
                if (answer.status() < 500) {
                    return answer;
                }
            } catch (UncheckedIOException e) {
                // The member is down or partitioned; try the next one.
            }
            preferred.incrementAndGet();
        }
    }

    /** Stops the heartbeats of an instance. */
    void silence(String id) {
        alive.remove(id);
    }

    /** Starts polling every member for missing instances. All members must already list all instances. */
    void watch() {
        for (HttpTester member : members) {
            var unused = clients.scheduleWithFixedDelay(() -> look(member), 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void look(HttpTester member) {
        Set<String> expected = new HashSet<>(alive);
        try {
            Answer answer = member.send("GET", path);
            if (answer.status() == 200) {
                expected.removeAll(idsOf(answer));
                expected.retainAll(alive); // Instances stopped during the request may have expired.
                expected.forEach(id -> vanished.add(id + " is not listed: " + answer.body()));
            }
        } catch (UncheckedIOException e) {
            // An unreachable member does not count as missing instances.
        }
    }

    private static Set<String> idsOf(Answer answer) {
        Set<String> ids = new HashSet<>();
        for (JsonNode instance : answer.json().get("instances")) {
            ids.add(instance.get("id").asText());
        }
        return ids;
    }

    /** Returns the IDs of the instances that a member lists. */
    Set<String> listedBy(int member) {
        Answer answer = members.get(member).send("GET", path);
        return answer.status() == 200 ? idsOf(answer) : Set.of();
    }

    /** Returns whether any reachable member no longer lists the instance. */
    boolean hasLeft(String id) {
        return members.stream().anyMatch(member -> {
            try {
                Answer answer = member.send("GET", path);
                return answer.status() == 200 && !idsOf(answer).contains(id);
            } catch (UncheckedIOException e) {
                return false;
            }
        });
    }

    /** Returns the IDs of the instances that still send heartbeats. */
    Set<String> alive() {
        return Set.copyOf(alive);
    }

    /** Returns a description of each time that a member did not know a live instance. */
    List<String> vanished() {
        return List.copyOf(vanished);
    }

    @Override
    public void close() {
        clients.shutdownNow();
    }
}
