package io.fairlead.client;

import com.grack.nanojson.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Describes an instance and registers it. Create one with {@link FairleadClient#instance}. Not thread-safe. */
public final class InstanceSpec {
    private final Registrations registrations;
    private final Map<String, String> metadata = new TreeMap<>();
    final Name service;
    final int port;
    String id = "";
    String host = "";
    Duration ttl = Duration.ofSeconds(30);
    Duration drainTime = Duration.ofSeconds(5);
    String status = "UP";
    private boolean isSecure;
    private double weight = 1;
    private String zone;

    InstanceSpec(Registrations registrations, Name service, int port, String zone) {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("the port must be from 1 to 65535, not " + port);
        }
        this.registrations = registrations;
        this.service = service;
        this.port = port;
        this.zone = zone;
    }

    /**
     * {@return this, with an ID}
     *
     * @param value unique within the service; default {@code HOST:PORT}
     */
    public InstanceSpec id(String value) {
        id = Checks.notBlank("instance ID", value);
        return this;
    }

    /**
     * {@return this, with the address that callers use}
     *
     * @param value an IP address or host name; default: the address from which this machine reaches the cluster
     */
    public InstanceSpec host(String value) {
        host = Checks.notBlank("host", value);
        return this;
    }

    /**
     * {@return this, with or without TLS on its port}
     *
     * @param value default {@code false}
     */
    public InstanceSpec secure(boolean value) {
        isSecure = value;
        return this;
    }

    /**
     * {@return this, with a relative share of requests}
     *
     * @param value from 0 to 1,000,000; default 1
     */
    public InstanceSpec weight(double value) {
        if (!(value >= 0 && value <= 1_000_000)) {
            throw new IllegalArgumentException("the weight must be from 0 to 1000000, not " + value);
        }
        weight = value;
        return this;
    }

    /**
     * {@return this, with an availability zone}
     *
     * @param value empty for none; default: the client's zone
     */
    public InstanceSpec zone(String value) {
        zone = value;
        return this;
    }

    /**
     * {@return this, with a further metadata entry}
     *
     * @param key the entry's key
     * @param value its value
     */
    public InstanceSpec metadata(String key, String value) {
        metadata.put(key, value);
        return this;
    }

    /**
     * {@return this, with the time after which it is removed if its heartbeats stop}
     *
     * @param value from 2 seconds to a day, rounded down to seconds; default 30 seconds
     */
    public InstanceSpec ttl(Duration value) {
        ttl = Checks.between("TTL", value, Duration.ofSeconds(2), Duration.ofDays(1));
        return this;
    }

    /**
     * {@return this, with the time that {@link Registration#drain} waits for callers to stop sending requests}
     *
     * @param value up to an hour; default 5 seconds, in which a caller also leaves a member without a quorum
     */
    public InstanceSpec drainTime(Duration value) {
        drainTime = Checks.between("drain time", value, Duration.ZERO, Duration.ofHours(1));
        return this;
    }

    /**
     * {@return this, with the status that it registers with}
     *
     * @param value see {@link Registration#setStatus}; default {@code UP}
     */
    public InstanceSpec status(String value) {
        status = Registration.checkedStatus(value);
        return this;
    }

    /**
     * Registers the instance, and keeps it registered until it is closed. If the cluster is unavailable, this logs a
     * warning and registers when it is back.
     *
     * @return the registration
     * @throws FairleadException if the cluster rejects the credentials, the permission or the values
     */
    public Registration register() {
        return registrations.register(this);
    }

    /** The fields of the request, apart from the status. */
    JsonObject toJson(String chosenHost) {
        return JsonObject.builder()
                .value("host", chosenHost)
                .value(isSecure ? "securePort" : "port", port)
                .value("weight", weight)
                .value("zone", zone)
                .object("metadata", new JsonObject(metadata))
                .value("ttlSeconds", ttl.toSeconds())
                .done();
    }
}
