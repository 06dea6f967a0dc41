package io.fairlead.client;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects instances of one service from the client's view, without a request to the cluster. Create it once, with
 * {@link FairleadClient#loadBalancer}.
 *
 * <p>It considers the available instances that match the metadata filters. Of these it prefers those that have not
 * failed lately, and of these those in its zone.
 */
public final class LoadBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_CAUSES = 16;

    /** The share of the weight that errors cannot remove, so that a canary never gets all calls. */
    private static final double MIN_WEIGHT_SHARE = 0.25;

    private final Name service;
    private final Supplier<List<Instance>> instances;
    private final ClientMetrics metrics;
    private final LongSupplier nanoTime;
    private final String zone;
    private final Map<String, String> filters;
    private final long avoidNanos;
    private final Selector selector;
    private final boolean needsSource;
    private final Map<String, InstanceRecord> records = new HashMap<>();

    /**
     * A request to one instance.
     *
     * @param <T> the result
     * @param <E> the checked exception
     */
    @FunctionalInterface
    public interface Call<T extends @Nullable Object, E extends Exception> {
        /**
         * Sends the request.
         *
         * @param instance the instance to call
         * @return the result
         * @throws E if the instance has failed; return errors that are the caller's fault instead
         */
        T send(Instance instance) throws E;
    }

    /** Configures a load balancer. Not thread-safe. */
    public static final class Builder {
        private final Name service;
        private final Supplier<List<Instance>> instances;
        private final ClientMetrics metrics;
        private final Map<String, String> filters = new HashMap<>();
        private Policy policy = Policy.WEIGHTED_ROUND_ROBIN;
        private String zone;
        private Duration avoidTime = Duration.ofSeconds(10);
        LongSupplier nanoTime = System::nanoTime;

        Builder(Name service, Supplier<List<Instance>> instances, ClientMetrics metrics, String zone) {
            this.service = service;
            this.instances = instances;
            this.metrics = metrics;
            this.zone = zone;
        }

        /**
         * {@return this, with a policy}
         *
         * @param value default {@link Policy#WEIGHTED_ROUND_ROBIN}
         */
        public Builder policy(Policy value) {
            policy = value;
            return this;
        }

        /**
         * {@return this, with a zone to prefer}
         *
         * @param value empty for none; default: the client's zone
         */
        public Builder zone(String value) {
            zone = value;
            return this;
        }

        /**
         * {@return this, limited to the instances that have a metadata entry}
         *
         * @param key the entry's key
         * @param value its value
         */
        public Builder metadata(String key, String value) {
            filters.put(key, value);
            return this;
        }

        /**
         * {@return this, with the time for which it avoids an instance that is unreachable or fails three calls in a row}
         *
         * @param value up to an hour; 0 to avoid none; default 10 seconds. It doubles up to three times while the
         *     instance keeps failing.
         */
        public Builder avoidTime(Duration value) {
            avoidTime = Checks.between("avoid time", value, Duration.ZERO, Duration.ofHours(1));
            return this;
        }

        /** {@return the load balancer} The client follows its service from the first call on. */
        public LoadBalancer build() {
            return new LoadBalancer(this);
        }
    }

    private LoadBalancer(Builder builder) {
        service = builder.service;
        instances = builder.instances;
        metrics = builder.metrics;
        nanoTime = builder.nanoTime;
        zone = builder.zone;
        filters = Map.copyOf(builder.filters);
        avoidNanos = builder.avoidTime.toNanos();
        selector = new Selector(builder.policy, this::recordOf);
        needsSource = builder.policy == Policy.SOURCE_IP || builder.policy == Policy.SOURCE_IP_PORT;
    }

    /**
     * Calls an instance and records the outcome. If no connection can be made, nothing was sent, so it tries up to two
     * other instances.
     *
     * @param <T> the result
     * @param <E> the checked exception
     * @param call sends the request
     * @return its result
     * @throws E as the last attempt throws it
     * @throws FairleadException if there is no instance to call
     */
    public <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call) throws E {
        return call("", call);
    }

    /**
     * Like {@link #call(Call)}, for the source policies.
     *
     * @param <T> the result
     * @param <E> the checked exception
     * @param source the address of the application's own client, or another key
     * @param call sends the request
     * @return its result
     * @throws E as the last attempt throws it
     */
    public <T extends @Nullable Object, E extends Exception> T call(String source, Call<T, E> call) throws E {
        List<String> tried = new ArrayList<>();
        Instance instance = choose(source);
        while (true) {
            started(instance);
            try {
                T result = call.send(instance);
                succeeded(instance);
                return result;
            } catch (Exception e) {
                failed(instance, e);
                tried.add(instance.id());
                List<Instance> others = only(instances.get(), one -> matches(one) && !tried.contains(one.id()));
                if (!isUnreachable(e) || others.isEmpty() || tried.size() == MAX_ATTEMPTS) {
                    throw e;
                }
                instance = chooseFrom(others, source);
            }
        }
    }

    /**
     * {@return the instance to call now} Report the call with {@link #started}, and {@link #succeeded} or {@link #failed}.
     *
     * @throws FairleadException if there is none
     */
    public Instance choose() {
        return choose("");
    }

    /**
     * {@return the instance to call now}
     *
     * @param source the address of the application's own client, or another key, which the source policies need
     * @throws FairleadException if there is none
     */
    public Instance choose(String source) {
        return chooseFrom(instances.get(), source);
    }

    /**
     * {@return one of the given instances} This is for frameworks that keep or filter the list themselves.
     *
     * @param candidates instances of the service
     * @param source see {@link #choose(String)}
     * @throws FairleadException if none is available and matches the filters
     */
    public synchronized Instance chooseFrom(List<Instance> candidates, String source) {
        if (needsSource && source.isEmpty()) {
            throw new IllegalArgumentException(
                    "the source policies need a source: use choose(source) or call(source, ...)");
        }
        List<Instance> matching = only(candidates, this::matches);
        if (matching.isEmpty()) {
            throw new FairleadException(
                    FairleadException.Reason.NO_INSTANCE,
                    "the service " + service + " has no available instance"
                            + (candidates.isEmpty() || filters.isEmpty() ? "" : " with the metadata " + filters));
        }
        long now = nanoTime.getAsLong();
        forgetOthersThan(candidates, now);
        List<Instance> reachable = prefer(matching, one -> !recordOf(one).isUnreachable(now));
        List<Instance> working = withoutFailing(reachable, now);
        if (zone.isEmpty()) {
            return selector.select(working, source, now);
        }
        Predicate<Instance> isLocal = one -> one.zone().equals(zone);
        List<Instance> local = only(working, isLocal);
        return selector.select(canReplace(local, only(reachable, isLocal)) ? local : working, source, now);
    }

    /** Errors that all instances share must not overload a few of them, so only the worst are left out. */
    private List<Instance> withoutFailing(List<Instance> all, long now) {
        List<Instance> worstFirst = all.stream()
                .filter(one -> recordOf(one).isAvoided(now) && !recordOf(one).isUnreachable(now))
                .sorted(Comparator.comparingInt(one -> -recordOf(one).failures()))
                .toList();
        Set<String> avoided = new HashSet<>();
        double spareWeight = (1 - MIN_WEIGHT_SHARE) * weightOf(all);
        for (Instance one : worstFirst) {
            if (avoided.size() < all.size() / 2 && one.weight() <= spareWeight) {
                avoided.add(one.id());
                spareWeight -= one.weight();
            }
        }
        return prefer(all, one -> !avoided.contains(one.id()));
    }

    private static boolean canReplace(List<Instance> some, List<Instance> all) {
        return !some.isEmpty() && 2 * some.size() >= all.size() && weightOf(some) >= MIN_WEIGHT_SHARE * weightOf(all);
    }

    private static double weightOf(List<Instance> instances) {
        return instances.stream().mapToDouble(Instance::weight).sum();
    }

    private boolean matches(Instance instance) {
        return instance.isAvailable() && instance.metadata().entrySet().containsAll(filters.entrySet());
    }

    private static List<Instance> only(List<Instance> all, Predicate<Instance> condition) {
        return all.stream().filter(condition).toList();
    }

    private static List<Instance> prefer(List<Instance> all, Predicate<Instance> condition) {
        List<Instance> preferred = only(all, condition);
        return preferred.isEmpty() ? all : preferred;
    }

    private void forgetOthersThan(List<Instance> current, long now) {
        if (records.size() > 2 * current.size() + 64) {
            Set<String> ids = current.stream().map(Instance::id).collect(Collectors.toSet());
            records.entrySet()
                    .removeIf(entry -> !ids.contains(entry.getKey())
                            && !entry.getValue().isAvoided(now)
                            && entry.getValue().calls(now) == 0);
        }
    }

    private InstanceRecord recordOf(Instance instance) {
        InstanceRecord record = records.computeIfAbsent(instance.id(), id -> new InstanceRecord());
        record.noteRevision(instance.revision());
        return record;
    }

    /**
     * Records the start of a call, for the least-connections policies.
     *
     * @param instance the instance that is called
     */
    public synchronized void started(Instance instance) {
        recordOf(instance).onStart(nanoTime.getAsLong());
    }

    /**
     * Records the end of a call that the instance has served.
     *
     * @param instance the instance that was called
     */
    public synchronized void succeeded(Instance instance) {
        recordOf(instance).onSuccess(nanoTime.getAsLong());
    }

    /**
     * Records the end of a call that has failed or timed out.
     *
     * @param instance the instance that was called
     * @param cause the exception; null for an error response
     */
    public synchronized void failed(Instance instance, @Nullable Throwable cause) {
        if (recordOf(instance).onFailure(nanoTime.getAsLong(), isUnreachable(cause), avoidNanos)) {
            LOG.warn(
                    "avoiding the instance '{}' of the service {} because its calls fail: {}",
                    instance.id(),
                    service,
                    cause == null ? "error responses" : cause.toString());
            metrics.onInstanceAvoided(service.name());
        }
    }

    /**
     * Records the end of a call that the caller no longer needs. Report a timeout with {@link #failed} instead.
     *
     * @param instance the instance that was called
     */
    public synchronized void cancelled(Instance instance) {
        recordOf(instance).onCancel();
    }

    private static boolean isUnreachable(@Nullable Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof ConnectException
                        || cause instanceof HttpConnectTimeoutException
                        || cause instanceof NoRouteToHostException
                        || cause instanceof UnknownHostException);
    }
}
