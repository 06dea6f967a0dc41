package io.fairlead.server.adapter.springconfig;

import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.Warnings;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.LimitExceededException;
import io.fairlead.server.limits.MemoryBudget;
import io.fairlead.server.limits.ResponseBuffer;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/**
 * Renders the merged properties of an application as one file, for clients that do not use Spring. Placeholders are
 * replaced before a value is quoted, so that no value can change the structure of the file.
 */
final class ConfigFileRenderer {
    private static final Pattern NUMBER = Pattern.compile("(0|-?[1-9]\\d{0,30})(\\.\\d{1,30})?");

    private enum EmptyValue {
        INSTANCE
    }

    private static final class EmptyValueRepresenter extends Representer {
        EmptyValueRepresenter(DumperOptions options) {
            super(options);
            setDefaultFlowStyle(options.getDefaultFlowStyle());
            representers.put(EmptyValue.class, value -> representScalar(Tag.NULL, ""));
        }
    }

    private ConfigFileRenderer() {}

    /** Replaces placeholders with the values of the sources, which are ordered from the highest precedence. */
    static UnaryOperator<String> placeholders(
            List<PropertySource> sources, ExpansionMeter meter, Consumer<String> onCycle) {
        Map<String, Object> values = new HashMap<>();
        sources.forEach(source -> source.source().forEach(values::putIfAbsent));
        return new Placeholders(values::get, meter, onCycle)::resolve;
    }

    /** Renders the file; {@code type} is its extension. */
    static HttpBody render(
            List<PropertySource> sources,
            String type,
            boolean resolvesPlaceholders,
            MemoryBudget memory,
            Warnings warnings) {
        boolean isYaml = type.startsWith("y");
        try (ExpansionMeter meter = new ExpansionMeter(memory);
                ResponseBuffer buffer = new ResponseBuffer(memory)) {
            UnaryOperator<String> resolver =
                    resolvesPlaceholders ? placeholders(sources, meter, warnings::add) : text -> text;
            Map<String, Object> settings = new LinkedHashMap<>();
            merge(sources, !type.equals("properties")).forEach((name, value) -> {
                Object resolved = value instanceof String text ? resolver.apply(text) : value;
                settings.put(
                        resolver.apply(name),
                        isYaml && !resolved.equals(value) ? typed(resolved.toString()) : resolved);
            });
            if (type.equals("json")) {
                return toJson(PropertyNester.nest(settings, meter), memory);
            }
            Writer out = new OutputStreamWriter(buffer, StandardCharsets.UTF_8);
            if (isYaml) {
                writeYaml(PropertyNester.nest(settings, meter), out);
            } else {
                writeProperties(settings, out);
            }
            out.flush();
            return HttpBody.of(buffer.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In Config Server's YAML, <code>port: ${PORT:80}</code> becomes a number, and <code>${NAME:}</code> nothing. */
    private static Object typed(String text) {
        if (text.isEmpty()) {
            return EmptyValue.INSTANCE;
        }
        if (NUMBER.matcher(text).matches()) {
            return text.contains(".") ? new BigDecimal(text) : new BigInteger(text);
        }
        return text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : text;
    }

    /**
     * The names with brackets come last, and those of one source replace all that have the same text before the first
     * bracket, so a list replaces another one as a whole.
     *
     * @param isNested whether a name can hold only a list or a value, so that each replaces the other
     */
    private static Map<String, Object> merge(List<PropertySource> sources, boolean isNested) {
        Map<String, Object> merged = new LinkedHashMap<>();
        Map<String, Map<String, Object>> lists = new LinkedHashMap<>();
        for (int i = sources.size() - 1; i >= 0; i--) {
            Map<String, Map<String, Object>> own = new LinkedHashMap<>();
            sources.get(i).source().forEach((name, value) -> {
                int bracket = name.indexOf('[');
                if (bracket < 0) {
                    merged.put(name, value);
                    if (isNested) {
                        lists.remove(name);
                    }
                } else {
                    String list = name.substring(0, bracket);
                    own.computeIfAbsent(list, absent -> new LinkedHashMap<>()).put(name, value);
                    if (isNested && name.startsWith("[0]", bracket)) {
                        merged.remove(list);
                    }
                }
            });
            lists.putAll(own);
        }
        lists.values().forEach(merged::putAll);
        return merged;
    }

    static HttpBody toJson(Object value, MemoryBudget memory) {
        try (ResponseBuffer buffer = new ResponseBuffer(memory)) {
            Json.MAPPER.writeValue(new OutputStreamWriter(buffer, StandardCharsets.UTF_8), value);
            return HttpBody.of(buffer.toByteArray());
        } catch (IOException e) {
            // Jackson wraps what the buffer throws at a limit.
            throw e.getCause() instanceof LimitExceededException limit ? limit : new UncheckedIOException(e);
        }
    }

    /** A document that is a list or a scalar has the single property {@code document}, and gets its form back. */
    private static void writeYaml(Map<String, ?> nested, Writer out) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        Object only = nested.size() == 1 ? nested.get("document") : null;
        new Yaml(new EmptyValueRepresenter(options), options)
                .dump(only == null || only instanceof Map ? nested : only, out);
    }

    private static void writeProperties(Map<String, Object> settings, Writer out) throws IOException {
        String separator = "";
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            out.append(separator)
                    .append(escape(setting.getKey(), " \t\f:=", "#!"))
                    .append(": ")
                    .append(escape(setting.getValue().toString(), "", " \t\f"));
            separator = "\n";
        }
    }

    /** Config Server escapes nothing. This escapes only what a parser of properties would read differently. */
    private static String escape(String text, String anywhere, String atStart) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next == '\n' || next == '\r') {
                escaped.append(next == '\n' ? "\\n" : "\\r");
            } else if (next == '\\' || anywhere.indexOf(next) >= 0 || (i == 0 && atStart.indexOf(next) >= 0)) {
                escaped.append('\\').append(next);
            } else {
                escaped.append(next);
            }
        }
        return escaped.toString();
    }
}
