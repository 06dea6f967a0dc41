package io.fairlead.server.service.registry;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds an {@link Instance}, with defaults for the values that are not set. */
public final class InstanceBuilder {
    private static final Interner<String> ZONES = new Interner<>();
    private static final ChangeInfo NO_CHANGE = new ChangeInfo(0, "", "");

    private String namespace = InstanceKey.DEFAULT_NAMESPACE;
    private String group = InstanceKey.DEFAULT_GROUP;
    private String service = "";
    private String id = "";
    private RegistrationApi api = RegistrationApi.HTTP;
    private String host = "";
    private int port;
    private int securePort;
    private InstanceStatus status = InstanceStatus.UP;
    private Overrides overrides = Overrides.NONE;

    private boolean healthy = true;
    private double weight = 1;
    private String zone = "";
    private Map<String, String> metadata = Map.of();
    private long ttlSeconds;
    private @Nullable HeartbeatTimeout silence;
    private @Nullable HealthCheck check;
    private List<Check> checks = List.of();
    private Map<String, String> extras = Map.of();
    private long registeredMillis;
    private long upMillis;
    private ChangeInfo change = NO_CHANGE;
    private @Nullable NodeLink node;
    private boolean nodeDown;
    private SilentState silentState = SilentState.NONE;

    /** Creates a builder with the default values. */
    public InstanceBuilder() {}

    InstanceBuilder(Instance from) {
        namespace = from.namespace();
        group = from.group();
        service = from.service();
        id = from.id();
        host = from.host();
        port = from.port();
        securePort = from.securePort();
        ReportedValues own = from.reported();
        api = own.api();
        status = own.status();
        weight = own.weight();
        zone = own.zone();
        metadata = own.metadata();
        overrides = from.overridesOrNone();
        Liveness liveness = from.liveness();
        healthy = !liveness.isMarkedUnhealthy();
        ttlSeconds = liveness.ttlSeconds();
        silence = liveness.timeout();
        check = liveness.probe();
        checks = from.checks();
        extras = from.extras();
        registeredMillis = from.registeredMillis();
        upMillis = from.upMillis();
        change = from.change();
        node = from.node();
        nodeDown = from.nodeDown();
        silentState = from.silentState();
    }

    /** See {@link Instance#namespace}. */
    public InstanceBuilder namespace(String value) {
        namespace = value;
        return this;
    }

    /** See {@link Instance#group}. */
    public InstanceBuilder group(String value) {
        group = value;
        return this;
    }

    /** See {@link Instance#service}. */
    public InstanceBuilder service(String value) {
        service = value;
        return this;
    }

    /** See {@link Instance#id}. */
    public InstanceBuilder id(String value) {
        id = value;
        return this;
    }

    /** See {@link Instance#protocol}. */
    public InstanceBuilder api(RegistrationApi value) {
        api = value;
        return this;
    }

    /** See {@link Instance#host}. */
    public InstanceBuilder host(String value) {
        host = value;
        return this;
    }

    /** See {@link Instance#port}. */
    public InstanceBuilder port(int value) {
        port = value;
        return this;
    }

    /** See {@link Instance#securePort}. */
    public InstanceBuilder securePort(int value) {
        securePort = value;
        return this;
    }

    /** See {@link Instance#status}. */
    public InstanceBuilder status(InstanceStatus value) {
        status = value;
        return this;
    }

    /** See {@link Instance#override}. */
    public InstanceBuilder override(@Nullable InstanceStatus value) {
        overrides = value == overrides.status() ? overrides : overrides.withStatus(value);
        return this;
    }

    /** See {@link Instance#overrides}. */
    public InstanceBuilder overrides(Overrides value) {
        overrides = value;
        return this;
    }

    /** The health of an instance without checks, or the first result of its {@link #check}. */
    public InstanceBuilder healthy(boolean value) {
        healthy = value;
        return this;
    }

    /** See {@link Instance#weight}. */
    public InstanceBuilder weight(double value) {
        weight = value;
        return this;
    }

    /** See {@link Instance#zone}. */
    public InstanceBuilder zone(String value) {
        zone = ZONES.share(value, value.hashCode(), value.length());
        return this;
    }

    /** See {@link Instance#metadata}. */
    public InstanceBuilder metadata(Map<String, String> value) {
        metadata = PackedMap.of(value);
        return this;
    }

    /** See {@link Instance#ttlSeconds}. */
    public InstanceBuilder ttlSeconds(long value) {
        ttlSeconds = value;
        return this;
    }

    /** See {@link Instance#silence}. */
    public InstanceBuilder silence(@Nullable HeartbeatTimeout value) {
        silence = value;
        return this;
    }

    /** See {@link Instance#check}. */
    public InstanceBuilder check(@Nullable HealthCheck value) {
        check = value;
        return this;
    }

    /** See {@link Instance#checks}, and {@link Instance#withChecks} for an existing instance. */
    public InstanceBuilder checks(List<Check> value) {
        checks = List.copyOf(value);
        return this;
    }

    /** See {@link Instance#extras}. */
    public InstanceBuilder extras(Map<String, String> value) {
        extras = PackedMap.of(value);
        return this;
    }

    /** See {@link Instance#registeredMillis}. */
    public InstanceBuilder registeredMillis(long value) {
        registeredMillis = value;
        return this;
    }

    /** See {@link Instance#upMillis}. */
    public InstanceBuilder upMillis(long value) {
        upMillis = value;
        return this;
    }

    /** See {@link Instance#change}. */
    public InstanceBuilder change(ChangeInfo value) {
        change = value;
        return this;
    }

    /** See {@link Instance#node}. */
    public InstanceBuilder node(@Nullable NodeLink value) {
        node = value;
        return this;
    }

    /** See {@link Instance#nodeDown}. */
    InstanceBuilder nodeDown(boolean value) {
        nodeDown = value;
        return this;
    }

    /** See {@link Instance#silentState}. It applies only if the instance is silent. */
    InstanceBuilder silentState(SilentState value) {
        silentState = value;
        return this;
    }

    /**
     * Builds the instance.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public Instance build() {
        List<Check> all = check == null ? checks : withPartsOf(check);
        boolean hasHeartbeatCheck = false;
        if (!all.isEmpty()) {
            all = withHeartbeatCheck(withinLimits(all));
            hasHeartbeatCheck = all.stream().anyMatch(Check::usesInstanceLease);
        }
        ReportedValues reported = new ReportedValues(
                api, host.equals(id) ? id : host, port, securePort, node, status, weight, zone, metadata, extras);
        if (overrides.weight() != null) {
            Instance.checkWeight(overrides.weight());
        }
        Liveness liveness = new Liveness(
                hasHeartbeatCheck ? 0 : ttlSeconds,
                hasHeartbeatCheck ? null : silence,
                check,
                !healthy && all.isEmpty(),
                nodeDown,
                SilentState.NONE);
        if (silentState != SilentState.NONE && Instance.isSilent(liveness, all)) {
            liveness = liveness.withSilentState(silentState);
        }
        return new Instance(
                namespace,
                group,
                service,
                id,
                reported,
                overrides.isEmpty() ? Overrides.NONE : overrides,
                all,
                liveness.shared(),
                registeredMillis,
                upMillis,
                change);
    }

    /** The checks that a short form stands for at the present address, followed by the other checks. */
    private List<Check> withPartsOf(HealthCheck shortForm) {
        List<Check> all = shortForm.toChecks(
                host, port != 0 ? port : securePort, HealthCheck.commonResult(healthy, registeredMillis != 0));
        for (Check one : checks) {
            all.replaceAll(part -> part.id().equals(one.id()) ? part.replacing(one) : part);
            if (!HealthCheck.isPart(one.id())) {
                all.add(one);
            }
        }
        return List.copyOf(all);
    }

    private static List<Check> withinLimits(List<Check> all) {
        RegistryLimits.CHECKS.check(all.size());
        if (all.size() > 1 && all.stream().map(Check::id).distinct().count() < all.size()) {
            throw new IllegalArgumentException("two checks of the instance have the same id");
        }
        // The store accepts only so much growth of a record, and must never refuse a result.
        int outputBytes = RegistryLimits.CHECK_OUTPUTS.maxInt() / all.size();
        return all.stream().anyMatch(one -> one.output().length() > outputBytes / 6)
                ? all.stream().map(one -> one.withOutputWithin(outputBytes)).toList()
                : all;
    }

    /** The first TTL check of an instance that has no heartbeats of its own becomes its heartbeat. */
    private List<Check> withHeartbeatCheck(List<Check> all) {
        boolean hasOwnHeartbeats = ttlSeconds != 0 || silence != null;
        Check heartbeat = all.stream()
                .filter(Check::usesInstanceLease)
                .findFirst()
                .or(() -> all.stream()
                        .filter(one -> !hasOwnHeartbeats && one.kind() == CheckKind.TTL && one.timer() == 0)
                        .findFirst())
                .orElse(null);
        return heartbeat == null
                ? all
                : List.copyOf(all.stream()
                        .map(one ->
                                one.withTimer(one.equals(heartbeat) ? Check.INSTANCE_TIMER : Math.max(0, one.timer())))
                        .toList());
    }
}
