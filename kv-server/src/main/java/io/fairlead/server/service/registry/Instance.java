package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One process of a service, shared by all protocol adapters. Status, weight, zone and metadata are the values that
 * clients see, with an operator's {@code overrides} applied; {@link #toBuilder} starts from the reported ones.
 *
 * @param namespace see {@link InstanceKey}
 * @param group see {@link InstanceKey}
 * @param service the service name, in its original case
 * @param id unique within the service
 * @param host an IP address or a host name
 * @param port the plaintext port; 0 if there is none
 * @param securePort the TLS port; 0 if there is none
 * @param status the reported status, or {@code DRAINING} if an operator has drained the instance
 * @param override the status that an operator has set; null if none
 * @param healthy false if one of its checks is critical, apart from the TTL check that {@code silence} stands for
 * @param weight its relative share of requests; 0 for none
 * @param zone its availability zone; empty if unknown
 * @param metadata user-defined key-value pairs
 * @param ttlSeconds how long it stays registered without a heartbeat; 0 if it needs none
 * @param silence how long it stays healthy without a heartbeat; null if until it expires
 * @param check the short form of a probe of its own address, which is also in {@code checks}; null if it has none
 * @param checks all of its health checks, with their results
 * @param extras protocol-specific values that an adapter must return unchanged; keys begin with the adapter's name
 * @param registeredMillis when it registered
 * @param upMillis when it was first up; 0 if never
 * @param change the time, reason and author of its last change
 * @param overrides what an operator has set; null if nothing
 * @param reported the instance's own values; null if there are no overrides
 * @param node the node on which it was registered; null if its protocol or release has no nodes
 * @param nodeDown whether its node has a critical check or is in maintenance mode; only the server sets this
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@JsonDeserialize(builder = InstanceBuilder.class)
public record Instance(
        String namespace,
        String group,
        String service,
        String id,
        String host,
        int port,
        int securePort,
        InstanceStatus status,
        @Nullable InstanceStatus override,
        boolean healthy,
        double weight,
        String zone,
        Map<String, String> metadata,
        long ttlSeconds,
        @Nullable HeartbeatTimeout silence,
        @Nullable HealthCheck check,
        List<Check> checks,
        Map<String, String> extras,
        long registeredMillis,
        long upMillis,
        ChangeInfo change,
        @Nullable Overrides overrides,
        @Nullable ReportedValues reported,
        @Nullable NodeLink node,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean nodeDown) {
    private static final int MAX_PORT = 65535;

    /** Validates the values that clients supply. */
    public Instance {
        if (port < 0 || port > MAX_PORT || securePort < 0 || securePort > MAX_PORT) {
            throw new IllegalArgumentException("the port must be from 0 to " + MAX_PORT + ", not "
                    + (port < 0 || port > MAX_PORT ? port : securePort));
        }
        checkWeight(weight);
        if (ttlSeconds < 0) {
            throw new IllegalArgumentException("ttlSeconds must be positive, or 0 for no expiry, not " + ttlSeconds);
        }
        if (host.isBlank()) {
            throw new IllegalArgumentException("the instance host is missing: set the field 'host'");
        }
    }

    static void checkWeight(double weight) {
        if (!(weight >= 0 && weight <= RegistryLimits.WEIGHT.max())) {
            RegistryLimits.WEIGHT.count();
            throw new IllegalArgumentException(
                    "weight must be from 0 to " + RegistryLimits.WEIGHT.max() + ", not " + weight);
        }
    }

    /** The key that identifies this instance. */
    @JsonIgnore
    public InstanceKey key() {
        return new InstanceKey(namespace, group, service, id);
    }

    /** The API through which it registered: {@code eureka}, {@code consul}, {@code nacos}, {@code zookeeper} or {@code http}. */
    public String protocol() {
        // Other adapters can add values later, such as the status through Eureka's API, so the order matters.
        for (String prefix : List.of("zookeeper.", "nacos.", "consul.", "eureka.")) {
            if (extras.keySet().stream().anyMatch(key -> key.startsWith(prefix))) {
                return prefix.substring(0, prefix.length() - 1);
            }
        }
        return node == null ? "http" : "consul";
    }

    /** Whether it was taken out of service on purpose, by an operator or for its own shutdown. */
    public boolean wasTakenOutOfService() {
        InstanceStatus now = effectiveStatus();
        return now == InstanceStatus.DRAINING
                || now == InstanceStatus.OUT_OF_SERVICE
                || (now == InstanceStatus.UP && weight == 0);
    }

    /** The name of its {@link Node}. Without a link to one, that is its host. */
    public String nodeName() {
        return node != null ? node.name() : extras.getOrDefault(ConsulAttributes.NODE, host);
    }

    /** Its id on its node. Instances of a service on different nodes can have the same one. */
    public String serviceId() {
        return node == null || node.serviceId().isEmpty() ? id : node.serviceId();
    }

    /**
     * The status that clients see. An override replaces a reported {@code UP} or {@code OUT_OF_SERVICE}. {@code UP}
     * becomes {@code DOWN} if the heartbeat is overdue, if the node is down or, unless it is an override, if a check is critical.
     */
    @JsonIgnore
    public InstanceStatus effectiveStatus() {
        boolean isUnreachable = nodeDown || isHeartbeatOverdue();
        if (override != null && (status == InstanceStatus.UP || status == InstanceStatus.OUT_OF_SERVICE)) {
            return override == InstanceStatus.UP && isUnreachable ? InstanceStatus.DOWN : override;
        }
        return status == InstanceStatus.UP && (nodeDown || checkStatus() == CheckStatus.CRITICAL)
                ? InstanceStatus.DOWN
                : status;
    }

    /** The worst status of its checks and its heartbeat. */
    @JsonIgnore
    public CheckStatus checkStatus() {
        CheckStatus worst = healthy && !isHeartbeatOverdue() ? CheckStatus.PASSING : CheckStatus.CRITICAL;
        for (Check one : checks) {
            worst = worst.worst(one.status());
        }
        return worst;
    }

    /** The check with this id; null if it has none. */
    public @Nullable Check findCheck(String checkId) {
        for (Check one : checks) {
            if (one.id().equals(checkId)) {
                return one;
            }
        }
        return null;
    }

    /** Whether a probed check still has the health with which a Nacos client has registered the instance. */
    public boolean hasReportedStatusOf(Check probed) {
        return (probed.output().isEmpty() || probed.wasNotProbed())
                && protocol().equals("nacos");
    }

    /** The instance with one more check, or with this one in place of that with the same id. */
    public Instance withCheck(Check added) {
        List<Check> all = new ArrayList<>(checks);
        Check old = findCheck(added.id());
        if (old == null) {
            all.add(added);
        } else {
            all.set(all.indexOf(old), added);
        }
        return toBuilder().checks(all).build();
    }

    /** The instance without a check. */
    public Instance withoutCheck(String checkId) {
        return toBuilder()
                .checks(checks.stream().filter(one -> !one.id().equals(checkId)).toList())
                .build();
    }

    /** The instance with each of its checks changed; itself if that changes nothing. */
    public Instance withEachCheck(UnaryOperator<Check> update) {
        List<Check> updated =
                checks.isEmpty() ? checks : checks.stream().map(update).toList();
        return updated.equals(checks) ? this : toBuilder().checks(updated).build();
    }

    /** Whether its heartbeat timeout has passed. */
    @JsonIgnore
    public boolean isHeartbeatOverdue() {
        return silence != null && silence.isOver();
    }

    /** Whether it should receive requests. */
    @JsonIgnore
    public boolean isAvailable() {
        return weight > 0 && effectiveStatus() == InstanceStatus.UP;
    }

    /** The plaintext port, or the TLS port if there is none; for protocols that have only one port. */
    public int primaryPort() {
        return port != 0 ? port : securePort;
    }

    /** The instance with its heartbeat timeout marked as passed or not; unchanged if it has none. */
    public Instance withTimedOut(boolean isTimedOut) {
        if (silence == null || silence.isOver() == isTimedOut) {
            return this;
        }
        return checks.stream().anyMatch(Check::usesInstanceLease)
                ? withEachCheck(one -> !one.usesInstanceLease()
                        ? one
                        : isTimedOut ? one.asExpired() : one.withResult(CheckStatus.PASSING, one.reportedOutput()))
                : toBuilder().silence(silence.withElapsed(isTimedOut)).build();
    }

    /** What an operator has set, if anything. */
    public Overrides overridesOrNone() {
        return overrides == null ? Overrides.NONE : overrides;
    }

    /** The instance with changed overrides. */
    public Instance withOverrides(UnaryOperator<Overrides> update) {
        return toBuilder().overrides(update.apply(overridesOrNone())).build();
    }

    /** The instance as it reports itself. */
    public Instance withoutOverrides() {
        return overrides == null ? this : withOverrides(any -> Overrides.NONE);
    }

    /** The instance after a drain is undone. Below feature level 2 a drain is stored as the reported status. */
    public Instance undrained() {
        Instance undrained = withOverrides(set -> set.withDraining(false));
        return undrained.status == InstanceStatus.DRAINING
                ? undrained.toBuilder().status(InstanceStatus.UP).build()
                : undrained;
    }

    /** An equal instance that uses the strings of its service's key instead of its own copies. */
    Instance sharingNames(ServiceKey names) {
        return new Instance(
                names.namespace(),
                names.group(),
                service.equals(names.service()) ? names.service() : service,
                id,
                host.equals(id) ? id : host,
                port,
                securePort,
                status,
                override,
                healthy,
                weight,
                zone,
                metadata,
                ttlSeconds,
                silence,
                check,
                checks,
                extras,
                registeredMillis,
                upMillis,
                change,
                overrides,
                reported,
                node,
                nodeDown);
    }

    /** A builder initialized from this instance. */
    public InstanceBuilder toBuilder() {
        return new InstanceBuilder(this);
    }
}
