package io.fairlead.server.settings;

import io.fairlead.server.StartException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Parses the file named by {@code --config-file}: YAML or JSON, in UTF-8 or UTF-16. Values are kept as written, because
 * YAML would convert some to numbers, dates and booleans.
 */
final class ConfigFileParser {
    /** The character that replaces undecodable bytes. It is harmless in a comment. */
    private static final String REPLACEMENT_CHARACTER = "\uFFFD";

    /** These look like spaces, but are not spaces in YAML. */
    private static final String LIKE_SPACES = "[\\t\\u00A0\\u202F]";

    /** Options that are lists of {@code name=value}, which may be written as YAML has it: {@code name: value}. */
    private static final Set<String> MAP_OPTIONS =
            Set.of(Setting.INITIAL_CLUSTER.label(), Setting.FEATURE_GATES.label());

    private final Path path;
    private final List<String> warnings;
    private final Map<String, String> settings = new LinkedHashMap<>();

    private ConfigFileParser(Path path, List<String> warnings) {
        this.path = path;
        this.warnings = warnings;
    }

    /**
     * Reads the settings by option name. A missing value becomes an empty string; lists are joined with commas.
     *
     * @param warnings receives warnings
     * @throws StartException if the file is missing or invalid; the message says where
     */
    static Map<String, String> read(String path, List<String> warnings) {
        ConfigFileParser file = new ConfigFileParser(Path.of(path), warnings);
        String text = "";
        try {
            text = decode(Files.readAllBytes(file.path));
            file.readAll(text.replaceAll(LIKE_SPACES, " "));
        } catch (NoSuchFileException e) {
            throw new StartException("--config-file " + path + ": no such file", e);
        } catch (AccessDeniedException e) {
            throw new StartException(
                    "--config-file " + path + " cannot be read: permission denied for user "
                            + System.getProperty("user.name"),
                    e);
        } catch (IOException e) {
            throw new StartException("--config-file " + path + " cannot be read: " + e.getMessage(), e);
        } catch (MarkedYAMLException e) {
            int line = e.getProblemMark().getLine();
            boolean hasTab = text.lines().skip(line).limit(1).anyMatch(written -> written.matches(" *\t.*"));
            throw file.errorAt(
                    line,
                    "invalid YAML: " + e.getProblem()
                            + (hasTab ? "; the line is indented with a tab: remove it, or use spaces" : ""));
        } catch (YAMLException e) {
            throw new StartException("--config-file " + path + " is not valid YAML: " + e.getMessage(), e);
        }
        return file.settings;
    }

    /** Detects UTF-16 by its byte order mark or a zero byte, and assumes UTF-8 otherwise. */
    private static String decode(byte[] bytes) {
        int first = bytes.length > 1 ? ((bytes[0] & 0xFF) << 8) | (bytes[1] & 0xFF) : 0xFFFF;
        Charset charset = StandardCharsets.UTF_8;
        if (first == 0xFFFE || (first & 0xFF) == 0) {
            charset = StandardCharsets.UTF_16LE;
        } else if (first == 0xFEFF || first >> 8 == 0) {
            charset = StandardCharsets.UTF_16BE;
        }
        return new String(bytes, charset)
                .replaceAll("[\\uFEFF\\u200B\\u200E\\u200F\\x1A]", ""); // invisible, never intended
    }

    private void readAll(String text) {
        @Nullable Node root = new Yaml().compose(new StringReader(text));
        if (root == null) {
            warnings.add("--config-file " + path + " is empty: all options have their default values");
            return;
        }
        if (!(root instanceof MappingNode all)) {
            throw errorAt(root.getStartMark().getLine(), "expected 'option: value', with a space after the colon");
        }
        for (NodeTuple setting : all.getValue()) {
            int line = setting.getKeyNode().getStartMark().getLine();
            String option = textOf(setting.getKeyNode(), "the name of an option")
                    .replaceAll("[_\\u2010-\\u2015]", "-") // word processors make dashes of hyphens
                    .replaceFirst("^-+", "")
                    .toLowerCase(Locale.ROOT);
            if (settings.containsKey(option)) {
                warnings.add("--config-file " + path + ", line " + (line + 1) + ": " + option
                        + " is set more than once; the last value is used");
            }
            if (SettingNames.isSection(option)) {
                readSection(setting.getValueNode(), option);
            } else if (setting.getValueNode() instanceof MappingNode pairs && MAP_OPTIONS.contains(option)) {
                settings.put(option, pairsOf(pairs, option));
            } else {
                settings.put(option, valueOf(setting.getValueNode(), option));
            }
        }
    }

    /** A section may be empty: often all its entries are commented out. */
    private void readSection(Node section, String name) {
        if (section instanceof MappingNode parts) {
            parts.getValue()
                    .forEach(part -> settings.put(
                            name + "." + textOf(part.getKeyNode(), name), valueOf(part.getValueNode(), name)));
        } else if (!textOf(section, name).isEmpty()) {
            throw errorAt(
                    section.getStartMark().getLine(),
                    name + " is a section; write its options on indented lines below it");
        }
    }

    private String pairsOf(MappingNode pairs, String option) {
        List<String> items = new ArrayList<>();
        pairs.getValue()
                .forEach(pair ->
                        items.add(textOf(pair.getKeyNode(), option) + "=" + textOf(pair.getValueNode(), option)));
        return String.join(",", items);
    }

    private String valueOf(Node value, String option) {
        if (value instanceof SequenceNode list) {
            List<String> items = new ArrayList<>();
            list.getValue().forEach(item -> items.add(textOf(item, option)));
            return String.join(",", items);
        }
        return textOf(value, option);
    }

    private String textOf(Node node, String what) {
        int line = node.getStartMark().getLine();
        if (!(node instanceof ScalarNode scalar)) {
            throw errorAt(line, what + " must be one value, or a list of values");
        }
        String text = scalar.getValue();
        if (text.contains(REPLACEMENT_CHARACTER)) {
            throw errorAt(line, what + " contains invalid UTF-8 in '" + text + "': save the file as UTF-8");
        }
        return scalar.isPlain() && text.matches("~|null|Null|NULL") ? "" : text;
    }

    private StartException errorAt(int line, String problem) {
        return new StartException("--config-file " + path + ", line " + (line + 1) + ": " + problem);
    }
}
