package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds an {@link Instance}, with defaults for the values that are not set. */
@JsonPOJOBuilder(withPrefix = "")
@JsonIgnoreProperties(ignoreUnknown = true)
public final class InstanceBuilder {
    private static final Interner<String> ZONES = new Interner<>();
    private static final ChangeInfo NO_CHANGE = new ChangeInfo(0, "", "");

    private String namespace = InstanceKey.DEFAULT_NAMESPACE;
    private String group = InstanceKey.DEFAULT_GROUP;
    private String service = "";
    private String id = "";
    private String host = "";
    private int port;
    private int securePort;
    private InstanceStatus status = InstanceStatus.UP;
    private Overrides overrides = Overrides.NONE;
    private @Nullable ReportedValues storedReported;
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
        status = own == null ? from.status() : own.status();
        overrides = from.overridesOrNone();
        healthy = from.healthy();
        weight = own == null ? from.weight() : own.weight();
        zone = own == null ? from.zone() : own.zone();
        metadata = own == null ? from.metadata() : own.metadata();
        ttlSeconds = from.ttlSeconds();
        silence = from.silence();
        check = from.check();
        checks = from.checks();
        extras = from.extras();
        registeredMillis = from.registeredMillis();
        upMillis = from.upMillis();
        change = from.change();
        node = from.node();
        nodeDown = from.nodeDown();
    }

    /** See {@link Instance#namespace}. */
    @JsonProperty
    public InstanceBuilder namespace(String value) {
        namespace = value;
        return this;
    }

    /** See {@link Instance#group}. */
    @JsonProperty
    public InstanceBuilder group(String value) {
        group = value;
        return this;
    }

    /** See {@link Instance#service}. */
    @JsonProperty
    public InstanceBuilder service(String value) {
        service = value;
        return this;
    }

    /** See {@link Instance#id}. */
    @JsonProperty
    public InstanceBuilder id(String value) {
        id = value;
        return this;
    }

    /** See {@link Instance#host}. */
    @JsonProperty
    public InstanceBuilder host(String value) {
        host = value;
        return this;
    }

    /** See {@link Instance#port}. */
    @JsonProperty
    public InstanceBuilder port(int value) {
        port = value;
        return this;
    }

    /** See {@link Instance#securePort}. */
    @JsonProperty
    public InstanceBuilder securePort(int value) {
        securePort = value;
        return this;
    }

    /** See {@link Instance#status}. */
    @JsonProperty
    public InstanceBuilder status(InstanceStatus value) {
        status = value;
        return this;
    }

    /** See {@link Instance#override}. */
    @JsonProperty
    public InstanceBuilder override(@Nullable InstanceStatus value) {
        overrides = value == overrides.status() ? overrides : overrides.withStatus(value);
        return this;
    }

    /** See {@link Instance#overrides}. */
    @JsonProperty
    public InstanceBuilder overrides(Overrides value) {
        overrides = value;
        return this;
    }

    /** In a stored record that has this field, the top-level values have the overrides applied. */
    @JsonProperty
    InstanceBuilder reported(ReportedValues value) {
        storedReported = value;
        return this;
    }

    /** See {@link Instance#healthy}. */
    @JsonProperty
    public InstanceBuilder healthy(boolean value) {
        healthy = value;
        return this;
    }

    /** See {@link Instance#weight}. */
    @JsonProperty
    public InstanceBuilder weight(double value) {
        weight = value;
        return this;
    }

    /** See {@link Instance#zone}. */
    @JsonProperty
    public InstanceBuilder zone(String value) {
        zone = ZONES.share(value, value.hashCode(), value.length());
        return this;
    }

    /** See {@link Instance#metadata}. */
    @JsonProperty
    public InstanceBuilder metadata(Map<String, String> value) {
        metadata = PackedMap.of(value);
        return this;
    }

    /** See {@link Instance#ttlSeconds}. */
    @JsonProperty
    public InstanceBuilder ttlSeconds(long value) {
        ttlSeconds = value;
        return this;
    }

    /** See {@link Instance#silence}. */
    @JsonProperty
    public InstanceBuilder silence(@Nullable HeartbeatTimeout value) {
        silence = value;
        return this;
    }

    /** See {@link Instance#check}. */
    @JsonProperty
    public InstanceBuilder check(@Nullable HealthCheck value) {
        check = value;
        return this;
    }

    /** Replaces all checks, together with the values that were derived from the previous ones. */
    public InstanceBuilder checks(List<Check> value) {
        if (checks.stream().anyMatch(Check::usesInstanceLease)) {
            silence = null;
            ttlSeconds = 0;
        }
        if (!definitionsOfField(value).equals(definitionsOfField(checks))) {
            check = null;
        }
        healthy |= !checks.isEmpty();
        checks = List.copyOf(value);
        return this;
    }

    private static List<CheckSpec> definitionsOfField(List<Check> checks) {
        return checks.stream()
                .filter(one -> LegacyChecks.isOfField(one.id()))
                .map(Check::definition)
                .toList();
    }

    @JsonProperty("checks")
    InstanceBuilder storedChecks(List<Check> value) {
        if (value.stream().anyMatch(one -> one == null)) {
            throw new IllegalArgumentException("'checks' must be a list of objects");
        }
        checks = List.copyOf(value);
        return this;
    }

    /** See {@link Instance#extras}. */
    @JsonProperty
    public InstanceBuilder extras(Map<String, String> value) {
        extras = PackedMap.of(value);
        return this;
    }

    /** See {@link Instance#registeredMillis}. */
    @JsonProperty
    public InstanceBuilder registeredMillis(long value) {
        registeredMillis = value;
        return this;
    }

    /** See {@link Instance#upMillis}. */
    @JsonProperty
    public InstanceBuilder upMillis(long value) {
        upMillis = value;
        return this;
    }

    /** See {@link Instance#change}. */
    @JsonProperty
    public InstanceBuilder change(ChangeInfo value) {
        change = value;
        return this;
    }

    /** See {@link Instance#node}. */
    @JsonProperty
    public InstanceBuilder node(@Nullable NodeLink value) {
        node = value;
        return this;
    }

    /** See {@link Instance#nodeDown}. */
    @JsonProperty
    InstanceBuilder nodeDown(boolean value) {
        nodeDown = value;
        return this;
    }

    /**
     * Builds the instance.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public Instance build() {
        addLegacyChecks();
        if (!checks.isEmpty()) {
            deriveFromChecks();
        }
        ReportedValues own = storedReported != null || overrides.isEmpty()
                ? storedReported
                : new ReportedValues(status, weight, zone, metadata);
        ReportedValues effective = own == null ? null : overrides.applyTo(own);
        return new Instance(
                namespace,
                group,
                service,
                id,
                host,
                port,
                securePort,
                effective == null ? status : effective.status(),
                overrides.status(),
                healthy,
                effective == null ? weight : effective.weight(),
                effective == null ? zone : effective.zone(),
                effective == null ? metadata : effective.metadata(),
                ttlSeconds,
                silence,
                check,
                checks,
                extras,
                registeredMillis,
                upMillis,
                change,
                overrides.isEmpty() ? null : overrides,
                overrides.isEmpty() ? null : own,
                node,
                nodeDown);
    }

    /** Makes the list complete, so that no other code needs to know the older forms. */
    private void addLegacyChecks() {
        if (check == null && silence == null) {
            return;
        }
        Check result = LegacyChecks.probeResult(healthy, registeredMillis != 0);
        List<Check> ofExtras = checks.isEmpty() ? LegacyChecks.ofExtras(extras, silence, result, port) : List.of();
        if (!ofExtras.isEmpty()) {
            status = status == InstanceStatus.DOWN && LegacyChecks.isReportedCritical(extras)
                    ? InstanceStatus.UP
                    : status;
            Map<String, String> others = new HashMap<>(extras);
            LegacyChecks.EXTRAS.forEach(others::remove);
            extras = PackedMap.of(others);
            checks = ofExtras.stream().filter(distinctIds()).toList();
            check = null;
        } else if (check != null) {
            List<Check> all = new ArrayList<>(LegacyChecks.ofField(check, host, port != 0 ? port : securePort, result));
            for (Check one : checks) {
                all.replaceAll(part -> part.id().equals(one.id()) ? part.replacing(one) : part);
                if (!LegacyChecks.isOfField(one.id())) {
                    all.add(one);
                }
            }
            checks = List.copyOf(all);
        }
    }

    private static Predicate<Check> distinctIds() {
        Set<String> ids = new HashSet<>();
        return one -> ids.add(one.id());
    }

    /** The first TTL check of an instance that has no heartbeats of its own becomes its heartbeat. */
    private void deriveFromChecks() {
        RegistryLimits.CHECKS.check(checks.size());
        if (!checks.stream().allMatch(distinctIds())) {
            throw new IllegalArgumentException("two checks of the instance have the same id");
        }
        // The store accepts only so much growth of a record, and must never refuse a result.
        int outputBytes = RegistryLimits.CHECK_OUTPUTS.maxInt() / checks.size();
        if (checks.stream().anyMatch(one -> one.output().length() > outputBytes / 6)) {
            checks = checks.stream()
                    .map(one -> one.withOutputWithin(outputBytes))
                    .toList();
        }
        Check heartbeat = checks.stream()
                .filter(Check::usesInstanceLease)
                .findFirst()
                .or(() -> checks.stream()
                        .filter(one ->
                                one.kind() == CheckKind.TTL && one.timer() == 0 && ttlSeconds == 0 && silence == null)
                        .findFirst())
                .orElse(null);
        if (heartbeat != null) {
            checks = checks.stream()
                    .map(one -> one.withTimer(one.equals(heartbeat) ? Check.INSTANCE_TIMER : Math.max(0, one.timer())))
                    .toList();
            CheckSpec spec = heartbeat.definition();
            silence = new HeartbeatTimeout(LegacyChecks.seconds(spec.ttlMillis()), heartbeat.expired());
            ttlSeconds = spec.deregisterAfterMillis() == 0
                    ? 0
                    : LegacyChecks.seconds(spec.ttlMillis() + spec.deregisterAfterMillis());
        }
        healthy = checks.stream().noneMatch(one -> one.status() == CheckStatus.CRITICAL && !one.usesInstanceLease());
    }
}
