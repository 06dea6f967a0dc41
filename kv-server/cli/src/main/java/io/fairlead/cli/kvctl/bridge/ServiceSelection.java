package io.fairlead.cli.kvctl.bridge;

import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.server.service.registry.Instance;
import io.fairlead.server.service.registry.InstanceMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which services are copied, and their names on the other side. Names are not case-sensitive. */
public final class ServiceSelection {
    private final Map<String, String> peerNames = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, String> localNames = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<Pattern> included = new ArrayList<>();
    private final List<Pattern> excluded;
    private final @Nullable String group;

    /**
     * Parses the options.
     *
     * @param services patterns, or {@code LOCAL=PEER}; none for all services
     * @param group null for all groups
     */
    public ServiceSelection(List<String> services, List<String> exclusions, @Nullable String group) {
        this.group = group;
        excluded = exclusions.stream().map(ServiceSelection::pattern).toList();
        for (String service : services.isEmpty() ? List.of("*") : services) {
            String[] names = service.split("=", -1);
            if (!service.matches("[^=]+|[^=*]+=[^=*]+")
                    || (names.length == 2
                            && (peerNames.put(names[0], names[1]) != null
                                    || localNames.put(names[1], names[0]) != null))) {
                throw CommandException.badArguments("invalid --service '" + service
                        + "': use a name, a pattern with *, or LOCAL=PEER with names that are mapped only once");
            }
            included.add(pattern(names[0]));
        }
    }

    private static Pattern pattern(String text) {
        return Pattern.compile(
                Stream.of(text.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")),
                Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE | Pattern.DOTALL);
    }

    /** The name of an instance's service on the other side; null if it is not selected, or a mapping has taken that name. */
    @Nullable String targetName(Instance instance, boolean isAtPeer) {
        String name = InstanceMapping.serviceName(instance);
        String mapped = (isAtPeer ? localNames : peerNames).get(name);
        if (mapped == null && (isAtPeer ? peerNames : localNames).containsKey(name)) {
            return null;
        }
        String target = mapped == null ? name : mapped;
        Predicate<Pattern> matches =
                pattern -> pattern.matcher(isAtPeer ? target : name).matches();
        return (group == null || group.equals(instance.group()))
                        && included.stream().anyMatch(matches)
                        && excluded.stream().noneMatch(matches)
                ? target
                : null;
    }
}
