package io.fairlead.server.adapter.springconfig;

import com.fasterxml.jackson.databind.SerializationFeature;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/** Renders the merged properties of an application as one file, for clients that do not use Spring. */
final class ConfigFileRenderer {

    private ConfigFileRenderer() {}

    /** The content type of a file with the extension {@code type}. */
    static String contentType(String type) {
        return switch (type) {
            case "json" -> WebResponse.JSON;
            case "properties" -> "text/plain; charset=utf-8";
            default -> "application/yaml; charset=utf-8";
        };
    }

    /** Renders the file; {@code type} is its extension. */
    static HttpBody render(List<PropertySource> sources, String type, MemoryBudget memory) {
        Map<String, Object> settings = merge(sources);
        try (ExpansionMeter meter = new ExpansionMeter(memory);
                ResponseBuffer buffer = new ResponseBuffer(memory)) {
            if (type.equals("json")) {
                return toJson(PropertyFlattener.unflatten(settings, meter), memory);
            }
            Writer out = new OutputStreamWriter(buffer, StandardCharsets.UTF_8);
            if (type.equals("properties")) {
                writeProperties(settings, out);
            } else {
                DumperOptions options = new DumperOptions();
                options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
                new Yaml(options).dump(PropertyFlattener.unflatten(settings, meter), out);
            }
            out.flush();
            return HttpBody.of(buffer.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A list replaces another one as a whole. */
    private static Map<String, Object> merge(List<PropertySource> sources) {
        List<PropertySource> lowestPrecedenceFirst = new ArrayList<>(sources);
        Collections.reverse(lowestPrecedenceFirst);
        Map<String, Object> merged = new LinkedHashMap<>();
        NavigableSet<String> names = new TreeSet<>();
        for (PropertySource source : lowestPrecedenceFirst) {
            for (String name : source.source().keySet()) {
                int bracket = name.indexOf("[0]");
                if (bracket >= 0) {
                    String list = name.substring(0, bracket);
                    Set<String> replaced = names.subSet(list + '[', list + (char) ('[' + 1));
                    replaced.forEach(merged::remove);
                    replaced.clear();
                }
            }
            merged.putAll(source.source());
            names.addAll(source.source().keySet());
        }
        return merged;
    }

    static HttpBody toJson(Object value, MemoryBudget memory) {
        try (ResponseBuffer buffer = new ResponseBuffer(memory)) {
            Json.MAPPER
                    .writer()
                    .without(SerializationFeature.WRAP_EXCEPTIONS)
                    .writeValue(new OutputStreamWriter(buffer, StandardCharsets.UTF_8), value);
            return HttpBody.of(buffer.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeProperties(Map<String, Object> settings, Writer out) throws IOException {
        Properties all = new Properties();
        settings.forEach((name, value) -> all.setProperty(name, String.valueOf(value)));
        StringWriter stored = new StringWriter();
        all.store(stored, null);
        List<String> lines = stored.toString()
                .lines()
                .filter(line -> !line.startsWith("#")) // drops the timestamp header
                .sorted()
                .toList();
        for (String line : lines.isEmpty() ? List.of("") : lines) {
            out.append(line).append('\n');
        }
    }
}
