package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ContentType;
import io.fairlead.server.service.configcenter.DocumentVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The properties of one document, or of one part of a multi-document file.
 *
 * @param name the origin of the properties
 * @param source the values by flat name, such as {@code servers[0].host}
 */
record PropertySource(String name, Map<String, Object> source) {
    private static final int MAX_PROBLEM_LENGTH = 1_000;

    /** Returns the parts of a document in their order. Its type decides how it is read, or else the extension. */
    static List<PropertySource> parse(
            String namespace,
            String name,
            String extension,
            DocumentVersion version,
            ExpansionMeter meter,
            Warnings warnings) {
        boolean isTyped = version.type() == ContentType.PROPERTIES || version.type() == ContentType.YAML;
        List<Map<String, Object>> parts;
        try {
            parts = switch (isTyped ? version.type().extension() : extension) {
                case "properties" -> PropertiesReader.read(version.content(), meter);
                case "xml" -> parseXml(version.content(), meter);
                default ->
                    parseYaml(
                            version.content(), meter, problem -> warnings.add(namespace + "/" + name + ": " + problem));
            };
        } catch (IOException | YAMLException | IllegalArgumentException | ConfigException e) {
            throw failure("cannot parse " + name + " as Spring properties: " + e.getMessage());
        }
        List<PropertySource> sources = new ArrayList<>();
        for (Map<String, Object> part : parts) {
            String number = parts.size() == 1 ? "" : " (document #" + sources.size() + ")";
            sources.add(new PropertySource(namespace + "/" + name + number, part));
        }
        return sources;
    }

    private static WebException failure(String message) {
        return new WebException(500, message.substring(0, Math.min(message.length(), MAX_PROBLEM_LENGTH)));
    }

    /** Other XML documents can have the name of an application, and are not meant for Spring. */
    private static List<Map<String, Object>> parseXml(String text, ExpansionMeter meter) throws IOException {
        if (!text.contains("http://java.sun.com/dtd/properties.dtd")) {
            return List.of();
        }
        Map<String, Object> part = new LinkedHashMap<>();
        Properties read = new Properties();
        // The text is decoded already, so the encoding that it declares no longer applies.
        String body = text.replaceFirst("^<\\?xml[^>]*>", "");
        read.loadFromXML(new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)));
        read.forEach((name, value) -> {
            meter.add((long) name.toString().length() + value.toString().length());
            part.put(name.toString(), value);
        });
        return part.isEmpty() ? List.of() : List.of(part);
    }

    private static List<Map<String, Object>> parseYaml(String text, ExpansionMeter meter, Consumer<String> warn) {
        List<Map<String, Object>> parts = new ArrayList<>();
        YamlReader.read(
                text,
                meter,
                warn,
                part -> parts.add(PropertyFlattener.flatten(
                        part instanceof Map<?, ?> map ? map : Map.of("document", part), meter)));
        return parts;
    }
}
