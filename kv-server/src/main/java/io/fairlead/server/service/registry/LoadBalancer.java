package io.fairlead.server.service.registry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;

/**
 * Selects instances for clients that do no load balancing themselves. Round-robin state is local to each member.
 *
 * <p><b>Threads:</b> any.
 */
final class LoadBalancer {
    private static final int CREDIT_BYTES = 96;

    private final ToLongFunction<InstanceKey> connections;
    private final Map<ServiceKey, RoundRobin> roundRobins = new ConcurrentHashMap<>();
    private final AtomicLong roundRobinBytes = new AtomicLong();

    /** {@code connections} returns the connection count that an instance last reported. */
    LoadBalancer(ToLongFunction<InstanceKey> connections) {
        this.connections = connections;
    }

    /**
     * Selects among the available instances of a service.
     *
     * @param zone instances in this zone come first; empty for no preference
     * @param source the client address, for the source hash policies
     * @param count the maximum number of distinct instances to return
     * @return the instances, best first
     */
    List<RegisteredInstance> resolve(
            Service service, LoadBalancingPolicy policy, String zone, String source, int count) {
        List<RegisteredInstance> available = new ArrayList<>(service.instances().stream()
                .filter(one -> one.instance().isAvailable())
                .toList());
        if (available.isEmpty()) {
            return available;
        }
        List<RegisteredInstance> order = ordered(service.key(), available, policy, source);
        if (!zone.isEmpty()) {
            order.sort(Comparator.comparing(
                    one -> !InstanceMapping.zone(one.instance()).equals(zone))); // keeps the order otherwise
        }
        return order.subList(0, Math.min(count, order.size()));
    }

    private List<RegisteredInstance> ordered(
            ServiceKey key, List<RegisteredInstance> available, LoadBalancingPolicy policy, String source) {
        return switch (policy) {
            case ROUND_ROBIN -> {
                Collections.rotate(available, -roundRobinOf(key).next(available.size()));
                yield available;
            }
            case WEIGHTED_ROUND_ROBIN -> roundRobinOf(key).weighted(available);
            case LEAST_CONNECTIONS ->
                sortByCost(
                        available, one -> connections.applyAsLong(one.instance().key()));
            case WEIGHTED_LEAST_CONNECTIONS ->
                sortByCost(
                        available,
                        one -> (connections.applyAsLong(one.instance().key()) + 1.0)
                                / InstanceMapping.weight(one.instance()));
            case RANDOM -> {
                Collections.shuffle(available, ThreadLocalRandom.current());
                yield available;
            }
            case WEIGHTED_RANDOM ->
                sortByCost(
                        available,
                        one -> weightedScore(ThreadLocalRandom.current().nextDouble(), one));
            case SOURCE_IP -> sortByCost(available, one -> weightedScore(hash(host(source), one), one));
            case SOURCE_IP_PORT -> sortByCost(available, one -> weightedScore(hash(source, one), one));
        };
    }

    private RoundRobin roundRobinOf(ServiceKey key) {
        if (RegistryLimits.ROUND_ROBIN.isExceededBy(roundRobinBytes.get())) {
            roundRobinBytes.set(0);
            roundRobins.clear(); // Bounds memory when services come and go; the rotations restart.
        }
        return roundRobins.computeIfAbsent(key, service -> {
            roundRobinBytes.addAndGet(HeapSizes.of(service));
            return new RoundRobin();
        });
    }

    private static List<RegisteredInstance> sortByCost(
            List<RegisteredInstance> instances, ToDoubleFunction<RegisteredInstance> cost) {
        IdentityHashMap<RegisteredInstance, Double> costs = new IdentityHashMap<>();
        instances.forEach(one -> costs.put(one, cost.applyAsDouble(one)));
        Collections.shuffle(instances, ThreadLocalRandom.current()); // so that equal ones take turns
        instances.sort(Comparator.comparing(costs::get));
        return instances;
    }

    /** Maps a uniform random number to a score. Each instance has the lowest score in proportion to its weight. */
    private static double weightedScore(double uniform, RegisteredInstance instance) {
        return -Math.log(1 - uniform) / InstanceMapping.weight(instance.instance());
    }

    /**
     * Rendezvous hash of a client and an instance, from 0 to 1. It is the same on all members and independent of other
     * instances.
     */
    private static double hash(String source, RegisteredInstance instance) {
        CRC32C hash = new CRC32C();
        hash.update((source + "\n" + instance.instance().id()).getBytes(StandardCharsets.UTF_8));
        long mixed = hash.getValue() * 0x9E3779B97F4A7C15L;
        long spread = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return (spread >>> 11) * 0x1.0p-53;
    }

    private static String host(String source) {
        int port = source.lastIndexOf(':');
        boolean hasPort = source.indexOf(':') == port ? port > 0 : source.contains("]:"); // else IPv6 alone
        return hasPort ? source.substring(0, port) : source;
    }

    /** The round-robin state of one service. */
    private final class RoundRobin {
        private int next;

        /** By the fingerprint of the id, because the credits can outlive their instances. */
        private Map<Long, Double> credits = Map.of();

        synchronized int next(int count) {
            next = (next + 1) % count;
            return next;
        }

        /**
         * Smooth weighted round robin, as in nginx: each instance gains its weight in credit, and the one with the most
         * credit is selected and loses the total weight.
         */
        synchronized List<RegisteredInstance> weighted(List<RegisteredInstance> instances) {
            Map<Long, Double> after = new HashMap<>();
            IdentityHashMap<RegisteredInstance, Double> costs = new IdentityHashMap<>();
            double total = 0;
            for (RegisteredInstance one : instances) {
                long id = Fingerprints.of(one.instance().id());
                double credit = credits.getOrDefault(id, 0.0) + InstanceMapping.weight(one.instance());
                after.put(id, credit);
                costs.put(one, -credit);
                total += InstanceMapping.weight(one.instance());
            }
            instances.sort(Comparator.comparing(costs::get));
            after.merge(Fingerprints.of(instances.get(0).instance().id()), -total, Double::sum);
            roundRobinBytes.addAndGet((long) CREDIT_BYTES * (after.size() - credits.size()));
            credits = after;
            return instances;
        }
    }
}
