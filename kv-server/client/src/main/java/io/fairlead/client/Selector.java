package io.fairlead.client;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.zip.CRC32C;

/** Implements the policies, each in one pass over the instances. <b>Threads:</b> guarded by the load balancer. */
final class Selector {
    private final Policy policy;
    private final Function<Instance, InstanceRecord> records;
    /** Random, so that the clients of a fleet do not all start with the same instance. */
    private final int offset = ThreadLocalRandom.current().nextInt(1 << 30);

    private long turn = offset;

    Selector(Policy policy, Function<Instance, InstanceRecord> records) {
        this.policy = policy;
        this.records = records;
    }

    Instance select(List<Instance> instances, String source, long now) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return switch (policy) {
            case ROUND_ROBIN -> instances.get((int) (turn++ % instances.size()));
            case WEIGHTED_ROUND_ROBIN -> smoothWeighted(instances);
            case LEAST_CONNECTIONS ->
                cheapest(instances, turn++, one -> records.apply(one).calls(now));
            case WEIGHTED_LEAST_CONNECTIONS ->
                cheapest(instances, turn++, one -> (records.apply(one).calls(now) + 1.0) / one.weight());
            case RANDOM -> instances.get(random.nextInt(instances.size()));
            case WEIGHTED_RANDOM -> cheapest(instances, 0, one -> score(random.nextDouble(), one));
            case SOURCE_IP -> sticky(instances, withoutPort(source));
            case SOURCE_IP_PORT -> sticky(instances, source);
        };
    }

    /** As in nginx: each instance gains its weight, and the one with the most credit pays the total. */
    private Instance smoothWeighted(List<Instance> instances) {
        double total = 0;
        for (Instance one : instances) {
            records.apply(one).credit += one.weight();
            total += one.weight();
        }
        Instance chosen = cheapest(instances, offset, one -> -records.apply(one).credit);
        records.apply(chosen).credit -= total;
        return chosen;
    }

    /** Of several with the lowest cost, the first from {@code start} on wins. */
    private static Instance cheapest(List<Instance> instances, long start, ToDoubleFunction<Instance> cost) {
        Instance best = instances.get(0);
        double bestCost = Double.POSITIVE_INFINITY;
        for (int i = 0; i < instances.size(); i++) {
            Instance one = instances.get((int) ((start + i) % instances.size()));
            double own = cost.applyAsDouble(one);
            if (own < bestCost) {
                best = one;
                bestCost = own;
            }
        }
        return best;
    }

    /** Rendezvous hashing with the hash of the server's {@code resolve}, so that all clients agree. */
    private static Instance sticky(List<Instance> instances, String source) {
        return cheapest(instances, 0, one -> {
            CRC32C checksum = new CRC32C();
            checksum.update((source + "\n" + one.id()).getBytes(StandardCharsets.UTF_8));
            long hash = checksum.getValue() * 0x9E3779B97F4A7C15L;
            hash = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
            return score((hash >>> 11) * 0x1.0p-53, one);
        });
    }

    /** An exponential distribution, with which each instance has the lowest score in proportion to its weight. */
    private static double score(double uniform, Instance instance) {
        return -Math.log(1 - uniform) / instance.weight();
    }

    private static String withoutPort(String source) {
        int colon = source.lastIndexOf(':');
        boolean isBareIpv6 = source.indexOf(':') < colon && !source.contains("]:");
        return colon <= 0 || isBareIpv6 ? source : source.substring(0, colon);
    }
}
