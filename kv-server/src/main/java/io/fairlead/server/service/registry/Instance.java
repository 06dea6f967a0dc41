package io.fairlead.server.service.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One process of a service, shared by all protocol adapters. It consists of its identity, what it has reported, what an
 * operator has overridden, its checks, and when it changed. Everything else is computed from those; {@link InstanceJson}
 * has the stored format.
 *
 * <p>Status, weight, zone and metadata are the values that clients see, with the overrides applied; {@link #toBuilder}
 * starts from the reported ones. Instances are immutable.
 */
public final class Instance {
    private final String namespace;
    private final String group;
    private final String service;
    private final String id;

    private final ReportedValues reported;
    private final Overrides overrides;
    private final List<Check> checks;
    private final Liveness liveness;

    private final long registeredMillis;
    private final long upMillis;
    private final ChangeInfo change;

    /** Computed once, because every lookup reads it. */
    private final Map<String, String> visibleMetadata;

    Instance(
            String namespace,
            String group,
            String service,
            String id,
            ReportedValues reported,
            Overrides overrides,
            List<Check> checks,
            Liveness liveness,
            long registeredMillis,
            long upMillis,
            ChangeInfo change) {
        this.namespace = namespace;
        this.group = group;
        this.service = service;
        this.id = id;
        this.reported = reported;
        this.overrides = overrides;
        this.checks = checks;
        this.liveness = liveness;
        this.registeredMillis = registeredMillis;
        this.upMillis = upMillis;
        this.change = change;
        visibleMetadata = overrides.applyTo(reported.metadata());
    }

    static void checkWeight(double weight) {
        if (!(weight >= 0 && weight <= RegistryLimits.WEIGHT.max())) {
            RegistryLimits.WEIGHT.count();
            throw new IllegalArgumentException(
                    "weight must be from 0 to " + RegistryLimits.WEIGHT.max() + ", not " + weight);
        }
    }

    /** The key that identifies this instance. */
    public InstanceKey key() {
        return new InstanceKey(namespace, group, service, id);
    }

    /** See {@link InstanceKey}. */
    public String namespace() {
        return namespace;
    }

    /** See {@link InstanceKey}. */
    public String group() {
        return group;
    }

    /** The service name, in its original case. */
    public String service() {
        return service;
    }

    /** Its ID, which is unique within the service. */
    public String id() {
        return id;
    }

    /** Its own values, without overrides. */
    public ReportedValues reported() {
        return reported;
    }

    /** The name of the {@link RegistrationApi}. Only a new registration changes it. */
    public String protocol() {
        return reported.api().text();
    }

    /** An IP address or a host name. */
    public String host() {
        return reported.host();
    }

    /** The plaintext port; 0 if there is none. */
    public int port() {
        return reported.port();
    }

    /** The TLS port; 0 if there is none. */
    public int securePort() {
        return reported.securePort();
    }

    /** The node on which it was registered; null if its protocol or release has no nodes. */
    public @Nullable NodeLink node() {
        return reported.node();
    }

    /** Values that an adapter must return unchanged. Their keys begin with the adapter's name. */
    public Map<String, String> extras() {
        return reported.extras();
    }

    /** What an operator has set; null if nothing. */
    public @Nullable Overrides overrides() {
        return overrides.isEmpty() ? null : overrides;
    }

    /** The status that an operator has set; null if none. */
    public @Nullable InstanceStatus override() {
        return overrides.status();
    }

    /** The reported status, or {@code DRAINING} if an operator has drained the instance. */
    public InstanceStatus status() {
        return overrides.draining() ? InstanceStatus.DRAINING : reported.status();
    }

    /** Its relative share of requests; 0 for none. */
    public double weight() {
        return overrides.weight() == null ? reported.weight() : overrides.weight();
    }

    /** Its availability zone; empty if unknown. */
    public String zone() {
        return Objects.requireNonNullElse(overrides.zone(), reported.zone());
    }

    /** User-defined key-value pairs. */
    public Map<String, String> metadata() {
        return visibleMetadata;
    }

    /** All of its health checks, with their results. */
    public List<Check> checks() {
        return checks;
    }

    /** The short form of a probe of its own address, which is also in {@link #checks}; null if it has none. */
    public @Nullable HealthCheck check() {
        return liveness.probe();
    }

    /** Whether its node has a critical check or is in maintenance mode. Only the server sets this. */
    public boolean nodeDown() {
        return liveness.isNodeDown();
    }

    /** When it registered. */
    public long registeredMillis() {
        return registeredMillis;
    }

    /** When it was first up; 0 if never. */
    public long upMillis() {
        return upMillis;
    }

    /** The time, reason and author of its last change. */
    public ChangeInfo change() {
        return change;
    }

    Liveness liveness() {
        return liveness;
    }

    /** How long it stays registered without a heartbeat; 0 if it needs none. */
    public long ttlSeconds() {
        Check heartbeat = heartbeatCheck();
        if (heartbeat == null) {
            return liveness.ttlSeconds();
        }
        CheckSpec spec = heartbeat.definition();
        return spec.deregisterAfterMillis() == 0
                ? 0
                : HealthCheck.seconds(spec.ttlMillis() + spec.deregisterAfterMillis());
    }

    /** How long it stays healthy without a heartbeat; null if until it expires. */
    public @Nullable HeartbeatTimeout silence() {
        Check heartbeat = heartbeatCheck();
        return heartbeat == null
                ? liveness.timeout()
                : new HeartbeatTimeout(
                        HealthCheck.seconds(heartbeat.definition().ttlMillis()), heartbeat.expired());
    }

    /** The TTL check whose reports are the instance's heartbeats; null if there is none. */
    private @Nullable Check heartbeatCheck() {
        for (int i = 0; i < checks.size(); i++) {
            if (checks.get(i).usesInstanceLease()) {
                return checks.get(i);
            }
        }
        return null;
    }

    /** False if one of its checks is critical, apart from the TTL check that {@link #silence} stands for. */
    public boolean healthy() {
        for (Check one : checks) {
            if (one.status() == CheckStatus.CRITICAL && !one.usesInstanceLease()) {
                return false;
            }
        }
        return !liveness.isMarkedUnhealthy();
    }

    /** Whether it was taken out of service on purpose, by an operator or for its own shutdown. */
    public boolean wasTakenOutOfService() {
        InstanceStatus now = effectiveStatus();
        return now == InstanceStatus.DRAINING
                || now == InstanceStatus.OUT_OF_SERVICE
                || (now == InstanceStatus.UP && InstanceMapping.weight(this) == 0);
    }

    /** The name of its {@link Node}. Without a link to one, that is its host. */
    public String nodeName() {
        NodeLink node = node();
        return node != null ? node.name() : ConsulAttributes.unlinkedNodeName(this);
    }

    /** Its id on its node. Instances of a service on different nodes can have the same one. */
    public String serviceId() {
        NodeLink node = node();
        return node == null || node.serviceId().isEmpty() ? id : node.serviceId();
    }

    /**
     * The status that clients see. An override replaces a reported {@code UP} or {@code OUT_OF_SERVICE}. {@code UP}
     * becomes {@code DOWN} if the heartbeat is overdue, if the node is down or, unless it is an override, if a check is critical.
     * The silence of an instance that is {@linkplain SilentState#OFFERED offered} does not count.
     */
    public InstanceStatus effectiveStatus() {
        return effectiveStatus(silentState() == SilentState.OFFERED);
    }

    private InstanceStatus effectiveStatus(boolean ignoresSilence) {
        InstanceStatus status = status();
        InstanceStatus override = override();
        if (override != null && (status == InstanceStatus.UP || status == InstanceStatus.OUT_OF_SERVICE)) {
            return override == InstanceStatus.UP && (nodeDown() || (!ignoresSilence && isHeartbeatOverdue()))
                    ? InstanceStatus.DOWN
                    : override;
        }
        boolean isCritical = ignoresSilence ? hasFailedCheck() : checkStatus() == CheckStatus.CRITICAL;
        return status == InstanceStatus.UP && (nodeDown() || isCritical) ? InstanceStatus.DOWN : status;
    }

    /**
     * Whether the registry has lost contact with it: its heartbeat is overdue, or a probe gets no response to its
     * connection attempts. It may be dead, or only cut off from the members.
     */
    public boolean isSilent() {
        return isSilent(liveness, checks);
    }

    static boolean isSilent(Liveness liveness, List<Check> checks) {
        for (Check one : checks) {
            if (one.expired() && (one.usesInstanceLease() || one.kind().isProbed())) {
                return true;
            }
        }
        return liveness.timeout() != null && liveness.timeout().isOver();
    }

    /** Whether callers get it while it is silent. */
    public SilentState silentState() {
        return liveness.silentState();
    }

    /** Whether a check is critical only because the instance is silent. */
    boolean isDueToSilence(Check check) {
        return check.expired() && (check.kind().isProbed() || isHeartbeatOverdue());
    }

    private boolean hasFailedCheck() {
        for (Check one : checks) {
            if (one.status() == CheckStatus.CRITICAL && !isDueToSilence(one)) {
                return true;
            }
        }
        return liveness.isMarkedUnhealthy();
    }

    /** Whether it is available, or would be if it were offered in spite of its silence. */
    boolean canBeOffered() {
        return (silentState() != SilentState.NONE || !isSilent())
                && InstanceMapping.weight(this) > 0
                && effectiveStatus(true) == InstanceStatus.UP;
    }

    /**
     * Gives a state to a changed copy of this instance, if the change has made it silent. An instance that had failed a
     * check is never offered, because the copy may no longer show that.
     */
    public Instance silenced(Instance changed, SilentState first) {
        SilentState state = hasFailedCheck() ? SilentState.NONE : isSilent() ? silentState() : first;
        return changed.toBuilder().silentState(state).build();
    }

    /** The instance as it is kept after its lease has run out. */
    Instance withTtlOver() {
        return silence() != null
                ? withTimedOut(true)
                : toBuilder()
                        .silence(new HeartbeatTimeout(Math.max(1, ttlSeconds()), true))
                        .build();
    }

    /**
     * Whether it would have expired without self-preservation, and is not offered. Protocols whose clients can call
     * unhealthy instances leave it out of their lookups.
     */
    public boolean isOnlyKept() {
        return isTtlOver() && silentState() != SilentState.OFFERED;
    }

    /** Whether it has a heartbeat timeout only because of {@link #withTtlOver}. */
    boolean isTtlOver() {
        HeartbeatTimeout timeout = liveness.timeout();
        return timeout != null && timeout.isOver() && timeout.afterSeconds() == Math.max(1, liveness.ttlSeconds());
    }

    /** The worst status of its checks and its heartbeat. */
    public CheckStatus checkStatus() {
        CheckStatus worst =
                liveness.isMarkedUnhealthy() || isHeartbeatOverdue() ? CheckStatus.CRITICAL : CheckStatus.PASSING;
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

    /** Whether a probed check still has the health with which its client has registered the instance. */
    public boolean hasReportedStatusOf(Check probed) {
        return (probed.output().isEmpty() || probed.wasNotProbed())
                && reported.api().reportsProbedHealth();
    }

    /** The instance with other checks. Its {@linkplain #check short form} stays only if they still match it. */
    public Instance withChecks(List<Check> all) {
        boolean keepsShortForm = check() != null && HealthCheck.partsIn(all).equals(HealthCheck.partsIn(checks));
        return toBuilder().checks(all).check(keepsShortForm ? check() : null).build();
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
        return withChecks(all);
    }

    /** The instance without a check. */
    public Instance withoutCheck(String checkId) {
        return withChecks(
                checks.stream().filter(one -> !one.id().equals(checkId)).toList());
    }

    /** The instance with each of its checks changed; itself if that changes nothing. */
    public Instance withEachCheck(UnaryOperator<Check> update) {
        List<Check> updated =
                checks.isEmpty() ? checks : checks.stream().map(update).toList();
        return updated.equals(checks) ? this : withChecks(updated);
    }

    /** Whether its heartbeat timeout has passed. */
    public boolean isHeartbeatOverdue() {
        Check heartbeat = heartbeatCheck();
        HeartbeatTimeout timeout = liveness.timeout();
        return heartbeat != null ? heartbeat.expired() : timeout != null && timeout.isOver();
    }

    /** Whether it should receive requests. */
    public boolean isAvailable() {
        return InstanceMapping.weight(this) > 0 && effectiveStatus() == InstanceStatus.UP;
    }

    /** Whether it is available and not silent. */
    public boolean isLive() {
        return silentState() != SilentState.OFFERED && isAvailable();
    }

    /** The plaintext port, or the TLS port if there is none; for protocols that have only one port. */
    public int primaryPort() {
        return port() != 0 ? port() : securePort();
    }

    /** The instance with its heartbeat timeout marked as passed or not; unchanged if it has none. */
    public Instance withTimedOut(boolean isTimedOut) {
        HeartbeatTimeout silence = silence();
        if (silence == null || silence.isOver() == isTimedOut) {
            return this;
        }
        return heartbeatCheck() != null
                ? withEachCheck(one -> !one.usesInstanceLease()
                        ? one
                        : isTimedOut ? one.asExpired() : one.withResult(CheckStatus.PASSING, one.reportedOutput()))
                : toBuilder()
                        .silence(isTtlOver() ? null : silence.withElapsed(isTimedOut))
                        .build();
    }

    /** What an operator has set, if anything. */
    public Overrides overridesOrNone() {
        return overrides;
    }

    /** The instance with changed overrides. */
    public Instance withOverrides(UnaryOperator<Overrides> update) {
        return toBuilder().overrides(update.apply(overridesOrNone())).build();
    }

    /** The instance as it reports itself. */
    public Instance withoutOverrides() {
        return overrides.isEmpty() ? this : withOverrides(any -> Overrides.NONE);
    }

    /** The instance after a drain is undone. Below feature level 2 a drain is stored as the reported status. */
    public Instance undrained() {
        Instance undrained = withOverrides(set -> set.withDraining(false));
        return undrained.status() == InstanceStatus.DRAINING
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
                reported,
                overrides,
                checks,
                liveness,
                registeredMillis,
                upMillis,
                change);
    }

    /** A builder initialized from this instance. */
    public InstanceBuilder toBuilder() {
        return new InstanceBuilder(this);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || (other instanceof Instance that
                        && namespace.equals(that.namespace)
                        && group.equals(that.group)
                        && service.equals(that.service)
                        && id.equals(that.id)
                        && reported.equals(that.reported)
                        && overrides.equals(that.overrides)
                        && checks.equals(that.checks)
                        && liveness.equals(that.liveness)
                        && registeredMillis == that.registeredMillis
                        && upMillis == that.upMillis
                        && change.equals(that.change));
    }

    @Override
    public int hashCode() {
        return Objects.hash(namespace, group, service, id, change);
    }

    @Override
    public String toString() {
        return "Instance"
                + List.of(
                        namespace,
                        group,
                        service,
                        id,
                        reported,
                        overrides,
                        checks,
                        liveness,
                        registeredMillis,
                        upMillis,
                        change);
    }
}
