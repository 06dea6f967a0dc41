package io.fairlead.server.service.registry;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds an {@link Instance}, with defaults for the values that are not set. */
@JsonPOJOBuilder(withPrefix = "")
@JsonIgnoreProperties(ignoreUnknown = true)
public final class InstanceBuilder {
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
        zone = value;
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
                extras,
                registeredMillis,
                upMillis,
                change,
                overrides.isEmpty() ? null : overrides,
                overrides.isEmpty() ? null : own,
                node,
                nodeDown);
    }
}
