package io.fairlead.server.service.registry;

import static io.fairlead.server.service.registry.RegistrationApi.CONSUL;
import static io.fairlead.server.service.registry.RegistrationApi.EUREKA;
import static io.fairlead.server.service.registry.RegistrationApi.NACOS;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates an instance's TLS port, weight, zone, host and service name between protocols. Some protocols have a field
 * for such a value, and the clients of others use a metadata entry. The table is in {@code docs/discovery/protocols.md}.
 *
 * <p>Values are translated when they are read. A record therefore stays as its client sent it, and it does not matter
 * which release stored it. A {@code reader} is the protocol of a response.
 */
public final class InstanceMapping {

    /** The metadata key of the zone. */
    public static final String ZONE = "zone";

    private static final String WEIGHT = "weight";
    private static final String SECURE = "secure";

    /** What Dubbo assumes for a provider without the entry {@code weight}. Spring assumes 1. */
    private static final int DUBBO_DEFAULT_WEIGHT = 100;

    private static final int MAX_WEIGHT_LENGTH = 24;
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]*");

    private InstanceMapping() {}

    /** The TLS port; 0 if there is none. */
    public static int securePort(Instance instance) {
        return instance.securePort() == 0
                        && isMarkedSecure(instance)
                        && hasOnePort(instance.reported().api())
                ? instance.port()
                : instance.securePort();
    }

    /** The port for callers that get only one. Of two, it is the plaintext port, unless the metadata asks for TLS. */
    public static int port(Instance instance) {
        return instance.securePort() != 0 && isMarkedSecure(instance) ? instance.securePort() : instance.primaryPort();
    }

    /** Whether {@link #port} serves TLS. Spring's Eureka and ZooKeeper clients can register one TLS port as both ports. */
    public static boolean isSecure(Instance instance) {
        int securePort = securePort(instance);
        return securePort != 0 && securePort == port(instance);
    }

    private static boolean isMarkedSecure(Instance instance) {
        return Boolean.parseBoolean(instance.metadata().get(SECURE));
    }

    private static boolean hasOnePort(RegistrationApi protocol) {
        return protocol == CONSUL || protocol == NACOS;
    }

    /**
     * The host to call. A Eureka instance has both a name and an address. TLS needs the name, to verify the certificate.
     * Other calls get the address, because the name of a container often cannot be resolved.
     */
    public static String host(Instance instance, boolean usesTls) {
        String name = usesTls ? instance.extras().get("eureka.hostName") : null;
        return name != null && HOST_NAME.matcher(name).matches() ? name : instance.host();
    }

    /** The service name. Eureka's clients convert it to upper case, but keep its spelling in the VIP address. */
    public static String serviceName(Instance instance) {
        String name = instance.service();
        if (hasLowerCase(name) || instance.reported().api() != EUREKA) {
            return name;
        }
        String lowerCase = name.toLowerCase(Locale.ROOT);
        String vip = instance.extras().getOrDefault("eureka.vipAddress", lowerCase);
        return vip.toLowerCase(Locale.ROOT).equals(lowerCase) ? vip : lowerCase;
    }

    private static boolean hasLowerCase(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (Character.isLowerCase(name.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** The zone; empty if unknown. An operator's value precedes a reported one, and a field precedes the metadata. */
    public static String zone(Instance instance) {
        Overrides overrides = instance.overridesOrNone();
        boolean usesField = overrides.zone() != null
                || (!instance.zone().isEmpty() && !overrides.metadata().containsKey(ZONE));
        String entry = usesField ? null : instance.metadata().get(ZONE);
        return entry == null ? instance.zone() : entry;
    }

    /** The weight, with the same precedence as {@link #zone}. Clients send 1 in the field if no weight is configured. */
    public static double weight(Instance instance) {
        Overrides overrides = instance.overridesOrNone();
        boolean hasOperatorEntry = overrides.metadata().containsKey(WEIGHT);
        // Nacos' console sends the unchanged field with every change of the metadata.
        boolean usesField = overrides.weight() != null
                ? !(hasOperatorEntry
                        && instance.weight() == 1
                        && instance.reported().api() == NACOS)
                : instance.weight() != 1 && !hasOperatorEntry;
        double entry = usesField ? Double.NaN : weightEntry(instance);
        return Double.isNaN(entry)
                ? instance.weight()
                : Math.min(
                        isDubbo(instance) ? entry / DUBBO_DEFAULT_WEIGHT : entry, (double) RegistryLimits.WEIGHT.max());
    }

    /** The value of a reader's weight field. */
    public static double weight(Instance instance, RegistrationApi reader, ServiceWeights service) {
        double weight = weight(instance);
        return weight == instance.weight() || translatesWeight(instance, reader, service) ? weight : instance.weight();
    }

    /** Whether a reader that cannot express weight 0 must show the instance as unavailable. */
    public static boolean hasZeroWeight(Instance instance, RegistrationApi reader) {
        return weight(instance, reader, ServiceWeights.UNSCALED) == 0;
    }

    /** The value of a reader's weight field, if that must be a positive integer. */
    public static int integerWeight(Instance instance, RegistrationApi reader, ServiceWeights service) {
        int weight = service.toInteger(weight(instance));
        return weight == instance.weight() || translatesWeight(instance, reader, service)
                ? weight
                : ServiceWeights.UNSCALED.toInteger(instance.weight());
    }

    /** A protocol's own instances keep their weights as sent, unless callers must compare them with translated ones. */
    private static boolean translatesWeight(Instance instance, RegistrationApi reader, ServiceWeights service) {
        return service.hasSeveralSources()
                || hasOperatorWeight(instance)
                || instance.reported().api() != reader;
    }

    /** Whether an operator has set the weight, as a field or in the metadata. */
    public static boolean hasOperatorWeight(Instance instance) {
        Overrides overrides = instance.overridesOrNone();
        return overrides.weight() != null || overrides.metadata().containsKey(WEIGHT);
    }

    /** The weight in the metadata, or NaN. Spring treats a reported 0 as absent, whereas Dubbo stops calling. */
    private static double weightEntry(Instance instance) {
        double entry = parseWeight(instance.metadata().get(WEIGHT));
        return entry == 0 && !isDubbo(instance) && !hasOperatorWeight(instance) ? Double.NaN : entry;
    }

    /** Returns NaN for anything but a plain decimal number. Lookups call this, so it avoids exceptions and patterns. */
    private static double parseWeight(@Nullable String text) {
        if (text == null || text.isEmpty() || text.equals(".") || text.length() > MAX_WEIGHT_LENGTH) {
            return Double.NaN;
        }
        int point = text.indexOf('.');
        for (int i = 0; i < text.length(); i++) {
            if (i != point && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
                return Double.NaN;
            }
        }
        return Double.parseDouble(text);
    }

    private static boolean isDubbo(Instance instance) {
        return isDubboInterface(instance) || isDubboApplication(instance);
    }

    /** Whether Dubbo has registered the instance as a provider of one interface. */
    public static boolean isDubboInterface(Instance instance) {
        return instance.service().startsWith("providers:")
                && instance.metadata().containsKey("protocol");
    }

    /** Whether Dubbo has registered the instance as an application. */
    public static boolean isDubboApplication(Instance instance) {
        return instance.metadata().containsKey("dubbo.endpoints");
    }

    /** The metadata, with the entries from which a reader's clients take TLS, zone and weight. */
    public static Map<String, String> metadata(Instance instance, RegistrationApi reader, ServiceWeights service) {
        Map<String, String> entries = instance.metadata();
        if (hasOnePort(reader) && instance.securePort() != 0 && isSecure(instance)) {
            entries = with(entries, SECURE, "true");
        }
        String zone = zone(instance);
        if (!zone.equals(entries.getOrDefault(ZONE, ""))) {
            entries = with(entries, ZONE, zone);
        }
        double weight = weight(instance);
        // Callers use their default if the entry is absent or is not a number.
        boolean isDefault = weight == 1 && !service.isScaled() && Double.isNaN(weightEntry(instance));
        if (!isDefault && translatesWeight(instance, reader, service)) {
            int integer = WeightScaler.toInteger(weight, isDubbo(instance) ? DUBBO_DEFAULT_WEIGHT : service.factor());
            entries = with(entries, WEIGHT, Integer.toString(weight == 0 ? 0 : integer));
        }
        return entries;
    }

    private static Map<String, String> with(Map<String, String> entries, String key, String value) {
        if (value.equals(entries.get(key))) {
            return entries;
        }
        Map<String, String> changed = new TreeMap<>(entries);
        changed.put(key, value);
        return changed;
    }
}
