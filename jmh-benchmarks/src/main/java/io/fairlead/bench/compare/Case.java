package io.fairlead.bench.compare;

import io.fairlead.bench.load.Audience;
import io.fairlead.bench.load.LoadPlan;
import io.fairlead.bench.load.Mix;
import io.fairlead.bench.load.Operation;
import io.fairlead.bench.load.Workload;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * One thing to measure.
 *
 * @param name its name in results
 * @param operation what clients do
 * @param clients requests under way
 * @param connections connections to the leader
 * @param warmUpOps requests before measuring; a twentieth for a product without a JIT. A JVM compiles some 650,000 puts long,
 *     and a million gets: what its compilers need is to be over by then, as it is after a minute of any service
 * @param ops requests measured, unless the time is over before; few enough that three members' syncs do not exhaust the disk's
 *     allowance. 0 for as many as the time allows
 * @param keys how many keys or leases there are, 0 for as many as the comparison has; if there are any, used in turn
 * @param rate requests per second, 0 for as many as the clients manage
 * @param anyMember whether connections are spread over all members, whatever the comparison does
 * @param audience who watches meanwhile
 * @param time how long it is measured at most
 */
public record Case(
        String name,
        Operation operation,
        int clients,
        int connections,
        long warmUpOps,
        long ops,
        long keys,
        double rate,
        boolean anyMember,
        Audience audience,
        Duration time) {
    static final int KEY_BYTES = 16;

    private static final Duration TIME = Duration.ofSeconds(10);

    /** The cases of a comparison, in the order in which they run on a cluster. */
    private static final List<Case> USUAL = List.of(
            new Case("get-fresh", Operation.GET, 100, 10, 1_000_000, 120_000),
            new Case("sget-fresh", Operation.SGET, 100, 10, 50_000, 120_000),
            new Case("put-100", Operation.PUT, 100, 10, 700_000, 120_000),
            new Case("put-1000", Operation.PUT, 1000, 100, 100_000, 120_000),
            new Case("put-1", Operation.PUT, 1, 1, 6_000, 4_000),
            new Case("txn-100", Operation.TXN, 100, 10, 150_000, 40_000),
            new Case("get", Operation.GET, 100, 10, 300_000, 120_000),
            new Case("sget", Operation.SGET, 100, 10, 50_000, 120_000));

    /** Cases that not every API has, and that run when they are asked for. */
    private static final List<Case> FURTHER = List.of(
            new Case("put-cold", Operation.PUT, 100, 10, 0, Integer.MAX_VALUE),
            new Case("range", Operation.RANGE, 10, 10, 100_000, 20_000),
            new Case("lock", Operation.LOCK, 100, 10, 60_000, 30_000).onKeys(10_000, 0),
            new Case("put-100-on-100", Operation.PUT, 100, 100, 150_000, 60_000),
            new Case("get-100-on-100", Operation.GET, 100, 100, 100_000, 60_000),
            new Case("put-100-more-watchers", Operation.PUT, 100, 10, 20_000, 120_000)
                    .watchedBy(new Audience(10_000, 10, true)),
            renewals("renew-more-leases", 1000, 10, 200_000, false).onKeys(10_000, 0),
            new Case("register", Operation.PUT, 30, 30, 30_000, 20_000),
            renewals("heartbeat", 100, 100, 100_000, false).onKeys(10_000, 0),
            new Case("fetch", Operation.GET, 4, 4, 3_000, 5_000),
            new Case("create-100", Operation.CREATE, 100, 10, 150_000, 100_000),
            renewals("renew-100", 100, 10, 3_000_000, true), // of which a follower sees one in forty
            renewals("renew-100-leader", 100, 10, 200_000, false),
            renewals("renew-1000", 1000, 100, 200_000, true),
            renewals("renew-1000-leader", 1000, 100, 200_000, false),
            renewals("renew-1000-on-10", 1000, 10, 1_000_000, false),
            new Case("put-one-key-busy", Operation.PUT, 100, 10, 60_000, 40_000).onKeys(1, 0),
            new Case("watch-100-busy", Operation.PUT, 100, 10, 40_000, 40_000)
                    .onKeys(1, 0)
                    .watchedBy(new Audience(100, 10, false)),
            new Case("put-100-watchers", Operation.PUT, 100, 10, 100_000, 120_000)
                    .watchedBy(new Audience(1000, 10, true)),
            new Case("put-one-key", Operation.PUT, 10, 1, 20_000, 8_000).onKeys(1, 400),
            new Case("watch-100", Operation.PUT, 10, 1, 20_000, 8_000)
                    .onKeys(1, 400)
                    .watchedBy(new Audience(100, 10, false)));

    private Case(String name, Operation operation, int clients, int connections, long warmUpOps, long ops) {
        this(name, operation, clients, connections, warmUpOps, ops, 0, 0, false, Audience.NONE, TIME);
    }

    private static Case renewals(String name, int clients, int connections, long warmUpOps, boolean anyMember) {
        return new Case(
                name,
                Operation.RENEW,
                clients,
                connections,
                warmUpOps,
                300_000,
                clients,
                0,
                anyMember,
                Audience.NONE,
                TIME);
    }

    private Case onKeys(long count, double perSecond) {
        return new Case(
                name, operation, clients, connections, warmUpOps, ops, count, perSecond, anyMember, audience, time);
    }

    private Case watchedBy(Audience watchers) {
        return new Case(name, operation, clients, connections, warmUpOps, ops, keys, rate, anyMember, watchers, time);
    }

    /** The cases of a comparison that does not say which. */
    public static List<Case> usual() {
        return USUAL;
    }

    /** Tells if it is about what members do first of all. */
    boolean isCold() {
        return warmUpOps == 0;
    }

    /** What warms members up for a case with a rate, at which that would take minutes: the same from one client without a pause. */
    Case hurried() {
        return new Case(name, operation, 1, 1, warmUpOps, 1, keys, 0, anyMember, audience, time);
    }

    /** Tells if this case needs leases or watches as etcd has them. */
    boolean isEtcdOnly() {
        return (FURTHER.contains(this) && operation != Operation.CREATE) || operation == Operation.TXN;
    }

    /** A quarter of this case, for members that it has warmed up. */
    Case briefly() {
        return new Case(
                name, operation, clients, connections, ops / 20, ops / 4, keys, rate, anyMember, audience, time);
    }

    /** What comes before this case is measured. */
    Case warmUp() {
        return new Case(name, operation, clients, connections, warmUpOps, 1, keys, rate, anyMember, audience, time);
    }

    /** One of some turns that take this case's time together, for members that it has warmed up. */
    Case oneOf(int turns) {
        Duration part = time.dividedBy(turns);
        return new Case(name, operation, clients, connections, ops / 20, 0, keys, rate, anyMember, audience, part);
    }

    /** The same clients on so many times the connections, but each on one. */
    Case spread(int times) {
        int more = Math.min(clients, times * connections);
        return new Case(name, operation, clients, more, warmUpOps, ops, keys, rate, anyMember, audience, time);
    }

    /** The same requests when nobody watches. */
    Case unwatched() {
        return watchedBy(Audience.NONE);
    }

    /**
     * The case with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Case of(String name) {
        List<Case> all = Stream.concat(USUAL.stream(), FURTHER.stream()).toList();
        return all.stream()
                .filter(one -> one.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown case '" + name + "', there are "
                        + Arrays.toString(all.stream().map(Case::name).toArray())));
    }

    LoadPlan plan(int valueBytes, long keySpace, double scale, boolean hasJit, List<Long> pids) {
        long count = keys == 0 ? keySpace : keys;
        Workload workload = new Workload(Mix.only(operation), KEY_BYTES, valueBytes, count, keys > 0, 1);
        return new LoadPlan(
                workload,
                connections,
                clients,
                rate,
                false,
                clients,
                1,
                warmUpOps(scale, hasJit),
                ops == 0 ? 0 : scaled(ops, scale),
                time,
                pids,
                operation == Operation.RENEW || operation == Operation.LOCK,
                audience);
    }

    private long warmUpOps(double scale, boolean hasJit) {
        if (rate > 0) {
            return Math.round(rate);
        }
        if (hasJit) {
            return scaled(warmUpOps, scale);
        }
        return operation == Operation.RANGE
                ? clients
                : scaled(warmUpOps, scale / 20); // etcd counts each key behind a page
    }

    /** The plan that writes every key once. */
    static LoadPlan fillPlan(int valueBytes, long keySpace) {
        Workload workload = new Workload(Mix.only(Operation.PUT), KEY_BYTES, valueBytes, keySpace, true, 1);
        return new LoadPlan(workload, 10, 500, 0, false, 500, 1, 0, keySpace, Duration.ofMinutes(10), List.of(), false);
    }

    private static long scaled(long count, double scale) {
        return Math.max(1, Math.round(count * scale));
    }
}
