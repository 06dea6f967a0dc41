package io.fairlead.server.adapter.eureka;

import static io.fairlead.server.service.registry.InstanceMapping.ZONE;
import static io.fairlead.server.service.registry.RegistrationApi.EUREKA;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.service.registry.Alias;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import io.fairlead.server.service.registry.InstanceStatus;
import io.fairlead.server.service.registry.RegisteredInstance;
import io.fairlead.server.service.registry.ServiceWeights;
import java.util.List;
import java.util.Locale;

/**
 * Formats an instance as Eureka's {@code InstanceInfo} document. Some clients require exactly Eureka's JSON types, so
 * the inconsistent use of numbers and strings is deliberate.
 */
final class InstanceInfoJson {
    /** The field that names a class of Netflix's client. That client ignores the value but requires the field. */
    static final String CLASS_FIELD = "@class";

    private static final String DEFAULT_DATA_CENTER_CLASS = "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo";
    private static final String AMAZON_INFO_CLASS = "com.netflix.appinfo.AmazonInfo";
    private static final String EMPTY_MAP_CLASS = "java.util.Collections$EmptyMap";

    /** The fields that the compact format omits, because they are not needed to reach an instance. */
    private static final List<String> OMITTED_WHEN_COMPACT = List.of(
            "countryId",
            "leaseInfo",
            "metadata",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            "isCoordinatingDiscoveryServer",
            "lastDirtyTimestamp");

    private InstanceInfoJson() {}

    /** The Eureka application name: the service name in upper case. */
    static String appName(Instance instance) {
        return instance.service().toUpperCase(Locale.ROOT);
    }

    /**
     * The status reported to Eureka clients. They support neither weight 0 nor draining, so an instance that is
     * draining, or up with weight 0, is out of service.
     */
    static InstanceStatus status(Instance instance) {
        InstanceStatus status = instance.effectiveStatus();
        boolean isOutOfService = status == InstanceStatus.DRAINING
                || (status == InstanceStatus.UP && InstanceMapping.hasZeroWeight(instance, EUREKA));
        return isOutOfService ? InstanceStatus.OUT_OF_SERVICE : status;
    }

    /** The VIP address, or several separated by commas. A comma in a service's name must not make it a list. */
    private static String vip(Instance instance) {
        return EurekaMetadata.get(
                instance, EurekaMetadata.VIP, instance.service().replace(",", "%2C"));
    }

    /** Netflix's client finds TLS instances by this address, which other protocols do not have. */
    private static String secureVip(Instance instance) {
        boolean isImplied =
                InstanceMapping.securePort(instance) != 0 && instance.reported().api() != EUREKA;
        return EurekaMetadata.get(instance, EurekaMetadata.SECURE_VIP, isImplied ? vip(instance) : "");
    }

    /** Whether the given field, the VIP or the secure VIP address, contains the name. */
    static boolean hasVipAddress(String name, Instance instance, String field) {
        String names = field.equals(EurekaMetadata.VIP) ? vip(instance) : secureVip(instance);
        return Alias.namesIn(names).anyMatch(name.toLowerCase(Locale.ROOT)::equals);
    }

    /** {@code MODIFIED} if the instance has changed since it registered, otherwise {@code ADDED}. */
    static ActionType action(RegisteredInstance registered) {
        Instance instance = registered.instance();
        return instance.change().atMillis() > instance.registeredMillis() ? ActionType.MODIFIED : ActionType.ADDED;
    }

    /** The client's {@code lastDirtyTimestamp}; if it sent none, the time of the instance's last change. */
    static long dirtyMillis(Instance instance) {
        return EurekaMetadata.get(
                instance, EurekaMetadata.DIRTY_TIMESTAMP, instance.change().atMillis());
    }

    static ObjectNode compact(RegisteredInstance registered, ActionType action) {
        ObjectNode json = full(registered, action);
        return json.remove(OMITTED_WHEN_COMPACT)
                .put("lastUpdatedTimestamp", registered.instance().change().atMillis());
    }

    /** For Eureka servers, which keep their own time of the last heartbeat. */
    static ObjectNode full(RegisteredInstance registered, ActionType action) {
        return full(
                registered,
                action,
                ServiceWeights.UNSCALED,
                registered.instance().change().atMillis());
    }

    static ObjectNode full(
            RegisteredInstance registered, ActionType action, ServiceWeights weights, long renewedMillis) {
        Instance instance = registered.instance();
        ObjectNode json = object();
        json.put("instanceId", instance.id())
                .put("hostName", EurekaMetadata.get(instance, EurekaMetadata.HOST_NAME, instance.host()))
                .put("app", appName(instance))
                .put("ipAddr", instance.host());
        copyExtra(instance, EurekaMetadata.SID, json);
        InstanceStatus override = instance.override() == null ? InstanceStatus.UNKNOWN : instance.override();
        json.put("status", status(instance).name())
                .put(
                        "overriddenStatus",
                        (override == InstanceStatus.DRAINING ? InstanceStatus.OUT_OF_SERVICE : override).name());
        int securePort = InstanceMapping.securePort(instance);
        if (securePort != 0
                && securePort == instance.port()
                && instance.reported().api() != EUREKA) {
            writePort(json, instance, "port", 0, securePort);
        } else {
            writePort(json, instance, "port", instance.port(), 7001);
        }
        writePort(json, instance, "securePort", securePort, 7002);
        json.put("countryId", EurekaMetadata.getInt(instance, EurekaMetadata.COUNTRY, 1, Integer.MAX_VALUE));
        writeDataCenter(json.putObject("dataCenterInfo"), instance);
        writeLease(json.putObject("leaseInfo"), instance, renewedMillis);
        writeMetadata(json.putObject("metadata"), instance, weights);
        EurekaMetadata.STRING_FIELDS.forEach(url -> copyExtra(instance, url, json));
        String changed = Long.toString(instance.change().atMillis());
        json.put(EurekaMetadata.VIP, vip(instance));
        String secureVip = secureVip(instance);
        if (!secureVip.isEmpty()) {
            json.put(EurekaMetadata.SECURE_VIP, secureVip);
        }
        json.put(
                        "isCoordinatingDiscoveryServer",
                        Boolean.toString(EurekaMetadata.get(instance, EurekaMetadata.COORDINATING, "")
                                .equals("true")))
                .put("lastUpdatedTimestamp", changed)
                .put("lastDirtyTimestamp", Long.toString(dirtyMillis(instance)))
                .put("actionType", action.name());
        copyExtra(instance, EurekaMetadata.ASG, json);
        return json;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static void copyExtra(Instance instance, String extra, ObjectNode json) {
        String value = EurekaMetadata.get(instance, extra, "");
        if (!value.isEmpty()) {
            json.put(extra, value);
        }
    }

    private static void writePort(ObjectNode json, Instance instance, String name, int port, int defaultPort) {
        boolean isEnabled = port != 0;
        json.putObject(name)
                .put(
                        "$",
                        isEnabled
                                ? port
                                : EurekaMetadata.getInt(instance, name, defaultPort, InstanceInfoParser.MAX_PORT))
                .put("@enabled", Boolean.toString(isEnabled));
    }

    private static void writeDataCenter(ObjectNode json, Instance instance) {
        String written = EurekaMetadata.get(instance, EurekaMetadata.DATA_CENTER, InstanceInfoParser.MY_OWN);
        String name = InstanceInfoParser.DATA_CENTERS.contains(written) ? written : InstanceInfoParser.MY_OWN;
        boolean isAmazon = name.equals(InstanceInfoParser.AMAZON);
        json.put(CLASS_FIELD, isAmazon ? AMAZON_INFO_CLASS : DEFAULT_DATA_CENTER_CLASS)
                .put("name", name);
        if (isAmazon) {
            ObjectNode metadata = json.putObject("metadata");
            String prefix = EurekaMetadata.key(EurekaMetadata.AMAZON_METADATA_PREFIX);
            instance.extras().forEach((key, value) -> {
                if (key.startsWith(prefix) && isWritable(key.substring(prefix.length()))) {
                    metadata.put(key.substring(prefix.length()), value);
                }
            });
        }
    }

    private static void writeLease(ObjectNode json, Instance instance, long renewedMillis) {
        long seconds = instance.ttlSeconds() == 0 ? InstanceInfoParser.DEFAULT_TTL_SECONDS : instance.ttlSeconds();
        json.put(
                        "renewalIntervalInSecs",
                        EurekaMetadata.getInt(instance, EurekaMetadata.RENEWAL_INTERVAL, 30, Integer.MAX_VALUE))
                .put("durationInSecs", Math.min(seconds, Integer.MAX_VALUE))
                .put("registrationTimestamp", instance.registeredMillis())
                .put("lastRenewalTimestamp", renewedMillis)
                .put("evictionTimestamp", 0)
                .put("serviceUpTimestamp", instance.upMillis());
    }

    private static void writeMetadata(ObjectNode json, Instance instance, ServiceWeights weights) {
        InstanceMapping.metadata(instance, EUREKA, weights).forEach((key, value) -> {
            if (isWritable(key)) {
                json.put(key, value);
            }
        });
        if (json.has(ZONE)
                && !instance.metadata().containsKey(ZONE)
                && instance.overridesOrNone().zone() == null
                && isAmazon(instance)) {
            json.remove(ZONE); // The client has sent it in dataCenterInfo.
        }
        if (json.isEmpty()) {
            json.put(CLASS_FIELD, EMPTY_MAP_CLASS);
        }
    }

    /** A key that a client cannot parse would cost it the whole list. */
    private static boolean isWritable(String key) {
        return !key.equals(CLASS_FIELD) && !EurekaLimits.JSON_KEY.isExceededBy(key.length());
    }

    private static boolean isAmazon(Instance instance) {
        return EurekaMetadata.get(instance, EurekaMetadata.DATA_CENTER, "").equals(InstanceInfoParser.AMAZON);
    }
}
