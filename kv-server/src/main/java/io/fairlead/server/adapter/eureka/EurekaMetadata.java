package io.fairlead.server.adapter.eureka;

import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.RegistrationApi;
import java.util.List;

/**
 * Eureka attributes that the registry has no field for. They are stored as strings in an instance's extras and returned
 * unchanged.
 */
final class EurekaMetadata {
    /** String fields, in the order in which Eureka writes them. */
    static final List<String> STRING_FIELDS =
            List.of("appGroupName", "homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl");

    static final String HOST_NAME = "hostName";
    static final String SID = "sid";
    static final String COUNTRY = "countryId";
    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";
    static final String ASG = "asgName";
    static final String DIRTY_TIMESTAMP = "lastDirtyTimestamp";
    static final String RENEWAL_INTERVAL = "renewalIntervalInSecs";
    static final String COORDINATING = "isCoordinatingDiscoveryServer";
    static final String DATA_CENTER = "dataCenterInfo";

    /** The name prefix of Amazon instance metadata. */
    static final String AMAZON_METADATA_PREFIX = DATA_CENTER + ".metadata.";

    private static final String PREFIX = "eureka.";

    private EurekaMetadata() {}

    /** The key of an attribute in the instance's extras. */
    static String key(String name) {
        return PREFIX + name;
    }

    /** Whether an instance has registered through Eureka. A status change can add attributes to any instance. */
    static boolean isOfEureka(Instance instance) {
        return instance.reported().api() == RegistrationApi.EUREKA;
    }

    /** Returns an attribute, or the default if it is absent. */
    static String get(Instance instance, String name, String defaultValue) {
        return instance.extras().getOrDefault(key(name), defaultValue);
    }

    /** Returns an attribute that clients read as an {@code int}, or the default if it is not from 0 to {@code max}. */
    static int getInt(Instance instance, String name, int defaultValue, int max) {
        long value = get(instance, name, defaultValue);
        return value >= 0 && value <= max ? (int) value : defaultValue;
    }

    /**
     * Returns a numeric attribute, or the default if it is absent or malformed. A client of another protocol may have
     * written it.
     */
    static long get(Instance instance, String name, long defaultValue) {
        String text = instance.extras().get(key(name));
        try {
            return text == null ? defaultValue : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return defaultValue;
        }
    }
}
