package io.fairlead.server.adapter.springconfig;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The properties of a part that control what Spring Boot loads. Boot ignores case, hyphens and underscores in their
 * names, and takes a list as indexed names or as one value with commas.
 */
final class Directives {
    static final String ON_PROFILE = "spring.config.activate.on-profile";
    static final String ON_PLATFORM = "spring.config.activate.on-cloud-platform";
    static final String IMPORT = "spring.config.import";
    static final String PLATFORM = "spring.main.cloud-platform";
    static final String LEGACY_PROFILES = "spring.profiles";
    static final String INCLUDE = "spring.profiles.include";
    static final String ACTIVE = "spring.profiles.active";
    static final String DEFAULT = "spring.profiles.default";

    private static final Pattern NAME =
            Pattern.compile("(?i)(?:spring\\.profiles\\.group(?:\\.(?<group>[^\\[]+)|\\.?\\[(?<bracketed>[^]]+)])"
                    + "|(?<name>spring\\.(?:config|profiles|main)[^\\[]*))(?<index>\\[\\d+])?");

    private static final String GROUP = "spring.profiles.group.";

    private final Map<String, List<Value>> byName = new LinkedHashMap<>();
    private final Set<String> groups = new LinkedHashSet<>();
    private final ExpansionMeter meter;

    /** A value that is not an element of a list can have several elements, which commas separate. */
    private record Value(String text, boolean isElement) {}

    Directives(Map<String, Object> properties, ExpansionMeter meter) {
        this.meter = meter;
        properties.forEach((key, value) -> {
            Matcher name = NAME.matcher(key);
            if (name.matches()) {
                String group = name.group("group") == null ? name.group("bracketed") : name.group("group");
                if (group != null) {
                    groups.add(group);
                }
                byName.computeIfAbsent(
                                group == null ? uniform(name.group("name")) : GROUP + group,
                                absent -> new ArrayList<>())
                        .add(new Value(value.toString(), name.group("index") != null));
            }
        });
    }

    /** A name without the differences in spelling that Spring Boot ignores. */
    static String uniform(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    boolean has(String name) {
        return byName.containsKey(uniform(name));
    }

    /** The elements of a property, without empty ones. */
    List<String> get(String name, UnaryOperator<String> placeholders) {
        return elements(uniform(name), placeholders);
    }

    /** The names of the profile groups. */
    Set<String> groups() {
        return groups;
    }

    List<String> membersOf(String group, UnaryOperator<String> placeholders) {
        return elements(GROUP + group, placeholders);
    }

    private List<String> elements(String key, UnaryOperator<String> placeholders) {
        List<String> elements = new ArrayList<>();
        for (Value value : byName.getOrDefault(key, List.of())) {
            String text = placeholders.apply(value.text);
            for (String element : text.split(",", value.isElement ? 1 : SpringLimits.VALUES.maxInt() + 1)) {
                meter.add(0);
                if (!element.isBlank()) {
                    elements.add(element.strip());
                }
            }
        }
        return elements;
    }
}
