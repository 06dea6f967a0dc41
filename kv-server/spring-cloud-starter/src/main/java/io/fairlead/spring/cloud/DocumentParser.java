package io.fairlead.spring.cloud;

import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.fairlead.client.Document;
import io.fairlead.client.FairleadClient;
import io.fairlead.client.FairleadException;
import io.fairlead.client.Name;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Parses a document with Spring Boot's loaders, and decrypts its {@code {cipher}} values. */
final class DocumentParser {
    private static final String CIPHER = "{cipher}";

    private final FairleadClient client;
    private final Log log;

    DocumentParser(FairleadClient client, Log log) {
        this.client = client;
        this.log = log;
    }

    /** Returns one property source for each part of the document. */
    List<PropertySource<?>> parse(Document document) {
        Name name = document.name();
        String sourceName = ImportLocation.PREFIX + name.namespace() + "/" + name.group() + "/" + name.name();
        List<PropertySource<?>> parts;
        try {
            parts = switch (formatOf(document)) {
                case "json" -> parseJson(sourceName, document);
                case "yaml", "yml" ->
                    new YamlPropertySourceLoader().load(sourceName, resource(sourceName, document.content()));
                case "properties" ->
                    new PropertiesPropertySourceLoader()
                            .load(sourceName, resource(sourceName, escaped(document.content())));
                default ->
                    throw new IOException("its type is " + document.type() + ", but must be yaml, properties or json");
            };
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException("cannot import " + document + ": " + e.getMessage(), e);
        }
        return parts.stream()
                .<PropertySource<?>>map(part -> decrypted(document, part))
                .toList();
    }

    private List<PropertySource<?>> parseJson(String sourceName, Document document) throws IOException {
        try {
            Map<String, Object> properties = new LinkedHashMap<>();
            flatten("", JsonParser.object().from(document.content().replaceFirst("^\\uFEFF", "")), properties);
            return List.of(new MapPropertySource(sourceName, properties));
        } catch (JsonParserException e) {
            // Applications rely on such documents, because the first release read all JSON as YAML.
            log.warn(document + " is not a valid JSON object at line " + e.getLinePosition() + "; reading it as YAML");
            return new YamlPropertySourceLoader().load(sourceName, resource(sourceName, document.content()));
        }
    }

    /** Gives the keys that Spring Boot gives to the same structure in YAML. */
    private static void flatten(String path, @Nullable Object value, Map<String, Object> properties) {
        if (value instanceof Map<?, ?> object) {
            object.forEach((key, child) -> flatten(
                    path + (path.isEmpty() || key.toString().startsWith("[") ? "" : ".") + key, child, properties));
        } else if (value instanceof List<?> array && !array.isEmpty()) {
            for (int i = 0; i < array.size(); i++) {
                flatten(path + "[" + i + "]", array.get(i), properties);
            }
        } else {
            properties.put(path, value == null || value instanceof List ? "" : value);
        }
    }

    private static String formatOf(Document document) {
        String name = document.name().name();
        return document.type().equals("text")
                ? name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)
                : document.type();
    }

    private static ByteArrayResource resource(String description, String content) {
        return new ByteArrayResource(content.getBytes(StandardCharsets.UTF_8)) {
            @Override
            public String getDescription() {
                return description;
            }
        };
    }

    /** Spring Boot reads properties as ISO 8859-1. */
    private static String escaped(String content) {
        StringBuilder ascii = new StringBuilder(content.length());
        boolean followsBackslash = false;
        for (int i = 0; i < content.length(); i++) {
            char c = content.charAt(i);
            if (c < 0x80) {
                ascii.append(c);
            } else {
                ascii.append(followsBackslash ? "u" : "\\u")
                        .append(HexFormat.of().toHexDigits(c));
            }
            followsBackslash = c == '\\' && !followsBackslash;
        }
        return ascii.toString();
    }

    private PropertySource<?> decrypted(Document document, PropertySource<?> part) {
        Map<String, Object> properties = new LinkedHashMap<>(((MapPropertySource) part).getSource());
        properties.replaceAll((key, value) -> {
            if (key.matches("spring\\.profiles\\.(active|include|default|group)\\b.*")) {
                log.warn(key + " in " + document + " has no effect: the profiles are chosen before the import");
            }
            String text = value.toString();
            return text.startsWith(CIPHER) ? decrypt(document, key, text.substring(CIPHER.length()), value) : value;
        });
        return new OriginTrackedMapPropertySource(part.getName(), properties, true);
    }

    /** A value that stays encrypted is Spring Cloud's to decrypt or reject, unless its part is for another profile. */
    private Object decrypt(Document document, String key, String cipherText, Object stored) {
        try {
            return client.decrypt(cipherText).map(Object.class::cast).orElse(stored);
        } catch (FairleadException e) {
            if (e.reason() == FairleadException.Reason.UNAVAILABLE) {
                throw e;
            }
            log.warn("Fairlead cannot decrypt " + key + " in " + document + ": " + e.getMessage());
            return stored;
        }
    }
}
