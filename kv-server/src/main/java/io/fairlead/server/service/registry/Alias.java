package io.fairlead.server.service.registry;

import io.fairlead.kv.KeyRange;
import io.fairlead.kv.auth.Rights;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Another name under which clients find an instance. Claiming it needs write permission on the service of that name.
 *
 * @param field the Eureka field that has the name, or {@link #DOMAIN_NAME}
 * @param service the service whose name it is
 */
public record Alias(String field, ServiceKey service) {
    private static final String DOMAIN_NAME = "DNS and xDS name";
    private static final String EXTRAS_PREFIX = "eureka.";
    private static final List<String> FIELDS = List.of("vipAddress", "secureVipAddress");

    /** The names in the value of a field, in lower case. */
    public static Stream<String> namesIn(String value) {
        return Arrays.stream(value.split(",", -1))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .filter(name -> !name.isEmpty());
    }

    /** The name that Eureka's clients take a name for. They convert it to upper case, which merges some letters. */
    public static String folded(String name) {
        return name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
    }

    /**
     * Removes the names that clients send if none is configured, unless the user may claim them: {@code unknown} in
     * Spring Cloud, and {@code HOST:PORT} in Netflix's client. They must not make a registration fail.
     */
    public static Instance withoutForbiddenDefaults(Rights rights, Instance instance, String hostName) {
        if (rights.isRoot()) {
            return instance;
        }
        Map<String, String> extras = new TreeMap<>(instance.extras());
        for (String field : FIELDS) {
            String value = extras.getOrDefault(EXTRAS_PREFIX + field, "");
            boolean isDefault =
                    value.equals("unknown") || value.replaceFirst(":\\d+$", ":").equals(hostName + ":");
            if (isDefault
                    && of(instance).anyMatch(alias -> alias.field.equals(field) && !rights.mayWrite(alias.range()))) {
                extras.remove(EXTRAS_PREFIX + field);
            }
        }
        return extras.size() == instance.extras().size()
                ? instance
                : instance.toBuilder().extras(extras).build();
    }

    /** The first alias that a write newly claims without the permission to do so. */
    static Optional<Alias> firstForbidden(
            Rights rights, @Nullable Instance before, Instance after, RegistrySnapshot registry) {
        if (rights.isRoot() || (before != null && before.extras().equals(after.extras()))) {
            return Optional.empty();
        }
        // A caller who may not write the instance must not learn which names are in use.
        Stream<Alias> domainNames =
                before == null && rights.mayWrite(after.key().range())
                        ? DomainNameIndex.displacedBy(ServiceKey.of(after.key()), registry)
                                .map(rival -> new Alias(DOMAIN_NAME, rival))
                        : Stream.empty();
        Set<Alias> held = before == null ? Set.of() : of(before).collect(Collectors.toSet());
        return Stream.concat(domainNames, of(after))
                .filter(alias -> !held.contains(alias) && !rights.mayWrite(alias.range()))
                .findFirst();
    }

    private static Stream<Alias> of(Instance instance) {
        InstanceKey own = instance.key();
        return FIELDS.stream()
                .flatMap(field -> namesIn(instance.extras().getOrDefault(EXTRAS_PREFIX + field, ""))
                        .filter(name -> !name.equals(own.service()))
                        .flatMap(name -> Stream.of(name, folded(name)))
                        .map(name -> new Alias(field, new ServiceKey(own.namespace(), own.group(), name))));
    }

    KeyRange range() {
        return service.range();
    }

    /** The message for a caller that may not claim this alias. */
    String refusal() {
        if (field.equals(DOMAIN_NAME)) {
            return "the " + field + " '" + DomainNameIndex.nameOf(service)
                    + "' is in use by another service, and taking it needs write permission on that service";
        }
        String name = service.service();
        int length = Math.min(name.length(), RegistryLimits.NAME.maxInt());
        return field + " '" + name.substring(0, length) + "' needs write permission on the service of that name";
    }
}
