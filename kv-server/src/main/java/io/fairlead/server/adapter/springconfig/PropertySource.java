package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The properties of one document, or of one part of a multi-document file.
 *
 * @param name the origin of the properties
 * @param source the values by flat name, such as {@code servers[0].host}
 */
record PropertySource(String name, Map<String, Object> source) {
    private static final int MAX_PROBLEM_LENGTH = 1_000;
    private static final String ACTIVATION = "spring.config.activate.on-profile";
    private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t]*(?:\\R|\\z)");

    /** Returns the parts of a document that are active for the profiles, highest precedence first. */
    static List<PropertySource> of(
            DocumentId id, DocumentVersion version, List<String> profiles, ExpansionMeter meter) {
        try {
            return activeSources(
                    id.namespace() + "/" + id.name(),
                    version.type() == ContentType.PROPERTIES
                            ? parseProperties(version.content(), meter)
                            : parseYaml(version.content(), meter),
                    profiles);
        } catch (IOException | YAMLException | IllegalArgumentException | ConfigException e) {
            String problem = String.valueOf(e.getMessage());
            throw new WebException(
                    500,
                    "cannot parse " + id.name() + " as Spring properties: "
                            + problem.substring(0, Math.min(problem.length(), MAX_PROBLEM_LENGTH)));
        }
    }

    private static List<PropertySource> activeSources(
            String name, List<Map<String, Object>> parts, List<String> profiles) {
        List<PropertySource> sources = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Map<String, Object> part = parts.get(i);
            if (isActive(part, profiles)) {
                part.keySet().removeIf(setting -> setting.startsWith(ACTIVATION));
                String number = parts.size() == 1 ? "" : " (document #" + i + ")";
                sources.add(new PropertySource(name + number, part));
            }
        }
        Collections.reverse(sources);
        return sources;
    }

    private static boolean isActive(Map<String, Object> part, List<String> profiles) {
        List<String> wanted = part.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(ACTIVATION))
                .map(entry -> String.valueOf(entry.getValue()))
                .toList();
        SpringLimits.VALUES.check(wanted.stream()
                .flatMapToInt(String::chars)
                .filter(c -> c == ',')
                .count());
        return wanted.isEmpty()
                || wanted.stream()
                        .flatMap(expressions -> Stream.of(expressions.split(",", -1)))
                        .anyMatch(one -> ProfileExpression.matches(one, profiles));
    }

    private static List<Map<String, Object>> parseProperties(String text, ExpansionMeter meter) throws IOException {
        String[] texts = DOCUMENT_SEPARATOR.split(text, ConfigLimits.PARTS.maxInt() + 1);
        ConfigLimits.PARTS.check(texts.length);
        List<Map<String, Object>> parts = new ArrayList<>();
        for (String part : texts) {
            Properties read = new Properties();
            read.load(new StringReader(part));
            Map<String, Object> source = new TreeMap<>();
            meter.add(0);
            read.forEach((name, value) -> {
                meter.add((long) name.toString().length() + value.toString().length());
                source.put(name.toString(), value);
            });
            parts.add(source);
        }
        return parts;
    }

    private static List<Map<String, Object>> parseYaml(String text, ExpansionMeter meter) {
        List<Map<String, Object>> parts = new ArrayList<>();
        YamlReader.read(text, part -> {
            if (!(part instanceof Map<?, ?> map)) {
                throw new IllegalArgumentException("the top level must be a mapping of names to values");
            }
            parts.add(PropertyFlattener.flatten(map, meter));
        });
        return parts;
    }
}
