package io.fairlead.server.service.environment;

import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.ConfigLimits;
import io.fairlead.server.service.configcenter.DocumentDetails;
import io.fairlead.server.service.configcenter.DocumentId;
import io.fairlead.server.service.configcenter.DocumentSummary;
import io.fairlead.server.service.configcenter.YamlText;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.representer.Representer;

/**
 * Reads and writes what a Nacos archive says about its documents. Version 2 of the format lists type, description,
 * application and tags in {@code .metadata.yml}. Version 1 lists only applications, in {@code .meta.yml}, which is not
 * YAML.
 */
public final class ArchiveMetadata {
    public static final String FILE = ".metadata.yml";
    public static final String OLD_FILE = ".meta.yml";

    /** Nacos 3 added the tags. Nacos 2 skips them. */
    private static final Map<String, String> DETAILS = Map.of(
            "desc", DocumentDetails.DESCRIPTION,
            "appName", DocumentDetails.APPLICATION,
            "configTags", DocumentDetails.TAGS);

    /** What operating systems add to a folder, and the names that an archive cannot use for a document or group. */
    static final Pattern RESERVED_NAME =
            Pattern.compile("\\._.*|\\.DS_Store|Thumbs\\.db|desktop\\.ini|__MACOSX|\\.meta(data)?\\.yml|\\.{0,2}");

    /** An entry of {@code .metadata.yml}; {@code type} may be empty. */
    public record Item(String group, String name, String type, Map<String, String> details) {}

    private ArchiveMetadata() {}

    /** The path of a document in an archive. Names that are not safe as file names are escaped; Nacos has none of them. */
    static String pathOf(String group, String name) {
        return escape(group) + "/" + escape(name);
    }

    private static String escape(String name) {
        String escaped = name.replace("%", "%25").replace("/", "%2F").replace("\\", "%5C");
        return !name.isEmpty() && RESERVED_NAME.matcher(name).matches()
                ? "%" + HexFormat.of().withUpperCase().toHexDigits((byte) name.charAt(0)) + escaped.substring(1)
                : escaped;
    }

    /** The key of a document in {@code .meta.yml}. */
    public static String oldKey(DocumentId id) {
        return id.group() + "." + id.name().replaceFirst("\\.([^.]*)$", "~$1") + ".app";
    }

    static String formatOld(DocumentSummary document) {
        String application = document.version().details().get(DocumentDetails.APPLICATION);
        return application.isEmpty() ? "" : oldKey(document.id()) + "=" + application.replaceAll("\\R", " ") + "\r\n";
    }

    /** Returns the applications by {@link #oldKey}. */
    public static Map<String, String> parseOld(String text) {
        Map<String, String> applications = new HashMap<>();
        text.lines().filter(line -> !line.isBlank()).forEach(line -> {
            String[] parts = line.split("=", 2);
            if (parts.length < 2) {
                throw ConfigException.invalid("expected lines such as GROUP.orders~yml.app=orders");
            }
            applications.put(parts[0], parts[1]);
            ArchiveLimits.FILES.check(applications.size());
        });
        return applications;
    }

    /** Returns entries of the list in {@code .metadata.yml}. */
    static String format(List<DocumentSummary> documents) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        options.setSplitLines(false);
        // Some line breaks are not read back as they were unless they are quoted. A block scalar could also end the
        // list.
        Representer quotingBreaks = new Representer(options) {
            @Override
            protected Node representScalar(Tag tag, String value, DumperOptions.ScalarStyle style) {
                boolean hasBreak = value.chars().anyMatch(c -> Character.isISOControl(c) || c == 0x2028 || c == 0x2029);
                return super.representScalar(tag, value, hasBreak ? DumperOptions.ScalarStyle.DOUBLE_QUOTED : style);
            }
        };
        return new Yaml(quotingBreaks, options)
                .dump(documents.stream().map(ArchiveMetadata::fields).toList());
    }

    private static Map<String, String> fields(DocumentSummary document) {
        Map<String, String> fields = new TreeMap<>();
        DETAILS.forEach(
                (key, field) -> fields.put(key, document.version().details().get(field)));
        fields.values().removeIf(String::isEmpty);
        fields.put("group", document.id().group());
        fields.put("dataId", document.id().name());
        fields.put("type", document.version().declaredType());
        return fields;
    }

    /** Returns the entries by {@link #pathOf}. Reads events, because a YAML tree is 100 times as large as its text. */
    public static Map<String, Item> parse(String text) {
        text.lines().forEach(line -> ArchiveLimits.METADATA_LINE.check(line.length()));
        Map<String, Item> items = new LinkedHashMap<>();
        Map<String, String> fields = new HashMap<>();
        String key = null;
        int depth = 0;
        try {
            Parser parser = YamlText.parser(text);
            while (!parser.checkEvent(Event.ID.StreamEnd)) {
                Event event = parser.getEvent();
                if (event instanceof ScalarEvent scalar && depth == 3 && key == null) {
                    key = scalar.getValue();
                    continue;
                }
                if (event instanceof ScalarEvent scalar && key != null) {
                    boolean isNull = scalar.isPlain() && scalar.getValue().matches("null|~|");
                    if (!isNull && (DETAILS.containsKey(key) || key.matches("group|dataId|type"))) {
                        ConfigLimits.DETAIL.check(scalar.getValue().length());
                        fields.put(key, scalar.getValue());
                    }
                } else if (event instanceof AliasEvent) {
                    throw ConfigException.invalid("aliases are not supported here; write the values out");
                } else if (event instanceof CollectionStartEvent) {
                    ArchiveLimits.METADATA_DEPTH.check(++depth);
                } else if (event instanceof CollectionEndEvent && --depth == 2) {
                    Item item = toItem(fields);
                    items.put(pathOf(item.group, item.name), item);
                    ArchiveLimits.FILES.check(items.size());
                    fields.clear();
                }
                key = null;
            }
        } catch (YAMLException | IllegalArgumentException e) {
            throw ConfigException.invalid("not valid YAML: " + e.getMessage());
        }
        return items;
    }

    private static Item toItem(Map<String, String> fields) {
        String group = fields.getOrDefault("group", "");
        String name = fields.getOrDefault("dataId", "");
        if (group.isEmpty() || name.isEmpty()) {
            throw ConfigException.invalid("every entry needs a group and a dataId");
        }
        Map<String, String> details = new HashMap<>();
        DETAILS.forEach((key, field) -> {
            if (fields.containsKey(key)) {
                details.put(field, fields.get(key));
            }
        });
        return new Item(group, name, fields.getOrDefault("type", ""), Map.copyOf(details));
    }
}
